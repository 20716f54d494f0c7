minor_changes:
  - >-
    Nodes - ``playbooks/explain_node.yml`` says why a node is NotReady, or was last time, with the evidence and what to do. It also
    works if the API or the host does not answer: `explain <docs/explain.md>`__.
