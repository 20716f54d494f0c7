---
# The state folder on the controller, and its owner
authorities_state_dir: "{{ plainkube_state_dir }}"
authorities_cluster_name: "{{ plainkube_cluster_name }}"

# The lifetime of a CA starts when it is created; later changes of these values do not affect it.
authorities_days: 3650
authorities_signer_days: 365

# What each host reported about its cluster, as registered by the role preflight
authorities_host_facts: __preflight_facts

# The admin kubeconfig
authorities_admin_kubeconfig: "{{ authorities_state_dir }}/admin.conf"
authorities_admin_server: >-
  https://{{ (plainkube_api_names if not cluster_facts.api_behind_edge else []) | first
  | default(plainkube_api_address or cluster_facts.topology.control_plane[0].address) }}:{{ plainkube_api_port }}
authorities_admin_user: kubernetes-admin
authorities_admin_organizations: ["system:masters"]
authorities_admin_days: 365
