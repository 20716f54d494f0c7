---
argument_specs:
  main:
    short_description: Harden the operating system by the CIS benchmark for Debian
    description:
      - Applies server level 1 of the CIS benchmarks for Debian 12 and 13, except where it contradicts Kubernetes. See C(docs/hardening.md).
      - One host goes first. A host rolls the change back by itself if the controller cannot log in afterwards.
    # +marks: [per_host]
    options:
      host_hardening_skip:
        type: list
        elements: str
        default: []
        # +syntax: {"[]": hardening_switch}
        description:
          - Topics and controls to turn off, as C(docs/hardening-controls.md) names them, or V(all). Their settings are taken back.
      host_hardening_ssh_groups:
        type: list
        elements: str
        default: []
        # +syntax: {"[]": group_name}
        description:
          - The groups whose members may log in over SSH. Include one of Ansible's user. If empty, the host's own rules stay.
