---
groups:
  - name: nodes
    rules:
      - alert: NodeNotReady
        expr: max by (cluster, node) (kube_node_status_condition{job="kube-state-metrics", condition="Ready", status="true"}) == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: Node {{ $labels.node }} is not Ready.
          description: Its pods get no requests. After five minutes, they are replaced on other nodes.
          action: Find the cause with `ansible-playbook -i <inventory> playbooks/explain_node.yml -l {{ $labels.node }}`.
