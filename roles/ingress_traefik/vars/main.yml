---
__ingress_traefik_labels:
  app.kubernetes.io/name: traefik
  app.kubernetes.io/managed-by: plainkube

__ingress_traefik_strict_instances: "{{ lookup('plainkube.cluster._compute', 'strict_instances', ingress_traefik_instances, ingress_traefik_path_matching) }}"

__ingress_traefik_gateways: "{{ ingress_traefik_instances | selectattr('gateway') | selectattr('host_names') }}"
__ingress_traefik_gateway_artifacts:
  - {name: gateway-api, version: "{{ ingress_traefik_gateway_api_version }}"}
__ingress_traefik_gateway_file: "/opt/plainkube/gateway-api/{{ ingress_traefik_gateway_api_version }}/standard-install.yaml"
# The last object in the release's file: if it has a version, all objects before it have it too.
__ingress_traefik_gateway_last: ValidatingAdmissionPolicyBinding safe-upgrades.gateway.networking.k8s.io
__ingress_traefik_gateway_found: >-
  {{ lookup('plainkube.cluster._compute', 'api_objects', __ingress_traefik_gateway_last)[0].metadata.annotations['gateway.networking.k8s.io/bundle-version']
     | default('v0') }}

# The Pod Security level "restricted", except for host ports.
__ingress_traefik_security_context:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  runAsNonRoot: true
  runAsUser: 65532
  runAsGroup: 65532
  capabilities: {drop: [ALL]}
  seccompProfile: {type: RuntimeDefault}

__ingress_traefik_termination_seconds: "{{ ingress_traefik_accept_seconds + ingress_traefik_grace_seconds + 15 }}"
# Same as in module_utils/_contract/ingress_instances.py, which validates it.
__ingress_traefik_sentinel_host: ready.ingress.plainkube.internal
