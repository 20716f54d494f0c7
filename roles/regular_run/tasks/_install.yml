---
- name: Write the service and its timer
  ansible.builtin.copy: {dest: "{{ __regular_run_file.key }}", content: "{{ __regular_run_file.value }}", mode: "0644"}
  loop: "{{ __regular_run.files | dict2items }}"
  loop_control: {loop_var: __regular_run_file, label: "{{ __regular_run_file.key }}"}
  register: __regular_run_files

- name: Try the service
  when: not ansible_check_mode and (__regular_run_files is changed or not __regular_run.works)
  block:
    # The service has neither the SSH agent nor the environment of this shell.
    - name: Run site.yml once, as the timer will
      ansible.builtin.systemd_service: {name: "{{ __regular_run.name }}.service", state: started, daemon_reload: true}
  rescue:
    - name: Show how to find the cause
      ansible.builtin.fail:
        msg: >-
          site.yml fails as a service. journalctl -u {{ __regular_run.name }} has its output. It cannot ask for a password, and has no
          SSH agent. Fix that, and run this again: docs/status.md.

- name: Turn the timer on
  ansible.builtin.systemd_service: {name: "{{ __regular_run.name }}.timer", state: restarted, enabled: true}
  when: not ansible_check_mode and (__regular_run_files is changed or not __regular_run.works)
