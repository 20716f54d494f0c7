---
# For playbooks without preflight, after facts.yml. Without an answer, the versions of a new cluster are kept, with a warning.
- name: Find out which hosts answer
  plainkube.cluster._step: {do: answering}
  register: __cluster_answer
  ignore_unreachable: true
  when: inventory_hostname in cluster_facts.needed_hosts

- name: Read which versions the cluster runs
  ansible.builtin.command:
    argv: [find, /usr/local/bin, -type, l, -printf, '%f %l\n']
  register: __cluster_links
  changed_when: false
  check_mode: false
  ignore_unreachable: true
  when: inventory_hostname in cluster_facts.needed_hosts and __cluster_answer is reachable

- name: Use the versions that the cluster runs
  ansible.builtin.set_fact:
    cluster_versions: >-
      {{ hostvars
         | plainkube.cluster._compute('running_versions', cluster_facts.topology, '__cluster_links', plainkube_versions, __cluster_checksums) }}
  run_once: true
