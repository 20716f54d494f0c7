---
# The roles whose components have keys according to their records, in the order of site.yml. Each with its kinds of hosts.
__rotate_keys_phases: "{{ lookup('plainkube.cluster._compute', 'rotated_phases', active=cluster_preflight['_active']) }}"

__rotate_keys_drops_encryption_key: "{{ 'encryption' in __rotate_keys_plan.kinds and __rotate_keys_stage in ['drop', 'withdraw'] }}"
