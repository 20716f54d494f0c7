---
# Upgrading Kubernetes. Documented in meta/argument_specs.yml.
upgrade_stop_after: nodes
upgrade_soak_seconds: 300
upgrade_batch_size: 1
upgrade_roll_back: false
upgrade_ignore_removed_apis: false
