---
- name: Check that the containers have taken the place of all hosts
  hosts: "{{ lookup('plainkube.cluster._compute', 'cluster_groups') }}"
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Refuse a real host
      ansible.builtin.assert:
        that: lab_name | default('') == plainkube_cluster_name | default('none') == 'trial'
        fail_msg: "{{ inventory_hostname }} has no container, so nothing was done. Run molecule destroy, and then molecule converge."
        quiet: true

- name: Create the cluster
  ansible.builtin.import_playbook: ../../playbooks/site.yml
