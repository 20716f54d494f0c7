---
# kube-proxy. Documented in meta/argument_specs.yml.
kube_proxy_mode: nftables
kube_proxy_node_port_addresses: [primary]
kube_proxy_conntrack: {}
kube_proxy_extra_config: {}
kube_proxy_oom_score_adjust: -998
kube_proxy_certificate_days: "{{ plainkube_certificate_days }}"
