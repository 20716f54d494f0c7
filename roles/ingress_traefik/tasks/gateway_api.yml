---
- name: Download the Gateway API CRDs
  plainkube.cluster.artifacts:
    items: "{{ __ingress_traefik_gateway_artifacts }}"

- name: Read the Gateway API CRDs
  ansible.builtin.slurp:
    path: "{{ __ingress_traefik_gateway_file }}"
  register: __ingress_traefik_gateway_definitions

- name: Install the Gateway API CRDs
  plainkube.cluster._objects:
    definitions: ["{{ __ingress_traefik_gateway_definitions.content | b64decode }}"]
