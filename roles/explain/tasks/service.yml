---
- name: Load the cluster's variables
  ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: contract, rolespec_validate: false, public: true}

- name: Check that the node to ask exists
  ansible.builtin.assert:
    that: explain_only_host in ['all'] + __explain_nodes
    fail_msg: >-
      Node "{{ explain_only_host }}" is not in this cluster. Use one of {{ __explain_nodes | join(', ') }}, or omit host to query all of them.
    quiet: true
  run_once: true

- name: Leave out hosts that do not answer
  plainkube.cluster._step: {do: answering}
  when: __explain_is_meant

- name: Read the Service from the API
  plainkube.cluster.service_info:
    kubeconfig: "{{ explain_kubeconfig }}"
    service: "{{ explain_service }}"
  delegate_to: localhost
  run_once: true
  register: __explain_service
  vars:
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
    ansible_become: false

- name: Trace its packets
  plainkube.cluster.service_path_info:
    service: "{{ explain_service }}"
    view: "{{ __explain_service.service }}"
    nodes: "{{ __explain_service.nodes }}"
    unreadable: "{{ __explain_service.unreadable }}"
    node: "{{ inventory_hostname }}"
    address: "{{ plainkube_address }}"
    dns_servers: "{{ explain_dns_servers }}"
    cluster_domain: "{{ plainkube_cluster_domain }}"
    policies_enforced: "{{ cluster_facts.enforces_policies }}"
    _own_network: "{{ plainkube_network == 'none' }}"
    whole: "{{ inventory_hostname == __explain_main_node }}"
  register: __explain_path
  when: __explain_is_meant

- name: Show the findings
  ansible.builtin.debug:
    # AWX shows text as one long line, but lists line by line.
    msg: "{{ __explain_path.text.splitlines() if awx_job_id is defined else __explain_path.text }}"
  when: __explain_is_meant
