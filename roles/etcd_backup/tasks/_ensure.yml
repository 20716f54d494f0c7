---
# The end of site.yml. A failure only warns here, so that a run can repair the rest of the cluster.
- name: Load the cluster's variables
  ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: contract, rolespec_validate: false, public: true}

- name: Back up etcd, unless there is a good and recent backup
  plainkube.cluster._step:
    do: backups.ensure
    calendar: "{{ etcd_backup_calendar }}"
    hours: "{{ etcd_backup_alert_hours }}"

- name: Keep an encrypted copy on the controller
  ansible.builtin.import_tasks: _copy.yml
