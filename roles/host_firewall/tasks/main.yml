---
- name: Load the cluster's variables
  ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: contract, rolespec_validate: false, public: true}

- name: Prepare the host if this role runs alone
  ansible.builtin.include_role: {name: plainkube.cluster.host, tasks_from: _alone, rolespec_validate: false}
  when: plainkube_firewall | bool and __cluster_prepared is undefined
  # site.yml skips it on all hosts. Doing that once saves a process for each of the others.
  run_once: "{{ __cluster_skips_idle is defined }}"

- name: Find out what still runs on the host
  ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: _find_components, rolespec_validate: false, public: true}
  when: plainkube_firewall | bool

- name: Load or remove the firewall's rules, one host first
  plainkube.cluster._component:
    name: firewall
    # A new host serves nobody yet.
    take_turns: "{{ '' if __cluster_inspected['_is_new'] | default(false) else 'firewall of ' ~ plainkube_cluster_name }}"
    at_once: growing
    confirm_within: "{{ plainkube_confirm_seconds }}"
