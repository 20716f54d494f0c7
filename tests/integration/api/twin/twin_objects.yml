---
# What production has in test_twin.py.
apiVersion: v1
kind: List
items:
  - {apiVersion: v1, kind: Namespace, metadata: {name: shop, labels: {team: shop}}}
  - {apiVersion: v1, kind: Namespace, metadata: {name: ci}}
  - {apiVersion: v1, kind: ConfigMap, metadata: {namespace: ci, name: cache}}
  - {apiVersion: v1, kind: Secret, metadata: {namespace: shop, name: till}, immutable: true, stringData: {password: correct-horse}}
  - {apiVersion: v1, kind: ConfigMap, metadata: {namespace: shop, name: prices}, data: {tea: "2", cake: "3"}}
  - apiVersion: v1
    kind: Service
    metadata: {namespace: shop, name: shop}
    spec: {type: NodePort, selector: {app: shop}, ports: [{port: 80}]}
  - apiVersion: v1
    kind: Service
    metadata: {namespace: shop, name: fixed}
    spec: {type: NodePort, clusterIP: 10.96.0.9, ports: [{port: 80, nodePort: 30009}]}
  - apiVersion: v1
    kind: PersistentVolumeClaim
    metadata: {namespace: shop, name: data}
    spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
  - apiVersion: apps/v1
    kind: Deployment
    metadata: {namespace: shop, name: shop}
    spec:
      replicas: 0
      selector: {matchLabels: {app: shop}}
      template: &pod
        metadata: {labels: {app: shop}}
        spec: {containers: [{name: web, image: "example.org/shop:1"}]}
  - apiVersion: batch/v1
    kind: CronJob
    metadata: {namespace: shop, name: invoices}
    spec:
      schedule: 0 0 1 * *
      jobTemplate:
        spec: &job
          template:
            spec: {restartPolicy: Never, containers: [{name: once, image: "example.org/invoices:1"}]}
  - {apiVersion: batch/v1, kind: Job, metadata: {namespace: shop, name: migrate}, spec: *job}
  - {apiVersion: v1, kind: PodTemplate, metadata: {namespace: shop, name: model}, template: *pod}
  - {apiVersion: v1, kind: ResourceQuota, metadata: {namespace: shop, name: full}, spec: {hard: {count/deployments.apps: "0"}}}
  - apiVersion: apiextensions.k8s.io/v1
    kind: CustomResourceDefinition
    metadata: {name: databases.example.org}
    spec:
      group: example.org
      names: {kind: Database, plural: databases}
      scope: Namespaced
      versions:
        - {name: v2, served: true, storage: false, schema: &schema {openAPIV3Schema: {type: object}}}
        - {name: v1, served: true, storage: true, schema: *schema}
      conversion:
        strategy: Webhook
        webhook: {conversionReviewVersions: [v1], clientConfig: {url: CONVERTER}}
  - apiVersion: admissionregistration.k8s.io/v1
    kind: MutatingWebhookConfiguration
    metadata: {name: sidecars}
    webhooks:
      - name: sidecars.example.org
        admissionReviewVersions: [v1]
        sideEffects: None
        failurePolicy: Ignore
        timeoutSeconds: 1
        clientConfig: {url: WEBHOOK}
        rules: [{apiGroups: [coordination.k8s.io], apiVersions: [v1], operations: [CREATE], resources: [leases]}]
