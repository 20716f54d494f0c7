---
# Updating and rebooting hosts. Documented in meta/argument_specs.yml.
maintain_reboot: due
maintain_reboot_seconds: 900
