---
# This reads the variables of every host and the records of all components, so it only runs once.
- name: Compute the cluster's facts and versions
  ansible.builtin.set_fact:
    cluster_facts: "{{ cluster_facts }}"
    cluster_versions: "{{ cluster_versions }}"
    cluster_ports: "{{ cluster_ports }}"
  run_once: true
