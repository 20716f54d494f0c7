---
# An application behind the ingress, on two nodes that have no ingress controller.
apiVersion: v1
kind: Namespace
# Its Ingress has no host name.
metadata: {name: far, labels: {plainkube.io/ingress: trusted}}
---
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: far, namespace: far}
spec:
  selector:
    matchLabels: {app: far}
  template:
    metadata:
      labels: {app: far}
    spec:
      tolerations: [{operator: Exists}]
      affinity:
        nodeAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            nodeSelectorTerms:
              - matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [control-2, control-3]}]
      containers:
        - name: far
          image: registry.k8s.io/e2e-test-images/agnhost:2.66.1
          args: [serve-hostname, --port=9376]
---
apiVersion: v1
kind: Service
metadata: {name: far, namespace: far}
spec:
  selector: {app: far}
  ports: [{port: 80, targetPort: 9376}]
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: far, namespace: far}
spec:
  rules:
    - http:
        paths:
          - path: /far
            pathType: Exact
            backend: {service: {name: far, port: {number: 80}}}
