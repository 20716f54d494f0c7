# Rules of the workload audit: namespaces, and what concerns the whole cluster. docs/design.md says how to add one.
rules:
  # --- Namespaces ------------------------------------------------------------------------------------------------------
  - id: namespace-without-quota
    title: Namespace without a ResourceQuota
    severity: medium
    kinds: [Namespace]
    not_in_namespaces: [kube-*]
    why: One team ran a load test in its own namespace, which used all memory of the cluster. The rollouts of all other teams waited for hours.
    expression: "!(facts.quotas) && (metadata.name != 'default' || facts.workloads > `0`)"
    leaves_alone: the namespaces of Kubernetes itself, and default while it is empty.
    fix: Add the namespace to a tenant with a quota (docs/tenants.md).

  - id: namespace-without-limits
    title: Namespace without a LimitRange
    severity: low
    kinds: [Namespace]
    not_in_namespaces: [kube-*]
    why: Containers without requests and limits were scheduled to one node, until it ran out of memory.
    expression: "!(facts.limit_ranges) && (metadata.name != 'default' || facts.workloads > `0`)"
    leaves_alone: the namespaces of Kubernetes itself, and default while it is empty.
    fix: Add the namespace to a tenant with a LimitRange (docs/tenants.md).

  - id: namespace-without-policy
    title: Namespace without a NetworkPolicy for its pods
    severity: medium
    kinds: [Namespace]
    not_in_namespaces: [kube-*]
    why: A test environment wrote to the production database for a day, because all pods could connect to each other.
    expression: "!(facts.network_policies) && (metadata.name != 'default' || facts.workloads > `0`)"
    leaves_alone: the namespaces of Kubernetes itself, and default while it is empty.
    fix: Add the namespace to a tenant with default_deny (docs/tenants.md), then allow the connections that are needed.

  - id: namespace-policy-one-way
    title: Namespace with NetworkPolicies for only one direction
    severity: low
    since: 3
    kinds: [Namespace]
    not_in_namespaces: [kube-*]
    why: A namespace restricted only incoming connections. An intruder in one of its pods downloaded tools and sent the data to the internet.
    expression: "facts.network_policies && facts.open_directions"
    leaves_alone: namespaces without any policy, which namespace-without-policy reports, and a direction that a policy allows on purpose.
    fix: Add a policy for the missing direction, or set default_deny to [ingress, egress] (docs/tenants.md). Then allow the connections that are needed.

  - id: namespace-without-pod-security
    title: Namespace without a Pod Security level
    severity: medium
    kinds: [Namespace]
    not_in_namespaces: [kube-*]
    why: An upgrade removed PodSecurityPolicy, and nothing replaced it. A year later, there were privileged pods everywhere.
    expression: "!(metadata.labels.\"pod-security.kubernetes.io/enforce\") && (metadata.name != 'default' || facts.workloads > `0`)"
    leaves_alone: namespaces with the level privileged, because somebody has decided that.
    fix: Set the label pod-security.kubernetes.io/enforce to baseline or restricted. A tenant with pod_security does that (docs/tenants.md).

  # --- The cluster -----------------------------------------------------------------------------------------------------
  - id: api-deprecated
    title: Deprecated or removed API version
    severity: medium
    kinds: [Any, HorizontalPodAutoscaler]
    why: >-
      After an upgrade of the cluster, the next deployments of a dozen applications were refused. Their manifests used API versions whose removal had been
      announced.
    predicate: api_deprecated
    settings:
      gone:
        extensions/v1beta1: the versions of apps/v1, networking.k8s.io/v1 and policy/v1
        apps/v1beta1: apps/v1
        apps/v1beta2: apps/v1
        batch/v1beta1: batch/v1
        batch/v2alpha1: batch/v1
        policy/v1beta1: policy/v1
        networking.k8s.io/v1beta1: networking.k8s.io/v1
        rbac.authorization.k8s.io/v1alpha1: rbac.authorization.k8s.io/v1
        rbac.authorization.k8s.io/v1beta1: rbac.authorization.k8s.io/v1
        storage.k8s.io/v1beta1: storage.k8s.io/v1
        discovery.k8s.io/v1beta1: discovery.k8s.io/v1
        autoscaling/v2beta1: autoscaling/v2
        autoscaling/v2beta2: autoscaling/v2
    leaves_alone: objects whose manifest uses a current version, even if they were first created with an older one.
    fix: Change apiVersion in the manifest and apply it once. Then check other manifests from the same time.

  - id: helm-history
    title: Helm release with too many revisions
    severity: low
    kinds: [HelmRelease]
    why: Each deployment left a Secret of up to a megabyte. One Sunday, etcd reached its quota, and the whole cluster was read-only.
    expression: "facts.revisions > settings.revisions && join('', [to_string(facts.revisions), ' revisions'])"
    settings: {revisions: 10}
    leaves_alone: up to ten revisions, which is Helm's default.
    fix: Use helm upgrade --history-max 10, and delete the oldest Secrets of type helm.sh/release.v1.

  - id: tiller
    title: Tiller is still running
    severity: critical
    kinds: [Workload]
    why: >-
      Tiller, the server part of Helm 2, had the role cluster-admin, needed no password, and could be reached from every pod. It also failed whenever two people
      deployed at the same time.
    expression: "containers[?contains(image, '/tiller:') || ends_with(image, '/tiller')].name"
    guard: "variables.containers.filter(c, c.image.contains('/tiller:') || c.image.endsWith('/tiller')).map(c, c.name)"
    leaves_alone: other images with tiller in their name.
    fix: Migrate the releases to Helm 3 or newer (helm 2to3), and delete tiller-deploy with its service account and binding.

  - id: dashboard-exposed
    title: Dashboard that is exposed outside the cluster
    severity: critical
    kinds: [Deployment, StatefulSet, DaemonSet]
    why: A dashboard with full permissions could be reached from the Internet without a login. Somebody used the cluster to mine cryptocurrency.
    predicate: dashboard_exposed
    settings:
      images: [kubernetes-dashboard, kubernetesui/dashboard, headlamp, kube-ops-view, kubeview, weaveworks/scope, octant, portainer, k8s-dashboard]
    leaves_alone: dashboards that are only reached with kubectl port-forward or kubectl proxy.
    fix: Remove its Ingress, NodePort or load balancer, and use kubectl port-forward.

  - id: ingress-nginx-annotations
    title: Ingress with annotations of ingress-nginx
    severity: low
    kinds: [Ingress]
    why: A migration to another ingress controller took months, because half of the behaviour was in annotations that only the old one supported.
    expression: "keys(metadata.annotations || `{}`)[?starts_with(@, 'nginx.ingress.kubernetes.io/')]"
    leaves_alone: annotations of other tools, such as those for certificates.
    fix: Find out which of them you still need, and what the new controller offers instead. plainkube.cluster.audit_ingress lists it.

  - id: ingress-without-tls
    title: Ingress without TLS
    severity: medium
    since: 2
    enabled: false
    kinds: [Ingress]
    why: >-
      A login form was served over plain HTTP for a year. The old load balancer had added TLS, and the new one did not. Off by default, because TLS can end
      before the ingress controller, or use its default certificate.
    expression: "!(spec.tls) && (spec.rules[?host].host || ['every host'])"
    leaves_alone: Ingresses in which at least one host has TLS.
    fix: Add spec.tls with the host names and the name of their Secret.

  - id: storage-class-default
    title: No default StorageClass, or several
    severity: medium
    kinds: [Cluster]
    why: In one cluster, claims without a class stayed pending forever. In another one with two defaults, data was stored on the slow disks.
    expression: >-
      facts.storage_classes && length(facts.default_storage_classes) != `1` && (facts.default_storage_classes || ['none is the default'])
    leaves_alone: clusters without any StorageClass.
    fix: Set the annotation storageclass.kubernetes.io/is-default-class to "true" on exactly one class.

  - id: storage-class-deletes
    title: Default StorageClass that deletes volumes with their claims
    severity: medium
    kinds: [StorageClass]
    why: A script deleted a namespace and created it again. The volumes of its database were deleted too.
    expression: reclaimPolicy != 'Retain' && metadata.annotations."storageclass.kubernetes.io/is-default-class" == 'true'
    leaves_alone: classes that are not the default.
    fix: Create a class with reclaimPolicy Retain and make it the default. The policy of an existing class cannot be changed.

  # --- Exemptions ------------------------------------------------------------------------------------------------------
  - id: exemption-expired
    title: Expired exemption
    severity: medium
    kinds: [Any]
    why: Exemptions "for two weeks" were two years old, and nobody knew what they were for.
    predicate: exemption_expired
    leaves_alone: exemptions whose last day has not passed.
    fix: Fix the finding and remove the exemption, or extend the exemption with a new date.

  - id: exemption-not-valid
    title: Exemption without a reason or date, or for an unknown rule
    severity: medium
    kinds: [Any]
    why: Rules were disabled by annotations without an explanation. The people who knew the reasons had left.
    predicate: exemption_not_valid
    leaves_alone: exemptions with a date and a reason.
    fix: "Write audit.plainkube.io/RULE: \"until YYYY-MM-DD: the reason\"."
