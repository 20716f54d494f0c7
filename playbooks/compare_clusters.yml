---
# Names the differences between the inventory's cluster and another one: docs/twin.md. It only reads their APIs.
#
#   ansible-playbook plainkube.cluster.compare_clusters -e compare_clusters_other_kubeconfig=FILE
# Changes: nothing.
- name: Check that there are hosts and tasks
  ansible.builtin.import_playbook: included/require_work.yml

- name: Compare the clusters
  hosts: "{{ lookup('plainkube.cluster._compute', 'cluster_groups') }}"
  strategy: linear
  gather_facts: false
  order: sorted
  # Any failure ends the run. any_errors_fatal would also end it for a host that does not answer.
  max_fail_percentage: 0
  vars: {__cluster_only_reads: true}
  tasks:
    - name: Open the sealed state, if there is one
      ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: open_state, rolespec_validate: false, public: true}
    - name: Compare the clusters
      ansible.builtin.import_role: {name: plainkube.cluster.compare_clusters, public: true}
