---
apiVersion: v1
data:
  colour: blue
kind: ConfigMap
metadata:
  name: page
