---
# Traces the path of a packet to a Service: ansible-playbook plainkube.cluster.explain_service -e service=NAMESPACE/NAME
# One host shows the full description, the others only where they differ from the API. With -e host=NAME, only that host runs.
# See docs/explain.md.
# Changes: nothing.

- name: Validate the inventory and variables
  ansible.builtin.import_playbook: included/validate_inventory.yml
  vars: {__cluster_only_reads: true}

# A host that does not answer must not prevent the output of the others.
- name: Explain a Service
  hosts: _plainkube_nodes
  gather_facts: false
  order: sorted
  vars: {__cluster_only_reads: true}
  tasks:
    - name: Trace the packets to the Service
      ansible.builtin.import_role: {name: plainkube.cluster.explain, tasks_from: service, public: true}
      vars:
        explain_service: "{{ service | default('', true) }}"
        explain_only_host: "{{ host | default('all', true) }}"
