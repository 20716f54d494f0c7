---
# For the lookup _require_ansible. Ansible would warn about an empty file.
- name: Do nothing
  block: []
