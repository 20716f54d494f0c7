---
# Hardens the operating system of the hosts, before or after site.yml: ansible-playbook plainkube.cluster.harden_hosts
# With --check --diff it only shows what it would change. It ends with a report of the exceptions: docs/hardening.md.
# Changes: settings of the operating system, including those of SSH.

- name: Validate the inventory and variables
  ansible.builtin.import_playbook: included/validate_inventory.yml

- name: Run the preflight checks
  ansible.builtin.import_playbook: included/preflight.yml

- name: Harden the hosts
  hosts: _plainkube_and_edge
  gather_facts: false
  order: sorted
  any_errors_fatal: true
  tasks:
    - name: Harden the operating system
      ansible.builtin.import_role: {name: plainkube.cluster.host_hardening, rolespec_validate: false, public: true}

    - name: Note the result
      ansible.builtin.set_fact:
        __hardening_result: "{{ __host_hardening_applied if __host_hardening_found.has_work else __host_hardening_found }}"

    - name: Show the report
      ansible.builtin.debug:
        # AWX shows text as one long line, but lists line by line.
        msg: "{{ __hardening_report if awx_job_id is defined else __hardening_report | join('\n') }}"
      run_once: true
      vars:
        __hardening_report: >-
          {{ dict(ansible_play_hosts | zip(ansible_play_hosts | map('extract', hostvars, '__hardening_result')))
             | plainkube.cluster._compute('hardening_report') }}
