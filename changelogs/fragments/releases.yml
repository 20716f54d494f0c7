---
minor_changes:
  - >-
    Charts in ``plainkube_applications`` are installed as Helm releases, with hooks, ``lookup`` and generated passwords. This needs Helm
    3.17. A chart that the cluster already has stays rendered until you set ``helm_release``.
  - Applications have the keys ``rollback``, ``username``, ``password``, ``pod_security`` and ``early``.
  - The execution environment has Helm and kubectl. Build it again to use charts in AWX.
  - The refresh of a twin names claims, workloads and webhooks that would not come up.
security_fixes:
  - A number without quotes in a Secret's manifest was printed in the error message.
bugfixes:
  - A wrong field in a manifest was reported as an outage of the API. The error now has its file and line.
  - Manifests with empty keys, repeated variables or ports, or a ``uid`` are applied, as by kubectl.
  - >-
    Fields that kubectl or Helm had added to an application's objects stayed in force. The next run removes them, which can restart pods.
    Look at ``--check --diff`` first, and add to your manifests what should stay.
  - Two applications with the same namespace erased each other's labels.
  - An application could not be corrected while its own webhook was down, its StatefulSet was stuck, or its old Service had the node port.
  - A run waited in vain for workloads with the strategy ``OnDelete`` or a partition, and for pods that Pod Security refuses.
  - An operator was deleted before it had finalized its custom resources.
  - Values files are checked before any change. A duplicate key, of which Helm ignores one, is refused.
  - An input of a role that is no valid template is refused before any change. An undefined variable or a closed vault in one is named.
  - The activation of a twin starts the pods behind webhooks before all others.
  - >-
    A twin lacked all objects of a kind if one was stored in an old version, could repeat finished restores, and gave operators empty claims
    that were marked as filled.
