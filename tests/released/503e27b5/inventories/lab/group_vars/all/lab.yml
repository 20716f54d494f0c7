---
# How Ansible reaches what tests/lab/lab.py made. Inventories of the molecule scenarios link to this file.
# Each lab has a name (lab_name in hosts.yml), and everything it owns is in a folder of that name.
lab_folder: "{{ lookup('env', 'XDG_CACHE_HOME') or lookup('env', 'HOME') ~ '/.cache' }}/plainkube/lab/labs/{{ lab_name }}"

ansible_user: root
ansible_ssh_private_key_file: "{{ lab_folder }}/../../id_ed25519"
ansible_ssh_common_args: >-
  -o UserKnownHostsFile={{ lab_folder }}/known_hosts
  -o StrictHostKeyChecking=yes
  -o IdentitiesOnly=yes

# Two labs may run side by side, and a lab's secrets go away with it.
plainkube_cluster_name: "{{ lab_name }}"
plainkube_state_dir: "{{ lab_folder }}/state"

# The controller's mirror is mounted read-only in the lab's containers.
plainkube_artifact_source: file:///srv/plainkube-mirror
plainkube_image_source: archive
