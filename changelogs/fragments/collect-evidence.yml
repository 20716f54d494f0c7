---
minor_changes:
  - >-
    Troubleshooting - ``collect_evidence.yml`` writes journals, configuration and the state of the cluster to one archive, without secrets,
    and shows the worst findings first. It also works without the API: `collect evidence <docs/evidence.md>`__.
