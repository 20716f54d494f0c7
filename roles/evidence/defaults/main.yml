---
# The archive of evidence. Documented in meta/argument_specs.yml.
evidence_folder: ~/plainkube-evidence
evidence_hours: 24
evidence_application_logs: false
evidence_command_seconds: 20
evidence_maximum_mib: 100
