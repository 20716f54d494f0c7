---
- name: Load the cluster's variables
  ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: contract, rolespec_validate: false, public: true}

- name: Run or remove local-path-provisioner
  plainkube.cluster.objects:
    name: storage
    from_records: true
    deadline: 300
  run_once: true
