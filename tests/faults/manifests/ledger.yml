---
# One replica that appends a line to its volume each second. The volume has the form that the StorageClass "local" gives it.
apiVersion: v1
kind: PersistentVolume
metadata: {name: pvc-ledger}
spec:
  capacity: {storage: 1Gi}
  accessModes: [ReadWriteOnce]
  storageClassName: local
  claimRef: {namespace: shop, name: data-ledger-0}
  local: {path: /var/lib/plainkube-volumes/pvc-ledger}
  nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [node-3]}]}]}}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: ledger, namespace: shop}
spec:
  replicas: 1
  selector: {matchLabels: {app: ledger}}
  template:
    metadata: {labels: {app: ledger}}
    spec:
      terminationGracePeriodSeconds: 2
      containers:
        - name: ledger
          image: localhost/shell:1
          imagePullPolicy: Never
          command: [sh, -c, "while sleep 1; do date +%s >> /data/ledger; done"]
          volumeMounts: [{name: data, mountPath: /data}]
  volumeClaimTemplates:
    - metadata: {name: data}
      spec: {accessModes: [ReadWriteOnce], storageClassName: local, resources: {requests: {storage: 1Gi}}}
