---
- name: Load the cluster's variables
  ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: contract, rolespec_validate: false, public: true}

- name: Apply the tenants' quotas and policies
  plainkube.cluster.quota:
    kubeconfig: "{{ quota_kubeconfig }}"
    tenants: "{{ omit if quota_file else quota_document }}"
    tenants_file: "{{ quota_file or omit }}"
    on_shrink: "{{ quota_on_shrink }}"
    force: "{{ quota_force }}"
    delete_namespaces: "{{ quota_delete_namespaces }}"
    confinement: "{{ quota_confinement }}"
    cut_in_use: "{{ 'in_use' in plainkube_accept_risks }}"
    deadline: "{{ quota_deadline }}"
    report_csv: "{{ quota_report_csv or omit }}"
    report_junit: "{{ quota_report_junit or omit }}"
  delegate_to: localhost
  run_once: true
  register: __quota_result
  vars:
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
    ansible_become: false
