---
- name: Validate the inventory and variables
  plainkube.cluster._validate_contract:
    # Only site.yml gives clients the certificates in the inventory. An expired one must not prevent a restore, a replacement or a reset.
    certificates: "{{ cluster_shows_certificates | default(false) }}"
  run_once: true
  # These facts depend on the variables of every host, so they are only computed once, here.
  register: cluster_facts
  tags: always

# One task for all hosts: group_by would run on each of them.
- name: Group the hosts by their role
  ansible.builtin.add_host:
    name: "{{ __cluster_host.key }}"
    groups: "{{ __cluster_host.value }}"
  loop: "{{ cluster_facts['_groups'] | dict2items }}"
  loop_control:
    loop_var: __cluster_host
    label: "{{ __cluster_host.key }}"
  changed_when: false
  tags: always
