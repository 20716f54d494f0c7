---
- name: Load the cluster's variables
  ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: contract, rolespec_validate: false, public: true}

# If the cluster has newer CRDs than ours, somebody else installed them. A downgrade is not allowed, so they stay.
- name: Install the Gateway API
  ansible.builtin.include_tasks: "{{ role_path }}/tasks/gateway_api.yml"
  when:
    - not ansible_check_mode
    - __ingress_traefik_gateways | length > 0
    - __ingress_traefik_gateway_found[1:] is version(ingress_traefik_gateway_api_version, '<')

- name: Run Traefik on the ingress hosts
  ansible.builtin.import_role: {name: plainkube.cluster.ingress_controller, rolespec_validate: false, public: true}
  vars:
    ingress_controller_name: traefik
    ingress_controller_instances: "{{ ingress_traefik_instances }}"
    ingress_controller_strict_instances: "{{ __ingress_traefik_strict_instances }}"
    ingress_controller_labels: "{{ __ingress_traefik_labels }}"
    ingress_controller_termination_seconds: "{{ __ingress_traefik_termination_seconds }}"
