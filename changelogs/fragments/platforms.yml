---
minor_changes:
  - >-
    ``site.yml`` tries the connections to a new host before it changes anything, and names firewalld or ufw with their commands. If a
    later step of yours opens the ports, set ``preflight_try_network: false``. Preflight also names packages that are too old.
  - >-
    With your own pod network, ``plainkube_kube_proxy: false`` leaves kube-proxy out.
  - >-
    containerd reads the files in ``/etc/containerd/conf.d``, and ``container_runtime_drop_ins`` writes some, for example for further
    runtimes. Before you upgrade, remove files there that must not apply. containerd restarts once, and pods keep running.
  - >-
    ``plainkube_iscsi_clients`` prepares nodes for storage such as Longhorn. Cluster DNS tolerates the taint of an external cloud provider.
  - >-
    The hardening accepts Ubuntu and the RHEL family, without a claim about their benchmarks. needrestart and NetworkManager are told to leave
    the cluster alone.
  - >-
    Hosts download flannel like the other programs, so it needs no compiler.
bugfixes:
  - >-
    Log shipping could not start under Ubuntu's AppArmor profile for rsyslogd. It now has a profile of its own there.
  - >-
    With your own pod network, every run failed once its installer had replaced a plugin in ``/opt/cni/bin``, as Calico and Cilium do.
  - >-
    A run failed at once while a cloud image updated its package lists. It now waits for each of apt's locks.
  - >-
    HAProxy 3.3 and newer refused the configurations of the API proxy and the edge, whose frontends were named like their backends.
  - >-
    The default pod network failed late if nodes had a router between them. Preflight now refuses it, and names one that works.
  - >-
    The hardening failed and rolled back on a host whose sshd is started by ``ssh.socket``.
