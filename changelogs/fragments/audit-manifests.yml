---
minor_changes:
  - >-
    Audits - Both audits also read files, directories and the output of Helm or kustomize, without a cluster and without an
    inventory. Findings name file and line: `audit manifests <docs/audit.md#audit-manifests>`__.
  - >-
    Audits - ``workload_audit_report_sarif`` and ``ingress_audit_report_sarif`` write SARIF reports for code scanning.
  - >-
    Audits - They are much faster with hundreds of workloads in a namespace, or of Ingresses on one host.
security_fixes:
  - >-
    Audits - A gate could pass although it had checked less than it was asked to. The audits now fail for a namespace that
    does not exist, and ``ingress_audit_fail_on`` fails without any Ingress. Correct the names, or remove them.
  - >-
    Tenants - In the CSV report, a value that a spreadsheet would run as a formula begins with an apostrophe.
  - >-
    Workload audit - An exemption with an empty ``names``, ``namespaces`` or ``kinds`` exempted every object, and a setting
    of the wrong type or an expression with text in double quotes hid findings. These are now refused, with the
    correction. An exemption that matches no finding is a warning.
bugfixes:
  - >-
    Audits - A baseline with a byte order mark or in UTF-16 is accepted. A control character no longer makes a JUnit
    report unreadable.
  - >-
    Ingress audit - Annotations such as ``canary: "1"`` count as true, as in ingress-nginx. Traefik reads them as false,
    which the audit now reports and corrects.
