apiVersion: v1
kind: Secret
metadata:
  name: shop
stringData:
  password: {{ .Values.password | default (randAlphaNum 16) | quote }}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: data
spec:
  accessModes: [ReadWriteOnce]
  resources: {requests: {storage: 10Mi}}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: shop
spec:
  replicas: 2
  selector:
    matchLabels: {app: shop}
  template:
    metadata:
      labels: {app: shop}
      annotations: {edition: {{ .Values.edition | default "1" | quote }}}
    spec:
      containers:
        - name: web
          image: {{ .Values.image }}
          args: [netexec]
          env:
            - {name: PASSWORD, valueFrom: {secretKeyRef: {name: shop, key: password}}}
          readinessProbe: {httpGet: {path: /hostname, port: 8080}, periodSeconds: 1, timeoutSeconds: 10}
          lifecycle: {preStop: {sleep: {seconds: 5}}}
          volumeMounts:
            # It stores uploads there.
            - {name: data, mountPath: /uploads}
      volumes:
        - {name: data, persistentVolumeClaim: {claimName: data}}
---
apiVersion: v1
kind: Service
metadata:
  name: shop
spec:
  type: LoadBalancer
  selector: {app: shop}
  ports:
    - {port: 80, targetPort: 8080}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: migrate
  annotations: {helm.sh/hook: "pre-install,pre-upgrade"}
spec:
  ttlSecondsAfterFinished: 1
  template:
    spec:
      restartPolicy: Never
      containers:
        - {name: once, image: {{ .Values.image }}, args: [entrypoint-tester]}
---
apiVersion: batch/v1
kind: CronJob
metadata:
  name: invoices
spec:
  schedule: "* * * * *"
  jobTemplate:
    spec:
      template:
        spec:
          restartPolicy: Never
          containers:
            - {name: once, image: {{ .Values.image }}, args: [entrypoint-tester]}
