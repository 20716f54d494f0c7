---
argument_specs:
  main:
    short_description: Plan the replacement of the cluster's keys
    description:
      - Shows the stages of a rotation, or names everything that stands in the way.
      - The playbook C(rotate_keys) runs this plan, and then the stages. See C(docs/certificates.md).
    # +marks: [not_installed]
    options:
      rotate_keys_confirm:
        type: str
        # +derived: "{{ confirm | default('', true) }}"
        # +syntax: checked_elsewhere
        description: The name of the cluster, as a confirmation. By default, the variable C(confirm).
      rotate_keys_only:
        type: list
        elements: str
        default: []
        description: The keys to replace. If empty, all of them.
        choices: [cluster, etcd, front-proxy, signer, service-account, encryption]
      rotate_keys_stop_after:
        type: str
        default: end
        description: The stage after which to pause. Until the V(end), the rotation can be taken back.
        choices: [trust, issue, drop, end]
      rotate_keys_roll_back:
        type: bool
        default: false
        description: Whether to take back a rotation that has not ended.
      rotate_keys_lost_hosts:
        type: list
        elements: str
        default: []
        # +syntax: checked_elsewhere
        description: Hosts that are lost together with the state directory. The playbook removes them from etcd and the API first.
      rotate_keys_lost:
        type: bool
        default: false
        description: Whether the keys of the CAs are lost. The rotation then starts from what the hosts have, and replaces all keys.
      rotate_keys_accept_dependents:
        type: bool
        default: false
        description: Whether to go on although pods, tokens or kubeconfigs may depend on the old keys. They are named in any case.
      rotate_keys_settle_seconds:
        type: int
        default: 330
        # +syntax: 0..
        description: Seconds that running pods get to read the new CA. Traefik, and other programs with client-go 0.36, need five minutes.
      rotate_keys_deadline:
        type: int
        default: 180
        # +syntax: 0..
        description: Seconds to wait for each proof of a stage.
      rotate_keys_minimum_age_hours:
        type: float
        default: 1
        # +syntax: 0..
        description: If all chosen keys were replaced within this time, no rotation begins. So the command can be repeated safely.
