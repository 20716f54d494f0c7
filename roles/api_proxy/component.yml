---
api-proxy:
  purpose: forwards API requests of this host to a ready API server
  hosts: nodes
  verify: [api-proxy, kube-api]
  ports:
    - {port: "{api}", program: haproxy, purpose: local endpoint of the API}
  files:
    - {path: /etc/kubernetes/pki/ca.crt, content: "{{ lookup('plainkube.cluster.state_file', 'pki/cluster.crt') }}", mode: "0644"}
    - {template: etc/haproxy/haproxy.cfg.j2, mode: "0644", validate: /usr/sbin/haproxy -c -q -f %s}
  units:
    - name: haproxy.service
      reload: true
      ready: [api-proxy]
      inputs:
        - /etc/haproxy/haproxy.cfg
        - /etc/kubernetes/pki/ca.crt
  checks:
    api-proxy:
      type: unit
      name: haproxy.service
      unit: haproxy.service
    kube-api:
      type: http
      url: "{{ cluster_facts.api_endpoint }}/readyz"
      ca: /etc/kubernetes/pki/ca.crt
      contains: ok
      unit: haproxy.service
      hint: no API server answers through the proxy of this host; see "kubectl does not answer" in docs/operations.md
  leaves:
    folders: [/etc/kubernetes]
