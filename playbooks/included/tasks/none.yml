---
# For the lookup _require_versions. Ansible would warn about an empty file.
- name: Do nothing
  block: []
