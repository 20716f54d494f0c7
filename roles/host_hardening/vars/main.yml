---
__host_hardening_arguments:
  skip: "{{ host_hardening_skip }}"
  ssh_groups: "{{ host_hardening_ssh_groups }}"
  confirm_within: "{{ plainkube_confirm_seconds }}"
  conditions:
    dual_stack: "{{ cluster_facts.dual_stack }}"
    own_routing: "{{ plainkube_network in ['kube_router', 'none'] }}"
