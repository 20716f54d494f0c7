---
- name: Load the cluster's variables
  ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: contract, rolespec_validate: false, public: true}

- name: Check every component of the host
  plainkube.cluster.health:
    checks: "{{ lookup('plainkube.cluster._compute', 'record_entries', 'verify') }}"
    deadline: "{{ verify_deadline }}"
  register: __verify_health
