---
# The list of certificates. Documented in meta/argument_specs.yml.
certificate_list_minimum_days: 14
certificate_list_sources: [hosts, state, api, third_parties]
certificate_list_endpoints: []
certificate_list_ignore: []
certificate_list_report_json: ""
certificate_list_report_metrics: ""
