---
ingress:
  purpose: ingress controller, on host ports of its pods
  hosts: ingress
  phase: traffic
  when: "{{ plainkube_ingress != 'none' }}"
  option: "`plainkube_ingress`"
  when_off: remove
  validators:
    contract: plugins.module_utils._contract.contract.ingress_faults
    certificates: plugins.plugin_utils._pki.server_certificates.of_ingress
  verify: [ingress]
  objects: [objects/ingress.yml.j2]
  ports:
    - port: "{ingress_http}"
      program: ""
      from: [clients, edge, monitoring, nodes, pods]
      address: 0.0.0.0
      only: ingress
      purpose: "HTTP, forwarded to the ingress pod"
    - port: "{ingress_https}"
      program: ""
      from: [clients, edge, monitoring, nodes, pods]
      address: 0.0.0.0
      only: ingress
      purpose: "HTTPS, forwarded to the ingress pod"
    - {port: "{ingress_ping}", program: "", from: [edge, clients], address: 0.0.0.0, only: ingress, purpose: "health check of the ingress, for load balancers"}
  checks:
    ingress:
      type: http_all
      requests: >-
        {{ cluster_facts.ingress_instances
           | plainkube.cluster._compute('ingress_requests', {'name': inventory_hostname, 'address': plainkube_address}, plainkube_ingress) }}
      own_address: "{{ plainkube_address }}"
      unit: kubelet.service
      _pods: {namespace: "{{ cluster_ingress_namespace }}", fieldSelector: "spec.nodeName={{ inventory_hostname }}"}
      hint: see kubectl -n plainkube-ingress get pods -o wide, and "Clients get errors from the ingress" in docs/ingress.md

# In the transaction of the control plane, so that no API server serves without its guard.
ingress-guard:
  purpose: keeps the host names and backends of different namespaces apart
  hosts: control_plane
  phase: control_plane
  when: "{{ plainkube_ingress != 'none' and cluster_facts.topology.ingress | length > 0 }}"
  option: "`plainkube_ingress`, with hosts in the group `ingress`"
  when_off: remove
  verify: [ingress-guard]
  ports:
    - {name: webhook, port: 10280, purpose: admission webhook for Ingresses and routes, tls: {certificate: /etc/plainkube/ingress-guard/guard.crt}}
  rights: [objects/ingress-guard.yml.j2]
  certificates:
    - name: ingress-guard
      purpose: ingress-guard, as a webhook and as a client of the API
      certificate: /etc/plainkube/ingress-guard/guard.crt
      key: /etc/plainkube/ingress-guard/guard.key
      authority: cluster
      common_name: "plainkube:ingress-guard"
      ip_addresses: [127.0.0.1]
      usages: [server, client]
      days: "{{ plainkube_certificate_days }}"
  files:
    - {path: /etc/plainkube/ingress-guard/ca.crt, content: "{{ lookup('plainkube.cluster._compute', 'keys', 'cluster') }}", mode: "0644"}
    - {path: /usr/local/lib/plainkube/ingress-guard, entry_point: plugins/module_utils/_ingress/webhook.py}
    - {template: etc/plainkube/ingress-guard/configuration.json.j2, mode: "0644"}
    - {template: etc/systemd/system/plainkube-ingress-guard.service.j2, mode: "0600"}
  units:
    - {name: plainkube-ingress-guard.service, ready: [ingress-guard]}
  checks:
    ingress-guard:
      type: http
      url: "https://127.0.0.1:{{ cluster_ports['ingress-guard'].webhook }}/healthz"
      insecure: true
      contains: ok
      unit: plainkube-ingress-guard.service
      hint: see journalctl -u plainkube-ingress-guard. Without it, this host's API server admits no new Ingress or route
  cleanup:
    folders: [/etc/plainkube/ingress-guard]
  explained:
    certificates: {/etc/plainkube/ingress-guard/ca.crt: CA of the cluster}
