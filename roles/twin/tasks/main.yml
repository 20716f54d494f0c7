---
- name: Load the cluster's variables
  ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: contract, rolespec_validate: false, public: true}

- name: Check that the inventory describes a twin
  ansible.builtin.assert:
    that: plainkube_twin_of | length > 0
    fail_msg: >-
      {{ plainkube_cluster_name }} is no twin, because its inventory does not set plainkube_twin_of. Nothing was changed.
      Run this with the inventory of the twin: docs/twin.md.
    quiet: true
  run_once: true

- name: Refresh the twin from one host
  when: inventory_hostname == __twin_host
  module_defaults:
    plainkube.cluster._step:
      cluster_name: "{{ plainkube_cluster_name }}"
      of: "{{ plainkube_twin_of }}"
      repository: "{{ plainkube_twin_repository }}"
      snapshot: "{{ twin_snapshot }}"
      state_dir: "{{ twin_state_dir }}"
      sftp_known_hosts: "{{ twin_sftp_known_hosts }}"
      directory: "{{ twin_directory }}"
      service_cidrs: "{{ cluster_facts.service_cidrs | join(',') }}"
      exclude: "{{ twin_exclude }}"
      running_namespaces: "{{ twin_running_namespaces }}"
  block:
    - name: Check that nothing stands in the way of a refresh
      plainkube.cluster._step:
        do: twin_refresh
        step: check

    - name: Install restic
      plainkube.cluster._step:
        do: packages
        packages: "{{ __twin_packages }}"
      module_defaults: {plainkube.cluster._step: {}}
      register: __twin_installed

    - name: Copy the objects of the backup
      plainkube.cluster._step:
        do: twin_refresh
        step: copy
      register: __twin_refreshed
      when: not (ansible_check_mode and __twin_installed is changed)

    - name: Show the result of the refresh
      ansible.builtin.debug:
        msg: "{{ __twin_refreshed.report | default('Without restic, check mode cannot look for the backup.') }}"
