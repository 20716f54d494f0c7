---
# A cluster about to migrate from ingress-nginx: nginx simulates the old controller on alpha, Traefik runs on beta, and
# the edge is in front of both.
all:
  vars:
    lab_name: faults-leaving
    plainkube_ingress_instances:
      - {name: traefik, class: traefik, ingress_nginx: true}
    # One of the old Ingresses serves all host names.
    ingress_controller_reserved_hosts:
      - {host: "*", namespaces: [bench-ingress, old-sites]}
  children:
    etcd:
      hosts:
        alpha:
          ansible_host: 10.89.72.11
          host_firewall_ports:
            - {port: 80, purpose: the old controller}
            - {port: 443, purpose: the old controller}
    control_plane:
      hosts:
        alpha:
    workers:
      hosts:
        alpha:
        beta: {ansible_host: 10.89.72.12}
    ingress:
      hosts:
        beta:
    edge:
      hosts:
        front: {ansible_host: 10.89.72.20}
