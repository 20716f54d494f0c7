---
# The Pod Security level "restricted" in full.
__dns_security_context:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  runAsNonRoot: true
  runAsUser: 65532
  capabilities: {add: [NET_BIND_SERVICE], drop: [ALL]}
  seccompProfile: {type: RuntimeDefault}

# The name servers of each node that preflight has seen in this run.
__dns_servers_of_nodes: >-
  {{ cluster_facts.topology.nodes | map(attribute='name') | map('extract', hostvars)
     | map(attribute='ansible_facts.name_servers', default=false) | select('sequence') | list }}
# CoreDNS does not start with a resolver file that has no name server. If a node has such a file, all pods use the servers of
# the other nodes, of which CoreDNS accepts 15.
__dns_upstreams: >-
  {{ (__dns_servers_of_nodes | flatten | unique | list)[:15]
     if dns_upstreams == ['/etc/resolv.conf'] and [] in __dns_servers_of_nodes else dns_upstreams }}
