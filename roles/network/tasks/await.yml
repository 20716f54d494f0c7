---
# For your own pod network: runs after its manifests were applied, and before anything waits for pods.
- name: Load the cluster's variables
  ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: contract, rolespec_validate: false, public: true}

- name: Wait until the node is ready with your own pod network
  plainkube.cluster.health:
    checks: [node]
    deadline: "{{ network_own_deadline }}"
