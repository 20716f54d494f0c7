---
- name: Load the cluster's variables
  ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: contract, rolespec_validate: false, public: true}

- name: Collect the evidence in the API
  plainkube.cluster._step:
    do: evidence.of_api
    settings: &settings
      folder: "{{ evidence_folder }}"
      hours: "{{ evidence_hours }}"
      application_logs: "{{ evidence_application_logs }}"
      command_seconds: "{{ evidence_command_seconds }}"
      maximum_mib: "{{ evidence_maximum_mib }}"
      cluster_name: "{{ plainkube_cluster_name }}"
      state_dir: "{{ plainkube_state_dir }}"
  run_once: true

# A host that fails here or does not answer becomes a finding.
- name: Collect the evidence on the host
  plainkube.cluster._step:
    do: evidence.of_host
    settings: *settings
  register: __evidence_host
  ignore_errors: true
  ignore_unreachable: true
  # For a host that freezes after the login. The limits on the host itself add up to less.
  timeout: "{{ 10 * (evidence_command_seconds | int) + 60 }}"

- name: Write the archive
  plainkube.cluster._step:
    do: evidence.pack
    settings: *settings
    registered: __evidence_host
  register: __evidence_archive
  run_once: true

- name: Show the worst findings
  ansible.builtin.debug:
    # AWX shows text as one long line, but lists line by line.
    msg: "{{ __evidence_archive.summary if awx_job_id is defined else __evidence_archive.summary | join('\n') }}"
  run_once: true

- name: Keep an archive that this AWX job would lose
  when: __evidence_archive.keeper is defined
  run_once: true
  vars: {__evidence_kept: /var/lib/plainkube-evidence/}
  block:
    - name: Copy the archive to a control-plane host
      ansible.builtin.copy:
        src: "{{ __evidence_archive.path }}"
        dest: "{{ __evidence_kept }}"
        mode: "0600"
        directory_mode: "0700"
      delegate_to: "{{ __evidence_archive.keeper | default(inventory_hostname) }}"
      diff: false

    - name: Show where the archive is
      ansible.builtin.debug:
        msg:
          - "Archive: {{ __evidence_archive.keeper }}:{{ __evidence_kept }}{{ __evidence_archive.path | basename }}"
          - "Fetch it as root, and delete it there. Read it before you pass it on: docs/evidence.md"
