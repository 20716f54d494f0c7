---
- name: Load the cluster's variables
  ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: contract, rolespec_validate: false, public: true}

# API servers of version 0.3.0 and older authenticate kubelets with ca.crt, which must no longer contain the signer.
- name: Add the client CA file to running API servers
  ansible.builtin.include_tasks: "{{ role_path }}/tasks/client_authorities.yml"
  when: cluster_host_facts['client_authorities'] == '/etc/kubernetes/pki/ca.crt'

- name: Keep the nodes ready until their kubelets have valid certificates again
  ansible.builtin.command:
    argv:
      - systemd-run
      - --collect
      - --unit=plainkube-node-leases
      - --description=renews the Leases of kubelets that wait for new certificates
      - /usr/bin/python3
      - -Ic
      - "{{ lookup('ansible.builtin.file', role_path ~ '/files/node_leases.py') }}"
      - "{{ cluster_local_api_endpoint }}"
  register: __control_plane_leases
  changed_when: __control_plane_leases.rc == 0
  # It may still run from an interrupted run.
  failed_when: __control_plane_leases.rc != 0 and 'already' not in __control_plane_leases.stderr
  when: not ansible_check_mode and __control_plane_has_cut_off_kubelets

- name: Run the control plane, one host at a time
  plainkube.cluster._component:
    name: [ingress-guard, kube-apiserver, kube-controller-manager, kube-scheduler, kubectl]
    take_turns: "control plane of {{ plainkube_cluster_name }}"
    deadline: "{{ control_plane_deadline }}"

- name: Apply the RBAC rules of API servers, nodes and the pod network
  plainkube.cluster._objects:
    name: control-plane
    components: [kube-apiserver]
    templates: "{{ query('plainkube.cluster._record_entries', 'rights') }}"
  when: "'first_control_plane' in cluster_kinds"
  # Saves a process for each host after that one.
  run_once: "{{ 'first_control_plane' in cluster_kinds }}"
