---
bugfixes:
  - >-
    With your own pod network, every run failed once its installer had replaced a plugin in ``/opt/cni/bin``, as Calico and Cilium do.
  - >-
    A run failed at once while a cloud image updated its package lists. It now waits for each of apt's locks.
