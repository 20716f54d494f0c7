---
- name: Load the cluster's variables
  ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: contract, rolespec_validate: false, public: true}

- name: Name the files that this AWX job will lose
  plainkube.cluster._step:
    do: job_files
    inputs: [certificate_list_report_json, certificate_list_report_metrics]
  run_once: true
  when: awx_job_id is defined

- name: Find the third parties that the host uses
  ansible.builtin.set_fact:
    __certificate_list_names: >-
      {{ lookup('plainkube.cluster._compute', 'third_party_names') if 'third_parties' in certificate_list_sources else [] }}
  any_errors_fatal: true

# A host that fails here or does not answer becomes a line of the list, which fails the run at its end.
- name: Read the certificates of the host, and ask its ports
  plainkube.cluster.certificate_info:
    paths: "{{ lookup('plainkube.cluster._compute', 'record_entries', 'certificates') if 'hosts' in certificate_list_sources else [] }}"
    endpoints: "{{ lookup('plainkube.cluster._compute', 'tls_ports') if 'hosts' in certificate_list_sources else [] }}"
    texts: "{{ lookup('plainkube.cluster._compute', 'certificate_texts') if 'third_parties' in certificate_list_sources else {} }}"
  register: __certificate_list_own
  ignore_errors: true
  ignore_unreachable: true

- name: Leave the third parties to hosts that have answered
  ansible.builtin.set_fact:
    __certificate_list_names: []
  when: __certificate_list_own.certificates is undefined

- name: Ask each third party from the first host that uses it
  plainkube.cluster.certificate_info:
    endpoints: "{{ lookup('plainkube.cluster._compute', 'third_parties', shared='__certificate_list_names') }}"
  register: __certificate_list_others
  ignore_errors: true
  ignore_unreachable: true
  when: __certificate_list_names | length > 0

- name: Read the certificates in the state directory and in the API
  plainkube.cluster.certificate_info:
    state_dir: "{{ plainkube_state_dir if 'state' in certificate_list_sources else omit }}"
    kubeconfig: "{{ cluster_admin_kubeconfig if 'api' in certificate_list_sources else omit }}"
  register: __certificate_list_central
  run_once: true

- name: Make the list and its reports
  plainkube.cluster._step:
    do: certificate_report
    certificates: "{{ __certificate_list_central.certificates }}"
    registered: [__certificate_list_own, __certificate_list_others]
    cluster_name: "{{ plainkube_cluster_name }}"
    minimum_days: "{{ certificate_list_minimum_days }}"
    ignore: "{{ certificate_list_ignore }}"
    json: "{{ certificate_list_report_json or omit }}"
    metrics: "{{ certificate_list_report_metrics or omit }}"
  register: __certificate_list_result
  run_once: true

- name: Show the certificates
  ansible.builtin.debug:
    # AWX shows text as one long line, but lists line by line.
    msg: "{{ __certificate_list_result.table if awx_job_id is defined else __certificate_list_result.table | join('\n') }}"
  run_once: true

- name: Check that no certificate expires soon or is unknown
  ansible.builtin.fail:
    msg: "{{ __certificate_list_result.failure }}"
  when: __certificate_list_result.failure | length > 0
  run_once: true
