# Rules of the workload audit: what pods and accounts may do. docs/design.md says how to add one.
rules:
  # --- What a pod may do -----------------------------------------------------------------------------------------------
  - id: host-namespaces
    title: Pod that shares the host's network, processes or IPC
    severity: high
    kinds: [Workload]
    why: Somebody forgot to remove a debugging pod with the host's network. It could read all traffic of its node, and no NetworkPolicy applied to it.
    expression: "[pod.spec.hostNetwork && 'hostNetwork', pod.spec.hostPID && 'hostPID', pod.spec.hostIPC && 'hostIPC'][?@]"
    guard: >-
      (has(variables.pod.hostNetwork) && variables.pod.hostNetwork ? ['hostNetwork'] : [])
      + (has(variables.pod.hostPID) && variables.pod.hostPID ? ['hostPID'] : [])
      + (has(variables.pod.hostIPC) && variables.pod.hostIPC ? ['hostIPC'] : [])
    leaves_alone: the same fields set to false.
    fix: Use a Service or a hostPort. Exempt node agents by name, with a reason.

  - id: host-path
    title: Volume that mounts a folder of the host
    severity: medium
    kinds: [Workload]
    why: A log collector mounted the root folder of its host, with write access. Anybody who could run kubectl exec in it was root on every node.
    expression: "pod.spec.volumes[?hostPath].join(': ', [name, hostPath.path])"
    guard: >-
      has(variables.pod.volumes) ? variables.pod.volumes.filter(v, has(v.hostPath)).map(v, v.name + ': ' + v.hostPath.path) : []
    leaves_alone: all other types of volumes.
    fix: Use another type of volume. Exempt node agents by name, with a reason.

  - id: runtime-socket
    title: Volume that mounts the container runtime's socket
    severity: critical
    since: 2
    kinds: [Workload]
    why: A build tool had access to the socket of the container runtime. Anybody who could change its pipeline could start any container on the node as root.
    predicate: runtime_socket
    settings:
      sockets:
        - /run/containerd/containerd.sock
        - /var/run/containerd/containerd.sock
        - /run/docker.sock
        - /var/run/docker.sock
        - /run/crio/crio.sock
        - /var/run/crio/crio.sock
    leaves_alone: other folders of the host, which the rule host-path finds.
    fix: Build images with a tool that needs no daemon, such as Buildah or BuildKit in rootless mode.

  - id: privileged
    title: Privileged containers
    severity: critical
    kinds: [Workload]
    why: A build container was privileged, because that was the quickest way to make it work. An attacker used it to take over the node.
    expression: containers[?securityContext.privileged].name
    guard: >-
      variables.containers.filter(c, has(c.securityContext) && has(c.securityContext.privileged) && c.securityContext.privileged).map(c, c.name)
    leaves_alone: single capabilities, which the rule capabilities-added finds.
    fix: Find out which capability or device the container needs, and allow only that.

  - id: privileges-kept
    title: Container with privileges that it does not need
    severity: low
    since: 2
    kinds: [Workload]
    why: >-
      An attacker ran code through a flaw in an image library. The container could still use setuid programs and raw sockets, which made it easy to get further.
    predicate: privileges_kept
    settings: {privileges: [escalation, capabilities]}
    leaves_alone: >-
      containers without a seccomp profile, because the kubelets of this collection apply the runtime's default profile. For clusters without seccompDefault,
      add seccomp to settings.privileges.
    fix: Set allowPrivilegeEscalation to false and capabilities.drop to [ALL].

  - id: secret-in-manifest
    title: Password or token in a manifest
    severity: high
    since: 2
    kinds: [Workload]
    why: A Deployment contained a database password. Everybody who could read workloads knew it, and so did everybody with access to the repository.
    predicate: secret_in_manifest
    settings: {endings: [PASSWORD, PASSWD, PASSPHRASE, SECRET, SECRET_KEY, PRIVATE_KEY, ACCESS_KEY, API_KEY, APIKEY, TOKEN]}
    leaves_alone: values from a Secret, paths of files, and references to other variables.
    fix: Put it into a Secret and mount the Secret as a file, or use valueFrom.secretKeyRef. Then change the password, because too many people have seen it.

  - id: runs-as-root
    title: Container that can run as root
    severity: medium
    kinds: [Workload]
    why: The process in a container was root, and the container runtime had a vulnerability. So a flaw in the application was enough to take over the node.
    predicate: runs_as_root
    guard: >-
      variables.containers.filter(c,
      !(has(c.securityContext) && has(c.securityContext.runAsNonRoot) ? c.securityContext.runAsNonRoot
      : has(variables.pod.securityContext) && has(variables.pod.securityContext.runAsNonRoot) && variables.pod.securityContext.runAsNonRoot)
      && !(has(c.securityContext) && has(c.securityContext.runAsUser) ? c.securityContext.runAsUser > 0
      : has(variables.pod.securityContext) && has(variables.pod.securityContext.runAsUser) && variables.pod.securityContext.runAsUser > 0)).map(c, c.name)
    leaves_alone: containers that inherit runAsNonRoot from the pod. The audit cannot see the user that an image sets.
    fix: Set runAsNonRoot to true for the pod, and a numeric runAsUser if the image does not set one.

  - id: capabilities-added
    title: Container with additional capabilities
    severity: high
    kinds: [Workload]
    why: Somebody had added NET_ADMIN for a test and did not remove it. A year later, the container redirected another team's traffic by mistake.
    predicate: capabilities_beyond_default
    settings:
      allowed: [NET_BIND_SERVICE]
      default: [AUDIT_WRITE, CHOWN, DAC_OVERRIDE, FOWNER, FSETID, KILL, MKNOD, SETFCAP, SETGID, SETPCAP, SETUID, SYS_CHROOT]
    guard: >-
      variables.containers.filter(c, has(c.securityContext) && has(c.securityContext.capabilities) && has(c.securityContext.capabilities.add)
      && c.securityContext.capabilities.add.exists(a, !(a in variables.settings.allowed) && !(a in variables.settings.default)))
      .map(c, c.name + ': ' + c.securityContext.capabilities.add.filter(a, !(a in variables.settings.allowed)).join(' '))
    leaves_alone: the capabilities that a container has anyway unless it drops them, as in the Pod Security level baseline.
    fix: Drop ALL, and add only capabilities without which the process fails.

  - id: root-filesystem-writable
    title: Writable root file system
    severity: low
    kinds: [Workload]
    why: An attacker downloaded tools into the container and ran them.
    expression: containers[?!(securityContext.readOnlyRootFilesystem)].name
    guard: >-
      variables.containers.filter(c, !(has(c.securityContext) && has(c.securityContext.readOnlyRootFilesystem) && c.securityContext.readOnlyRootFilesystem))
      .map(c, c.name)
    leaves_alone: containers that write into mounted volumes.
    fix: Set readOnlyRootFilesystem to true, and mount an emptyDir where the process writes.

  - id: default-account-token
    title: Pod with the token of the default service account
    severity: medium
    kinds: [Workload]
    why: A role was bound to the default service account of a namespace for a single tool. Every container in the namespace got its permissions.
    expression: facts.service_account == 'default' && facts.mounts_token
    leaves_alone: pods or accounts with automountServiceAccountToken false.
    fix: Set automountServiceAccountToken to false. If the pod needs the API, give it its own service account.

  # --- Who may do what -------------------------------------------------------------------------------------------------
  - id: rbac-wildcard
    title: Role with wildcards
    severity: high
    kinds: [Role, ClusterRole]
    why: A role for reading "everything" could also read all Secrets, and every kind of object that was installed later. Nobody had intended that.
    predicate: rbac_wildcard
    settings:
      sensitive: [secrets, pods, pods/exec, nodes, nodes/proxy, serviceaccounts, serviceaccounts/token, roles, rolebindings, clusterroles, clusterrolebindings]
    leaves_alone: roles that Kubernetes creates, and roles with all verbs for a single API group's own resources.
    fix: List only the resources and verbs that are used. The audit log of the API server shows them.

  - id: rbac-cluster-admin
    title: Binding to cluster-admin, or to a role with the same permissions
    severity: critical
    kinds: [ClusterRoleBinding, RoleBinding]
    why: A deployment tool had the role cluster-admin. Its token was printed in the log of a pipeline, and gave access to every namespace.
    predicate: rbac_cluster_admin
    settings: {subjects: ["Group system:masters"]}
    leaves_alone: the binding that Kubernetes creates, and roles with fewer permissions.
    fix: Bind a role that has only the permissions that are used, in the namespaces where they are used.

  - id: rbac-exec
    title: Permission to open a shell in pods
    severity: low
    kinds: [ClusterRoleBinding, RoleBinding]
    why: After a leak, nobody could say who had been able to read the Secrets that are mounted in pods. Everybody with the role edit could.
    predicate: rbac_grants
    settings: {groups: [""], resources: [pods/exec, pods/attach, pods/ephemeralcontainers], verbs: [create, get, patch]}
    leaves_alone: roles that only read pods and their logs.
    fix: >-
      Remove pods/exec, pods/attach and pods/ephemeralcontainers from everyday roles, and bind them only for a limited time. Record in the baseline who has
      them.

  - id: rbac-read-secrets
    title: Permission to read all Secrets
    severity: medium
    since: 2
    kinds: [ClusterRoleBinding, RoleBinding]
    why: A monitoring agent could list Secrets, because its role was copied from another tool. With its token, an attacker could use any service account.
    predicate: rbac_grants
    settings: {groups: [""], resources: [secrets], verbs: [get, list, watch]}
    leaves_alone: permissions for Secrets that the role lists by name.
    fix: List the required Secrets in resourceNames, and allow only get.

  - id: rbac-create-workloads
    title: Permission to create pods
    severity: low
    since: 2
    kinds: [ClusterRoleBinding, RoleBinding]
    why: >-
      A deployment account had no permission to read Secrets. But it could create pods, and a pod can mount every Secret and use every service account of its
      namespace.
    predicate: rbac_grants
    settings:
      groups: ["", apps, batch]
      resources: [pods, replicationcontrollers, deployments, replicasets, statefulsets, daemonsets, jobs, cronjobs]
      verbs: [create, update, patch]
    leaves_alone: roles that only read workloads.
    fix: Bind the role in single namespaces, and keep Secrets and powerful service accounts in other namespaces. Record in the baseline who has the permission.
