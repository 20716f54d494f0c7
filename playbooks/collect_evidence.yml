---
# Collects logs, configuration and state into one archive (support bundle): ansible-playbook plainkube.cluster.collect_evidence
# Its summary has the worst findings first. Goes on without the API and without hosts that do not answer.
# See docs/evidence.md.
# Changes: nothing. It writes the archive on the controller.
- name: Validate the inventory and variables
  ansible.builtin.import_playbook: included/validate_inventory.yml
  vars: {__cluster_only_reads: true}

- name: Collect the evidence
  hosts: _plainkube_and_edge
  strategy: linear
  gather_facts: false
  order: sorted
  vars: {__cluster_only_reads: true}
  tasks:
    - name: Collect the evidence
      ansible.builtin.import_role: {name: plainkube.cluster.evidence, public: true}
