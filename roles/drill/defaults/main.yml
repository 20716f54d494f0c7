---
# Drills. Documented in meta/argument_specs.yml.
drill_name: ""
drill_confirm: "{{ confirm | default('', true) }}"
drill_target: ""
drill_seconds: 0
drill_urls: []
drill_registries: []
drill_report_dir: "{{ plainkube_state_dir | regex_replace('/+$', '') }}-drills"
drill_export_dir: ""
