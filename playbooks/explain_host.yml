---
# Lists what is on each host, and what it is for: ansible-playbook plainkube.cluster.explain_host -e host=NAME
# Units, ports (including those that firewalls must accept), interfaces, routes, packet filter, mounts, certificates.
# See docs/explain.md.
# Changes: nothing.

- name: Validate the inventory and variables
  ansible.builtin.import_playbook: included/validate_inventory.yml
  vars: {__cluster_only_reads: true}

# A host that does not answer must not prevent the output of the others.
- name: Explain the hosts
  hosts: _plainkube_and_edge
  gather_facts: false
  order: sorted
  vars: {__cluster_only_reads: true}
  tasks:
    - name: Explain the host
      ansible.builtin.import_role: {name: plainkube.cluster.explain, public: true}
      vars:
        explain_only_host: "{{ host | default('all', true) }}"
