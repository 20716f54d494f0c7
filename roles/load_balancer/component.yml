---
load-balancer:
  purpose: forwards connections to Services of the type LoadBalancer
  hosts: edge
  phase: traffic
  run_by: load_balancer/main
  when: "{{ __load_balancer_is_on }}"
  option: "`plainkube_load_balancer_addresses`"
  when_off: remove
  validators:
    contract: plugins.module_utils._contract.load_balancer.pool_faults
    inputs: plugins.module_utils._contract.load_balancer.reservation_faults
  verify: [load-balancer]
  ports:
    - name: listeners
      port: 21000-21127
      program: haproxy
      from: [clients, nodes]
      address: 0.0.0.0
      purpose: Services of the type LoadBalancer, redirected from their own addresses and ports
  files:
    - {template: etc/plainkube/load-balancer/listeners.cfg.j2, mode: "0644", validate: /usr/sbin/haproxy -c -q -f %s}
    - {template: etc/systemd/system/plainkube-load-balancer.service.j2, mode: "0600"}
  units:
    - {name: plainkube-load-balancer.service, reload: true, ready: [load-balancer], also_reads: [/usr/sbin/haproxy]}
  checks:
    load-balancer:
      type: unit
      name: plainkube-load-balancer.service
      unit: plainkube-load-balancer.service
  cleanup:
    folders: &folders [/etc/plainkube/load-balancer, /var/lib/plainkube-load-balancer]
    tables: {plainkube_load_balancer: hands connections to the addresses of Services to haproxy}

service-addresses:
  purpose: gives Services of the type LoadBalancer an address, and follows their endpoints
  hosts: edge
  phase: traffic
  run_by: load_balancer/main
  after:
    # For its API objects.
    - {tasks: main}
  when: "{{ __load_balancer_is_on }}"
  option: "`plainkube_load_balancer_addresses`"
  when_off: remove
  verify: [service-addresses]
  packages: {Debian: [nftables], RedHat: [nftables]}
  objects: [objects/service-addresses.yml.j2]
  object_set: load-balancer
  certificates:
    - name: service-addresses
      purpose: service-addresses, as a client of the API
      certificate: /etc/plainkube/load-balancer/client.crt
      key: /etc/plainkube/load-balancer/client.key
      authority: cluster
      common_name: "{{ __load_balancer_user }}"
      usages: [client]
      days: "{{ load_balancer_certificate_days }}"
  files:
    - {path: /etc/plainkube/load-balancer/ca.crt, content: "{{ lookup('plainkube.cluster._compute', 'keys', 'cluster') }}", mode: "0644"}
    - {path: /usr/local/lib/plainkube/service-addresses, entry_point: roles/load_balancer/files/load_balancer.py}
    - {template: etc/plainkube/load-balancer/configuration.json.j2, mode: "0644"}
    - {template: etc/systemd/system/plainkube-service-addresses.service.j2, mode: "0600"}
  units:
    - name: plainkube-service-addresses.service
      ready: [service-addresses]
      # It reads its certificate again for each request.
      ignores: [/etc/plainkube/load-balancer/client.crt]
  checks:
    service-addresses:
      type: command
      argv: [nft, list, table, ip, plainkube_load_balancer]
      unit: plainkube-service-addresses.service
  cleanup:
    folders: *folders
  explained:
    certificates: {/etc/plainkube/load-balancer/ca.crt: CA of the cluster}

node-pool:
  purpose: gives Services of the type LoadBalancer an address, and tells keepalived which ones this node can serve
  hosts: nodes
  phase: traffic
  run_by: shared_addresses/main
  after:
    # For its API objects.
    - {role: shared_addresses, tasks: main, hosts: first_control_plane}
  when: "{{ __cluster_pool_is_on_nodes }}"
  option: "`plainkube_load_balancer_addresses` without edge hosts"
  when_off: remove
  verify: [node-pool]
  objects: [objects/service-addresses.yml.j2]
  object_set: load-balancer
  ports:
    - {port: "{pool}", protocol: any, program: "", from: [clients, monitoring], purpose: Services of the type LoadBalancer}
  certificates:
    - name: node-pool
      purpose: node-pool, as a client of the API
      certificate: /etc/plainkube/node-pool/client.crt
      key: /etc/plainkube/node-pool/client.key
      authority: cluster
      common_name: "{{ __load_balancer_user }}"
      usages: [client]
      days: "{{ load_balancer_certificate_days }}"
  files:
    - {path: /usr/local/lib/plainkube/node-pool, entry_point: roles/load_balancer/files/node_pool.py}
    - {template: etc/plainkube/node-pool/configuration.json.j2, mode: "0644"}
    - {template: etc/systemd/system/plainkube-node-pool.service.j2, mode: "0600"}
  units:
    - name: plainkube-node-pool.service
      ready: [node-pool]
      ignores: [/etc/plainkube/node-pool/client.crt]
  checks:
    node-pool:
      type: unit
      name: plainkube-node-pool.service
      unit: plainkube-node-pool.service
  cleanup:
    folders: [/etc/plainkube/node-pool]
    tables: {plainkube_node_pool: keeps other listeners from answering at the addresses of Services}
