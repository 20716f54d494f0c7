---
# PostgreSQL with a dump as its backup, as docs/volumes.md shows it.
apiVersion: v1
kind: Namespace
metadata: {name: bank}
---
apiVersion: v1
kind: Service
metadata: {name: db, namespace: bank}
spec:
  selector: {app: db}
  ports: [{port: 5432}]
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: db, namespace: bank}
spec:
  selector: {matchLabels: {app: db}}
  template:
    metadata:
      labels: {app: db}
      annotations:
        backup.plainkube.io/dump: test ! -e /data/fail && pg_dump postgres
        backup.plainkube.io/load: load
    spec:
      securityContext: {runAsUser: 999, runAsGroup: 999}
      affinity:
        nodeAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - {weight: 100, preference: {matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [node-2]}]}}
      initContainers:
        - name: load
          <<: &container
            image: localhost/shell:1
            imagePullPolicy: Never
            env: [{name: PGDATA, value: /data/pg}, {name: PGHOST, value: /tmp}]
            volumeMounts: [{name: data, mountPath: /data}]
          command:
            - sh
            - -ec
            - |
              if [ -e /data/plainkube-dump ] || [ ! -e /data/pg ]; then
                rm -rf /data/pg
                initdb --auth=trust
                echo 'host all all all trust' >>/data/pg/pg_hba.conf
                pg_ctl start -o '-k /tmp -h ""'
                if [ -e /data/plainkube-dump ]; then psql -q -v ON_ERROR_STOP=1 -f /data/plainkube-dump
                else psql -c 'create table rows (n int primary key)'; fi
                pg_ctl stop
                rm -f /data/plainkube-dump
              fi
      containers:
        - name: db
          <<: *container
          command: [postgres, -k, /tmp, -h, "*"]
          lifecycle: {preStop: {exec: {command: [pg_ctl, stop, --mode=fast, --no-wait]}}}
          readinessProbe: {tcpSocket: {port: 5432}, periodSeconds: 1}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
