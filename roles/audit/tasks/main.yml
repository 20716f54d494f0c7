---
- name: Warn about this old name
  plainkube.cluster._step:
    do: old_names
    old: The role audit
    new: plainkube.cluster.workload_audit
  run_once: true

- name: Run the role workload_audit
  ansible.builtin.import_role: {name: plainkube.cluster.workload_audit, public: true}
