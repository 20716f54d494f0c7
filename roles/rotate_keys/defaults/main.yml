---
# Replacing the keys of a cluster. Documented in meta/argument_specs.yml.
rotate_keys_confirm: "{{ confirm | default('', true) }}"
rotate_keys_only: []
rotate_keys_stop_after: end
rotate_keys_roll_back: false
rotate_keys_lost: false
rotate_keys_accept_dependents: false
rotate_keys_settle_seconds: 330
rotate_keys_deadline: 180
rotate_keys_minimum_age_hours: 1
rotate_keys_lost_hosts: []
