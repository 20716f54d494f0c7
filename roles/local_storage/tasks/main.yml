---
- name: Load the cluster's variables
  ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: contract, rolespec_validate: false, public: true}

- name: Run or remove local-path-provisioner
  plainkube.cluster.objects:
    name: storage
    from_records: true
    deadline: 300
  run_once: true

# Never the other way round: somebody may have protected a volume on purpose.
- name: Keep the data of existing volumes too
  plainkube.cluster._step: {do: retain_volumes, storage_class: local}
  run_once: true
  when: plainkube_storage | bool and local_storage_reclaim_policy == 'Retain'
