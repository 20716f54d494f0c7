---
# Only for checks, explain_host and reset. The role's own tasks install these components.
edge:
  purpose: balances client connections between healthy backends
  hosts: edge
  packages: "{{ __edge_packages.values() | list | flatten | unique }}"
  ports:
    - {port: "{edge}", program: haproxy, from: [clients], address: "{edge}", only: edge, purpose: services of the edge load balancer}
    - {name: metrics, port: 8404, program: haproxy, only: edge, purpose: metrics of the edge load balancer}
  units:
    - {name: haproxy.service}
  checks:
    edge-proxy:
      type: command
      argv: [/usr/local/lib/plainkube/edge-backends, --ask]
      unit: haproxy.service
      hint: see "Clients get errors from the edge load balancer" in docs/operations.md
  explained:
    certificates: {/etc/haproxy/certificates/*.pem: "edge load balancer, as a server"}

edge-backends:
  purpose: updates haproxy's backends from the Kubernetes API
  hosts: edge
  units:
    - {name: edge-backends.service}
  checks:
    edge-api:
      type: http_any
      urls: "{{ cluster_api_readiness_urls }}"
      ca: /etc/plainkube/edge/ca.crt
      contains: ok
      hint: see "kubectl does not answer" in docs/operations.md, and check that firewalls let this host reach the API servers
    edge-backends:
      type: unit
      name: edge-backends.service
      unit: edge-backends.service
  leaves:
    folders: [/etc/haproxy/certificates, /etc/plainkube/edge, /run/edge-backends, /var/lib/edge-backends]
  explained:
    certificates:
      /etc/plainkube/edge/ca.crt: CA of the cluster
      /etc/plainkube/edge/edge-backends.crt: edge-backends, as a client of the API

keepalived:
  purpose: moves the shared address to a healthy edge host
  hosts: edge
  ports:
    - {protocol: vrrp, from: [edge], only: edge_address, purpose: VRRP announcements for the shared address (IP protocol 112)}
  units:
    - {name: keepalived.service}
  checks:
    edge-address:
      type: unit
      name: keepalived.service
      unit: keepalived.service
