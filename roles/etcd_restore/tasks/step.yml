---
# Takes one step, then the next. A failure on one host does not end the run: the next decision rolls back all hosts.
- name: Decide on the next step
  plainkube.cluster._step:
    do: etcd_restore_step
    answers: __etcd_restore_host
    results: __etcd_restore_result
    backups: __etcd_backup_match
    preparations:
      - __etcd_restore_host_directory
      - __etcd_restore_upload
      - __etcd_restore_choice
      - __etcd_backup_fetched
      - __etcd_restore_salvage
      - __etcd_restore_controller_directory
      - __etcd_restore_download
      - __etcd_restore_distribution
    memory: "{{ __etcd_restore_next.memory | default({}) }}"
    cluster: "{{ plainkube_cluster_name }}"
    confirm: "{{ etcd_restore_confirm }}"
    state_dir: "{{ plainkube_state_dir }}"
    members: "{{ __etcd_restore_names }}"
    addresses: "{{ cluster_facts.topology.etcd | map(attribute='address') | list }}"
    control_plane: "{{ cluster_facts.topology.control_plane | map(attribute='name') | list }}"
    nodes: "{{ cluster_facts.topology.nodes | map(attribute='name') | list }}"
    absent: "{{ __etcd_restore_absent | list }}"
    proof: __etcd_restore_proof
    lost_nodes: "{{ etcd_restore_lost_nodes }}"
    source: "{{ etcd_restore_from }}"
    snapshot: "{{ __etcd_restore_snapshot }}"
    cluster_id: "{{ etcd_restore_cluster_id }}"
    member: "{{ etcd_restore_from_member }}"
    undo: "{{ etcd_restore_undo }}"
    again: "{{ etcd_restore_again }}"
    folder: "{{ __etcd_restore_private }}"
  register: __etcd_restore_next
  run_once: true

- name: Show what the restore does
  ansible.builtin.debug:
    msg: "{{ __etcd_restore_next.notes }}"
  run_once: true
  when: __etcd_restore_next.notes | length > 0

# If this run has nothing to restore, the next job must not restore a backup that is newer and that nobody has checked.
- name: Pass the ID of the backup to the next jobs of an AWX workflow
  ansible.builtin.set_stats:
    data:
      etcd_restore_checked_id: "{{ __etcd_restore_next.backup }}"
    aggregate: false
  run_once: true
  when: ansible_check_mode and __etcd_restore_next.backup | length > 0

- name: Find out which backup is meant
  ansible.builtin.include_tasks:
    file: "{{ role_path }}/tasks/find.yml"
    apply:
      ignore_errors: true
      ignore_unreachable: true
  when: __etcd_restore_next.find and cluster_is_etcd

- name: Provide the snapshot on every etcd host
  ansible.builtin.include_tasks:
    file: "{{ role_path }}/tasks/obtain.yml"
    apply:
      # If the snapshot is missing, the next task fails, and the next decision takes the reason from its preparations.
      ignore_errors: true
      ignore_unreachable: true
  when:
    - __etcd_restore_next.state == 'staged'
    - cluster_is_etcd

- name: Prove that the cluster's keys decrypt the snapshot's Secrets
  plainkube.cluster._step:
    do: restored_keys.prove
    snapshot: "{{ __etcd_restore_local if __etcd_restore_source == 'controller' else __etcd_restore_path }}"
    on_controller: "{{ __etcd_restore_source == 'controller' }}"
    state_dir: "{{ plainkube_state_dir }}"
  register: __etcd_restore_proof
  # The next decision reports it, unless this is a dry run.
  ignore_errors: "{{ not ansible_check_mode }}"
  ignore_unreachable: true
  delegate_to: "{{ __etcd_restore_first }}"
  run_once: true
  when: __etcd_restore_next.state == 'staged'

- name: Hold the kubelets of the ingress hosts, so that their pods keep serving
  plainkube.cluster._step:
    do: restored_ingress.hold
    node: "{{ __etcd_restore_node.name }}"
    program: "{{ lookup('ansible.builtin.file', role_path ~ '/files/kubelet_stand_in.py') }}"
    url: "{{ cluster_facts.api_endpoint }}"
  loop: "{{ __etcd_restore_ingress_hosts if __etcd_restore_starts_api else [] }}"
  loop_control: {loop_var: __etcd_restore_node, label: "{{ __etcd_restore_node.name }}"}
  delegate_to: "{{ __etcd_restore_node.name }}"
  run_once: true

- name: "Restore etcd: {{ __etcd_restore_next.title }}"
  plainkube.cluster.etcd_restore:
    state: "{{ __etcd_restore_next.state }}"
    token: "{{ __etcd_restore_next.token }}"
    run: "{{ __etcd_restore_next.run or omit }}"
    source: "{{ __etcd_restore_next.source }}"
    undo: "{{ etcd_restore_undo }}"
    member: "{{ cluster_is_etcd }}"
    unit: etcd.service
    writers: "{{ __etcd_restore_own_writers }}"
    units: "{{ __etcd_restore_writers if __etcd_restore_next.writers else ['etcd.service'] }}"
    snapshot: "{{ __etcd_restore_path }}"
    raw: "{{ __etcd_restore_raw }}"
    sha256: "{{ etcd_restore_checked_id if etcd_restore_checked_id and __etcd_restore_is_file else __etcd_restore_file.stat.checksum | default(omit) }}"
    bump_revision: "{{ etcd_restore_bump_revision }}"
    revision: "{{ __etcd_restore_next.revision }}"
    cluster_ids: "{{ __etcd_restore_cluster_ids }}"
    # A snapshot of a member's own data needs none.
    require_manifest: "{{ __etcd_restore_is_file and 'no_manifest' not in plainkube_accept_risks }}"
  register: __etcd_restore_result
  # In check mode, no decision follows that could report it.
  ignore_errors: "{{ not ansible_check_mode }}"
  ignore_unreachable: true
  when:
    - inventory_hostname in __etcd_restore_next.hosts
    - __etcd_restore_proof is not failed
    # In check mode, the snapshot was not copied to the hosts.
    - not (ansible_check_mode and __etcd_restore_next.state == 'staged' and __etcd_restore_source != 'hosts')

- name: Describe the file in check mode
  ansible.builtin.include_tasks: "{{ role_path }}/tasks/choose.yml"
  when: ansible_check_mode and __etcd_restore_next.state == 'staged' and __etcd_restore_is_file

- name: Continue with the next step
  ansible.builtin.include_tasks: "{{ role_path }}/tasks/{{ 'look' if __etcd_restore_next.look else 'step' }}.yml"
  when: __etcd_restore_next.find or not (__etcd_restore_next.over or ansible_check_mode)
