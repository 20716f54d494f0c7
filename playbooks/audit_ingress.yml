---
# Lists the Ingresses, their problems, and what a migration to Traefik would change: ansible-playbook plainkube.cluster.audit_ingress \
#   -e ingress_audit_report_html=ingresses.html
# It only connects to the API, not to the hosts. For the next steps see docs/ingress-migration.md.
# With ingress_audit_manifests, it reads files instead, and needs neither a cluster nor an inventory.
# Changes: nothing. It writes the reports that you ask for on the controller.
- name: Check that there are hosts and tasks
  ansible.builtin.import_playbook: included/require_work.yml
  vars:
    __cluster_needed_group: "{{ '' if ingress_audit_manifests | default([]) else 'all' }}"

- name: Audit Ingresses
  hosts: "{{ lookup('plainkube.cluster._compute', 'cluster_groups') if groups.all else 'localhost' }}"
  strategy: linear
  gather_facts: false
  order: sorted
  vars: {__cluster_only_reads: true}
  tasks:
    - name: Open the sealed state, if there is one
      ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: open_state, rolespec_validate: false, public: true}
      when: not (ingress_audit_manifests | default([]))
    - name: Audit every Ingress
      ansible.builtin.import_role: {name: plainkube.cluster.ingress_audit, public: true}
