---
edge-certificates:
  purpose: the certificates that the edge load balancer presents to clients
  hosts: edge
  phase: traffic
  run_by: edge/main
  files: "{{ __edge_certificate_files }}"
  explained:
    certificates: {/etc/plainkube/edge/certificates/*.pem: "edge load balancer, as a server"}

edge:
  purpose: balances client connections between healthy backends
  hosts: edge
  phase: traffic
  run_by: edge/main
  oldest: {haproxy: "2.4"}
  validators:
    contract: plugins.module_utils._contract.contract.edge_faults
    certificates: plugins.plugin_utils._pki.server_certificates.of_edge
  verify: [edge-proxy]
  packages: "{{ edge_packages }}"
  ports:
    - {port: "{edge}", program: haproxy, from: [clients], address: "{edge}", only: edge, purpose: services of the edge load balancer}
    - {name: metrics, port: 8404, program: haproxy, only: edge, purpose: metrics of the edge load balancer}
  metrics:
    - {job: edge, port: "{{ cluster_ports.edge.metrics }}", address: "{{ edge_metrics_address }}"}
  files:
    - {path: /etc/plainkube/edge/ca.crt, content: "{{ lookup('plainkube.cluster._compute', 'keys', 'cluster') }}", mode: "0644"}
    - {path: /etc/plainkube/edge/certificates, state: directory, mode: "0700"}
    - {template: etc/systemd/system/plainkube-edge.service.j2, mode: "0600"}
    - {template: etc/plainkube/edge/haproxy.cfg.j2, mode: "0644", validate: /usr/sbin/haproxy -c -q -f %s}
  units:
    - name: plainkube-edge.service
      reload: true
      ready: [edge-proxy]
      also_reads: [/etc/plainkube/edge/certificates, /usr/sbin/haproxy]
  replaces:
    - {path: /etc/systemd/system/haproxy.service, unit: haproxy.service, also: [/etc/haproxy/haproxy.cfg, /etc/haproxy/certificates]}
  checks:
    edge-proxy:
      type: command
      argv: [/usr/local/lib/plainkube/edge-backends, --ask]
      # On a busy host, Python alone takes seconds to start.
      timeout: 15
      unit: plainkube-edge.service
      hint: see "Clients get errors from the edge load balancer" in docs/troubleshooting.md

edge-backends:
  purpose: updates haproxy's backends from the Kubernetes API
  hosts: edge
  phase: traffic
  run_by: edge/main
  after:
    # For its API objects, and the check of the target Services.
    - {tasks: main}
  verify: [edge-backends]
  objects: [objects/edge-backends.yml.j2]
  object_set: edge
  certificates:
    - name: edge-backends
      purpose: edge-backends, as a client of the API
      certificate: /etc/plainkube/edge/edge-backends.crt
      key: /etc/plainkube/edge/edge-backends.key
      authority: cluster
      common_name: "plainkube:edge-backends"
      usages: [client]
      days: "{{ edge_certificate_days }}"
  files:
    - {path: /usr/local/lib/plainkube/edge-backends, entry_point: roles/edge/files/edge_backends.py}
    - {template: etc/plainkube/edge/backends.json.j2, mode: "0644"}
    - {template: etc/systemd/system/edge-backends.service.j2, mode: "0600"}
  units:
    - name: edge-backends.service
      ready: [edge-backends]
      # It reads its certificate again for each request.
      ignores: [/etc/plainkube/edge/edge-backends.crt]
  checks:
    edge-api:
      type: http_any
      urls: "{{ cluster_facts.api_readiness_urls }}"
      ca: /etc/plainkube/edge/ca.crt
      contains: ok
      hint: see "kubectl does not answer" in docs/troubleshooting.md, and check that firewalls let this host reach the API servers
    edge-backends:
      type: unit
      name: edge-backends.service
      unit: edge-backends.service
  cleanup:
    folders:
      - /etc/plainkube/edge
      - /run/edge-backends
      - /usr/local/lib/plainkube/__pycache__
      - /var/lib/edge-backends
  explained:
    certificates:
      /etc/plainkube/edge/ca.crt: CA of the cluster

keepalived:
  purpose: moves the shared address to a healthy edge host
  hosts: edge
  phase: traffic
  run_by: edge/main
  oldest: {keepalived: "2.1"}
  when: "{{ __edge_has_address }}"
  option: "`plainkube_edge_address`"
  when_off: remove
  kept_for: clients that still use the shared address
  # Up to release 1.0.0, it ran on without its option.
  kept_without: &follows /etc/plainkube/edge/keepalived.follows-option
  validators:
    inputs: plugins.module_utils._contract.contract.router_password_faults
  holds_addresses: true
  verify: [edge-check, edge-address]
  packages: "{{ edge_address_packages }}"
  ports:
    - {protocol: vrrp, from: [edge], purpose: VRRP announcements for the shared address (IP protocol 112)}
  files:
    - {template: etc/plainkube/edge/keepalived.conf.j2, mode: "0600", secret: true, validate: /usr/sbin/keepalived --config-test --use-file=%s}
    - {path: *follows, content: "# Managed by plainkube.cluster. Without plainkube_edge_address, a run removes keepalived.\n", mode: "0644"}
    - {template: etc/systemd/system/plainkube-edge-address.service.j2, mode: "0600"}
    - {path: /usr/local/lib/plainkube/edge-check, entry_point: roles/edge/files/edge_check.py}
    - {template: etc/systemd/system/plainkube-edge-check.service.j2, mode: "0600"}
  units:
    # First, so that it answers when keepalived begins to ask.
    - {name: plainkube-edge-check.service, ready: [edge-check], ignores: [/etc/plainkube/edge/*, "*/plainkube-edge-address.service"]}
    - {name: plainkube-edge-address.service, reload: true, ready: [edge-address], ignores: [*follows, /usr/local/lib/plainkube/*]}
  replaces:
    - {path: /etc/keepalived/keepalived.conf, unit: keepalived.service}
  checks:
    edge-check:
      type: unit
      name: plainkube-edge-check.service
      former: [plainkube-edge-address.service, keepalived.service]
      unit: plainkube-edge-check.service
    edge-address:
      type: unit
      name: plainkube-edge-address.service
      former: keepalived.service
      unit: plainkube-edge-address.service
