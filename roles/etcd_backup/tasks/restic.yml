---
# In site.yml, the role host has already installed it. A host that only fetches a snapshot needs no other packages.
- name: Install restic
  ansible.builtin.import_role: {name: plainkube.cluster.host, tasks_from: packages, public: true}
  vars:
    __host_packages: "{{ lookup('plainkube.cluster._compute', 'record_entries', 'packages', component='etcd-backup-files') }}"
