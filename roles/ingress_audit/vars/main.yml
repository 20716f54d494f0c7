---
# For each edge service that can forward to an ingress host: whether it sends the client's address with the PROXY protocol.
__ingress_audit_sends_addresses: >-
  {{ cluster_facts.all_edge_services | rejectattr('backends', 'in', ['cluster_service', 'inventory_control_plane']) | map(attribute='proxy_protocol') }}
