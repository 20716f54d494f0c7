---
- name: Warn about this old name
  plainkube.cluster._step:
    do: old_names
    old: The entry member of the role etcd_restore
    new: the entry replace of the role etcd
    inputs_of: etcd_replace
  run_once: true

- name: Replace the member
  ansible.builtin.import_role: {name: plainkube.cluster.etcd, tasks_from: replace, public: true}
  vars:
    etcd_replace_confirm: "{{ etcd_restore_confirm }}"
