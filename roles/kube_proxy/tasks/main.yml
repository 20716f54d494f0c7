---
- name: Load the cluster's variables
  ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: contract, rolespec_validate: false, public: true}

# If it is turned off, the end of site.yml removes it. By then, the early applications have brought its successor.
- name: Run kube-proxy
  plainkube.cluster._component:
    name: >-
      {{ ['packet-rules', 'pod-routes'] + (['kube-proxy'] if plainkube_kube_proxy | bool else [])
         + (['source-ranges'] if plainkube_kube_proxy | bool and plainkube_load_balancer_addresses | length > 0 else []) }}
    take_turns: "nodes of {{ plainkube_cluster_name }}"
    at_once: growing
