---
# Sending logs to plainkube_log_server. Documented in meta/argument_specs.yml.
log_shipping_queue_mib: 1024
log_shipping_audit: false
log_shipping_ca: ""
log_shipping_server_name: ""
log_shipping_certificate: ""
log_shipping_certificate_key: ""
