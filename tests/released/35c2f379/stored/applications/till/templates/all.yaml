---
{{- $stored := lookup "v1" "Secret" .Release.Namespace "login" }}
apiVersion: v1
kind: Secret
metadata: {name: login}
data: {password: {{ if $stored }}{{ $stored.data.password }}{{ else }}{{ randAlpha 12 | b64enc }}{{ end }} }
---
apiVersion: v1
data:
  colour: blue
kind: ConfigMap
metadata:
  name: till
