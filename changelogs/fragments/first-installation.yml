bugfixes:
  - >-
    LoadBalancer Services - If your own pod network maps host ports with iptables, as Calico does, the ingress controller no longer answers
    in place of a Service on port 80 or 443.
  - >-
    Inventory - An abbreviated key, such as ``repo``, is answered with the right name instead of the advice to remove it. Braces that are
    meant for Helm give one error, which names their place and ``!unsafe``. Variables of other installers, such as Kubespray's
    ``kube_version``, cause a warning.
  - >-
    Preflight - A run without root stops with the advice to set ``ansible_become: true``. It used to blame read-only sysctls.
  - >-
    Downloads - A run asks a publisher for a checksum once, instead of once for each host and task. With ``flannel``, larger clusters
    exhausted the rate limit of GitHub.
  - >-
    Downloads - Preflight no longer fails on a host that still lacks ``ca-certificates``. A download that fails after a redirect names
    the host to which it was sent.
  - >-
    Pod network - The smoke test respects an MTU on a pod's route, which Cilium sets. With it, ``site.yml`` failed on two or more nodes.
  - >-
    kube-proxy - ``kube_proxy_mode: iptables`` installs iptables, also where nothing enforces NetworkPolicies.
  - >-
    kube-proxy - ``plainkube_kube_proxy: false`` removed it from all nodes, even if nothing else served Services. A run now tries one node
    first, and keeps kube-proxy if Services fail there.
  - >-
    Explain - ``explain_service.yml`` no longer calls the routes of your own pod network a problem.
  - >-
    Reset - With your own pod network, ``reset.yml`` and the next preflight say how to remove what it has left on the hosts.
  - >-
    Pod network - A run warns about ``plainkube_ingress_address`` without kube-proxy: Cilium does not serve that address.
  - >-
    Pod network - The recipe for Cilium turns the node-local DNS cache off, because pods with limited egress waited 40 s for each name.
    It also sets ``rollOutCiliumPods``. Do the same in your inventory: `pod network <docs/network.md>`__.
minor_changes:
  - >-
    Hosts - ``host_extra_packages`` installs further packages. The `recipe for Calico <docs/network.md>`__ uses it for iptables, without which
    no pod with a host port starts.
  - >-
    Messages - If a run gives up waiting for a pod, it quotes the pod's last warning, such as an image that cannot be pulled.
  - >-
    Messages - If a node does not become ready with your own pod network, the run names the pods that wait, with the reason. The API's
    shared address already answers at that point.
  - >-
    Preflight - A new node tries the registries of its first images, also in a dry run. A warning names the host that it cannot reach.
  - >-
    Preflight - A first installation stops before any change if no package source offers a package that it needs.
  - >-
    RHEL family - Metrics use EPEL's present package ``node-exporter``. Units start the collection's programs in a way that
    SELinux's policy accepts. Shared addresses cannot work while it is enforcing, so preflight refuses such a first installation.
    With a policy of your own, set ``preflight_allow_selinux``: `distributions <docs/distributions.md>`__. The family is still untested.
