---
- name: Load the cluster's variables
  ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: contract, rolespec_validate: false, public: true}

- name: Add missing packages and users
  ansible.builtin.include_tasks: "{{ role_path }}/tasks/missing.yml"
  when: __host_lacks_something
  run_once: "{{ cluster_hosts_are_complete and not __host_lacks_something }}"

# Hosts outside the cluster need no kernel settings for Kubernetes.
- name: Configure kernel modules, sysctls and limits
  plainkube.cluster._component:
    name: "{{ ([] if __cluster_is_outside else ['host']) + ['rollback', 'base-hardening', 'certificate-metrics'] }}"
  register: __cluster_prepared # noqa: var-naming[no-role-prefix]
