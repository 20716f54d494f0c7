---
# Access for people. Documented in meta/argument_specs.yml.
grant_access_person: ""
grant_access_role: ""
grant_access_namespaces: []
grant_access_whole_cluster: false
grant_access_hours: 8
grant_access_file: ""
grant_access_server: ""
grant_access_end: ""
grant_access_kubeconfig: "{{ cluster_admin_kubeconfig }}"
