---
# Hosts that did not answer earlier in this run. Hosts that the cluster needs are not among them.
__verify_left_out: "{{ ansible_play_hosts_all | difference(ansible_play_hosts) }}"
# The nodes to test. The cluster can have others, for example hosts that are disabled in AWX, which may be down.
__verify_nodes: "{{ cluster_facts.topology.nodes | map(attribute='name') | difference(__verify_left_out) }}"

# The expected answers of the workload's pods and Service from every host, as health checks.
__verify_workload_checks: "{{ __verify_pods | plainkube.cluster._compute('workload_checks', __verify_view) }}"
__verify_view:
  node: "{{ inventory_hostname }}"
  nodes: "{{ cluster_facts.topology.nodes }}"
  left_out: "{{ __verify_left_out }}"
  namespace: "{{ __verify_pods.namespace }}"
  service_name: "{{ __verify_service }}"
  dns_ip: "{{ cluster_facts.dns_service_ip }}"
  pod_dns: "{{ cluster_facts.dns_addresses | first }}"
  host_port: "{{ verify_host_port }}"
  outside: "{{ verify_outside }}"
  ingress: "{{ verify_ingress }}"
  dual_stack: "{{ cluster_facts.dual_stack }}"
__verify_service: "probe.{{ __verify_pods.namespace }}.svc.{{ plainkube_cluster_domain }}"
