---
# The Pod Security level "restricted" in full.
__dns_security_context:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  runAsNonRoot: true
  runAsUser: 65532
  capabilities: {add: [NET_BIND_SERVICE], drop: [ALL]}
  seccompProfile: {type: RuntimeDefault}

# CoreDNS does not start with a resolver file that has no name server. If a node has such a file, all pods use the servers of
# the other nodes, of which CoreDNS accepts 15.
__dns_upstreams: >-
  {{ (__cluster_name_servers | flatten | unique | list)[:15]
     if dns_upstreams == ['/etc/resolv.conf'] and [] in __cluster_name_servers else dns_upstreams }}
