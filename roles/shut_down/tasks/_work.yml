---
- name: Claim the host, so that earlier runs stop
  plainkube.cluster._step: {do: run_lock.take}

- name: Back up the local volumes
  ansible.builtin.include_role: {name: plainkube.cluster.local_volumes, tasks_from: _if_any, rolespec_validate: false}
  when: shut_down_backup | bool and plainkube_storage | bool

- name: Back up etcd
  ansible.builtin.include_role: {name: plainkube.cluster.etcd_backup, tasks_from: now, rolespec_validate: false}
  when: shut_down_backup | bool and cluster_is_etcd

# Each task waits for all hosts, so a database outlives its clients on other nodes.
- name: Stop the kubelet, and the pods without volumes
  plainkube.cluster._step: {do: shutdown.stop_pods, plan: "{{ __shut_down_plan }}", turn: 0}
  when: &is_node "'nodes' in cluster_kinds"

- name: Stop the pods with volumes
  plainkube.cluster._step: {do: shutdown.stop_pods, plan: "{{ __shut_down_plan }}", turn: 1}
  when: *is_node

- name: Stop the pods that serve the cluster
  plainkube.cluster._step: {do: shutdown.stop_pods, plan: "{{ __shut_down_plan }}", turn: 2}
  when: *is_node

# Without etcd's quorum, an API server takes minutes to stop.
- name: Stop the control plane
  plainkube.cluster._step: {do: shutdown.stop_control_plane}
  when: cluster_is_control_plane

- name: Power the host off
  plainkube.cluster._step: {do: shutdown.power_off}

- name: Say how the cluster starts again
  ansible.builtin.debug:
    msg: The hosts of {{ plainkube_cluster_name }} are powering off. To start the cluster, power them on in any order.
  run_once: true
