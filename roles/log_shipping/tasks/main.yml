---
- name: Load the cluster's variables
  ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: contract, rolespec_validate: false, public: true}

- name: Install packages of the distribution
  ansible.builtin.import_role: {name: plainkube.cluster.host, tasks_from: packages, rolespec_validate: false, public: true}
  when: plainkube_log_server | length > 0

- name: Send logs to the log server
  plainkube.cluster.component:
    name: log-shipping
  when: plainkube_log_server | length > 0

- name: Stop sending logs
  plainkube.cluster.units:
    items:
      - {name: plainkube-log-shipping.service, state: stopped}
  when: plainkube_log_server | length == 0

- name: Remove the configuration and the queue
  plainkube.cluster.files:
    items:
      - {path: /etc/plainkube/log-shipping, state: absent}
      - {path: /var/lib/plainkube/log-shipping, state: absent}
      - {path: /var/lib/private/plainkube, state: absent}
      # Last, because it tells the next run that something is left.
      - {path: /etc/systemd/system/plainkube-log-shipping.service, state: absent}
  when: plainkube_log_server | length == 0
