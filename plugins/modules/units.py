#!/usr/bin/python
# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: units
short_description: Run systemd units, and restart them when their inputs have changed
description:
  - Enables and starts units, and restarts them if the running process was not started with the current inputs. This
    follows from the change times of the inputs and the start time of the process, and does not depend on what this run
    changed. So the next run completes an interrupted one.
  - A unit file or drop-in in C(/etc/systemd) is always an input of its unit. Reloads unit files if needed.
  - Waits until the units are active and their checks pass.
  - Supports services, timers and sockets. A C(oneshot) service needs C(RemainAfterExit=yes).
version_added: 0.1.0
author: Plainkube contributors (@plainkube)
options:
  items:
    description: The units, in the order in which they are started.
    type: list
    elements: dict
    required: true
    suboptions:
      name:
        description: Name of the unit. Without a suffix it is a service.
        type: str
        required: true
      inputs:
        description:
          - Absolute paths of everything that the process reads when it starts, such as its configuration, binary and
            certificates. All of them must exist.
          - Changes of symbolic links in the path, of their targets, and of everything inside a folder count too.
        type: list
        elements: path
        default: []
      ready:
        description: Names of checks that pass when the unit is ready.
        type: list
        elements: str
        default: []
      before_start:
        description: Names of checks that must pass before a stopped unit is started.
        type: list
        elements: str
        default: []
      before_restart:
        description:
          - Names of checks that must pass before a running process is interrupted.
          - Use checks of the other hosts here, to detect problems that an interrupted run has left on one of them.
        type: list
        elements: str
        default: []
      defer:
        description:
          - Names of checks. If all of them pass, a running process is not interrupted, and RV(deferred) is true. A
            later task without O(items[].defer) restarts it, such as the leader after its followers.
        type: list
        elements: str
        default: []
      state:
        description: Whether the unit should run.
        type: str
        choices: [started, stopped]
        default: started
      enabled:
        description: Whether the unit starts at boot. By default, it does if O(items[].state=started).
        type: bool
      reload:
        description:
          - Reload the unit instead of restarting it if its inputs have changed. Changes of the unit file still require
            a restart.
        type: bool
        default: false
  take_turns:
    description:
      - Any name. Hosts that have to interrupt a running process do so one after the other if they have the same name
        here. Each waits for O(items[].before_restart), and until it is ready. If one host fails, the others are not
        changed and fail too.
      - Reading the state of hosts and starting stopped units happens in parallel.
    type: str
  deadline:
    description: >-
      Seconds within which the checks before a start or restart must pass, and within which a unit must be ready after
      its start.
    type: int
    default: 120
  definitions:
    description: Definitions of checks by name, in addition to those in the components' records. See
      M(plainkube.cluster.health).
    type: dict
  look:
    description: Only report what would be done, as in check mode.
    type: bool
    default: false
attributes:
  check_mode:
    support: full
    description: Reports what it would do. If a unit file does not exist yet, the unit would be enabled and started.
  diff_mode:
    support: full
    description: Shows the state before, and the actions with their reasons.
seealso:
  - module: plainkube.cluster.health
"""

EXAMPLES = r"""
- name: Write a unit and its configuration
  plainkube.cluster.files:
    items:
      - {path: /etc/agent.conf, content: "level=info\n", mode: "0644"}
      - path: /etc/systemd/system/agent.service
        mode: "0644"
        content: |
          [Service]
          ExecStart=/usr/bin/tail --follow /etc/agent.conf
          [Install]
          WantedBy=multi-user.target

- name: Run it, and restart it on one host at a time if its inputs have changed
  plainkube.cluster.units:
    items:
      - {name: agent.service, inputs: [/etc/agent.conf]}
    take_turns: agent
"""

RETURN = r"""
units:
  description: What was done for each unit, or would be done in check mode.
  returned: always
  type: list
  elements: dict
  contains:
    name:
      description: Full name of the unit.
      type: str
      sample: etcd.service
    action:
      description: One of C(none), C(start), C(restart), C(reload), C(stop).
      type: str
      sample: restart
    enablement:
      description: One of C(none), C(enable), C(disable).
      type: str
      sample: none
    reasons:
      description: The reasons for the action.
      type: list
      elements: str
      sample: ["/etc/etcd/etcd.conf changed at 2026-11-21 13:24:01.120 UTC, after the process started at 2026-11-20
        08:00:00.000 UTC"]
    interrupts:
      description: Whether the action interrupts a running process.
      type: bool
    waits:
      description: Whether the unit was already starting, so that the module only waits for it.
      type: bool
    deferred:
      description: Whether the interruption is left for a later task because of O(items[].defer).
      type: bool
    changed:
      description: Whether the unit was changed.
      type: bool
deferred:
  description: Whether any unit's interruption is left for a later task.
  returned: success
  type: bool
"""

from ansible.module_utils.basic import AnsibleModule

from ..module_utils._base.errors import PlainkubeError
from ..module_utils._changes.restarts import Act, plan_units, with_deferred
from ..module_utils._checks.checks import pick, require_valid
from ..module_utils._host.units import ARGUMENTS, Plan, make_diff, wanted_units


def main() -> None:
    module = AnsibleModule(argument_spec=ARGUMENTS, supports_check_mode=True)
    definitions = module.params["definitions"] or {}
    act = None
    plans: list[Plan] = []
    try:
        wanted = wanted_units(module.params["items"])
        require_valid(pick(definitions, [name for want in wanted for name in want.checks]))
        plans = with_deferred(plan_units(wanted, inputs_must_exist=not module.check_mode), definitions)
        if not (module.check_mode or module.params["look"]):
            act = Act(plans, definitions, module.params["deadline"])
            act.run()
    except PlainkubeError as error:
        changed = act is not None and act.touched
        module.fail_json(msg=str(error), changed=changed, units=[plan.result() for plan in plans])
    answer = {
        "changed": any(plan.changed for plan in plans),
        "deferred": any(plan.deferred for plan in plans),
        "units": [plan.result() for plan in plans],
    }
    if module._diff and answer["changed"]:
        answer["diff"] = make_diff(plans)
    module.exit_json(**answer)


if __name__ == "__main__":
    main()
