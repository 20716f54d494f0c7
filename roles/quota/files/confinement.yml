---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: plainkube-tenants
spec:
  failurePolicy: Fail
  # Contains all defaults of the API server: for fields that it adds itself, the next apply would report a change.
  matchConstraints:
    matchPolicy: Equivalent
    namespaceSelector:
      matchExpressions:
        - {key: plainkube.io/tenant, operator: Exists}
        # Such a namespace is trusted with whole hosts.
        - {key: pod-security.kubernetes.io/enforce, operator: NotIn, values: [privileged]}
    objectSelector: {}
    resourceRules:
      - {apiGroups: [""], apiVersions: [v1], operations: [CREATE, UPDATE], resources: [pods], scope: "*"}
  validations:
    - expression: "oldObject != null || !object.spec.?priorityClassName.orValue('').startsWith('system-')"
      message: A tenant's pod cannot have a system priority, with which it could evict the cluster's own pods. Choose another priorityClassName.
      reason: Forbidden
    - expression: "oldObject != null || object.spec.?nodeName.orValue('') == ''"
      message: A tenant's pod cannot set nodeName, which ignores taints. Use a nodeSelector with kubernetes.io/hostname.
      reason: Forbidden
    # Tolerations can also be added to a pod that waits.
    - expression: >-
        object.spec.?tolerations.orValue([]).all(t,
        !(t.?key.orValue('') in ['', 'node-role.kubernetes.io/control-plane'] && t.?effect.orValue('') in ['', 'NoSchedule'])
        || oldObject != null && t in oldObject.spec.?tolerations.orValue([]))
      message: A tenant's pod cannot tolerate the taint of control-plane hosts. Give each toleration the key of another taint.
      reason: Forbidden
