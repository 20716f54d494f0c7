---
bugfixes:
  - >-
    With your own pod network, every run failed once its installer had replaced a plugin in ``/opt/cni/bin``, as Calico and Cilium do.
