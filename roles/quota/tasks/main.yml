---
- name: Load the cluster's variables
  ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: contract, rolespec_validate: false, public: true}

- name: Name the files that this AWX job will lose
  plainkube.cluster._step:
    do: job_files
    inputs: [quota_report_csv, quota_report_junit]
  run_once: true
  when: awx_job_id is defined

- name: Check that no removed variable is set
  plainkube.cluster._step: {do: old_names, foreign: "{{ plainkube_foreign_variables }}"}
  run_once: true

- name: Check that there is a tenants document
  ansible.builtin.assert:
    that: __quota_has_document
    fail_msg: There is no tenants document. Set plainkube_tenants in the inventory, or quota_file to the path of a file. See docs/tenants.md.
    quiet: true
  run_once: true

- name: Apply the tenants document
  ansible.builtin.import_tasks: _apply.yml

- name: Show the result
  ansible.builtin.debug:
    msg:
      counts: "{{ __quota_result.counts }}"
      overcommit: "{{ __quota_result.overcommit }}"
  run_once: true
