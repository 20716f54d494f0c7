---
- name: Warn about this old name
  plainkube.cluster._step:
    do: old_names
    old: The role tenancy
    new: plainkube.cluster.quota
  run_once: true

- name: Run the role quota
  ansible.builtin.import_role: {name: plainkube.cluster.quota, public: true}
