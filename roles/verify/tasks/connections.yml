---
- name: Check connections from every host and every pod
  plainkube.cluster.health:
    checks: "{{ __verify_workload_checks.keys() | list }}"
    definitions: "{{ __verify_workload_checks }}"
    deadline: "{{ verify_ways_deadline }}"
  register: __verify_answers
  when: cluster_is_control_plane or cluster_is_worker

- name: Check NetworkPolicies, logs and exec, and remove the workload
  plainkube.cluster._verify_workload:
    kubeconfig: "{{ cluster_admin_kubeconfig }}"
    namespace: "{{ verify_namespace }}"
    uid: "{{ __verify_pods.uid }}"
    dual_stack: "{{ cluster_facts.dual_stack }}"
    network_policies: "{{ cluster_facts.enforces_policies }}"
    domain: "{{ plainkube_cluster_domain }}"
    nodes: "{{ __verify_pods.nodes }}"
    partial: "{{ __verify_pods.partial }}"
    deadline: "{{ verify_deadline }}"
    state: proven
  delegate_to: localhost
  run_once: true
  vars:
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
    ansible_become: false
  register: __verify_pods

- name: Show what was checked, and what could not be
  plainkube.cluster._step: {do: smoke_report, health: __verify_answers}
  run_once: true
