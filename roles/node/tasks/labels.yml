---
- name: Warn about this old name
  plainkube.cluster._step:
    do: old_names
    old: The entry labels of the role node
    new: the role dns, which also labels the nodes
  run_once: true

- name: Load the cluster's variables
  ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: contract, rolespec_validate: false, public: true}

- name: Label the nodes
  plainkube.cluster.objects:
    definitions: ["{{ lookup('ansible.builtin.template', role_path ~ '/../dns/templates/objects/node-labels.yml.j2') }}"]
