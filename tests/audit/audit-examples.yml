# For each built-in rule: a list of objects whose first one violates it (with the reported parts), and a list whose first one is a near miss.
# audit_examples.py expands the shorthand: a container gets a name (app) and an image, a workload gets the label and selector app=shop.
requests-missing:
  found: [{kind: Deployment, containers: [{resources: {requests: {cpu: 100m}}}]}]
  parts: ["app: memory"]
  near_miss:
    - {kind: Deployment, containers: [{resources: {limits: {memory: 64Mi}}}]}
    - {kind: LimitRange, spec: {limits: [{type: Container, defaultRequest: {cpu: 50m}}]}}

memory-limit-missing:
  found: [{kind: CronJob, containers: [{resources: {requests: {memory: 64Mi}}}, {name: side, resources: {limits: {memory: 64Mi}}}]}]
  parts: [app]
  near_miss:
    - {kind: Deployment, containers: [{}]}
    - {kind: LimitRange, spec: {limits: [{type: Container, default: {memory: 64Mi}}]}}

cpu-limit-missing:
  found: [{kind: Deployment, containers: [{resources: {limits: {memory: 64Mi}}}]}]
  parts: [app]
  near_miss: [{kind: Deployment, pod: {resources: {limits: {cpu: "1"}}}}]

ephemeral-storage-limit-missing:
  found: [{kind: Deployment, containers: [{resources: {limits: {memory: 64Mi}}}]}]
  parts: [app]
  near_miss:
    - {kind: Deployment}
    - {kind: LimitRange, spec: {limits: [{type: Container, default: {ephemeral-storage: 1Gi}}]}}

restarts-often:
  found:
    - {kind: Deployment}
    # 40 restarts in ten days average four per window; the last one was six hours ago.
    - kind: Pod
      name: shop-5d4f-x2x
      labels: {app: shop, pod-template-hash: 5d4f}
      owner: {kind: ReplicaSet, name: shop-5d4f}
      status:
        startTime: "2026-06-05T12:00:00Z"
        containerStatuses:
          - name: app
            restartCount: 40
            lastState: {terminated: {reason: Error, exitCode: 1, finishedAt: "2026-06-15T06:00:00Z"}}
            state: {running: {startedAt: "2026-06-15T06:00:02Z"}}
  parts: ["app (about 4 restarts in 24 h in 1 pod, the last 6 h ago: Error)"]
  near_miss:
    - {kind: Deployment}
    - kind: Pod
      name: shop-5d4f-x2x
      labels: {app: shop, pod-template-hash: 5d4f}
      owner: {kind: ReplicaSet, name: shop-5d4f}
      status:
        startTime: "2026-06-05T12:00:00Z"
        containerStatuses:
          - name: app
            restartCount: 40
            lastState: {terminated: {reason: Error, exitCode: 1, finishedAt: "2026-06-14T06:00:00Z"}}
            state: {running: {startedAt: "2026-06-14T06:00:02Z"}}

oom-killed:
  found:
    - {kind: StatefulSet}
    - kind: Pod
      name: shop-0
      owner: {kind: StatefulSet, name: shop}
      status:
        startTime: "2026-06-15T10:00:00Z"
        containerStatuses:
          - name: app
            restartCount: 1
            lastState: {terminated: {reason: OOMKilled, exitCode: 137, finishedAt: "2026-06-15T11:30:00Z"}}
            state: {running: {startedAt: "2026-06-15T11:30:02Z"}}
  parts: ["app (in 1 pod, the last 30 min ago)"]
  near_miss:
    - {kind: StatefulSet}
    - kind: Pod
      name: shop-0
      owner: {kind: StatefulSet, name: shop}
      status:
        startTime: "2026-06-15T10:00:00Z"
        containerStatuses:
          - name: app
            restartCount: 1
            lastState: {terminated: {reason: Error, exitCode: 137, finishedAt: "2026-06-15T11:30:00Z"}}
            state: {running: {startedAt: "2026-06-15T11:30:02Z"}}

image-tag-floating:
  found: [{kind: Pod, containers: [{image: "registry.example.org:5000/shop"}, {name: side, image: "shop:latest"}]}]
  parts: ["app: registry.example.org:5000/shop", "side: shop:latest"]
  near_miss:
    - kind: Pod
      containers:
        - {image: "registry.example.org:5000/shop:1.2.3"}
        - {name: pinned, image: "registry.example.org/shop@sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef"}

readiness-missing:
  found:
    - {kind: Deployment, containers: [{ports: [{name: web, containerPort: 8080}]}, {name: side}]}
    - {kind: Service, spec: {selector: {app: shop}, ports: [{port: 80, targetPort: web}]}}
  parts: [app]
  near_miss:
    - {kind: Deployment, containers: [{ports: [{containerPort: 8080}], readinessProbe: {tcpSocket: {port: 8080}}}, {name: side}]}
    - {kind: Service, spec: {selector: {app: shop}, ports: [{port: 80, targetPort: 8080}]}}

liveness-missing:
  found: [{kind: Deployment, containers: [{}], pod: {initContainers: [{name: wait}]}}]
  parts: [app]
  near_miss: [{kind: Deployment, containers: [{livenessProbe: {tcpSocket: {port: 80}}}], pod: {initContainers: [{name: wait}]}}]

probe-on-dependencies:
  found:
    - kind: Deployment
      containers:
        - readinessProbe: {httpGet: {path: "/health?deep=1", port: 80}}
          livenessProbe: {httpGet: {path: /health, port: 80}}
  parts: ["app: readiness /health?deep=1", "app: liveness /health"]
  near_miss:
    - kind: Deployment
      containers:
        - readinessProbe: {httpGet: {path: /ready, port: 80}}
          livenessProbe: {httpGet: {path: /healthz, port: 80}}

liveness-equals-readiness:
  found:
    - kind: DaemonSet
      containers:
        - readinessProbe: {httpGet: {path: /ping, port: 80}}
          livenessProbe: {httpGet: {path: /ping, port: 80}, failureThreshold: 10}
        - {name: exec, readinessProbe: {exec: {command: [ok]}}, livenessProbe: {exec: {command: [ok]}}}
  parts: [app, exec]
  near_miss:
    - kind: DaemonSet
      containers:
        - readinessProbe: {httpGet: {path: /ready, port: 80}}
          livenessProbe: {httpGet: {path: /ping, port: 80}}

liveness-stricter:
  found:
    - kind: Deployment
      containers:
        - readinessProbe: {tcpSocket: {port: 80}, periodSeconds: 10, failureThreshold: 3}
          livenessProbe: {tcpSocket: {port: 80}, periodSeconds: 5, failureThreshold: 2}
        - name: hasty
          readinessProbe: {tcpSocket: {port: 80}, timeoutSeconds: 5}
          livenessProbe: {tcpSocket: {port: 80}, timeoutSeconds: 1}
  parts: ["app (killed after 10 s, out of service after 30 s)", "hasty (liveness waits 1 s for an answer, readiness 5 s)"]
  near_miss:
    - kind: Deployment
      containers:
        - readinessProbe: {tcpSocket: {port: 80}, periodSeconds: 10, failureThreshold: 3}
          livenessProbe: {tcpSocket: {port: 80}, periodSeconds: 5, failureThreshold: 6}

pdb-missing:
  found: [{kind: Deployment, spec: {replicas: 2}}]
  near_miss:
    - {kind: Deployment, spec: {replicas: 2}}
    - {kind: PodDisruptionBudget, spec: {maxUnavailable: 1, selector: {matchExpressions: [{key: app, operator: In, values: [shop, other]}]}}}

pdb-overlap:
  found:
    - {kind: Deployment, spec: {replicas: 2}}
    - {kind: PodDisruptionBudget, name: own, spec: {maxUnavailable: 1, selector: {matchLabels: {app: shop}}}}
    - {kind: PodDisruptionBudget, name: the-charts, spec: {maxUnavailable: 1, selector: {}}}
  parts: [own, the-charts]
  near_miss:
    - {kind: Deployment, spec: {replicas: 2}}
    - {kind: PodDisruptionBudget, name: own, spec: {maxUnavailable: 1, selector: {matchLabels: {app: shop}}}}
    - {kind: PodDisruptionBudget, name: of-another, spec: {maxUnavailable: 1, selector: {matchLabels: {app: other}}}}

pdb-blocks:
  found:
    - {kind: PodDisruptionBudget, spec: {maxUnavailable: 0, selector: {matchLabels: {app: shop}}}}
  parts: ["maxUnavailable 0"]
  near_miss:
    - {kind: PodDisruptionBudget, spec: {minAvailable: 2, selector: {matchLabels: {app: shop}}}}
    - {kind: Deployment, spec: {replicas: 3}}

single-replica-exposed:
  found:
    - {kind: Deployment, spec: {replicas: 1}}
    - &only-service {kind: Service, name: web, spec: {selector: {app: shop}, ports: [{port: 80}]}}
    - {kind: Ingress, spec: {defaultBackend: {service: {name: web, port: {number: 80}}}}}
  parts: [shop]
  near_miss:
    - {kind: Deployment, spec: {replicas: 1}}
    - *only-service

replicas-beside-autoscaler:
  found:
    - kind: Deployment
      annotations: {kubectl.kubernetes.io/last-applied-configuration: '{"apiVersion":"apps/v1","kind":"Deployment","spec":{"replicas":3}}'}
    - &autoscaler
      kind: HorizontalPodAutoscaler
      spec: {minReplicas: 2, maxReplicas: 20, scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: shop}}
  parts: [shop]
  near_miss:
    # Replica counts defaulted by the API server or written by the autoscaler were not set by the user.
    - kind: Deployment
      annotations: {kubectl.kubernetes.io/last-applied-configuration: '{"apiVersion":"apps/v1","kind":"Deployment","spec":{}}'}
      managedFields:
        - {manager: kubectl, operation: Update, apiVersion: apps/v1, fieldsType: FieldsV1, fieldsV1: {"f:spec": {"f:replicas": {}}}}
    - *autoscaler

autoscaler-without-target:
  found: [*autoscaler]
  parts: [Deployment shop]
  near_miss:
    - *autoscaler
    - {kind: Deployment}

replicas-on-one-node:
  found: &on-one-node
    - {kind: Deployment, spec: {replicas: 2}}
    - {kind: Pod, name: a, labels: {pod-template-hash: h}, owner: {kind: ReplicaSet, name: shop-h}, pod: {nodeName: one}}
    - {kind: Pod, name: b, labels: {pod-template-hash: h}, owner: {kind: ReplicaSet, name: shop-h}, pod: {nodeName: one}}
    - {kind: Node, name: one, labels: {topology.kubernetes.io/zone: west}}
    - {kind: Node, name: two, labels: {topology.kubernetes.io/zone: west}}
  parts: [all on one]
  near_miss:
    - {kind: Deployment, spec: {replicas: 2}}
    - {kind: Pod, name: a, labels: {pod-template-hash: h}, owner: {kind: ReplicaSet, name: shop-h}, pod: {nodeName: one}}
    - {kind: Pod, name: b, labels: {pod-template-hash: h}, owner: {kind: ReplicaSet, name: shop-h}, pod: {nodeName: one}}
    - {kind: Node, name: one}
    - {kind: Node, name: two, spec: {unschedulable: true}}

replicas-in-one-zone:
  found:
    - {kind: StatefulSet, spec: {replicas: 2}}
    - {kind: Pod, name: shop-0, owner: {kind: StatefulSet, name: shop}, pod: {nodeName: one}}
    - {kind: Pod, name: shop-1, owner: {kind: StatefulSet, name: shop}, pod: {nodeName: two}}
    - {kind: Node, name: one, labels: {topology.kubernetes.io/zone: west}}
    - {kind: Node, name: two, labels: {topology.kubernetes.io/zone: west}}
    - {kind: Node, name: three, labels: {topology.kubernetes.io/zone: east}}
  parts: [all in west]
  near_miss: *on-one-node

spread-missing:
  found: [{kind: Deployment, spec: {replicas: 2}, pod: {affinity: {nodeAffinity: {}}}}]
  near_miss:
    - kind: Deployment
      spec: {replicas: 2}
      pod:
        affinity:
          podAntiAffinity:
            preferredDuringSchedulingIgnoredDuringExecution:
              - {weight: 1, podAffinityTerm: {topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: shop}}}}

pinned-to-node:
  found: [{kind: StatefulSet, pod: {nodeSelector: {kubernetes.io/hostname: one}}}]
  parts: [one]
  near_miss: [{kind: StatefulSet, pod: {nodeSelector: {kubernetes.io/os: linux}}}]

service-without-endpoints:
  found:
    - {kind: Service, spec: {selector: {app: shop}, ports: [{port: 80}]}}
    - kind: EndpointSlice
      labels: {kubernetes.io/service-name: shop}
      addressType: IPv4
      endpoints: [{addresses: [192.0.2.1], conditions: {ready: false}}]
  near_miss:
    - {kind: Service, spec: {selector: {app: shop}, ports: [{port: 80}]}}
    - kind: EndpointSlice
      labels: {kubernetes.io/service-name: shop}
      addressType: IPv4
      endpoints: [{addresses: [192.0.2.1], conditions: {ready: false}}, {addresses: [192.0.2.2], conditions: {ready: true}}]

update-stops-service:
  found:
    - {kind: Deployment, spec: {replicas: 2, strategy: {type: RollingUpdate, rollingUpdate: {maxUnavailable: 2}}}}
    - {kind: Service, spec: {type: NodePort, selector: {app: shop}, ports: [{port: 80}]}}
  parts: ["maxUnavailable 2 (of 2 replicas)"]
  near_miss:
    - {kind: Deployment, spec: {strategy: {type: Recreate}}}
    - {kind: Service, spec: {type: ClusterIP, selector: {app: shop}, ports: [{port: 80}]}}

prestop-missing:
  found:
    - {kind: Deployment}
    - &service {kind: Service, name: web, spec: {selector: {app: shop}, ports: [{port: 80}]}}
    - &ingress {kind: Ingress, spec: {rules: [{http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}]}}]}}
  near_miss:
    - {kind: Deployment, containers: [{lifecycle: {preStop: {sleep: {seconds: 5}}}}, {name: side}]}
    - *service
    - *ingress

no-grace-period:
  found: [{kind: Deployment, pod: {terminationGracePeriodSeconds: 0}}]
  near_miss: [{kind: Deployment, pod: {terminationGracePeriodSeconds: 1}}]

job-without-ttl:
  found: [{kind: Job}]
  near_miss: [{kind: Job, spec: {ttlSecondsAfterFinished: 0}}]

history-without-end:
  found: [{kind: Deployment, spec: {revisionHistoryLimit: 2147483647}}]
  parts: [revisionHistoryLimit 2147483647]
  near_miss: [{kind: CronJob, spec: {successfulJobsHistoryLimit: 20, failedJobsHistoryLimit: 1}}]

labels-missing:
  found: [{kind: Deployment, labels: {app: shop}}]
  parts: [app.kubernetes.io/name]
  near_miss: [{kind: Deployment, labels: {app.kubernetes.io/name: shop, extra: label}}]

not-scraped:
  found: [{kind: Deployment}]
  near_miss: [{kind: Deployment, template: {annotations: {prometheus.io/scrape: "true"}}}]

host-namespaces:
  found: [{kind: DaemonSet, pod: {hostNetwork: true, hostPID: true}}]
  parts: [hostNetwork, hostPID]
  near_miss: [{kind: DaemonSet, pod: {hostNetwork: false}}]

host-path:
  found: [{kind: DaemonSet, pod: {volumes: [{name: logs, hostPath: {path: /var/log}}]}}]
  parts: ["logs: /var/log"]
  near_miss: [{kind: DaemonSet, pod: {volumes: [{name: logs, emptyDir: {}}]}}]

runtime-socket:
  found: [{kind: Deployment, pod: {volumes: [{name: docker, hostPath: {path: /var/run/docker.sock}}, {name: run, hostPath: {path: /run/}}]}}]
  parts: ["docker: /var/run/docker.sock", "run: /run/"]
  near_miss: [{kind: Deployment, pod: {volumes: [{name: logs, hostPath: {path: /run/containerd-logs}}]}}]

privileged:
  found: [{kind: Pod, pod: {initContainers: [{name: setup, securityContext: {privileged: true}}]}}]
  parts: [setup]
  near_miss: [{kind: Pod, containers: [{securityContext: {privileged: false, capabilities: {add: [SYS_ADMIN]}}}]}]

privileges-kept:
  found: [{kind: Deployment, containers: [{securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [NET_RAW]}}}, {name: side}]}]
  parts: ["app: capabilities", "side: escalation, capabilities"]
  near_miss: [{kind: Deployment, containers: [{securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}}]}]

secret-in-manifest:
  found: [{kind: Deployment, containers: [{env: [{name: DB_PASSWORD, value: hunter2}, {name: MODE, value: fast}]}]}]
  parts: ["app: DB_PASSWORD"]
  near_miss:
    - kind: Deployment
      containers:
        - env:
            - {name: DB_PASSWORD, valueFrom: {secretKeyRef: {name: db, key: password}}}
            - {name: API_TOKEN, value: /run/secrets/token}
            - {name: SMTP_PASSWORD, value: $(DB_PASSWORD)}
            - {name: PASSWORD_LENGTH, value: "12"}

runs-as-root:
  found: [{kind: Deployment, pod: {securityContext: {runAsNonRoot: true}}, containers: [{securityContext: {runAsNonRoot: false}}, {name: side}]}]
  parts: [app]
  near_miss: [{kind: Deployment, pod: {securityContext: {runAsNonRoot: true}}, containers: [{}, {name: side, securityContext: {runAsUser: 1000}}]}]

capabilities-added:
  found: [{kind: Deployment, containers: [{securityContext: {capabilities: {add: [NET_BIND_SERVICE, NET_ADMIN]}}}]}]
  parts: ["app: NET_ADMIN"]
  near_miss: [{kind: Deployment, containers: [{securityContext: {capabilities: {add: [NET_BIND_SERVICE, CHOWN, SETGID, SETUID], drop: [ALL]}}}]}]

root-filesystem-writable:
  found: [{kind: Deployment, containers: [{securityContext: {readOnlyRootFilesystem: false}}]}]
  parts: [app]
  near_miss: [{kind: Deployment, containers: [{securityContext: {readOnlyRootFilesystem: true}}]}]

default-account-token:
  found:
    - {kind: Deployment}
    - {kind: ServiceAccount, name: other, automountServiceAccountToken: false}
  near_miss:
    - {kind: Deployment}
    - {kind: ServiceAccount, name: default, automountServiceAccountToken: false}

rbac-wildcard:
  found:
    - kind: ClusterRole
      rules:
        - {apiGroups: ["*"], resources: ["*"], verbs: [get, list]}
        - {apiGroups: [""], resources: [secrets, configmaps], verbs: ["*"]}
  parts: [get list on all resources of all groups, all verbs on secrets]
  near_miss:
    - {kind: ClusterRole, rules: [{apiGroups: [shop.example.org], resources: [orders], verbs: ["*"]}]}

rbac-cluster-admin:
  found:
    - kind: ClusterRoleBinding
      roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: cluster-admin}
      subjects: [{kind: ServiceAccount, namespace: ci, name: deployer}, {kind: Group, apiGroup: rbac.authorization.k8s.io, name: "system:masters"}]
  parts: [ServiceAccount ci/deployer]
  near_miss:
    - kind: ClusterRoleBinding
      labels: {kubernetes.io/bootstrapping: rbac-defaults}
      roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: cluster-admin}
      subjects: [{kind: Group, apiGroup: rbac.authorization.k8s.io, name: operators}]

rbac-exec:
  found:
    - kind: RoleBinding
      roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: debuggers}
      subjects: [{kind: User, apiGroup: rbac.authorization.k8s.io, name: jane}]
    - {kind: ClusterRole, name: debuggers, rules: [{apiGroups: [""], resources: [pods, pods/exec], verbs: [create]}]}
  parts: [User jane]
  near_miss:
    - kind: RoleBinding
      roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: readers}
      subjects: [{kind: User, apiGroup: rbac.authorization.k8s.io, name: jane}]
    - {kind: Role, name: readers, rules: [{apiGroups: [""], resources: [pods, pods/log], verbs: [get, list, create]}]}

rbac-read-secrets:
  found:
    - kind: RoleBinding
      roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: agents}
      subjects: [{kind: ServiceAccount, namespace: team, name: agent}]
    - {kind: Role, name: agents, rules: [{apiGroups: [""], resources: [configmaps, secrets], verbs: [list]}]}
  parts: [ServiceAccount team/agent]
  near_miss:
    - kind: RoleBinding
      roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: agents}
      subjects: [{kind: ServiceAccount, namespace: team, name: agent}]
    - {kind: Role, name: agents, rules: [{apiGroups: [""], resources: [secrets], resourceNames: [its-own], verbs: [get]}]}

rbac-create-workloads:
  found:
    - kind: RoleBinding
      roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: deployers}
      subjects: [{kind: ServiceAccount, namespace: team, name: pipeline}]
    - {kind: Role, name: deployers, rules: [{apiGroups: [apps], resources: [deployments], verbs: [get, patch]}]}
  parts: [ServiceAccount team/pipeline]
  near_miss:
    - kind: RoleBinding
      roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: deployers}
      subjects: [{kind: ServiceAccount, namespace: team, name: pipeline}]
    - {kind: Role, name: deployers, rules: [{apiGroups: [apps], resources: [deployments], verbs: [get, list]}]}

namespace-without-quota:
  found: [{kind: Namespace, name: team}]
  near_miss:
    - {kind: Namespace, name: team}
    - {kind: ResourceQuota, spec: {hard: {pods: "10"}}}

namespace-without-limits:
  found: [{kind: Namespace, name: team}]
  near_miss:
    - {kind: Namespace, name: team}
    - {kind: LimitRange, spec: {limits: []}}

namespace-without-policy:
  found: [{kind: Namespace, name: team}]
  near_miss: [{kind: Namespace, name: default}]

namespace-policy-one-way:
  found:
    - {kind: Namespace, name: team}
    - {kind: Deployment}
    - {kind: NetworkPolicy, name: incoming, spec: {podSelector: {}, policyTypes: [Ingress]}}
    - {kind: NetworkPolicy, name: of-no-pod, spec: {podSelector: {matchLabels: {app: gone}}, policyTypes: [Egress]}}
  parts: [Egress]
  near_miss:
    - {kind: Namespace, name: team}
    - {kind: NetworkPolicy, name: incoming, spec: {podSelector: {}, policyTypes: [Ingress]}}
    - {kind: NetworkPolicy, name: outgoing, spec: {podSelector: {}, policyTypes: [Egress]}}

namespace-without-pod-security:
  found: [{kind: Namespace, name: team, labels: {pod-security.kubernetes.io/warn: restricted}}]
  near_miss: [{kind: Namespace, name: team, labels: {pod-security.kubernetes.io/enforce: baseline}}]

api-deprecated:
  found:
    - kind: CronJob
      annotations: {kubectl.kubernetes.io/last-applied-configuration: '{"apiVersion":"batch/v1beta1","kind":"CronJob"}'}
  parts: ["batch/v1beta1, instead: batch/v1"]
  near_miss:
    - kind: CronJob
      annotations: {kubectl.kubernetes.io/last-applied-configuration: '{"apiVersion":"batch/v1","kind":"CronJob"}'}
      managedFields: [{manager: kubectl, apiVersion: batch/v1beta1}]

helm-history:
  found:
    - {kind: Secret, name: v1, labels: {owner: helm, name: shop}}
    - {kind: Secret, name: v2, labels: {owner: helm, name: shop}}
    - {kind: Secret, name: v3, labels: {owner: helm, name: shop}}
    - {kind: Secret, name: v4, labels: {owner: helm, name: shop}}
    - {kind: Secret, name: v5, labels: {owner: helm, name: shop}}
    - {kind: Secret, name: v6, labels: {owner: helm, name: shop}}
    - {kind: Secret, name: v7, labels: {owner: helm, name: shop}}
    - {kind: Secret, name: v8, labels: {owner: helm, name: shop}}
    - {kind: Secret, name: v9, labels: {owner: helm, name: shop}}
    - {kind: Secret, name: v10, labels: {owner: helm, name: shop}}
    - {kind: Secret, name: v11, labels: {owner: helm, name: shop}}
  parts: [11 revisions]
  near_miss:
    - {kind: Secret, name: v1, labels: {owner: helm, name: shop}}
    - {kind: Secret, name: v2, labels: {owner: helm, name: shop}}

tiller:
  found: [{kind: Deployment, name: tiller-deploy, containers: [{image: "gcr.io/kubernetes-helm/tiller:v2.17.0"}]}]
  parts: [app]
  near_miss: [{kind: Deployment, containers: [{image: "registry.example.org/farm/distiller:1.0"}]}]

dashboard-exposed:
  found:
    - {kind: Deployment, containers: [{image: "docker.io/kubernetesui/dashboard-web:1.6.0"}]}
    - {kind: Service, name: board, spec: {type: NodePort, selector: {app: shop}, ports: [{port: 80}]}}
  parts: [Service board (NodePort)]
  near_miss:
    - {kind: Deployment, containers: [{image: "docker.io/kubernetesui/dashboard-web:1.6.0"}]}
    - {kind: Service, name: board, spec: {type: ClusterIP, selector: {app: shop}, ports: [{port: 80}]}}

ingress-nginx-annotations:
  found:
    - {kind: Ingress, annotations: {nginx.ingress.kubernetes.io/rewrite-target: /}, spec: {defaultBackend: {service: {name: web, port: {number: 80}}}}}
  parts: [nginx.ingress.kubernetes.io/rewrite-target]
  near_miss:
    - {kind: Ingress, annotations: {cert-manager.io/issuer: house}, spec: {defaultBackend: {service: {name: web, port: {number: 80}}}}}

ingress-without-tls:
  found: [{kind: Ingress, spec: {rules: [{host: shop.example.org}], defaultBackend: {service: {name: web, port: {number: 80}}}}}]
  parts: [shop.example.org]
  near_miss:
    - {kind: Ingress, spec: {tls: [{hosts: [shop.example.org], secretName: shop}], defaultBackend: {service: {name: web, port: {number: 80}}}}}

storage-class-default:
  found:
    - {kind: StorageClass, name: fast, provisioner: example.org/disk}
    - {kind: StorageClass, name: slow, provisioner: example.org/disk, annotations: {storageclass.kubernetes.io/is-default-class: "false"}}
  parts: [none is the default]
  near_miss:
    - {kind: StorageClass, name: fast, provisioner: example.org/disk}
    - {kind: StorageClass, name: slow, provisioner: example.org/disk, annotations: {storageclass.kubernetes.io/is-default-class: "true"}}

storage-class-deletes:
  found: [{kind: StorageClass, provisioner: example.org/disk, reclaimPolicy: Delete, annotations: {storageclass.kubernetes.io/is-default-class: "true"}}]
  near_miss: [{kind: StorageClass, provisioner: example.org/disk, reclaimPolicy: Retain, annotations: {storageclass.kubernetes.io/is-default-class: "true"}}]

exemption-expired:
  found: [{kind: Deployment, annotations: {audit.plainkube.io/privileged: "until 2026-06-14: the vendor repairs it"}}]
  parts: [privileged until 2026-06-14]
  near_miss: [{kind: Deployment, annotations: {audit.plainkube.io/privileged: "until 2026-06-15: the vendor repairs it"}}]

exemption-not-valid:
  found:
    - kind: Deployment
      annotations:
        audit.plainkube.io/privileged: "until 2026-12-31:"
        audit.plainkube.io/host-path: "for the vendor"
        audit.plainkube.io/rpivileged: "until 2026-12-31: typing error"
  parts:
    - "host-path: no date, wanted 'until YYYY-MM-DD: the reason'"
    - "privileged: no reason, wanted 'until YYYY-MM-DD: the reason'"
    - "rpivileged: there is no such rule"
  near_miss: [{kind: Deployment, annotations: {audit.plainkube.io/privileged: "until 2026-12-31: the vendor repairs it"}}]
