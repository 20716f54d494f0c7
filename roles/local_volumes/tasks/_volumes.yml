---
# Moves or restores __local_volumes_group: claims that must share a node. One control-plane host runs this.
- name: Install rsync for a move, or restic for a restore
  plainkube.cluster._step:
    do: packages
    packages: ["{{ {'Debian': ['rsync'], 'RedHat': ['rsync']} if __local_volumes_group.work == 'move' else __local_volumes_restic }}"]
  loop: >-
    {{ {'move': [__local_volumes_group.to] + __local_volumes_group.formers,
        'restore': [__local_volumes_group.to]}[__local_volumes_group.work] | default([]) }}
  loop_control: {loop_var: __local_volumes_node}
  delegate_to: "{{ __local_volumes_node }}"

- name: Fill the new directories, and switch to them
  block:
    - name: Offer the directories to their new node
      plainkube.cluster._step: {do: volume_work.serve, group: "{{ __local_volumes_group }}"}
      delegate_to: "{{ __local_volumes_group.source | default(inventory_hostname) }}"
      when: __local_volumes_group.work == 'move'
      register: __local_volumes_offer

    - name: Give the claims their new directories
      plainkube.cluster._step:
        do: volume_work.fill
        group: "{{ __local_volumes_group }}"
        served: "{{ __local_volumes_offer.served | default({}) }}"
        store: "{{ __local_volumes_store }}"
        seconds: "{{ plainkube_drain_seconds }}"
      delegate_to: "{{ __local_volumes_group.to }}"
      register: __local_volumes_filled
  always:
    - name: End the offer
      plainkube.cluster._step: {do: volume_work.stop_serving}
      delegate_to: "{{ __local_volumes_group.source | default(inventory_hostname) }}"
      when: __local_volumes_group.work == 'move'

- name: Keep the former directories, and wait for the pods
  plainkube.cluster._step:
    do: volume_work.keep_former
    group: "{{ __local_volumes_group }}"
    node: "{{ __local_volumes_node }}"
    ready: "{{ __local_volumes_filled.ready }}"
    seconds: "{{ plainkube_drain_seconds }}"
  loop: "{{ __local_volumes_group.formers }}"
  loop_control: {loop_var: __local_volumes_node}
  delegate_to: "{{ __local_volumes_node }}"
  register: __local_volumes_kept

- name: Show where the data is
  ansible.builtin.debug:
    msg: "{{ __local_volumes_filled.lines + __local_volumes_kept.results | default([]) | map(attribute='lines') | flatten }}"
