# Rules of the workload audit: what applications need to run reliably. docs/design.md says how to add one.
rules:
  # --- Resources ------------------------------------------------------------------------------------------------------
  - id: requests-missing
    title: No requests for CPU or memory
    severity: high
    kinds: [Workload]
    why: >-
      Nobody had set requests, so the scheduler treated every node as empty. A batch job was scheduled next to a shop's front end, the node ran out of
      memory, and the kernel killed the front end.
    expression: >-
      [containers[?!(resources.requests.cpu)].join(': ', [name, 'cpu']), containers[?!(resources.requests.memory)].join(': ', [name, 'memory'])][]
    leaves_alone: containers that get their requests from the namespace's LimitRange, from their own limits, or from the resources of their pod.
    fix: Set resources.requests.cpu and .memory to what the container needs on a usual day, or give the namespace a LimitRange.

  - id: memory-limit-missing
    title: No memory limit
    severity: high
    kinds: [Workload]
    why: A memory leak in one container used up the memory of its node. Every other pod on the node was evicted or killed before the one with the leak.
    expression: containers[?!(resources.limits.memory)].name
    leaves_alone: containers without a CPU limit, because a lack of CPU slows them down, but does not kill them.
    fix: Set resources.limits.memory. Set it to the value of the request if the pod must be the last one to be killed.

  - id: cpu-limit-missing
    title: No CPU limit
    severity: low
    enabled: false
    kinds: [Workload]
    why: >-
      A busy loop used all spare CPU time of its node, and other pods became slow. Off by default, because a limit throttles a container even if the node is
      idle, and requests already share CPU time fairly.
    expression: containers[?!(resources.limits.cpu)].name
    leaves_alone: containers that get their limit from the namespace's LimitRange.
    fix: Set resources.limits.cpu where a steady speed matters more than a fast one.

  - id: ephemeral-storage-limit-missing
    title: No limit for what is written to the node's disk
    severity: low
    since: 2
    kinds: [Workload]
    why: One container wrote debugging output into its own file system until the node's disk was full. The kubelet then evicted other teams' pods as well.
    expression: containers[?!(resources.limits."ephemeral-storage")].name
    leaves_alone: containers that get their limit from the namespace's LimitRange.
    fix: Set resources.limits.ephemeral-storage. Then only the container that exceeds it is evicted.

  - id: restarts-often
    title: Containers that keep crashing
    severity: high
    kinds: [Workload]
    why: >-
      Containers crashed several times an hour for weeks. They came back each time, and dashboards were green. There was no alert, because the back-off was
      reset between two crashes.
    predicate: restarts_often
    settings: {window_hours: 24, restarts: 3}
    leaves_alone: containers that restarted often long ago and have been running since.
    fix: Read the log of the container that ended (kubectl logs --previous), and its exit code in the pod's status.

  - id: oom-killed
    title: Containers killed because they ran out of memory
    severity: high
    kinds: [Workload]
    why: Memory limits were guesses. The kernel killed the process in the middle of requests several times a day, and users saw errors that were in no log.
    predicate: oom_killed
    settings: {window_hours: 24}
    leaves_alone: containers that ended for another reason, or ran out of memory longer ago than settings.window_hours.
    fix: Compare the limit with the container's peak usage. Increase the limit, or fix the memory leak.

  # --- Images ---------------------------------------------------------------------------------------------------------
  - id: image-tag-floating
    title: Image with the tag latest or without a tag
    severity: high
    kinds: [Workload]
    why: >-
      A node was replaced at night, and got a newer image for the tag latest than the other nodes had. Two versions ran behind one Service, and nobody knew
      which pod had which.
    predicate: image_tag_floating
    guard: >-
      variables.containers.filter(c, c.image.endsWith(':latest') || !c.image.matches(':[^/]+$'))
      .map(c, c.name + ': ' + c.image)
    leaves_alone: images that are pinned by digest, and the port of a registry, which is not a tag.
    fix: Use a version as the tag, or better the digest.

  # --- Probes ---------------------------------------------------------------------------------------------------------
  - id: readiness-missing
    title: Containers behind a Service without a readiness probe
    severity: high
    kinds: [Deployment, StatefulSet, DaemonSet]
    why: During each rollout, requests reached processes that were still loading. Every deployment caused a minute of errors.
    expression: containers[?serves && !readinessProbe].name
    leaves_alone: sidecars and workers that get no traffic from a Service.
    fix: Add a readinessProbe on a path that succeeds when this process can serve requests, such as /ready.

  - id: liveness-missing
    title: No liveness probe
    severity: low
    kinds: [Deployment, StatefulSet, DaemonSet]
    why: A process hung, but its port was still open. It counted as running for a whole weekend and did nothing.
    expression: containers[?!init && !livenessProbe].name
    guard: "variables.regular.filter(c, !has(c.livenessProbe)).map(c, c.name)"
    leaves_alone: init containers, which end by themselves.
    fix: Add a livenessProbe on a path that does not depend on other services, such as /ping.

  - id: probe-on-dependencies
    title: Probe on a path that checks dependencies
    severity: critical
    kinds: [Workload]
    why: >-
      Two applications checked each other in /health. When a database was slow for a minute, both became unready and waited for each other, and the liveness
      probes restarted them in a loop until somebody removed the probes.
    predicate: probe_on_dependencies
    settings:
      paths: [/health, /health/, /healthcheck, /health-check, /health/all, /actuator/health, /manage/health, /management/health]
    guard: >-
      variables.containers.filter(c, has(c.readinessProbe) && has(c.readinessProbe.httpGet) && has(c.readinessProbe.httpGet.path)
      && c.readinessProbe.httpGet.path.split('?')[0] in variables.settings.paths).map(c, c.name + ': readiness ' + c.readinessProbe.httpGet.path)
      + variables.containers.filter(c, has(c.livenessProbe) && has(c.livenessProbe.httpGet) && has(c.livenessProbe.httpGet.path)
      && c.livenessProbe.httpGet.path.split('?')[0] in variables.settings.paths).map(c, c.name + ': liveness ' + c.livenessProbe.httpGet.path)
    leaves_alone: /healthz, /livez, /ready, /ping, and paths that check only the process itself, such as /actuator/health/liveness.
    fix: Probe a path that checks only this process. Set settings.paths to the paths that check dependencies in your applications.

  - id: liveness-equals-readiness
    title: Liveness and readiness probes are the same
    severity: medium
    kinds: [Workload]
    why: >-
      Responses were slow under load. It would have been enough to send the pod no requests for a moment. Instead, it was killed, and its load then killed the
      next replica.
    expression: >-
      containers[?(livenessProbe.httpGet && livenessProbe.httpGet == readinessProbe.httpGet)
      || (livenessProbe.tcpSocket && livenessProbe.tcpSocket == readinessProbe.tcpSocket)
      || (livenessProbe.exec && livenessProbe.exec == readinessProbe.exec)
      || (livenessProbe.grpc && livenessProbe.grpc == readinessProbe.grpc)].name
    guard: >-
      variables.containers.filter(c, has(c.livenessProbe) && has(c.readinessProbe) && (
      (has(c.livenessProbe.httpGet) && has(c.readinessProbe.httpGet) && c.livenessProbe.httpGet == c.readinessProbe.httpGet)
      || (has(c.livenessProbe.tcpSocket) && has(c.readinessProbe.tcpSocket) && c.livenessProbe.tcpSocket == c.readinessProbe.tcpSocket)
      || (has(c.livenessProbe.exec) && has(c.readinessProbe.exec) && c.livenessProbe.exec == c.readinessProbe.exec)
      || (has(c.livenessProbe.grpc) && has(c.readinessProbe.grpc) && c.livenessProbe.grpc == c.readinessProbe.grpc))).map(c, c.name)
    leaves_alone: probes on the same port with different paths.
    fix: Use two paths. Readiness means that the process can take requests, liveness only that it does not hang.

  - id: liveness-stricter
    title: Liveness probe fails before the readiness probe
    severity: high
    kinds: [Workload]
    why: Containers were killed although they were only slow. A few seconds later, they would have become unready, and would have recovered by themselves.
    predicate: liveness_stricter
    guard: >-
      variables.containers.filter(c, has(c.livenessProbe) && has(c.readinessProbe)
      && (c.livenessProbe.periodSeconds * c.livenessProbe.failureThreshold < c.readinessProbe.periodSeconds * c.readinessProbe.failureThreshold
      || c.livenessProbe.timeoutSeconds < c.readinessProbe.timeoutSeconds)).map(c, c.name)
    leaves_alone: probes that fail after the same time.
    fix: Give the liveness probe a larger periodSeconds x failureThreshold, and a larger timeoutSeconds, than the readiness probe.

  # --- More than one, and really apart ---------------------------------------------------------------------------------
  - id: pdb-missing
    title: Several replicas without a PodDisruptionBudget
    severity: medium
    kinds: [Deployment, StatefulSet]
    why: >-
      Nodes were drained one after the other for an upgrade. All replicas of an application were evicted at the same time, although they were on different
      nodes.
    expression: facts.replicas > `1` && !(facts.budgets)
    leaves_alone: a single replica, because any budget for it either blocks the drain or has no effect.
    fix: Add a PodDisruptionBudget with maxUnavailable 1. For tenants with disruption_budget, plainkube.cluster.apply_quotas creates it.

  - id: pdb-overlap
    title: Several PodDisruptionBudgets for the same pods
    severity: high
    since: 2
    kinds: [Workload]
    why: A Helm chart contained a budget, and the team already had one. Kubernetes does not evict a pod that two budgets select, so no node could be drained.
    expression: length(facts.budgets) > `1` && facts.budgets
    leaves_alone: workloads with one budget, however strict.
    fix: Keep one of them.

  - id: pdb-blocks
    title: PodDisruptionBudget that allows no disruption
    severity: high
    kinds: [PodDisruptionBudget]
    why: An upgrade waited all night for a budget that could never be met. Then somebody deleted the pods by hand, all at once.
    predicate: pdb_blocks
    guard: >-
      (has(object.spec.maxUnavailable) && string(dyn(object).spec.maxUnavailable) in ['0', '0%']
      ? ['maxUnavailable ' + string(dyn(object).spec.maxUnavailable)] : [])
      + (has(object.spec.minAvailable) && string(dyn(object).spec.minAvailable) == '100%' ? ['minAvailable 100%'] : [])
    leaves_alone: budgets that allow the eviction of at least one pod.
    fix: Set maxUnavailable to 1, or minAvailable to less than the number of replicas.

  - id: single-replica-exposed
    title: A single replica behind an Ingress
    severity: medium
    since: 2
    kinds: [Deployment, StatefulSet]
    why: A shop's front end had one replica. Whenever its node was drained for an update, the shop was offline until the pod had started on another node.
    expression: facts.replicas == `1` && facts.ingresses
    leaves_alone: a single replica that is not exposed by an Ingress.
    fix: Run at least two replicas, with a PodDisruptionBudget and a topologySpreadConstraint.

  - id: replicas-beside-autoscaler
    title: Manifest that sets the number of replicas of an autoscaled workload
    severity: medium
    since: 2
    kinds: [Deployment, StatefulSet]
    why: >-
      The autoscaler had scaled an application to 20 replicas. Each deployment at noon reset it to 3, and it took minutes to scale up again at the busiest time.
    expression: facts.autoscalers && facts.manifest_sets_replicas && facts.autoscalers
    leaves_alone: manifests without spec.replicas.
    fix: Remove spec.replicas from the manifest, so that only the autoscaler sets the number.

  - id: autoscaler-without-target
    title: Autoscaler whose target does not exist
    severity: medium
    since: 2
    kinds: [HorizontalPodAutoscaler]
    why: A Deployment was renamed, but its autoscaler was not changed. Nobody noticed until the day on which it should have scaled up.
    expression: "!(facts.target) && join(' ', [spec.scaleTargetRef.kind, spec.scaleTargetRef.name])"
    leaves_alone: targets of other kinds, which the audit does not read.
    fix: Correct scaleTargetRef, or delete the autoscaler.

  - id: replicas-on-one-node
    title: All replicas are on one node
    severity: high
    kinds: [Deployment, StatefulSet]
    why: An application had three replicas for high availability, all on one node. When the node failed, the application was down.
    expression: "facts.running > `1` && length(keys(facts.nodes)) == `1` && facts.cluster_nodes > `1` && join('', ['all on ', keys(facts.nodes)[0]])"
    leaves_alone: replicas on two or more nodes, and clusters with a single node.
    fix: Add topologySpreadConstraints for kubernetes.io/hostname, then run kubectl rollout restart, because the scheduler does not move running pods.

  - id: replicas-in-one-zone
    title: All replicas are in one zone
    severity: medium
    kinds: [Deployment, StatefulSet]
    why: The application had been tested with the loss of a node. Then a whole room lost its power, and with it all replicas.
    expression: "facts.running > `1` && length(facts.zones) == `1` && facts.cluster_zones > `1` && join('', ['all in ', facts.zones[0]])"
    leaves_alone: clusters whose nodes have no zones, or are all in one.
    fix: Add topologySpreadConstraints for topology.kubernetes.io/zone.

  - id: spread-missing
    title: Several replicas without a spread constraint
    severity: low
    kinds: [Deployment, StatefulSet]
    why: The replicas were on different nodes only by chance. After a node was rebooted, it was the emptiest one, and the next rollout put all replicas on it.
    expression: facts.replicas > `1` && !(facts.spreads)
    guard: >-
      has(dyn(object).spec.replicas) && dyn(object).spec.replicas > 1 && !has(variables.pod.topologySpreadConstraints)
      && !(has(variables.pod.affinity) && has(variables.pod.affinity.podAntiAffinity)) ? ['no spread'] : []
    leaves_alone: replicas with an anti-affinity, preferred or required, whose selector matches their own labels.
    fix: >-
      Add topologySpreadConstraints for host name and zone, with a labelSelector that matches the pods. The scheduler's defaults help too, but are not part of
      the application.

  - id: pinned-to-node
    title: Pinned to a single node
    severity: medium
    kinds: [Deployment, StatefulSet, Job, CronJob]
    why: The node was removed for a repair. The application did not run for two days, because no other node had this name.
    expression: "[pod.spec.nodeName, pod.spec.nodeSelector.\"kubernetes.io/hostname\"][?@]"
    guard: >-
      (has(variables.pod.nodeName) ? [variables.pod.nodeName] : [])
      + (has(variables.pod.nodeSelector) && 'kubernetes.io/hostname' in variables.pod.nodeSelector
      ? [variables.pod.nodeSelector['kubernetes.io/hostname']] : [])
    leaves_alone: selectors for labels that several nodes can have.
    fix: Select a property of the node (disk, zone, network), and give the label to more than one node.

  # --- Services, updates, ends -----------------------------------------------------------------------------------------
  - id: service-without-endpoints
    title: Service without a ready endpoint
    severity: high
    kinds: [Service]
    why: >-
      A label was renamed in a Deployment, but not in the selector of its Service. All pods were healthy, all dashboards were green, and every request was
      refused.
    expression: spec.selector && spec.type != 'ExternalName' && facts.ready_endpoints == `0`
    leaves_alone: Services without a selector, and those of type ExternalName.
    fix: Compare the Service's selector with the labels of the pods, and check why matching pods are not ready.

  - id: update-stops-service
    title: Update that stops all replicas at once
    severity: high
    kinds: [Deployment, DaemonSet]
    why: Each release of a public application caused an outage of a minute, because its update strategy was copied from a database.
    predicate: update_stops_service
    leaves_alone: workloads that are not exposed outside the cluster.
    fix: Use RollingUpdate with a maxUnavailable well below the number of replicas.

  - id: prestop-missing
    title: Workload behind an Ingress without a preStop hook
    severity: medium
    kinds: [Deployment, StatefulSet, DaemonSet]
    why: Some requests failed during every rollout. The pods stopped immediately, while the ingress controller still sent requests to them for about a second.
    expression: facts.ingresses && !(containers[?lifecycle.preStop])
    leaves_alone: pods in which at least one container has a preStop hook.
    fix: Add lifecycle.preStop.sleep with a few seconds, and let the process finish open requests after SIGTERM.

  - id: no-grace-period
    title: Termination grace period of zero
    severity: medium
    kinds: [Workload]
    why: Somebody had set the grace period to zero to make deployments faster. Messages were lost in every deployment.
    expression: pod.spec.terminationGracePeriodSeconds == `0`
    guard: "has(variables.pod.terminationGracePeriodSeconds) && variables.pod.terminationGracePeriodSeconds == 0 ? ['no grace'] : []"
    leaves_alone: short grace periods of at least one second.
    fix: Set terminationGracePeriodSeconds to the duration of the longest request or unit of work.

  - id: job-without-ttl
    title: Finished Jobs are never deleted
    severity: low
    kinds: [Job]
    why: Tens of thousands of finished Jobs and their pods slowed down every list request to the API server. Deleting them made it even slower.
    expression: spec.ttlSecondsAfterFinished == `null`
    guard: "has(object.spec.ttlSecondsAfterFinished) ? [] : ['no ttl']"
    leaves_alone: Jobs of CronJobs, which keep only a few.
    fix: Set ttlSecondsAfterFinished.

  - id: history-without-end
    title: History limit is too high
    severity: low
    kinds: [Deployment, StatefulSet, DaemonSet, CronJob]
    why: One application had thousands of old ReplicaSets without pods. Every controller read them all whenever it started.
    predicate: history_without_end
    settings: {revisions: 20, jobs: 20}
    guard: >-
      (has(dyn(object).spec.revisionHistoryLimit) && dyn(object).spec.revisionHistoryLimit > variables.settings.revisions
      ? ['revisionHistoryLimit ' + string(dyn(object).spec.revisionHistoryLimit)] : [])
      + (has(dyn(object).spec.successfulJobsHistoryLimit) && dyn(object).spec.successfulJobsHistoryLimit > variables.settings.jobs
      ? ['successfulJobsHistoryLimit ' + string(dyn(object).spec.successfulJobsHistoryLimit)] : [])
      + (has(dyn(object).spec.failedJobsHistoryLimit) && dyn(object).spec.failedJobsHistoryLimit > variables.settings.jobs
      ? ['failedJobsHistoryLimit ' + string(dyn(object).spec.failedJobsHistoryLimit)] : [])
    leaves_alone: the default limits of the API.
    fix: Remove the limits from the manifest, or set them to the number of revisions that you would really roll back to.

  - id: labels-missing
    title: Required labels are missing
    severity: low
    kinds: [Workload]
    why: An alert at night named a pod. It took longer to find out which application it belonged to, and who was on call for it, than to fix the problem.
    predicate: labels_missing
    settings: {labels: [app.kubernetes.io/name]}
    guard: >-
      variables.settings.labels.filter(l, !has(object.metadata.labels) || !(l in object.metadata.labels))
    leaves_alone: objects with additional labels.
    fix: Add the labels. settings.labels lists those that your organization requires, for example an owner.

  - id: not-scraped
    title: Pods without the annotation for Prometheus
    severity: low
    enabled: false
    kinds: [Deployment, StatefulSet, DaemonSet]
    why: >-
      An application became slower over weeks, and there were no metrics of it. Off by default, because most installations of Prometheus do not find their
      targets by annotations.
    expression: pod.metadata.annotations."prometheus.io/scrape" != 'true'
    leaves_alone: pods that have the annotation.
    fix: Serve /metrics and annotate the pod template with prometheus.io/scrape "true".
