---
breaking_changes:
  - >-
    Certificates - The CSR API signs only certificates of kubelets. If you use it for the certificates of people,
    `enable that <docs/certificates.md#sign-certificates-for-people>`__ before you upgrade.
  - >-
    Containers - Containers no longer get the capability ``NET_RAW``, with which a pod can impersonate other pods on
    its host. ``ping`` in some older images fails without it. To keep the capability, set
    ``container_runtime_raw_packets: true``.
  - >-
    Kubernetes version - An update of the collection no longer upgrades Kubernetes, etcd and containerd.
    ``site.yml`` shows newer versions and `how to install them
    <docs/upgrade.md>`__. It refuses another minor release of Kubernetes.
  - >-
    Services - New Services with ``externalIPs`` are refused, because they redirect all traffic of the cluster for
    an address. Existing ones stay. To allow them, remove ``DenyServiceExternalIPs`` from
    ``control_plane_admission_plugins``.
major_changes:
  - >-
    Patch releases - ``site.yml`` installs patch releases of Kubernetes on a running cluster, one host at
    a time. With ``plainkube_artifact_checksums``, you can install one `on the day of its release
    <docs/security.md#install-a-patch-release-that-the-catalogue-does-not-have-yet>`__.
minor_changes:
  - >-
    API objects - CoreDNS, ingress controllers, RBAC rules and node labels are compared at each run. Changes that
    somebody made to them with kubectl are reverted, and no longer end the run with a conflict. Put your own
    settings into variables. Objects with the label ``plainkube.io/part-of`` that the cluster no longer needs are
    deleted.
  - >-
    API servers - After a restart, persistent connections are distributed over all API servers again.
  - >-
    Certificates - All hosts write metrics about when the cluster's certificates expire (``host_metrics_folder``). The new alert
    CertificateExpiresSoon fires if ``site.yml`` has not renewed one in time.
  - >-
    Kubeconfig - The admin kubeconfig has a context for each API server, such as ``production@node-2``. ``make
    kubeconfig`` selects one that answers.
  - >-
    Logs - Nodes keep 500 MiB of logs for each container instead of 50 MiB, and API servers a compressed audit log
    of up to 10 GB instead of 1 GB. To keep less, set ``node_extra_config`` and ``control_plane_audit_keep``.
  - >-
    Nodes - A node counts as lost after 50 s instead of 24 s (``control_plane_node_lost_seconds``). The memory that
    is reserved for Kubernetes depends on the host and the size of the cluster (``node_kube_reserved``). Unused
    images are removed when 75 % of the disk is used.
  - >-
    Sizing - `A new page <docs/sizing.md>`__ lists what clusters of 10, 80 and 500 nodes need.
security_fixes:
  - >-
    Certificates - The CA that signs certificates of kubelets could sign certificates for anybody for ten years. It
    is now limited to clients, and replaced every year. The first run replaces the old one.
  - >-
    Logs - The audit log contains access to Secrets and containers by the cluster's own components too.
  - >-
    Nodes - Root on a worker could redirect the packets of other hosts, take the host name of another node, or give
    its node the labels of an ingress host and then read every Secret. The API server refuses such changes.
  - >-
    Smoke test - Anybody who could reach the pods of the smoke test could run commands in them. These pods now only
    return their names, and are removed even if the run is killed.
bugfixes:
  - >-
    API proxy - The proxy on each node no longer closes connections to an API server that is not ready.
  - >-
    API servers - ``site.yml`` restarts API servers whose certificates have expired. It refused to, because no other
    API server was ready.
  - >-
    Encryption - An encryption configuration with several keys, another provider or other resources is no longer replaced.
    Before, Secrets could become unreadable. The message says what to do.
  - >-
    Nodes - ``site.yml`` no longer creates Node objects for workers that have not registered.
  - >-
    Pods - Pods start again if their node gets another part of the pod network, for example after a restore of etcd
    on new hosts.
  - >-
    Pods - Pods that do not run as root can read subfolders of ConfigMap, Secret, projected and downward API
    volumes. Replace running pods to get the new permissions.
