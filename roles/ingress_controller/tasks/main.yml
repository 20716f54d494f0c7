---
- name: Load the cluster's variables
  ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: contract, rolespec_validate: false, public: true}

- name: Check that a rollout would not stop the last working ingress host
  plainkube.cluster._step:
    do: ingress_rollout
    controller: "{{ ingress_controller_name }}"
    class_controller: "{{ __ingress_controller_class_controllers[ingress_controller_name] }}"
    instances: "{{ ingress_controller_instances }}"
    replaces: "{{ __ingress_controller_replaced }}"
    namespace: "{{ cluster_ingress_namespace }}"
    accept_risks: "{{ plainkube_accept_risks }}"
  when: ingress_controller_instances | length > 0

- name: Run or remove the ingress controller {{ ingress_controller_name }}
  plainkube.cluster._objects:
    name: "ingress-{{ ingress_controller_name }}"
    components: "{{ ['ingress', ingress_controller_name] if ingress_controller_instances else [] }}"
    replaces: "{{ __ingress_controller_replaced }}"
    deadline: "{{ __ingress_controller_deadline }}"
