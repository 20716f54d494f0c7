---
host:
  purpose: kernel settings for Kubernetes
  hosts: hosts
  phase: hosts
  before:
    - {tasks: missing, hosts: and_edge, when: "{{ __host_lacks_something }}"}
  verify: [sysctls]
  validators:
    inputs: plugins.module_utils._contract.directories.faults
  preflight:
    check: plugins.module_utils._preflight.directories.unusable
  packages: "{{ host_packages | combine(host_extra_packages, list_merge='append') }}"
  ports:
    - {port: "{ssh}", program: sshd, from: [controller], purpose: "SSH, for Ansible and administrators"}
    - {protocol: icmp, program: "", from: [hosts], purpose: "path MTU discovery (fragmentation needed): without it, large packets are lost"}
  files:
    - {template: etc/modules-load.d/plainkube.conf.j2, mode: "0644"}
    - {template: etc/sysctl.d/95-plainkube.conf.j2, mode: "0644"}
    # It also counts as changed while the kernel has other values: see module_utils/_host/sysctls.py.
    - {template: etc/sysctl.d/zz-plainkube.conf.j2, mode: "0644"}
    - {template: etc/security/limits.d/95-plainkube.conf.j2, mode: "0644"}
    - {template: etc/sysusers.d/plainkube.conf.j2, mode: "0644"}
    - {template: etc/NetworkManager/conf.d/plainkube.conf.j2, mode: "0644", when: "{{ 'network_manager' in __host_habits and 'nodes' in cluster_kinds }}"}
  units:
    # Both start at every boot without being enabled.
    - {name: systemd-modules-load.service, enabled: false, inputs: [/etc/modules-load.d/plainkube.conf]}
    - name: systemd-sysctl.service
      enabled: false
      inputs: [/etc/sysctl.d/95-plainkube.conf, /etc/sysctl.d/zz-plainkube.conf]
  checks:
    sysctls: {type: sysctls}
  # Everything that does not belong to another component.
  explained:
    interfaces: {lo: loopback}
    mounts:
      /run/credentials/*: credentials that systemd passes to its units
      /srv/plainkube-mirror: artifact mirror

rollback:
  purpose: rolls back a change that a power failure interrupted
  hosts: and_edge
  phase: hosts
  follows_rotation: true
  verify: [changes-finished, logins]
  files:
    - {path: /usr/local/lib/plainkube/undo, entry_point: plugins/module_utils/_host/undo.py}
    # It rolls back a change of SSH, sudo or the firewall that the controller does not confirm.
    - {path: /usr/local/lib/plainkube/lockout-guard, entry_point: plugins/module_utils/_host/guard.py}
    - {template: etc/systemd/system/plainkube-undo.service.j2, mode: "0600"}
    # It is part of this component because every host has it. The number is HOST_FILES of module_utils/_base/formats.py.
    - {path: /var/lib/plainkube/format, content: "# Managed by plainkube.cluster. The format of its files on this host.\n2\n", mode: "0644"}
    # Preflight refuses a state directory with a lower number, which would put old keys back.
    - path: /var/lib/plainkube/key-generation
      content: "# Managed by plainkube.cluster. The last stage of a key rotation on this host.\n{{ __host_key_generation }}\n"
      mode: "0644"
      when: "{{ __host_key_generation > 0 }}"
    - {template: etc/needrestart/conf.d/plainkube.conf.j2, mode: "0644", when: "{{ 'needrestart' in __host_habits }}"}
  units:
    # Only runs at boot, and only if there is a change to roll back.
    - {name: plainkube-undo.service, state: stopped, enabled: true, inputs: []}
  checks:
    changes-finished: {type: changes_finished}
    logins: {type: _logins}
  cleanup:
    folders:
      - /usr/local/lib/plainkube/ansible_collections
      - /var/lib/plainkube
      - /var/lib/plainkube-kept
  # The settings that a missing variable has removed, also from a former monitoring host.
  data: [/var/lib/plainkube-kept]

base-hardening:
  purpose: the hardening that ends no login and no route
  hosts: and_edge
  phase: hosts
  preflight:
    inspect: plugins.module_utils._preflight.in_use.of_kernel
  files:
    - {template: etc/sysctl.d/00-plainkube-base.conf.j2, mode: "0644"}
    - {template: etc/modprobe.d/plainkube-base.conf.j2, mode: "0644"}
    - {template: etc/systemd/coredump.conf.d/00-plainkube-base.conf.j2, mode: "0644"}
    - {template: etc/systemd/system/plainkube-base-hardening.service.j2, mode: "0600"}
  units:
    - name: plainkube-base-hardening.service
      inputs: [/etc/sysctl.d/00-plainkube-base.conf, /etc/systemd/system/plainkube-base-hardening.service]

certificate-metrics:
  purpose: metrics about when certificates expire
  hosts: and_edge
  phase: hosts
  files:
    - {path: /usr/local/lib/plainkube/certificate-metrics, entry_point: plugins/module_utils/_host/certificate_metrics.py}
    - {template: etc/systemd/system/certificate-metrics.service.j2, mode: "0600"}
    - {template: etc/systemd/system/certificate-metrics.timer.j2, mode: "0600"}
  units:
    - {name: certificate-metrics.timer, inputs: [/etc/systemd/system/certificate-metrics.timer]}
  cleanup:
    folders:
      - /usr/local/lib/plainkube/ansible_collections
      - /var/lib/prometheus/node-exporter/plainkube-certificates.prom
      - /var/lib/prometheus/node-exporter/plainkube-ingress-certificates.prom
      - /var/lib/prometheus/node-exporter/plainkube-regular-run.prom
