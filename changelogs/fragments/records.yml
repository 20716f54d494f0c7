---
trivial:
  - Records - The users, packages and RBAC rules of a component are in its record.
  - Records - The record of etcd names the client port once.
  - Records - The controller manager, the scheduler and the kubelet get their health ports from their records.
  - Explain - The controller writes the texts of ``host_info`` and ``service_path_info``, and hosts return only data.
