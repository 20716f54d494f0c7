---
- name: Load the cluster's variables
  ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: contract, rolespec_validate: false, public: true}

# The same time for all hosts: the snapshot that the first one stores is then recent enough for the others.
- name: Read the current time
  ansible.builtin.set_fact:
    __etcd_backup_moment: "{{ now(utc=true, fmt='%Y-%m-%dT%H:%M:%SZ') }}"
  run_once: true

- name: Back up etcd
  ansible.builtin.command:
    argv: ["{{ __etcd_backup_program }}", backup, --since, "{{ __etcd_backup_moment }}"]
  register: __etcd_backup_done
  changed_when: not __etcd_backup_done.stdout is search('^unchanged:', multiline=true)

- name: Show the new snapshot
  ansible.builtin.debug:
    msg: "{{ __etcd_backup_done.stdout_lines | default(['nothing is stored in check mode'], true) }}"

- name: Keep an encrypted copy on the controller
  ansible.builtin.import_tasks: _copy.yml
