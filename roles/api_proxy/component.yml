---
api-proxy:
  purpose: forwards API requests of this host to a ready API server
  hosts: nodes
  phase: nodes
  follows_rotation: true
  oldest: {haproxy: "2.4"}
  verify: [api-proxy, kube-api]
  ports:
    - {port: "{api}", program: haproxy, purpose: local endpoint of the API}
  files:
    - {path: /etc/kubernetes/pki/ca.crt, content: "{{ lookup('plainkube.cluster._compute', 'keys', 'cluster') }}", mode: "0644"}
    - {template: etc/plainkube/api-proxy.cfg.j2, mode: "0644", validate: /usr/sbin/haproxy -c -q -f %s}
    - {template: etc/systemd/system/plainkube-api-proxy.service.j2, mode: "0600"}
  units:
    - name: plainkube-api-proxy.service
      reload: true
      ready: [api-proxy]
      also_reads: [/usr/sbin/haproxy]
  replaces:
    - {path: /etc/haproxy/haproxy.cfg, unit: haproxy.service}
  checks:
    api-proxy:
      type: unit
      name: plainkube-api-proxy.service
      former: haproxy.service
      unit: plainkube-api-proxy.service
    kube-api:
      type: http
      url: "{{ cluster_facts.api_endpoint }}/readyz"
      ca: /etc/kubernetes/pki/ca.crt
      contains: ok
      unit: plainkube-api-proxy.service
      hint: no API server answers through the proxy of this host; see "kubectl does not answer" in docs/troubleshooting.md
  cleanup:
    folders: [/etc/kubernetes]
