---
# For your own playbooks in AWX and in the execution environment. The collection itself needs no other collection.
collections:
  - name: kubernetes.core
    version: ">=6.2.0"
