---
- name: Load the cluster's variables
  ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: contract, rolespec_validate: false, public: true}

- name: Check that the members are one cluster, reach each other and hold the same data
  plainkube.cluster.health:
    checks: "{{ ['etcd-member', 'etcd-members'] + (['etcd-links', 'etcd-agreement'] if inventory_hostname == ansible_play_hosts[0] else []) }}"
    deadline: "{{ verify_deadline }}"
