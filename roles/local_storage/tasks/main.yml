---
- name: Load the cluster's variables
  ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: contract, rolespec_validate: false, public: true}

- name: Run local-path-provisioner
  plainkube.cluster.objects:
    name: storage
    components: [local-storage]
    deadline: 300
  run_once: true
  when: plainkube_storage
