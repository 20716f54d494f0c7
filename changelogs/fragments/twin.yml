---
major_changes:
  - >-
    Twin - ``refresh_twin.yml`` fills a second cluster from production's backups and holds its workloads, ``activate_twin.yml`` starts them,
    and ``compare_clusters.yml`` names the differences between two clusters: `twin <docs/twin.md>`__.
