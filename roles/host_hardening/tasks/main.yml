---
- name: Load the cluster's variables
  ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: contract, rolespec_validate: false, public: true}

# All hosts first, so that one that cannot be hardened stops the run before any other changes.
- name: Compare the host with the controls
  plainkube.cluster._step: {do: harden, look: true}
  module_defaults: {plainkube.cluster._step: "{{ __host_hardening_arguments }}"}
  register: __host_hardening_found

- name: Install the lock-out guard
  ansible.builtin.import_role: {name: plainkube.cluster.host, tasks_from: _guard, rolespec_validate: false, public: true}
  when: __host_hardening_found.has_work and __cluster_prepared is undefined

- name: Apply the controls, one host first
  plainkube.cluster._step: {do: harden}
  module_defaults: {plainkube.cluster._step: "{{ __host_hardening_arguments }}"}
  register: __host_hardening_applied
  when: __host_hardening_found.has_work
