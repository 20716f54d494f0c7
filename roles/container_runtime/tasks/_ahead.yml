---
# For a new node, on which nothing runs that could be interrupted.
- name: Load the cluster's variables
  ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: contract, rolespec_validate: false, public: true}

- name: Run containerd
  plainkube.cluster._component:
    name: containerd

- name: Fetch programs and images in the background
  plainkube.cluster._step:
    do: packages.fetch_ahead
    artifacts: "{{ lookup('plainkube.cluster._compute', 'record_entries', 'artifacts', 'archives') }}"
    pulls: "{{ [] if plainkube_image_source == 'archive' else lookup('plainkube.cluster._compute', 'record_entries', 'pulls') }}"
    machine: "{{ __preflight_facts.facts.architecture }}"
