---
- name: Load the cluster's variables
  ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: contract, rolespec_validate: false, public: true}

- name: Apply the applications
  plainkube.cluster._step:
    do: applications
    applications: "{{ plainkube_applications }}"
    kubernetes_version: "{{ cluster_versions.kubernetes }}"
    kubeconfig: "{{ cluster_admin_kubeconfig }}"
    twin: "{{ plainkube_twin_of | length > 0 }}"
    early: "{{ __kube_applications_early | default(false) }}"
  run_once: true
  when: plainkube_applications is defined
  register: __kube_applications_applied

- name: Back up etcd, and delete what has left the applications
  ansible.builtin.include_tasks: "{{ role_path }}/tasks/_prune.yml"
  run_once: true
  when: __kube_applications_applied.needs_backup is defined
