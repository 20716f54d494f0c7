---
- name: Load the cluster's variables
  ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: contract, rolespec_validate: false, public: true}

- name: Name the files that this AWX job will lose
  plainkube.cluster._step:
    do: job_files
    inputs: [quota_report_csv, quota_report_junit]
  run_once: true
  when: awx_job_id is defined

- name: Check variables that have an old name
  plainkube.cluster._step: {do: old_names, inputs_of: quota}
  run_once: true

- name: Check that there is a tenants document
  ansible.builtin.assert:
    that: quota_file | length > 0 or quota_document | length > 0
    fail_msg: There is no tenants document. Set plainkube_tenants in the inventory, or quota_file to the path of a file. See docs/tenants.md.
    quiet: true
  run_once: true

- name: Apply quotas
  plainkube.cluster.quota:
    kubeconfig: "{{ quota_kubeconfig }}"
    tenants: "{{ omit if quota_file else quota_document }}"
    tenants_file: "{{ quota_file or omit }}"
    on_shrink: "{{ quota_on_shrink }}"
    force: "{{ quota_force }}"
    delete_namespaces: "{{ quota_delete_namespaces }}"
    confinement: "{{ quota_confinement }}"
    deadline: "{{ quota_deadline }}"
    report_csv: "{{ quota_report_csv or omit }}"
    report_junit: "{{ quota_report_junit or omit }}"
  delegate_to: localhost
  run_once: true
  register: __quota_result
  vars:
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
    ansible_become: false

- name: Show the result
  ansible.builtin.debug:
    msg:
      counts: "{{ __quota_result.counts }}"
      overcommit: "{{ __quota_result.overcommit }}"
  run_once: true
