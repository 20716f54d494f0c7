---
# Lists all certificates, soonest expiry first: ansible-playbook plainkube.cluster.list_certificates
# Those on hosts and their ports, in the state directory, in the API, and of the third parties that the inventory names.
# It fails if one has less than certificate_list_minimum_days left, or cannot be read.
# See docs/certificates.md.
# Changes: nothing. It writes the reports that you ask for on the controller.
- name: Validate the inventory and variables
  ansible.builtin.import_playbook: included/validate_inventory.yml
  vars: {__cluster_only_reads: true}

- name: List the certificates
  hosts: _plainkube_and_edge
  strategy: linear
  gather_facts: false
  order: sorted
  vars: {__cluster_only_reads: true}
  tasks:
    - name: List the certificates
      ansible.builtin.import_role: {name: plainkube.cluster.certificate_list, public: true}
