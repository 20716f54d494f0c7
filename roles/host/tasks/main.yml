---
- name: Load the cluster's variables
  ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: contract, rolespec_validate: false}

# Preflight has already looked for them if it ran before.
- name: Add missing packages and users
  ansible.builtin.include_tasks: "{{ role_path }}/tasks/missing.yml"
  when: "'os_family' not in ansible_facts or (__host_packages_missing + __host_users_missing) | length > 0"

- name: Configure kernel modules, sysctls and limits
  plainkube.cluster.component:
    name: [host, rollback, certificate-metrics]
