---
- name: Load the cluster's variables
  ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: contract, rolespec_validate: false, public: true}

- name: Prepare the host if this role runs alone
  ansible.builtin.include_role: {name: plainkube.cluster.host, tasks_from: _alone, rolespec_validate: false}
  when: plainkube_log_server | length > 0 and __cluster_prepared is undefined

- name: Run or remove the sender of logs
  plainkube.cluster._component:
    name: log-shipping
