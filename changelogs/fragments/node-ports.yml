---
trivial:
  - The range of node ports is only in the record of kube-proxy.
