---
# Two Services whose pods are not on the first host. They use the port that the ingress has on every host.
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: echo, namespace: default}
spec:
  selector:
    matchLabels: {app: echo}
  template:
    metadata:
      labels: {app: echo}
    spec:
      nodeSelector: {kubernetes.io/hostname: beta}
      containers:
        - name: echo
          image: registry.k8s.io/e2e-test-images/agnhost:2.66.1
          args: [netexec]
---
apiVersion: v1
kind: Service
metadata: {name: echo, namespace: default}
spec:
  type: LoadBalancer
  loadBalancerIP: 10.89.98.110
  externalTrafficPolicy: Cluster
  selector: {app: echo}
  ports:
    - {name: tcp, port: 80, targetPort: 8080}
    - {name: udp, port: 53, targetPort: 8081, protocol: UDP}
---
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: near, namespace: default}
spec:
  selector:
    matchLabels: {app: near}
  template:
    metadata:
      labels: {app: near}
    spec:
      nodeSelector: {kubernetes.io/hostname: gamma}
      containers:
        - name: echo
          image: registry.k8s.io/e2e-test-images/agnhost:2.66.1
          args: [netexec]
---
apiVersion: v1
kind: Service
metadata: {name: near, namespace: default}
spec:
  type: LoadBalancer
  loadBalancerIP: 10.89.98.111
  externalTrafficPolicy: Local
  selector: {app: near}
  ports:
    - {name: tcp, port: 80, targetPort: 8080}
    - {name: udp, port: 53, targetPort: 8081, protocol: UDP}
