---
# Takes hosts out of service for some work, and brings them back, also after a failure. __cluster_outage has:
#
#   role, work  the task file to run         reason    for the silence        cordon    the reason on the Node, if any
#   nodes       to uncordon afterwards       drained   those to drain         leader    the host of the play that drains them
#   silenced    those that this host does    hooks     of this host           stops     whether the host's services stop
#   for_good    they only come back if the work fails
#
# Nothing in the work may have run_once: after such a task has failed, Ansible runs the section always only for the first host.
- name: Take the hosts out of service, and bring them back
  block:
    - name: Silence the host's alerts
      ansible.builtin.import_tasks: _silence.yml
      vars: {__cluster_silence: "{{ __cluster_outage.reason }}", __cluster_silenced: "{{ __cluster_outage.silenced }}"}
      when: __cluster_outage.silenced | length > 0

    - name: Prepare the host's components for the drain
      ansible.builtin.include_role:
        name: "plainkube.cluster.{{ __cluster_hook.role }}"
        tasks_from: "{{ __cluster_hook.before }}"
        rolespec_validate: false
      vars: {__cluster_host_stops: "{{ __cluster_outage.stops }}"}
      loop: "{{ __cluster_outage.hooks }}"
      loop_control: {loop_var: __cluster_hook}

    - name: Drain the nodes
      plainkube.cluster._step:
        do: drain
        nodes: "{{ __cluster_outage.drained }}"
        state: drained
        reason: "{{ __cluster_outage.cordon | default(omit) }}"
        discard: "{{ plainkube_drain_discard }}"
        seconds: "{{ plainkube_drain_seconds }}"
      when: inventory_hostname == __cluster_outage.leader and __cluster_outage.nodes | length > 0

    - name: Work on the hosts
      ansible.builtin.include_role:
        name: "plainkube.cluster.{{ __cluster_outage.role }}"
        tasks_from: "{{ __cluster_outage.work }}"
        rolespec_validate: false

    - name: Note that the hosts have left
      ansible.builtin.set_fact: {__cluster_have_left: true}
      when: __cluster_outage.for_good | default(false)
  always:
    - name: Uncordon the nodes, unless somebody else has cordoned them
      plainkube.cluster._step:
        do: drain
        nodes: "{{ __cluster_outage.nodes }}"
        state: uncordoned
      run_once: true
      when: __cluster_outage.nodes | length > 0

    - name: Return the host's components to service
      ansible.builtin.include_role:
        name: "plainkube.cluster.{{ __cluster_hook.role }}"
        tasks_from: "{{ __cluster_hook.after }}"
        rolespec_validate: false
      loop: "{{ __cluster_outage.hooks if __cluster_have_left is undefined else [] }}"
      loop_control: {loop_var: __cluster_hook}

    - name: End the silence
      ansible.builtin.import_tasks: _silence.yml
      vars: {__cluster_silence: "", __cluster_silenced: "{{ __cluster_outage.silenced }}"}
      when: __cluster_outage.silenced | length > 0 and __cluster_have_left is undefined
