---
volume-backup:
  purpose: backs up the node's local volumes, and tests the backups
  hosts: nodes
  phase: services
  when: "{{ __local_volumes_has_backups }}"
  option: "`plainkube_storage` and `plainkube_backup_repository`"
  when_off: remove
  validators:
    inputs: roles.local_volumes.hooks.shared_account
    warnings: roles.local_volumes.hooks.one_copy
  packages: "{{ __local_volumes_restic }}"
  rights: [objects/volume-backup.yml.j2]
  alerts: [etc/plainkube/volume-backup/prometheus-rules.yml.j2]
  certificates:
    - name: volume-backup
      purpose: volume-backup, as a client of the API
      certificate: /etc/plainkube/volume-backup/client.crt
      key: /etc/plainkube/volume-backup/client.key
      authority: cluster
      common_name: "plainkube:volume-backup"
      usages: [client]
      days: "{{ plainkube_certificate_days }}"
  files:
    - {path: /usr/local/lib/plainkube/volume-backup, entry_point: plugins/module_utils/_volumes/command.py}
    - {template: etc/plainkube/volume-backup/config.json.j2, mode: "0600"}
    - {template: etc/plainkube/volume-backup/environment.j2, mode: "0600", secret: true}
    - path: /etc/plainkube/volume-backup/password
      content: "{{ plainkube_backup_password | plainkube.cluster._compute('volume_password', plainkube_cluster_name, inventory_hostname) }}\n"
      mode: "0600"
      secret: true
    - path: /etc/plainkube/volume-backup/ssh-key
      state: "{{ 'file' if __local_volumes_sftp else 'absent' }}"
      content: "{{ local_volumes_sftp_key | string | plainkube.cluster._compute('unix_lines') }}"
      mode: "0600"
      secret: true
    - path: /etc/plainkube/volume-backup/known-hosts
      state: "{{ 'file' if __local_volumes_sftp else 'absent' }}"
      content: "{{ local_volumes_sftp_known_hosts | string | plainkube.cluster._compute('unix_lines') }}"
      mode: "0600"
    - {template: etc/systemd/system/volume-backup@.service.j2, mode: "0600"}
    - {template: etc/systemd/system/volume-backup-first.service.j2, mode: "0600"}
    - {template: etc/systemd/system/volume-backup.timer.j2, mode: "0600"}
    - {template: etc/systemd/system/volume-backup-check.timer.j2, mode: "0600"}
    - {template: etc/systemd/system/volume-rehearsal.timer.j2, mode: "0600"}
  units:
    - name: volume-backup-first.service
      # That leaves the repository and its account. A restart ends a backup that is under way.
      ignores: [/usr/local/lib/plainkube/*, /etc/systemd/system/*, "*/config.json", "*/client.crt"]
    - {name: volume-backup.timer, inputs: [/etc/systemd/system/volume-backup.timer]}
    - {name: volume-backup-check.timer, inputs: [/etc/systemd/system/volume-backup-check.timer]}
    - {name: volume-rehearsal.timer, inputs: [/etc/systemd/system/volume-rehearsal.timer]}
  cleanup:
    folders:
      - /etc/plainkube/volume-backup
      - /var/cache/volume-backup
      - /var/lib/volume-backup
      - /var/lib/prometheus/node-exporter/plainkube-volumes.prom

volume-move:
  purpose: lets nodes copy local volumes to each other during a move
  hosts: nodes
  phase: none
  when: "{{ plainkube_storage | bool }}"
  option: "`plainkube_storage`"
  when_off: remove
  ports:
    - {name: copy, port: 9905, program: "", from: [nodes], purpose: "a volume, with TLS and only while it is moved"}
