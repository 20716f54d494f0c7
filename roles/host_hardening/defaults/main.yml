---
# Hardening of the operating system. Documented in meta/argument_specs.yml.
host_hardening_skip: []
host_hardening_ssh_groups: []
