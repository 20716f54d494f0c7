---
- name: Load the cluster's variables
  ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: contract, rolespec_validate: false, public: true}

# Runs once per cluster, after all nodes have registered. Kubelets may not set all labels of their nodes themselves.
- name: Label the nodes and run CoreDNS
  plainkube.cluster._objects:
    name: dns
    components: [coredns]
    templates: [objects/node-labels.yml.j2]
