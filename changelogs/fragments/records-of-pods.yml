---
bugfixes:
  - >-
    NGINX - With ``ingress_nginx_custom_resources``, preflight now checks that the CRDs can be downloaded, and
    ``describe_cluster.yml`` lists them among the artifacts.
