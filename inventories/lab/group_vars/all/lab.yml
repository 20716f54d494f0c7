---
# How Ansible connects to the containers of extensions/lab/lab.py. Inventories of the molecule scenarios link to this file.
# Each lab has a name (lab_name in hosts.yml), and keeps everything in a folder with that name.
lab_folder: "{{ lookup('env', 'XDG_CACHE_HOME') or lookup('env', 'HOME') ~ '/.cache' }}/plainkube/lab/labs/{{ lab_name }}"

ansible_user: admin
ansible_become: true
ansible_ssh_private_key_file: "{{ lab_folder }}/../../id_ed25519"
ansible_ssh_common_args: >-
  -o UserKnownHostsFile={{ lab_folder }}/known_hosts
  -o StrictHostKeyChecking=yes
  -o IdentitiesOnly=yes

# Two labs can run at the same time, and a lab's secrets are deleted together with it.
plainkube_cluster_name: "{{ lab_name }}"
plainkube_state_dir: "{{ lab_folder }}/state"

# The controller's mirror is mounted read-only in the lab's containers. The checksums come from the controller's copy.
plainkube_artifact_source: file:///srv/plainkube-mirror
plainkube_artifact_folder: "{{ lookup('env', 'XDG_CACHE_HOME') or lookup('env', 'HOME') ~ '/.cache' }}/plainkube/mirror"
plainkube_image_source: archive
