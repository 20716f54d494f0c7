---
- name: Load the cluster's variables
  ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: contract, rolespec_validate: false, public: true}

- name: Name the files that this AWX job will lose
  plainkube.cluster._step:
    do: job_files
    inputs: [export_monitoring_directory]
  run_once: true
  when: awx_job_id is defined

- name: Check that the cluster serves metrics
  ansible.builtin.assert:
    that: plainkube_metrics | bool
    fail_msg: "This cluster serves no metrics. Set plainkube_metrics: true in the inventory, and run site.yml."
    quiet: true
  run_once: true

- name: Write the files on the controller
  run_once: true
  delegate_to: localhost
  become: false
  vars:
    ansible_become: false
    ansible_connection: local
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
  block:
    - name: Create the directory
      ansible.builtin.file: {path: "{{ __export_monitoring_directory }}", state: directory, mode: "0700"}
      register: __export_monitoring_made

    - name: Keep the collector's key out of Git
      plainkube.cluster._step: {do: out_of_git, folder: "{{ __export_monitoring_directory }}", pattern: /collector.key*}

    - name: Issue the collector's certificate
      plainkube.cluster.certificates:
        items:
          - name: collector
            certificate: "{{ __export_monitoring_directory }}/collector.crt"
            key: "{{ __export_monitoring_directory }}/collector.key"
            authority: cluster
            common_name: "{{ __cluster_collector }}"
            usages: [client]
            days: "{{ export_monitoring_certificate_days }}"
            owner: "{{ __export_monitoring_made.uid | default(0) | string }}"
            group: "{{ __export_monitoring_made.gid | default(0) | string }}"

    - name: Write the configuration
      ansible.builtin.copy:
        dest: "{{ __export_monitoring_directory }}/{{ __export_monitoring_file.key }}"
        content: >-
          {{ __export_monitoring_file.value if __export_monitoring_file.value is string
             else __export_monitoring_file.value | to_json | plainkube.cluster._compute('readable_yaml') }}
        mode: "0644"
      loop: "{{ __export_monitoring_files | dict2items }}"
      loop_control:
        loop_var: __export_monitoring_file
        label: "{{ __export_monitoring_file.key }}"

- name: Show the result
  ansible.builtin.debug:
    msg: >-
      {{ 'Would write' if ansible_check_mode else 'Wrote' }} {{ __export_monitoring_directory }}.
      Copy it to {{ export_monitoring_installed_at }} on the host of your Prometheus: see docs/monitoring.md.
  run_once: true
