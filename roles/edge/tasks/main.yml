---
- name: Load the cluster's variables
  ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: contract, rolespec_validate: false, public: true}

- name: Check whether the API is reachable
  plainkube.cluster.health:
    checks: [edge-api]
  register: __edge_api
  when: ansible_check_mode

- name: Read the target Services from the API
  ansible.builtin.set_fact:
    __edge_found: "{{ lookup('plainkube.cluster._compute', 'api_objects', *__edge_titles) | select | list }}"
  vars:
    __edge_titles: >-
      {{ __edge_cluster_services | map(attribute='namespace') | zip(__edge_cluster_services | map(attribute='service'))
         | map('join', '/') | map('regex_replace', '^', 'Service ') | list }}
  when: not ansible_check_mode or __edge_api.healthy

- name: Check that the target Services exist
  ansible.builtin.assert:
    that: __edge_faults | length == 0
    fail_msg: "{{ __edge_faults | join('\n') }}"
    quiet: true
  vars:
    __edge_faults: >-
      {{ edge_services | plainkube.cluster._compute('edge_cluster_faults', __edge_found) }}
  when: not ansible_check_mode or __edge_api.healthy

- name: Apply the RBAC rules of edge-backends
  plainkube.cluster._objects:
    name: edge
    components: [edge-backends]
  when: inventory_hostname == __edge_first_host

- name: Prepare the host if this role runs alone
  ansible.builtin.include_role: {name: plainkube.cluster.host, tasks_from: _alone, rolespec_validate: false}
  when: __cluster_prepared is undefined

- name: List the installed server certificates
  # The module find would warn about hosts on which the folder does not exist yet.
  ansible.builtin.command:
    argv: [find, /etc/plainkube/edge, -path, "*/certificates/*.pem"]
  register: __edge_there
  check_mode: false
  changed_when: false
  failed_when: __edge_there.rc not in [0, 1]

- name: Run HAProxy and edge-backends, one host at a time
  plainkube.cluster._component:
    name: [edge-certificates, edge, edge-backends]
    take_turns: "edge of {{ plainkube_cluster_name }}"

- name: Run or remove keepalived for the shared address, one host at a time
  plainkube.cluster._component:
    name: keepalived
    take_turns: "edge of {{ plainkube_cluster_name }}"
