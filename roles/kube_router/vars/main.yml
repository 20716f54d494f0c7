---
__kube_router_passwords: "{{ kube_router_routes | bool and kube_router_peers | selectattr('password', 'defined') | list | length > 0 }}"
__kube_router_ready: "{{ ['kube-router'] + (['network-policy'] if kube_router_firewall | bool else []) }}"
__kube_router_plugin_state: "{{ 'file' if kube_router_firewall | bool and kube_router_closed_until_known | bool else 'absent' }}"
