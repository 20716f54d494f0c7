---
etcd-files:
  purpose: configuration and certificates of the etcd member
  hosts: etcd
  phase: etcd
  run_by: etcd/_member
  users:
    - {name: etcd, purpose: etcd member, home: /var/lib/etcd}
  artifacts:
    - {name: etcd, version: "{{ etcd_version }}"}
  certificates:
    - name: etcd-server
      purpose: etcd member, as a server
      certificate: /etc/etcd/pki/server.crt
      key: /etc/etcd/pki/server.key
      authority: etcd
      common_name: etcd-server
      dns_names: "{{ __etcd_names }}"
      ip_addresses: "{{ __etcd_addresses }}"
      # Also for clients, because etcd's JSON gateway connects to the server with it.
      usages: [server, client]
      days: "{{ etcd_certificate_days }}"
      owner: etcd
      group: etcd
    - name: etcd-peer
      purpose: etcd member, for other members
      certificate: /etc/etcd/pki/peer.crt
      key: /etc/etcd/pki/peer.key
      authority: etcd
      # Members accept only peers with this name, so that a client certificate is not sufficient to join.
      common_name: etcd-peer
      dns_names: "{{ __etcd_names }}"
      ip_addresses: "{{ __etcd_addresses }}"
      usages: [server, client]
      days: "{{ etcd_certificate_days }}"
      owner: etcd
      group: etcd
    - name: etcd-health
      purpose: health checks of etcd
      certificate: /etc/etcd/pki/health.crt
      key: /etc/etcd/pki/health.key
      authority: etcd
      common_name: etcd-health
      usages: [client]
      days: "{{ etcd_certificate_days }}"
  files:
    # systemd creates the default one.
    - {path: "{{ etcd_data_dir | normpath }}", state: directory, owner: etcd, group: etcd, mode: "0700", when: "{{ __etcd_is_elsewhere }}"}
    - {path: /etc/etcd/pki/ca.crt, content: "{{ lookup('plainkube.cluster._compute', 'keys', 'etcd') }}", mode: "0644"}
    - {template: etc/etcd/etcdctl.env.j2, mode: "0644"}
    - {template: etc/systemd/system/etcd.service.j2, mode: "0600"}
  explained:
    certificates: {/etc/etcd/pki/ca.crt: CA of etcd}

etcd:
  purpose: "etcd member: stores the state of the cluster"
  hosts: etcd
  phase: etcd
  run_by: etcd/_member
  before:
    # For a member that is new, has expired certificates, or changes its version or address.
    - tasks: prepare
      when: >-
        {{ __etcd_is_not_inspected or __etcd_changes_version or __etcd_changes_address or __etcd_is_starting
           or __etcd_may_have_expired or __etcd_has_expired_authority }}
  after:
    - {tasks: _alarm, when: "{{ __etcd_may_be_full }}"}
    - {tasks: _started, when: "{{ not __etcd_found['etcd_has_data'] }}"}
  verify: [etcd-member, etcd-members, etcd-figures]
  ports:
    - name: client
      port: &client 2379
      from: [control_plane, etcd]
      tried_from: [control_plane, etcd]
      purpose: API servers, health checks, backups
      tls: {certificate: /etc/etcd/pki/server.crt, address: "{{ etcd_address }}"}
    - name: peer
      port: 2380
      from: [etcd]
      tried_from: [etcd]
      purpose: etcd peer traffic
      tls: {name: etcd peers, certificate: /etc/etcd/pki/peer.crt, address: "{{ etcd_address }}"}
    - {port: *client, purpose: etcdctl on this host}
    - {name: metrics, port: 2381, purpose: health and metrics of the etcd member}
  metrics:
    - {job: etcd, port: "{{ cluster_ports.etcd.metrics }}"}
  files:
    - {template: etc/etcd/members.env.j2, mode: "0644"}
  units:
    - name: etcd.service
      trial: [--version]
      before_restart: [etcd-others]
      ready: [etcd-serves]
      # After a restart, wait until every member is healthy and in sync before the next one restarts.
      cluster_ready: [etcd-members, etcd-agreement]
      before_rollback: [etcd-rollback]
      # As soon as all members run a newer minor release, the older one cannot start any more.
      converters: [/usr/local/bin/etcd]
      before_downgrade: [etcd-older-member]
      # etcd reloads renewed certificates by itself, and reads members.env only without data. Neither needs a restart.
      inputs:
        - /etc/systemd/system/etcd.service
        - /usr/local/bin/etcd
        - /etc/etcd/pki/ca.crt
  checks:
    # Every member reports the alarm CORRUPT, whoever is damaged. etcd-members names that one.
    etcd-member:
      type: http
      url: "http://127.0.0.1:{{ cluster_ports.etcd.metrics }}/health?exclude=CORRUPT"
      contains: '"health":"true"'
      unit: etcd.service
      hint: &lost >-
        see journalctl -u etcd on this host; if the member's data is lost, damaged or outdated, run
        plainkube.cluster.replace_etcd_member -e member={{ inventory_hostname }}
    # A full database keeps its alarm until all members have restarted with a larger quota.
    etcd-serves:
      type: http
      url: "http://127.0.0.1:{{ cluster_ports.etcd.metrics }}/health?exclude=NOSPACE"
      contains: '"health":"true"'
      hint: *lost
    etcd-members:
      type: etcd_members
      endpoints: "{{ cluster_facts.etcd_endpoints }}"
      ca: /etc/etcd/pki/ca.crt
      certificate: /etc/etcd/pki/health.crt
      key: /etc/etcd/pki/health.key
      expect_healthy: all
      unit: etcd.service
      hint: >-
        start the members that are not healthy;
        if most of them are lost, run plainkube.cluster.restore_etcd -e etcd_restore_from_member={{ inventory_hostname }}
    etcd-others:
      type: etcd_members
      # The running member answers on loopback, whichever address it was started with.
      endpoints: "{{ cluster_facts.etcd_endpoints + ['https://127.0.0.1:%s' % (cluster_ports.etcd.client)] }}"
      own: "https://{{ plainkube_address }}:{{ cluster_ports.etcd.client }}"
      ca: /etc/etcd/pki/ca.crt
      certificate: /etc/etcd/pki/health.crt
      key: /etc/etcd/pki/health.key
      expect_healthy: others_safe
      # Also compares the members' data.
      timeout: 10
      unit: etcd.service
      hint: start the other members first (journalctl -u etcd on their hosts), then run this again
    etcd-rollback:
      type: etcd_rollback
      endpoints: "{{ cluster_facts.etcd_endpoints }}"
      own: "https://{{ plainkube_address }}:{{ cluster_ports.etcd.client }}"
      ca: /etc/etcd/pki/ca.crt
      certificate: /etc/etcd/pki/health.crt
      key: /etc/etcd/pki/health.key
      hint: start the other members first (journalctl -u etcd on their hosts), then run this again
    etcd-older-member:
      type: etcd_older_member
      endpoints: "{{ cluster_facts.etcd_endpoints }}"
      version: "{{ etcd_version }}"
      ca: /etc/etcd/pki/ca.crt
      certificate: /etc/etcd/pki/health.crt
      key: /etc/etcd/pki/health.key
    etcd-leads:
      type: etcd_leads
      endpoint: "https://127.0.0.1:{{ cluster_ports.etcd.client }}"
      ca: /etc/etcd/pki/ca.crt
      certificate: /etc/etcd/pki/health.crt
      key: /etc/etcd/pki/health.key
      unit: etcd.service
    etcd-agreement:
      type: etcd_agreement
      endpoints: "{{ cluster_facts.etcd_endpoints }}"
      ca: /etc/etcd/pki/ca.crt
      certificate: /etc/etcd/pki/health.crt
      key: /etc/etcd/pki/health.key
      # Hashing a database of several gigabytes takes long.
      timeout: 30
      unit: etcd.service
      hint: find out which member is right (etcd_info) before you change anything; see "Members hold different data" in docs/etcd.md
    etcd-links:
      type: etcd_links
      endpoints: "{{ cluster_facts.etcd_endpoints }}"
      ca: /etc/etcd/pki/ca.crt
      certificate: /etc/etcd/pki/health.crt
      key: /etc/etcd/pki/health.key
    etcd-figures:
      type: etcd_figures
      endpoint: "http://127.0.0.1:{{ cluster_ports.etcd.metrics }}"
      member: "{{ inventory_hostname }}"
      seconds: "{{ cluster_etcd_watch_seconds }}"
      unit: etcd.service
  cleanup:
    folders:
      - /etc/etcd
      - /var/lib/etcd
      # Folders with old data from restores, replaced members and version changes. Each contains all secrets of the cluster.
      - /var/lib/etcd.before-*
      - /var/lib/etcd.restore[-.]*
      - /var/lib/etcd.undone-*
      - /var/lib/etcd-restore
      - /var/lib/etcd-snapshots
  explained:
    mounts: {/var/lib/etcd: etcd data}

etcd-watch:
  purpose: notes which peers the etcd member does not reach, and stops it if they were restored without this host
  hosts: etcd
  phase: etcd
  run_by: etcd/_member
  files:
    - {path: /usr/local/lib/plainkube/etcd-watch, entry_point: plugins/module_utils/_etcd_restore/watch.py}
    - {template: etc/systemd/system/plainkube-etcd-watch.service.j2, mode: "0600"}
  units:
    - name: plainkube-etcd-watch.service
      inputs: [/etc/systemd/system/plainkube-etcd-watch.service, /usr/local/lib/plainkube/etcd-watch]

etcd-reserve:
  purpose: keeps disk space for etcd if pods write to its file system
  hosts: etcd
  phase: etcd
  run_by: etcd/_member
  files:
    - {path: /usr/local/lib/plainkube/etcd-reserve, entry_point: plugins/module_utils/_host/etcd_reserve.py}
    - {template: etc/systemd/system/plainkube-etcd-reserve.service.j2, mode: "0600"}
  units:
    - {name: plainkube-etcd-reserve.service}
