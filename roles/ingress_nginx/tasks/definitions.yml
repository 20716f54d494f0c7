---
- name: Download the CRDs of NGINX Ingress Controller
  plainkube.cluster.artifacts:
    root: "{{ __ingress_nginx_store }}"
    items: "{{ __ingress_nginx_artifacts }}"

- name: Read the CRDs of NGINX Ingress Controller
  ansible.builtin.slurp:
    path: "{{ __ingress_nginx_definitions }}"
  register: __ingress_nginx_read

- name: Apply the CRDs of NGINX Ingress Controller
  plainkube.cluster._objects:
    definitions: ["{{ __ingress_nginx_read.content | b64decode }}"]
