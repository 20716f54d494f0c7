---
all:
  vars:
    lab_name: faults-ingress
    plainkube_hardening: true
    plainkube_firewall: true
    plainkube_ingress: nginx
    plainkube_ingress_address: 10.89.70.101
    # For the address lists among the audit's corrections.
    ingress_nginx_custom_resources: true
  children:
    etcd:
      hosts:
        gamma: {ansible_host: 10.89.70.13}
    control_plane:
      children:
        etcd:
    workers:
      hosts:
        alpha: {ansible_host: 10.89.70.11}
        beta: {ansible_host: 10.89.70.12}
        gamma:
    ingress:
      children:
        workers:
