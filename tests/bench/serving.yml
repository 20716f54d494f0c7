---
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: serving, namespace: default}
spec:
  selector: {matchLabels: {app: serving}}
  template:
    metadata: {labels: {app: serving}}
    spec:
      terminationGracePeriodSeconds: 1
      containers:
        - name: web
          image: registry.k8s.io/e2e-test-images/agnhost:2.66.1
          imagePullPolicy: Never
          args: [serve-hostname, --port=8080]
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
            runAsNonRoot: true
            runAsUser: 65532
            seccompProfile: {type: RuntimeDefault}
---
apiVersion: v1
kind: Service
metadata: {name: serving, namespace: default}
spec: {selector: {app: serving}, ports: [{port: 8080}]}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: serving, namespace: default}
spec:
  ingressClassName: traefik
  rules:
    - host: serving.example.test
      http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: serving, port: {number: 8080}}}}]}
