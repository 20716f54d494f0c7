---
__reset_hosts: "{{ cluster_facts.topology.kinds | list }}"
__reset_staying: "{{ cluster_facts.topology.etcd | map(attribute='name') | reject('in', ansible_play_hosts_all) | list }}"
# The hosts that this run has reset.
__reset_addresses: >-
  {{ (cluster_facts.topology.all + cluster_facts.topology.edge + cluster_facts.topology.monitoring)
     | selectattr('name', 'in', ansible_play_hosts) | items2dict(key_name='name', value_name='address') }}
