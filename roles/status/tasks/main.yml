---
- name: Load the cluster's variables
  ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: contract, rolespec_validate: false, public: true}

- name: Name the files that this AWX job will lose
  plainkube.cluster._step:
    do: job_files
    inputs: [status_report_json]
  run_once: true
  when: awx_job_id is defined

- name: Read the state of the host
  plainkube.cluster._step: {do: status.read}
  vars: {__cluster_only_reads: true}
  # For a host that freezes after the login. The next task names it.
  timeout: 60
  register: __status_read
  ignore_errors: true

- name: Show the state of the cluster
  plainkube.cluster._step:
    do: status.show
    cluster_name: "{{ plainkube_cluster_name }}"
    declined: "{{ plainkube_do_without }}"
    json: "{{ status_report_json or omit }}"
  run_once: true
