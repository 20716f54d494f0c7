---
# For test_converged_hosts.py, in check mode. drifting: the kinds of records to try on each host.
- name: Validate the inventory and variables
  ansible.builtin.import_playbook: ../../playbooks/included/validate_inventory.yml

- name: Run the preflight checks
  ansible.builtin.import_playbook: ../../playbooks/included/preflight.yml

- name: Look for drift that the comparison overlooks
  hosts: _plainkube_and_edge
  gather_facts: false
  tasks:
    - name: Load the cluster's variables
      ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: contract, rolespec_validate: false, public: true}
    - name: Try one difference at a time
      hidden_drift:
        kinds: "{{ drifting[inventory_hostname] }}"
      register: drift
      failed_when: drift is failed or drift.hidden | length > 0
      when: inventory_hostname in drifting
    - name: Show what was tried
      ansible.builtin.debug:
        var: drift.tried
      when: inventory_hostname in drifting
