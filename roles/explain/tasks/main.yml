---
- name: Load the cluster's variables
  ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: contract, rolespec_validate: false, public: true}

- name: Check that the host to explain exists
  ansible.builtin.assert:
    that: explain_only_host in ['all'] + __explain_hosts
    fail_msg: >-
      Host "{{ explain_only_host }}" is not in this cluster. Use one of {{ __explain_hosts | join(', ') }}, or omit host to explain all of them.
    quiet: true
  run_once: true

- name: Find out what still runs on the host
  ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: _find_components, rolespec_validate: false, public: true}
  when: __explain_is_meant

- name: Inspect the host
  plainkube.cluster.host_info:
    name: "{{ inventory_hostname }}"
    address: "{{ plainkube_address }}"
    cluster: "{{ cluster_traffic }}"
  register: __explain_host
  when: __explain_is_meant

- name: Show the findings
  ansible.builtin.debug:
    # AWX shows text as one long line, but lists line by line.
    msg: "{{ __explain_host.text.splitlines() if awx_job_id is defined else __explain_host.text }}"
  when: __explain_is_meant
