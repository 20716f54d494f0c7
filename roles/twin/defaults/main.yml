---
# A copy of another cluster that waits for its loss. Documented in meta/argument_specs.yml.
twin_state_dir: "{{ lookup('env', 'HOME') }}/.plainkube/{{ plainkube_twin_of }}"
twin_encryption_keys: {}
twin_sftp_key: ""
twin_sftp_known_hosts: ""
twin_snapshot: newest
twin_exclude: []
twin_running_namespaces: []
twin_directory: /var/lib/etcd-backup

# For tasks/activate.yml
twin_confirm: "{{ confirm | default('', true) }}"
twin_accept_incomplete: false
twin_deadline: 600
