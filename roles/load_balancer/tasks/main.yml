---
- name: Load the cluster's variables
  ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: contract, rolespec_validate: false, public: true}

- name: Apply the rights of service-addresses
  plainkube.cluster.objects:
    name: load-balancer
    components: "{{ ['service-addresses'] if __load_balancer_is_on else [] }}"
  run_once: true
  when: __load_balancer_is_on or 'plainkube-load-balancer.service' in cluster_preflight['_units'] | default([])

- name: Run HAProxy for Services of the type LoadBalancer, one host at a time
  plainkube.cluster.component:
    name: [load-balancer, service-addresses]
    take_turns: "edge of {{ plainkube_cluster_name }}"
  when: __load_balancer_is_on

- name: Remove what was turned off
  ansible.builtin.include_role: {name: plainkube.cluster.host, tasks_from: _remove, rolespec_validate: false}
  loop: "{{ __load_balancer_removable | selectattr('unit', 'in', __cluster_inspected.units | default([])) }}"
  loop_control:
    loop_var: __host_unwanted
  when: not __load_balancer_is_on
