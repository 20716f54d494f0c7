---
- name: Show how to remove the lost hosts
  ansible.builtin.debug:
    msg: >-
      The other hosts still list {{ cluster_facts['_leaving'].names | join(', ') }} in their configuration. To finish, run
      plainkube.cluster.remove_node -e host={{ cluster_facts['_leaving'].names | join(',') }} -e remove_node_lost=true
  run_once: true
  when: "'_leaving' in cluster_facts and not ansible_check_mode"
