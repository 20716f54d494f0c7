---
groups:
  - name: workloads
    rules:
      # A slow loop never stays in CrashLoopBackOff. So this looks for a restart that follows another one by 4 to 35 minutes,
      # which a few quick crashes after a reboot do not. The reason Unknown is the reboot itself. The alert ends 20 minutes
      # after the last crash, or with the pod.
      - alert: ContainerKeepsCrashing
        expr: >-
          max by (cluster, namespace, pod, container) (
            max_over_time((
              changes({__name__=~"kube_pod_(init_)?container_status_restarts_total"}[2m]) > 0
              and on (cluster, uid, container)
              changes({__name__=~"kube_pod_(init_)?container_status_restarts_total"}[30m] offset 5m) > 0
              unless on (cluster, uid, container)
              {__name__=~"kube_pod_(init_)?container_status_last_terminated_reason", reason="Unknown"}
            )[20m:1m])
            and on (cluster, uid) kube_pod_status_phase{phase=~"Pending|Running"} == 1
            unless on (cluster, uid) kube_pod_deletion_timestamp
          )
        labels: {severity: warning}
        annotations:
          summary: Container {{ $labels.container }} of pod {{ $labels.namespace }}/{{ $labels.pod }} keeps crashing.
          description: Each crash breaks the requests in progress, although the pod can look healthy in between.
          action: >-
            `kubectl -n {{ $labels.namespace }} describe pod {{ $labels.pod }}` shows how it last ended, such as OOMKilled or a
            failed liveness probe. Its last output:
            `kubectl -n {{ $labels.namespace }} logs {{ $labels.pod }} -c {{ $labels.container }} --previous`.

      - alert: PodsNotCreated
        expr: >-
          max by (cluster, namespace, deployment) (kube_deployment_status_condition{condition="ReplicaFailure", status="true"}) == 1
          unless on (cluster, namespace) kube_namespace_status_phase{phase="Terminating"} == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The API refuses the pods of Deployment {{ $labels.namespace }}/{{ $labels.deployment }}.
          description: It has fewer pods than it should, or its rollout is stuck.
          action: >-
            `kubectl -n {{ $labels.namespace }} get events --field-selector reason=FailedCreate` names the quota or the policy
            that refuses them.

      # In this rule and the next, pods of a node that is not Ready are left to the node's alert.
      - alert: PodDoesNotStart
        expr: >-
          max by (cluster, namespace, pod) (
            kube_pod_status_phase{phase="Pending"} == 1
            unless on (cluster, uid) kube_pod_deletion_timestamp
            unless on (cluster, uid) (
              kube_pod_info and on (cluster, node) kube_node_status_condition{condition="Ready", status="true"} == 0
            )
          )
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: Pod {{ $labels.namespace }}/{{ $labels.pod }} has been Pending for 10 minutes.
          description: Its application has fewer pods than it should, or its rollout is stuck.
          action: >-
            The events in `kubectl -n {{ $labels.namespace }} describe pod {{ $labels.pod }}` say what it waits for: a node with
            room, a volume, a Secret or an init container.

      - alert: PodNotReady
        expr: >-
          max by (cluster, namespace, pod) (
            kube_pod_status_ready{condition="true"} == 0
            and on (cluster, uid) kube_pod_status_phase{phase="Running"} == 1
            unless on (cluster, uid) kube_pod_deletion_timestamp
            unless on (cluster, uid) (
              kube_pod_info and on (cluster, node) kube_node_status_condition{condition="Ready", status="true"} == 0
            )
          )
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: Pod {{ $labels.namespace }}/{{ $labels.pod }} runs, but has not been Ready for 10 minutes.
          description: It gets no requests, so the other pods of its application carry its load, or its rollout is stuck.
          action: >-
            `kubectl -n {{ $labels.namespace }} describe pod {{ $labels.pod }}` shows what its readiness probe gets. Check the
            probe's port and path, and the servers that the application needs.

      # An EndpointSlice has the name of its Service and five random characters. An empty one means a wrong selector, or an
      # application that is scaled to zero. No metric has the selector, so a workload without replicas excuses the empty
      # Services of its namespace. Headless Services may always be empty, and ExternalName has no slices.
      - alert: ServiceWithoutEndpoints
        expr: >-
          max by (cluster, namespace, service) (
            label_replace(kube_endpointslice_endpoints{ready="false"}, "service", "$1", "endpointslice", "(.+?)(-.{5})?")
            or (
              kube_service_info{cluster_ip!~"None|"}
              and on (cluster, namespace, service)
              label_replace(kube_endpointslice_info, "service", "$1", "endpointslice", "(.+?)(-.{5})?")
              unless on (cluster, namespace) (kube_deployment_spec_replicas == 0 or kube_statefulset_replicas == 0)
            )
          )
          unless on (cluster, namespace, service)
          label_replace(kube_endpointslice_endpoints{ready!="false"}, "service", "$1", "endpointslice", "(.+?)(-.{5})?")
          unless on (cluster, namespace) kube_namespace_status_phase{phase="Terminating"} == 1
        for: 3m
        labels: {severity: critical}
        annotations:
          summary: Service {{ $labels.namespace }}/{{ $labels.service }} has no ready endpoint.
          description: Connections to it are refused, and its Ingresses answer with 503.
          action: >-
            `ansible-playbook -i <inventory> plainkube.cluster.explain_service -e service={{ $labels.namespace }}/{{ $labels.service }}`
            says whether its selector matches no pod, or its pods are not Ready.

      # A quota of zero forbids a resource, and is not full.
      - alert: QuotaAlmostUsedUp
        expr: >-
          max by (cluster, namespace, resourcequota, resource) (
            kube_resourcequota{type="used"} / ignoring (type) (kube_resourcequota{type="hard"} > 0)
          ) >= 0.9
          unless on (cluster, namespace) kube_namespace_status_phase{phase="Terminating"} == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: Namespace {{ $labels.namespace }} uses 90% or more of {{ $labels.resource }} in its quota {{ $labels.resourcequota }}.
          description: At the limit, the API refuses new objects, including the additional pods of a rollout.
          action: >-
            `kubectl -n {{ $labels.namespace }} describe resourcequota` shows the usage. Remove what is not needed, or raise the
            quota in the tenants document and apply it, as in docs/tenants.md.
