---
# A database without a budget that starts slowly, with a replica on a local volume of each worker. And a pod with an ephemeral volume.
apiVersion: v1
kind: Namespace
metadata: {name: slow}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: db, namespace: slow}
spec:
  replicas: 2
  podManagementPolicy: Parallel
  selector:
    matchLabels: {app: db}
  template:
    metadata:
      labels: {app: db}
    spec:
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - {topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: db}}}
      containers:
        - name: db
          image: registry.k8s.io/e2e-test-images/agnhost:2.66.1
          args: [netexec]
          readinessProbe: {tcpSocket: {port: 8080}, initialDelaySeconds: 90, periodSeconds: 2, timeoutSeconds: 10}
          volumeMounts: [{name: data, mountPath: /data}]
  volumeClaimTemplates:
    - metadata: {name: data}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: scratch, namespace: slow}
spec:
  selector:
    matchLabels: {app: scratch}
  template:
    metadata:
      labels: {app: scratch}
    spec:
      containers:
        - name: scratch
          image: registry.k8s.io/e2e-test-images/agnhost:2.66.1
          args: [pause]
          volumeMounts: [{name: data, mountPath: /data}]
      volumes:
        - name: data
          ephemeral:
            volumeClaimTemplate:
              spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}}
