---
- name: Load the cluster's variables
  ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: contract, rolespec_validate: false, public: true}

- name: Read which cluster each host belongs to
  plainkube.cluster._step:
    do: reset.inspect
    ask_etcd: "{{ cluster_is_etcd }}"
    connection:
      endpoints: "{{ cluster_facts.etcd_endpoints }}"
      ca_cert: /etc/etcd/pki/ca.crt
      client_cert: /etc/etcd/pki/health.crt
      client_key: /etc/etcd/pki/health.key
      # A member that is busy for a moment must not count as lost.
      timeout: 15
  register: __reset_facts

- name: Check that the hosts belong to this cluster and that etcd keeps its quorum
  plainkube.cluster._step:
    do: reset.confirm
    facts: __reset_facts
    answer: "{{ reset_confirm }}"
    cluster_name: "{{ plainkube_cluster_name }}"
    state_dir: "{{ reset_state_dir }}"
    remove_state: "{{ reset_remove_state }}"
    hosts: "{{ __reset_hosts }}"
    etcd: "{{ cluster_facts.topology.etcd | items2dict(key_name='name', value_name='address') }}"
    unverified_hosts: "{{ reset_unverified_hosts }}"
  run_once: true

- name: Read which run has claimed the host
  plainkube.cluster._step: {do: run_lock.read}

- name: Claim the host, so that earlier runs stop
  plainkube.cluster._step: {do: run_lock.take}
  register: __reset_claim

# If etcd hosts remain, their backup replaces the snapshots of those that leave.
- name: Back up etcd
  plainkube.cluster._step: {do: last_backup.take}
  delegate_to: "{{ __reset_staying | first | default(inventory_hostname) }}"
  register: __reset_backup
  when: cluster_is_etcd and not reset_remove_snapshots | bool

- name: Keep the snapshots of etcd and the audit log
  plainkube.cluster._step:
    do: last_backup.keep
    cluster_name: "{{ plainkube_cluster_name }}"
    is_backed_up: "{{ __reset_backup.ok | default(false) }}"
    has_successor: "{{ __reset_staying | length > 0 }}"
  register: __reset_kept
  when: (cluster_is_etcd or cluster_is_control_plane) and not reset_remove_snapshots | bool

- name: Show what is kept
  ansible.builtin.debug:
    msg: "{{ __reset_kept.kept | join(' and ') }}: kept with all data of the Kubernetes API, including Secrets. Remove that when you no longer need it."
  when: __reset_kept.kept | default([]) | length > 0

- name: Remove everything that was installed
  plainkube.cluster._step:
    do: reset
    network: "{{ plainkube_network }}"
    claim: "{{ __reset_claim.claim }}"

# A host that leaves the cluster must not keep its copy, except for the last one: the state would be lost.
- name: Remove the sealed state
  plainkube.cluster._step:
    do: sealed_state.remove
    folder: "{{ cluster_sealed_state }}"
  when:
    - cluster_is_etcd
    - reset_remove_state | bool or __reset_staying | length > 0

- name: Take the hosts out of the record on the remaining etcd and control-plane hosts
  plainkube.cluster._step: {do: record.forget_on_host, hosts: "{{ __reset_addresses }}"}
  delegate_to: "{{ __reset_keeper }}"
  loop: "{{ cluster_facts.needed_hosts | reject('in', ansible_play_hosts_all) | list }}"
  loop_control: {loop_var: __reset_keeper}
  run_once: true

- name: Take the hosts out of the record in the state directory
  plainkube.cluster._step:
    do: record.forget_in_state
    hosts: "{{ __reset_addresses }}"
    state_dir: "{{ reset_state_dir }}"
    everything: "{{ __reset_hosts is subset(ansible_play_hosts) }}"
  run_once: true

# Another controller, or a job of AWX, only learns from it that the next cluster needs new keys.
- name: Note the reset in the sealed state that stays
  plainkube.cluster._step:
    do: sealed_state
    state: sealed
    folder: "{{ cluster_sealed_state }}"
    known: "{{ __cluster_opened_state.name }}"
    cluster_name: "{{ plainkube_cluster_name }}"
    state_dir: "{{ reset_state_dir }}"
  when:
    - __cluster_opened_state.name | default('') | length > 0
    - not reset_remove_state | bool and __reset_staying | length == 0

- name: Remove the state directory from the controller
  ansible.builtin.file:
    path: "{{ reset_state_dir | expanduser }}"
    state: absent
  delegate_to: localhost
  run_once: true
  when:
    - reset_remove_state | bool
    # A host whose reset failed may still need the keys.
    - __reset_hosts | difference(ansible_play_hosts) | length == 0
  vars:
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
    ansible_become: false
