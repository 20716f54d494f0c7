---
# First, because the StorageClass still shows under which policy they were created.
- name: Prepare existing volumes for another reclaim policy
  plainkube.cluster._step: {do: retain_volumes.prepare, policy: "{{ local_storage_reclaim_policy }}"}
  run_once: true
  when: plainkube_storage | bool

- name: Run or remove local-path-provisioner
  plainkube.cluster._objects:
    name: storage
    from_records: true
    deadline: "{{ plainkube_rollout_seconds }}"
  run_once: true

- name: Keep the data of existing volumes too
  plainkube.cluster._step: {do: retain_volumes}
  run_once: true
  when: plainkube_storage | bool and local_storage_reclaim_policy != 'Delete'
