---
- name: Load the cluster's variables
  ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: contract, rolespec_validate: false, public: true}

- name: Name the files that this AWX job will lose
  plainkube.cluster._step:
    do: job_files
    inputs: [drill_report_dir]
  run_once: true
  when: awx_job_id is defined

# The plan names what fails in these two with all other obstacles.
- name: Check every component of the host
  plainkube.cluster.health:
    checks: "{{ lookup('plainkube.cluster._compute', 'record_entries', 'verify') }}"
    deadline: 15
  register: __drill_health
  failed_when: false

- name: Read the status of etcd
  plainkube.cluster.etcd_info:
  module_defaults: {plainkube.cluster.etcd_info: "{{ __cluster_etcd_connection }}"}
  delegate_to: "{{ cluster_facts.topology.etcd[0].name }}"
  run_once: true
  register: __drill_etcd
  failed_when: false

- name: Plan the drill
  plainkube.cluster._step:
    do: drill_plan
    name: "{{ drill_name }}"
    confirm: "{{ drill_confirm }}"
    target: "{{ drill_target }}"
    seconds: "{{ drill_seconds }}"
    urls: "{{ drill_urls }}"
    registries: "{{ drill_registries }}"
    report_dir: "{{ drill_report_dir }}"
    etcd: "{{ __drill_etcd }}"
    health: __drill_health
    cluster_name: "{{ plainkube_cluster_name }}"
    domain: "{{ plainkube_cluster_domain }}"
    api_port: "{{ plainkube_api_port }}"
    has_proxy: "{{ plainkube_http_proxy is truthy }}"
    discard: "{{ plainkube_drain_discard }}"
    accept_risks: "{{ plainkube_accept_risks }}"
  run_once: true
  register: __drill_planned

- name: Show the plan
  ansible.builtin.debug:
    msg: "{{ __drill_planned.lines }}"
  run_once: true

- name: Run the drill
  ansible.builtin.import_tasks: _run.yml
  when: not ansible_check_mode
