# A web page behind the ingress controller, which shows which pod answers and how many requests are lost. A checkout installs it
# in its lab. On other clusters: kubectl apply -f docs/examples/demo.yml
apiVersion: v1
kind: Namespace
metadata:
  name: demo
  labels:
    pod-security.kubernetes.io/enforce: restricted
    # Only because its Ingress has no host name. Without the label, it would keep all names from other namespaces.
    plainkube.io/ingress: trusted
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: demo
  namespace: demo
data:
  index.html: |
    <!doctype html>
    <html lang="en">
    <meta charset="utf-8">
    <meta name="viewport" content="width=device-width, initial-scale=1">
    <title>Your cluster works</title>
    <style>
      body {font: 1.1rem/1.5 system-ui, sans-serif; max-width: 36rem; margin: 3rem auto; padding: 0 1rem; color: #222}
      td {padding-right: 2rem; font-variant-numeric: tabular-nums}
      @media (prefers-color-scheme: dark) {body {background: #1b1b1b; color: #eee}}
    </style>
    <h1>Your cluster works</h1>
    <p>This page came through the ingress controller. It sends two requests a second, which these pods have answered:</p>
    <table><tbody id="pods"></tbody></table>
    <p>Requests lost: <strong id="lost">0</strong></p>
    <p>Leave the page open while you change the cluster.</p>
    <script>
      const answers = new Map();
      let lost = 0;
      async function ask() {
        try {
          const answer = await fetch("/pod", {cache: "no-store", signal: AbortSignal.timeout(10000)});
          if (!answer.ok) throw new Error(answer.status);
          const pod = await answer.text();
          answers.set(pod, (answers.get(pod) || 0) + 1);
        } catch {
          lost += 1;
        }
        document.getElementById("pods").replaceChildren(...[...answers].sort().map(columns => {
          const row = document.createElement("tr");
          columns.forEach(text => row.insertCell().textContent = text);
          return row;
        }));
        document.getElementById("lost").textContent = lost;
        setTimeout(ask, 500);
      }
      ask();
    </script>
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: demo
  namespace: demo
  labels: {app.kubernetes.io/name: demo}
spec:
  replicas: 3
  selector:
    matchLabels: {app.kubernetes.io/name: demo}
  template:
    metadata:
      labels: {app.kubernetes.io/name: demo}
    spec:
      automountServiceAccountToken: false
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {app.kubernetes.io/name: demo}
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        seccompProfile: {type: RuntimeDefault}
      containers:
        # Serves the page. It would also serve all files of its image, but the Ingress does not forward requests for them.
        - name: page
          image: registry.k8s.io/e2e-test-images/agnhost:2.66.1
          args: [test-webserver, --port=8080]
          ports: [{name: page, containerPort: 8080}]
          # With the default timeout of one second, a busy node takes all its pods out of the Service at once.
          readinessProbe: {httpGet: {path: /, port: page}, periodSeconds: 5, timeoutSeconds: 5}
          livenessProbe: {tcpSocket: {port: page}, timeoutSeconds: 5, failureThreshold: 6}
          # Gives the ingress controller time to notice that the pod is terminating.
          lifecycle: {preStop: {sleep: {seconds: 10}}}
          resources: &resources
            requests: {cpu: 50m, memory: 16Mi}
            limits: {memory: 64Mi, ephemeral-storage: 16Mi}
          securityContext: &security
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
            readOnlyRootFilesystem: true
          volumeMounts: [{name: page, mountPath: /index.html, subPath: index.html}]
        # Answers every request with the name of the pod.
        - name: pod
          image: registry.k8s.io/e2e-test-images/agnhost:2.66.1
          args: [serve-hostname, --port=9376]
          ports: [{name: pod, containerPort: 9376}]
          readinessProbe: {httpGet: {path: /, port: pod}, periodSeconds: 5, timeoutSeconds: 5}
          livenessProbe: {tcpSocket: {port: pod}, timeoutSeconds: 5, failureThreshold: 6}
          lifecycle: {preStop: {sleep: {seconds: 10}}}
          resources: *resources
          securityContext: *security
      volumes:
        - name: page
          configMap: {name: demo}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: demo
  namespace: demo
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app.kubernetes.io/name: demo}
---
# Allows requests to the pods, and no connections from them.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: demo
  namespace: demo
spec:
  podSelector: {}
  policyTypes: [Ingress, Egress]
  ingress:
    - ports: [{port: 8080}, {port: 9376}]
---
apiVersion: v1
kind: Service
metadata:
  name: demo
  namespace: demo
spec:
  selector: {app.kubernetes.io/name: demo}
  ports:
    - {name: page, port: 80, targetPort: page}
    - {name: pod, port: 81, targetPort: pod}
---
# Without a host, so that it works with every name and address of the ingress hosts.
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: demo
  namespace: demo
spec:
  rules:
    - http:
        paths:
          - path: /
            pathType: Exact
            backend: {service: {name: demo, port: {name: page}}}
          - path: /pod
            pathType: Exact
            backend: {service: {name: demo, port: {name: pod}}}
