---
__local_volumes_folder: /etc/plainkube/volume-backup
__local_volumes_has_backups: "{{ plainkube_storage | bool and plainkube_backup_repository | length > 0 and local_volumes_repository | length > 0 }}"
__local_volumes_sftp: "{{ local_volumes_repository is match('sftp:') }}"
__local_volumes_restic:
  Debian: "{{ ['restic'] + (['openssh-client'] if __local_volumes_store.repository is match('sftp:') else []) }}"
  RedHat: "{{ ['restic'] + (['openssh-clients'] if __local_volumes_store.repository is match('sftp:') else []) }}"

# Where backups are read. A twin sets __local_volumes_foreign_hosts to the SSH keys of the other cluster's server.
__local_volumes_is_foreign: "{{ __local_volumes_foreign_hosts is defined }}"
__local_volumes_store:
  of: "{{ plainkube_twin_of if __local_volumes_is_foreign else plainkube_cluster_name }}"
  repository: "{{ local_volumes_twin_repository if __local_volumes_is_foreign else plainkube_backup_repository and local_volumes_repository }}"
  sftp_known_hosts: "{{ __local_volumes_foreign_hosts | default(local_volumes_sftp_known_hosts) }}"
  is_foreign: "{{ __local_volumes_is_foreign }}"

__local_volumes_config:
  cluster: "{{ plainkube_cluster_name }}"
  host: "{{ inventory_hostname }}"
  endpoints: ["{{ cluster_facts.api_endpoint }}"]
  ca_cert: /etc/kubernetes/pki/ca.crt
  client_cert: "{{ __local_volumes_folder }}/client.crt"
  client_key: "{{ __local_volumes_folder }}/client.key"
  environment_file: "{{ __local_volumes_folder }}/environment"
  password_file: "{{ __local_volumes_folder }}/password"
  sftp_key: "{{ __local_volumes_folder ~ '/ssh-key' if __local_volumes_sftp else '' }}"
  sftp_known_hosts: "{{ __local_volumes_folder ~ '/known-hosts' if __local_volumes_sftp else '' }}"
  folder: /var/lib/volume-backup
  cache: /var/cache/volume-backup
  keep: "{{ local_volumes_keep }}"
  limit_upload: "{{ local_volumes_limit_upload_kib | int }}"
  metrics_folder: "{{ host_metrics_folder | default('/var/lib/prometheus/node-exporter') }}"
