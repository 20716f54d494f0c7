---
# Beside docs/examples/demo.yml: an address from the pool, and a workload with rights in the API and a volume.
apiVersion: v1
kind: Service
metadata: {name: pool, namespace: demo}
spec:
  type: LoadBalancer
  selector: {app.kubernetes.io/name: demo}
  ports: [{port: 80, targetPort: page}]
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: keeper, namespace: demo}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: keeper, namespace: demo}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: view}
subjects: [{kind: ServiceAccount, name: keeper, namespace: demo}]
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: keeper, namespace: demo}
spec:
  accessModes: [ReadWriteOnce]
  resources: {requests: {storage: 1Mi}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: keeper, namespace: demo}
spec:
  strategy: {type: Recreate}
  selector:
    matchLabels: {app: keeper}
  template:
    metadata:
      labels: {app: keeper}
    spec:
      serviceAccountName: keeper
      securityContext: {runAsNonRoot: true, runAsUser: 65532, seccompProfile: {type: RuntimeDefault}}
      containers:
        - name: keeper
          image: registry.k8s.io/e2e-test-images/agnhost:2.66.1
          args: [pause]
          securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
          volumeMounts: [{name: data, mountPath: /data}]
      volumes:
        - {name: data, persistentVolumeClaim: {claimName: keeper}}
