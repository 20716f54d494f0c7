---
# The stages before the nodes. plugins/module_utils/_lifecycle/upgrade.py decides which of them are left.
- name: Claim the host, so that earlier runs stop
  plainkube.cluster._step: {do: run_lock.take}

- name: Note an upgrade to a patch release, so that other playbooks keep its pauses
  plainkube.cluster._step: {do: versions.note, target: "{{ __upgrade_plan.patch }}"}
  when: cluster_is_control_plane and __upgrade_plan.patch | length > 0

# Otherwise each host would download them in its turn, while all others wait.
- name: Fetch the new programs in the background
  plainkube.cluster._step:
    do: packages.fetch_ahead
    artifacts: "{{ lookup('plainkube.cluster._compute', 'record_entries', 'artifacts') }}"
    machine: "{{ __preflight_facts.facts.architecture }}"
  vars: {__cluster_release: {control_plane: "{{ __upgrade_plan.target }}", node: "{{ __upgrade_plan.target }}"}}
  changed_when: false
  when: inventory_hostname in __upgrade_plan.nodes

- name: Take a snapshot
  ansible.builtin.include_tasks: _snapshot.yml
  when: "'snapshot' in __upgrade_plan.stages"

- name: Upgrade the control plane while it can go back
  when: "'control_plane' in __upgrade_plan.stages"
  block:
    - name: Run the new control plane
      ansible.builtin.include_tasks: _control_plane_host.yml
      loop: "{{ __upgrade_stage.hosts }}"
      loop_control: &hosts {loop_var: __upgrade_host, index_var: __upgrade_number}
      vars: {__upgrade_stage: "{{ __upgrade_plan.stages.control_plane }}"}

    - name: Watch the new control plane
      ansible.builtin.include_tasks: _soak.yml
      when: "'soak' in __upgrade_plan.stages"
  rescue:
    # The host that was changed last is the one most likely to be down, and the others can only restart once it is up.
    - name: Take the control plane back
      ansible.builtin.include_tasks: _control_plane_host.yml
      loop: "{{ __upgrade_stage.hosts | reverse | list }}"
      loop_control: *hosts
      vars: {__upgrade_stage: "{{ __upgrade_plan.back }}"}

    - name: Report the failure
      ansible.builtin.fail:
        msg: >-
          The upgrade to Kubernetes {{ __upgrade_plan.target }} has failed, with the error above. Every control-plane host that answers is back on
          {{ __upgrade_plan.back.release.control_plane }} and healthy, and everything that was written meanwhile is kept. Fix the cause, then run this again.
      run_once: true

- name: Take the control plane back, as asked
  ansible.builtin.include_tasks: _control_plane_host.yml
  loop: "{{ __upgrade_plan.stages.back.hosts | default([]) | reverse | list }}"
  loop_control: *hosts
  vars: {__upgrade_stage: "{{ __upgrade_plan.stages.back }}"}

- name: Finalize the control plane
  when: "'finalize' in __upgrade_plan.stages"
  block:
    - name: Restart the control plane without emulating the old release
      ansible.builtin.include_tasks: _control_plane_host.yml
      loop: "{{ __upgrade_stage.hosts }}"
      loop_control: *hosts
      vars: {__upgrade_stage: "{{ __upgrade_plan.stages.finalize }}"}
  rescue:
    - name: Report the failure
      ansible.builtin.fail:
        msg: >-
          The stage finalize has failed, with the error above. Hosts before that one run as Kubernetes {{ __upgrade_plan.target }}, and once one does,
          the control plane cannot go back. Fix the cause, then run this again. The last snapshot from before is
          {{ __upgrade_snapshot.path | default(__upgrade_plan.snapshot) }}, on {{ cluster_facts.topology.etcd[0].name }}.
      run_once: true

- name: Queue the nodes
  ansible.builtin.add_host:
    name: "{{ __upgrade_host }}"
    groups: _plainkube_next
  loop: "{{ __upgrade_plan.nodes }}"
  loop_control: {loop_var: __upgrade_host}
  changed_when: false
