---
# Roles remove their own components. These plays remove what is left, after everything that used it was configured without it.

- name: Find the former monitoring hosts
  hosts: _plainkube_first_control_plane
  gather_facts: false
  order: sorted
  any_errors_fatal: true
  tasks:
    # Without the option, the group only counts if it is known to have been the cluster's: it may have other people's hosts.
    - name: Skip this play unless monitoring was turned off
      ansible.builtin.meta: end_play
      when: "'monitoring-note' not in cluster_preflight['_turned_off'] and 'prometheus' not in plainkube_remove_kept"
    - name: Load the cluster's variables
      ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: contract, rolespec_validate: false, public: true}
    - name: Add the monitoring hosts outside the cluster to the run
      ansible.builtin.add_host:
        name: "{{ item }}"
        groups: _plainkube_former
      loop: "{{ groups[plainkube_monitoring_group] | default([]) | reject('in', cluster_facts['_groups']) }}"
      changed_when: false

- name: Remove what was turned off
  hosts: "{{ ['_plainkube_and_edge'] + groups['_plainkube_former'] | default([]) }}"
  gather_facts: false
  order: sorted
  any_errors_fatal: true
  vars:
    __former_hosts: "{{ groups['_plainkube_former'] | default([]) }}"
    # If --limit or a failure leaves out one of these hosts, the note brings the next run back to it.
    __note_stays: "{{ (__former_hosts + groups['_plainkube_first_control_plane']) is not subset(ansible_play_hosts) }}"
    __leaving: "{{ __cluster_inspected['_states'] | default({}) | dict2items | selectattr('value', 'eq', 'leaving') | map(attribute='key') }}"
  tasks:
    - name: Skip this play unless an option was turned off
      ansible.builtin.meta: end_play
      when: not (__former_hosts or cluster_preflight['_turned_off'])
    - name: Load the cluster's variables
      ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: contract, rolespec_validate: false, public: true}
    - name: Remove everything but its data from a former monitoring host
      plainkube.cluster._step:
        do: reset_former_host
        keep_settings: "{{ hostvars[groups['_plainkube_first_control_plane'][0]].cluster_preflight['_record'].omits }}"
        state_dir: "{{ plainkube_state_dir }}"
      when: inventory_hostname in __former_hosts
      any_errors_fatal: false
    - name: Find the nodes that still have kube-proxy
      ansible.builtin.group_by: {key: _plainkube_with_kube_proxy}
      changed_when: false
      when: "'kube-proxy' in __leaving"
    - name: Try one node without kube-proxy
      plainkube.cluster._step: {do: without_kube_proxy}
      when: "'kube-proxy' in __leaving and inventory_hostname == groups['_plainkube_with_kube_proxy'] | max"
    - name: Remove the remaining components that were turned off
      plainkube.cluster._component:
        name: "{{ __leaving | reject('in', ['monitoring-note'] if __note_stays else []) }}"
      when: __leaving | length > 0
    # Only now: two keepalived that cannot hear each other would both take the shared address.
    - name: Close the ports of the removed components
      ansible.builtin.include_role: {name: plainkube.cluster.host_firewall, rolespec_validate: false}
      vars: {__cluster_removed: "{{ __leaving }}"}
      when: plainkube_firewall | bool and __leaving | length > 0
