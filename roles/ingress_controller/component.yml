---
ingress:
  purpose: ingress controller, on host ports of its pods
  hosts: ingress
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
           | plainkube.cluster.ingress_requests({'name': inventory_hostname, 'address': plainkube_address}, plainkube_ingress) }}
      own_address: "{{ plainkube_address }}"
      unit: kubelet.service
      hint: see kubectl -n plainkube-ingress get pods -o wide, and "Clients get errors from the ingress" in docs/ingress.md
