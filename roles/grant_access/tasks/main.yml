---
- name: Load the cluster's variables
  ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: contract, rolespec_validate: false, public: true}

- name: Issue, end and read grants
  plainkube.cluster._step:
    do: grants
    kubeconfig: "{{ grant_access_kubeconfig }}"
    cluster_name: "{{ plainkube_cluster_name }}"
    person: "{{ grant_access_person }}"
    role: "{{ grant_access_role }}"
    namespaces: "{{ grant_access_namespaces }}"
    whole_cluster: "{{ grant_access_whole_cluster }}"
    hours: "{{ grant_access_hours }}"
    file: "{{ grant_access_file }}"
    server: "{{ grant_access_server }}"
    end: "{{ grant_access_end }}"
    cut_in_use: "{{ 'in_use' in plainkube_accept_risks }}"
  run_once: true
  register: __grant_access_result

- name: Show the grants
  ansible.builtin.debug:
    msg: "{{ __grant_access_result.report }}"
  run_once: true
