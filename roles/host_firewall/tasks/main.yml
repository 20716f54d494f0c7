---
- name: Load the cluster's variables
  ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: contract, rolespec_validate: false, public: true}

# The role host has installed them on the hosts of the cluster.
- name: Install packages of the distribution
  ansible.builtin.import_role: {name: plainkube.cluster.host, tasks_from: packages, rolespec_validate: false, public: true}
  when: plainkube_firewall and __cluster_is_outside

- name: Install the lock-out guard
  ansible.builtin.import_role: {name: plainkube.cluster.host, tasks_from: _guard, rolespec_validate: false, public: true}
  when: plainkube_firewall

- name: Load the firewall's rules, one host first
  plainkube.cluster.component:
    name: firewall
    take_turns: "firewall of {{ plainkube_cluster_name }}"
    at_once: growing
    confirm_within: "{{ plainkube_confirm_seconds }}"
  when: plainkube_firewall

- name: Stop the firewall
  plainkube.cluster.units:
    items:
      - {name: plainkube-firewall.service, state: stopped}
  when: not plainkube_firewall

- name: Remove the firewall's files
  plainkube.cluster.files:
    items:
      - {path: /etc/plainkube/firewall.nft, state: absent}
      - {path: /etc/systemd/system/plainkube-firewall.service, state: absent}
  when: not plainkube_firewall
