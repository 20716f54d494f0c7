---
# Reading a backup takes the programs of etcd and the API server.
__twin_host: >-
  {{ cluster_facts.topology.etcd | map(attribute='name') | select('in', cluster_facts.topology.control_plane | map(attribute='name') | list) | first }}
__twin_sftp: "{{ plainkube_twin_repository is match('sftp:') }}"
__twin_packages:
  - Debian: "{{ ['restic'] + (['openssh-client'] if __twin_sftp else []) }}"
    RedHat: "{{ ['restic'] + (['openssh-clients'] if __twin_sftp else []) }}"
