{{- /* A server that answers with its generated password, a webhook that labels its pods, and two hooks. */}}
{{- $data := (lookup "v1" "Secret" .Release.Namespace "till").data }}
{{- if not $data }}
{{- $tls := genSelfSignedCert "webhook" nil (list (printf "webhook.%s.svc" .Release.Namespace)) 30 }}
{{- $data = dict "password" (randAlphaNum 16 | b64enc) "crt" ($tls.Cert | b64enc) "key" ($tls.Key | b64enc) }}
{{- end }}
apiVersion: v1
kind: Secret
metadata: {name: till}
data: {{ toJson $data }}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: till}
spec:
  selector:
    matchLabels: {app: till}
  template:
    metadata:
      labels: {app: till, edition: {{ .Values.edition | quote }}}
    spec:
      automountServiceAccountToken: false
      containers:
        - name: till
          image: {{ .Values.image }}
          args: [porter]
          env:
            - {name: SERVE_PORT_8080, valueFrom: {secretKeyRef: {name: till, key: password}}}
---
apiVersion: v1
kind: Service
metadata: {name: till}
spec:
  selector: {app: till}
  ports: [{port: 8080}]
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: webhook}
spec:
  selector:
    matchLabels: {app: webhook}
  template:
    metadata:
      labels: {app: webhook}
    spec:
      automountServiceAccountToken: false
      containers:
        - name: webhook
          image: {{ .Values.image }}
          args: [webhook, --port=8443, --tls-cert-file=/tls/crt, --tls-private-key-file=/tls/key]
          readinessProbe: {tcpSocket: {port: 8443}, periodSeconds: 5, timeoutSeconds: 10}
          volumeMounts: [{name: tls, mountPath: /tls}]
      volumes: [{name: tls, secret: {secretName: till}}]
---
apiVersion: v1
kind: Service
metadata: {name: webhook}
spec:
  selector: {app: webhook}
  ports: [{port: 443, targetPort: 8443}]
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingWebhookConfiguration
metadata: {name: till}
webhooks:
  - name: till.example.org
    admissionReviewVersions: [v1]
    sideEffects: None
    # So that a pod that starts too early lacks the label.
    failurePolicy: Ignore
    clientConfig:
      service: {namespace: {{ .Release.Namespace }}, name: webhook, path: /add-label}
      caBundle: {{ $data.crt }}
    objectSelector:
      matchLabels: {app: till}
    rules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods]}]
{{- range list "post-install" "pre-upgrade" }}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ . }}-{{ $.Release.Revision }}
  annotations: {helm.sh/hook: {{ . }}}
spec:
  template:
    spec:
      restartPolicy: Never
      containers:
        - {name: once, image: {{ $.Values.image }}, args: [entrypoint-tester]}
{{- end }}
