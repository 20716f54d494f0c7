---
- name: Back up local volumes regularly
  ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: _phase, rolespec_validate: false, public: true}
  vars: {__cluster_phase: services, __cluster_phase_roles: [local_volumes]}
