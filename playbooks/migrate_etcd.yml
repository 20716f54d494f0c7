---
# Migrates the keys of a v2 store to v3, for an etcd cluster that this collection did not install. Its members are the group
# `etcd`, and hosts with services that write to it are the group `etcd_writers`. Without `confirm` it only shows what prevents the
# migration. The old data folders are kept, and any failure before the end restores them. If it was interrupted, run it again:
# what clients have written to the new cluster since stays.
#
#   ansible-playbook plainkube.cluster.migrate_etcd -i INVENTORY -e etcd_migrate_name=NAME -e confirm=NAME
#
# etcd_migrate_name            the name of the cluster, which confirm must repeat
# etcd_migrate_endpoint        per member; http://ADDRESS:2379 by default
# etcd_migrate_ca_cert, etcd_migrate_client_cert, etcd_migrate_client_key     paths on the members
# etcd_migrate_member_name     per member; its inventory name by default
# etcd_migrate_data_dir        /var/lib/etcd by default
# etcd_migrate_unit            the service for the old data; etcd.service by default
# etcd_migrate_new_unit        the service for the new data, with the new version; the same one by default
# etcd_migrate_programs        folder with etcd, etcdctl and etcdutl of the new version; /usr/local/bin by default
# etcd_migrate_writer_units    services to stop on the hosts of etcd_writers, such as [kube-apiserver.service]
# etcd_migrate_start_over      true: return to the v2 data of an interrupted migration, even if clients have written to the v3 data
# etcd_migrate_options         other options of the module etcd_migrate, such as {profile: kubernetes}
# See docs/etcd-migration.md.
# Changes: the data of etcd. It stops etcd and the services that write to it.

- name: Check that there are hosts and tasks
  ansible.builtin.import_playbook: included/require_work.yml
  vars:
    __cluster_needed_group: etcd

- name: Migrate etcd from v2 to v3
  hosts: "etcd{{ ':etcd_writers' if 'etcd_writers' in groups else '' }}"
  gather_facts: false
  any_errors_fatal: true
  vars:
    migrate_first: "{{ groups['etcd'] | first }}"
    migrate_is_member: "{{ inventory_hostname in groups['etcd'] }}"
    migrate_is_meant: "{{ confirm | default('', true) == etcd_migrate_name and not ansible_check_mode }}"
    migrate_name: "{{ etcd_migrate_member_name | default(inventory_hostname, true) }}"
    migrate_data_dir: "{{ etcd_migrate_data_dir | default('/var/lib/etcd', true) }}"
    migrate_unit: "{{ etcd_migrate_unit | default('etcd.service', true) }}"
    migrate_new_unit: "{{ etcd_migrate_new_unit | default(migrate_unit, true) }}"
    migrate_programs: "{{ etcd_migrate_programs | default('/usr/local/bin', true) }}"
    migrate_work_dir: "{{ (etcd_migrate_options | default({}, true)).work_dir | default('/var/lib/etcd-migration') }}"
    # The same in every run, so that the next one removes what a killed one has left.
    migrate_folder: "{{ lookup('env', 'HOME') }}/.plainkube/etcd-migration-{{ etcd_migrate_name }}"
    migrate_endpoint: "{{ etcd_migrate_endpoint | default('http://' ~ (ansible_host | default(inventory_hostname)) ~ ':2379', true) }}"
    # With the new data on most members, clients can have written to it. With fewer, the new cluster had no quorum.
    migrate_switched: >-
      {{ groups['etcd'] | map('extract', hostvars, 'migrate_data') | selectattr('token', 'eq', migrate_former.id) | selectattr('kept')
      | selectattr('has_data') | list }}
    migrate_was_switched: >-
      {{ 2 * (migrate_switched | length) > (groups['etcd'] | length) and not (etcd_migrate_start_over | default(false, true) | bool) }}
    migrate_connection:
      endpoints: "{{ groups['etcd'] | map('extract', hostvars, 'migrate_known') | map(attribute='endpoint') | list }}"
      ca_cert: "{{ etcd_migrate_ca_cert | default(omit, true) }}"
      client_cert: "{{ etcd_migrate_client_cert | default(omit, true) }}"
      client_key: "{{ etcd_migrate_client_key | default(omit, true) }}"
      etcdctl: "{{ migrate_programs }}/etcdctl"
      etcdutl: "{{ migrate_programs }}/etcdutl"
      etcd: "{{ migrate_programs }}/etcd"
  module_defaults:
    plainkube.cluster.etcd_migrate: >-
      {{ migrate_connection | combine({'members': [{'name': migrate_name, 'data_dir': migrate_data_dir}]}, etcd_migrate_options | default({}, true)) }}
    plainkube.cluster.etcd_restore: "{{ migrate_connection | combine({'data_dir': migrate_data_dir, 'name': migrate_name}) }}"
  tasks:
    - name: Check that the cluster is named
      ansible.builtin.assert:
        that:
          - groups['etcd'] | default([]) | length > 0
          - etcd_migrate_name | default('', true) | length > 0
          - confirm | default(etcd_migrate_name, true) == etcd_migrate_name
        fail_msg: >-
          Set the group etcd to the members, etcd_migrate_name to the name of their cluster, and confirm to the same name. Now there are
          {{ groups['etcd'] | default([]) | length }} members, etcd_migrate_name is '{{ etcd_migrate_name | default('', true) }}',
          and confirm is '{{ confirm | default('', true) }}'.
      run_once: true

    - name: Read the members' addresses
      ansible.builtin.set_fact:
        migrate_known: {endpoint: "{{ migrate_endpoint }}"}
      when: migrate_is_member

    - name: Check whether the migration can start
      plainkube.cluster.etcd_migrate:
        phase: census
      register: migrate_census
      when: not migrate_is_meant and inventory_hostname == migrate_first

    - name: Show the findings
      ansible.builtin.debug:
        msg: "{{ migrate_census.faults | default([], true) or 'Nothing prevents the migration.' }}"
      when: not migrate_is_meant and inventory_hostname == migrate_first

    - name: Read which run has claimed the host
      plainkube.cluster._step: {do: run_lock.read}
      when: migrate_is_meant

    - name: Claim the host, so that earlier runs stop
      plainkube.cluster._step: {do: run_lock.take}
      when: migrate_is_meant

    - name: Look for an interrupted migration
      plainkube.cluster.etcd_migrate:
        phase: known
      register: migrate_former
      delegate_to: "{{ migrate_first }}"
      run_once: true
      when: migrate_is_meant

    - name: Look for the new data on each member
      plainkube.cluster.etcd_restore_info:
        data_dir: "{{ migrate_data_dir }}"
      register: migrate_data
      when: migrate_is_meant and migrate_former.to_undo and migrate_is_member

    - name: Finish the interrupted migration
      ansible.builtin.include_tasks: included/resume_etcd_migration.yml
      vars:
        migrate_resume_id: "{{ migrate_former.id }}"
      when: migrate_is_meant and migrate_former.to_undo and migrate_was_switched

    # The last run was killed. Members may be stopped, or a few of them already use the new data.
    - name: Roll back the interrupted migration
      ansible.builtin.include_tasks: included/undo_etcd_migration.yml
      vars:
        migrate_undo_id: "{{ migrate_former.id }}"
        migrate_undo_members: true
        migrate_was_killed: true
      when: migrate_is_meant and migrate_former.to_undo and not migrate_was_switched

    - name: Copy all keys while clients keep writing
      plainkube.cluster.etcd_migrate:
        phase: copy
      register: migrate_copy
      delegate_to: "{{ migrate_first }}"
      run_once: true
      when: migrate_is_meant

    - name: Distribute the copy to all members
      when: migrate_is_meant and migrate_copy.to_do and migrate_is_member
      block:
        - name: Create a private directory on each host
          ansible.builtin.file:
            path: "{{ migrate_work_dir }}"
            state: directory
            owner: root
            group: root
            mode: "0700"

        - name: Create a private directory on the controller
          ansible.builtin.file:
            path: "{{ migrate_folder }}"
            state: directory
            mode: "0700"
          delegate_to: localhost
          run_once: true
          vars:
            ansible_python_interpreter: "{{ ansible_playbook_python }}"
            ansible_become: false

        - name: Fetch the snapshot
          ansible.builtin.fetch:
            src: "{{ migrate_copy.snapshot.path }}"
            dest: "{{ migrate_folder }}/snapshot.db"
            flat: true
          delegate_to: "{{ migrate_first }}"
          run_once: true

        - name: Copy the snapshot to the other members
          ansible.builtin.copy:
            src: "{{ migrate_folder }}/snapshot.db"
            dest: "{{ migrate_work_dir }}/snapshot.db"
            owner: root
            group: root
            mode: "0600"
          when: inventory_hostname != migrate_first

        - name: Restore the snapshot next to the live data
          plainkube.cluster.etcd_restore:
            state: staged
            token: "{{ migrate_copy.id }}"
            snapshot: "{{ migrate_work_dir }}/snapshot.db"
            sha256: "{{ migrate_copy.snapshot.sha256 }}"
            bump_revision: "{{ migrate_copy.snapshot.bump_revision }}"
            members: "{{ migrate_copy.members }}"
      always:
        - name: Remove the snapshot from the controller
          ansible.builtin.file:
            path: "{{ migrate_folder }}"
            state: absent
          delegate_to: localhost
          run_once: true
          vars:
            ansible_python_interpreter: "{{ ansible_playbook_python }}"
            ansible_become: false

    - name: Switch to the v3 data
      when: migrate_is_meant and migrate_copy.to_do
      block:
        - name: Stop the units that write to etcd
          ansible.builtin.systemd_service:
            name: "{{ item }}"
            state: stopped
          loop: "{{ etcd_migrate_writer_units | default([], true) }}"
          when: inventory_hostname in groups['etcd_writers'] | default([])

        - name: Check that nothing writes, and save the last changes
          plainkube.cluster.etcd_migrate:
            phase: freeze
          register: migrate_freeze
          delegate_to: "{{ migrate_first }}"
          run_once: true

        - name: Stop the followers
          ansible.builtin.systemd_service:
            name: "{{ migrate_unit }}"
            state: stopped
          when: migrate_is_member and migrate_name != migrate_freeze.leader
          register: migrate_stop

        # A leader that stops while followers run waits for one of them to take over.
        - name: Stop the leader
          ansible.builtin.systemd_service:
            name: "{{ migrate_unit }}"
            state: stopped
          when: migrate_is_member and migrate_name == migrate_freeze.leader

        - name: Check that nothing was written in the meantime
          plainkube.cluster.etcd_migrate:
            phase: check_stopped
            raft_index: "{{ migrate_freeze.raft_index }}"
          when: migrate_is_member

        - name: Switch each member to the v3 data
          plainkube.cluster.etcd_restore:
            state: swapped
            token: "{{ migrate_copy.id }}"
          when: migrate_is_member

        - name: Start the etcd members
          ansible.builtin.systemd_service:
            name: "{{ migrate_new_unit }}"
            state: started
          when: migrate_is_member

        - name: Write the last changes, and compare all keys
          plainkube.cluster.etcd_migrate:
            phase: finish
          delegate_to: "{{ migrate_first }}"
          run_once: true
      rescue:
        - name: Roll back to the v2 data
          ansible.builtin.include_tasks: included/undo_etcd_migration.yml
          vars:
            migrate_undo_id: "{{ migrate_copy.id }}"
            migrate_undo_members: "{{ migrate_stop is defined }}"
            migrate_was_killed: false

        - name: Report the failure
          ansible.builtin.fail:
            msg: "The old cluster is running as before. {{ ansible_failed_result.msg | default('The reason is above.') }}"

    - name: Mark the migration as finished on each member
      plainkube.cluster.etcd_restore:
        state: finished
        token: "{{ migrate_copy.id }}"
      when:
        - migrate_is_meant and migrate_is_member
        - migrate_copy.to_do or migrate_copy.state == 'done'
