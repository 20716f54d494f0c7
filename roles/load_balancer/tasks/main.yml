---
- name: Load the cluster's variables
  ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: contract, rolespec_validate: false, public: true}

- name: Apply or remove the rights of service-addresses
  plainkube.cluster._objects:
    name: load-balancer
    from_records: true
  run_once: true

- name: Run or remove HAProxy for Services of the type LoadBalancer, one host at a time
  plainkube.cluster._component:
    name: [load-balancer, service-addresses]
    take_turns: "edge of {{ plainkube_cluster_name }}"
