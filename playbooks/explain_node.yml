---
# Explains why a node is NotReady, or why it was the last time: ansible-playbook plainkube.cluster.explain_node --limit NAME
# Without a limit, it explains all nodes. It also works if the API or the host does not answer.
# See docs/explain.md.
# Changes: nothing.

- name: Validate the inventory and variables
  ansible.builtin.import_playbook: included/validate_inventory.yml
  vars: {__cluster_only_reads: true}

- name: Explain the nodes
  hosts: _plainkube_nodes
  strategy: linear
  gather_facts: false
  order: sorted
  vars: {__cluster_only_reads: true}
  tasks:
    - name: Explain the node
      ansible.builtin.import_role: {name: plainkube.cluster.explain, tasks_from: node, public: true}
      vars:
        explain_only_host: "{{ host | default('all', true) }}"
