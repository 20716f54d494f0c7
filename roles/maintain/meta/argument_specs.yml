---
argument_specs:
  main:
    short_description: Plan updates and reboots of the hosts
    description:
      - Fetches the package lists, and shows which hosts need updates or a reboot, or names everything that stands in the way.
      - The playbook C(maintain_hosts) runs this plan, and then maintains one host at a time.
    # +marks: [not_installed]
    options:
      maintain_reboot:
        type: str
        default: due
        description:
          - When to reboot a host. V(due) reboots it if it has a newer kernel than it runs, or if the distribution asks for it.
        choices: [due, always, never]
      maintain_reboot_seconds:
        type: int
        default: 900
        # +syntax: 0..
        # +marks: [per_host]
        description:
          - Seconds to wait for a host to come back, and then for its components to become healthy.
