---
- name: Load the cluster's variables
  ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: contract, rolespec_validate: false, public: true}

- name: Plan a timer that runs site.yml with the options of this command
  plainkube.cluster._step:
    do: regular_run.plan
    cluster_name: "{{ plainkube_cluster_name }}"
    calendar: "{{ regular_run_calendar }}"
    wanted: "{{ regular_run_timer }}"
  register: __regular_run
  run_once: true

- name: Change the units on the controller
  delegate_to: localhost
  run_once: true
  vars:
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
    ansible_become: true
    ansible_become_user: root
  block:
    - name: Install the timer
      ansible.builtin.import_tasks: _install.yml
      when: regular_run_timer | bool

    # A run that has begun goes on.
    - name: Turn the timer off
      ansible.builtin.systemd_service: {name: "{{ __regular_run.name }}.timer", state: stopped, enabled: false}
      when: not (regular_run_timer | bool) and __regular_run.is_on

    - name: Remove its units
      ansible.builtin.file: {path: "{{ __regular_run_path }}", state: absent}
      loop: "{{ __regular_run.present }}"
      loop_control: {loop_var: __regular_run_path}
      when: not (regular_run_timer | bool)

- name: Expect no further regular run
  plainkube.cluster._step: {do: regular_run.forget}
  when: cluster_is_etcd and not (regular_run_timer | bool)
