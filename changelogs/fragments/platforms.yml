---
bugfixes:
  - >-
    With your own pod network, every run failed once its installer had replaced a plugin in ``/opt/cni/bin``, as Calico and Cilium do.
  - >-
    A run failed at once while a cloud image updated its package lists. It now waits for each of apt's locks.
  - >-
    HAProxy 3.3 and newer refused the configurations of the API proxy and the edge, whose frontends were named like their backends.
  - >-
    The default pod network failed late if nodes had a router between them. Preflight now refuses it, and names one that works.
