---
traefik:
  purpose: Traefik as the ingress controller
  hosts: ingress
  when: "{{ plainkube_ingress == 'traefik' }}"
  images:
    - {name: traefik, version: "{{ cluster_versions.traefik }}"}
  objects: [objects/traefik.yml.j2]
  metrics:
    - {job: traefik, port: 9100, namespace: "{{ cluster_ingress_namespace }}", selector: {app.kubernetes.io/name: traefik}}

gateway-api:
  purpose: the CRDs of the Gateway API, which one host downloads for the cluster
  hosts: first_control_plane
  when: "{{ __ingress_traefik_gateways | length > 0 }}"
  artifacts: "{{ __ingress_traefik_gateway_artifacts }}"
