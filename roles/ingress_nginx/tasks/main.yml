---
- name: Load the cluster's variables
  ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: contract, rolespec_validate: false, public: true}

- name: Install the CRDs of NGINX Ingress Controller
  ansible.builtin.include_tasks: "{{ role_path }}/tasks/definitions.yml"
  when:
    - __ingress_nginx_has_definitions
    - not ansible_check_mode

- name: Run NGINX on the ingress hosts
  ansible.builtin.import_role: {name: plainkube.cluster.ingress_controller, rolespec_validate: false, public: true}
  vars:
    ingress_controller_name: nginx
    ingress_controller_instances: "{{ ingress_nginx_instances }}"
    ingress_controller_labels: "{{ __ingress_nginx_labels }}"
    ingress_controller_termination_seconds: "{{ __ingress_nginx_termination_seconds }}"

- name: Remove the annotations that the admission policy has written
  plainkube.cluster._step:
    do: nginx_annotations
    classes: "{{ ingress_nginx_instances | map(attribute='class') | list }}"
  when: ingress_nginx_instances | length > 0 and not ingress_nginx_cluster_ip | bool
