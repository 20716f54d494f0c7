---
- name: Apply the RBAC rules of API servers, nodes and the pod network
  plainkube.cluster._objects:
    name: control-plane
    components: [kube-apiserver]
    templates: "{{ lookup('plainkube.cluster._compute', 'record_entries', 'rights') }}"
