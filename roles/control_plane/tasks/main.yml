---
- name: Load the cluster's variables
  ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: contract, rolespec_validate: false, public: true}

# API servers of version 0.3.0 and older authenticate kubelets with ca.crt, which must no longer contain the signer.
- name: Add the client CA file to running API servers
  ansible.builtin.include_tasks: "{{ role_path }}/tasks/client_authorities.yml"
  when: cluster_host_facts['client_authorities'] == '/etc/kubernetes/pki/ca.crt'

- name: Run the control plane, one host at a time
  plainkube.cluster.component:
    name: [kube-apiserver, kube-controller-manager, kube-scheduler, kubectl]
    take_turns: "control plane of {{ plainkube_cluster_name }}"
    deadline: "{{ control_plane_deadline }}"

- name: Apply the RBAC rules of API servers, nodes and the pod network
  plainkube.cluster.objects:
    name: control-plane
    components: [kube-apiserver]
    templates: "{{ query('plainkube.cluster.components', 'rights') }}"
  when: "'first_control_plane' in cluster_kinds"
  # Saves a process for each host after that one.
  run_once: "{{ 'first_control_plane' in cluster_kinds }}"
