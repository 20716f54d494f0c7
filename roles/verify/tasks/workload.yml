---
- name: Run the smoke test workload on every node
  block:
    - name: Start two pods on every node, a Service and Ingresses
      plainkube.cluster._verify_workload:
        kubeconfig: "{{ cluster_admin_kubeconfig }}"
        namespace: "{{ verify_namespace }}"
        image: "{{ verify_image }}"
        host_port: "{{ verify_host_port }}"
        ingress: "{{ verify_ingress }}"
        dual_stack: "{{ cluster_facts.dual_stack }}"
        network_policies: "{{ cluster_facts.enforces_policies }}"
        nodes: "{{ __verify_nodes }}"
        deadline: "{{ verify_deadline }}"
        maximum_age_hours: "{{ 0 if lookup('plainkube.cluster._compute', 'has_restarted') else verify_maximum_age_hours }}"
        state: running
      delegate_to: localhost
      run_once: true
      vars:
        ansible_python_interpreter: "{{ ansible_playbook_python }}"
        ansible_become: false
      register: __verify_pods

    - name: Check connections, NetworkPolicies, logs and exec
      ansible.builtin.include_tasks: "{{ role_path }}/tasks/connections.yml"
      when: not __verify_pods.proven
      # The condition is the same on all hosts. Skipping the task once saves a process for each of the others.
      run_once: "{{ ansible_check_mode or __verify_pods.proven | default(false) }}"
  always:
    - name: Remove the workload of a failed smoke test
      plainkube.cluster._verify_workload:
        kubeconfig: "{{ cluster_admin_kubeconfig }}"
        namespace: "{{ verify_namespace }}"
        uid: "{{ __verify_pods.uid | default('') }}"
        state: absent
      delegate_to: localhost
      run_once: true
      when: not (__verify_pods.proven | default(false))
      vars:
        ansible_python_interpreter: "{{ ansible_playbook_python }}"
        ansible_become: false
