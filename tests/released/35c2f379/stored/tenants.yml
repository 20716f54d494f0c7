tenants:
  shop:
    profile: web                                  # for namespaces that do not name one
    budget: {requests.cpu: "12", requests.memory: 48Gi, limits.memory: 64Gi}
    namespaces:
      - shop-web                                  # by name; it must exist ...
      - {name: shop-db, profile: database}
      - {labels: {team: shop}}                    # ... or all with these labels
  search:
    profile: web
    create_namespaces: true                       # ... unless it may be created
    namespaces: [search]

profiles:
  web:
    quotas:                                       # ResourceQuotas by name
      compute: {hard: {requests.cpu: "4", requests.memory: 16Gi, limits.memory: 20Gi, pods: 60}}
      jobs: {hard: {pods: 10}, scopes: [Terminating]}
      urgent: {hard: {pods: 4}, priority_classes: [urgent]}
      objects: {hard: {count/jobs.batch: 50, services.nodeports: 0}}
    limit_range:                                  # the LimitRange
      container:
        min: {memory: 16Mi}
        default_request: {cpu: 100m, memory: 128Mi}
        default: {memory: 256Mi}
        max: {memory: 4Gi}
      volume_claim: {max: {storage: 50Gi}}
    disruption_budget: {max_unavailable: 1}       # for each application without a budget of its own
    default_deny: [ingress, egress]               # a NetworkPolicy; DNS stays allowed
    allow_from: [ingress, tenant]                 # ... and so do the ingress controller,
    allow_to: [tenant]                            # ... and connections within the tenant
    pod_security: {enforce: baseline, warn: restricted}
    service_account_token: false                  # pods of the default service account get no token
  database:
    guaranteed: true                              # limits = requests: evicted last
    quotas:
      compute: {hard: {requests.cpu: "4", requests.memory: 16Gi, limits.memory: 16Gi, pods: 6}}
    limit_range:
      container: {default: {cpu: "1", memory: 1Gi}}

reserve: {cpu: "1", memory: 2Gi}                  # for the cluster's own pods, from all nodes together
overcommit: {requests.memory: 1, limits.memory: 1.5}   # how much may be promised, as a multiple of what the nodes have
