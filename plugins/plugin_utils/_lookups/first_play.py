# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Patterns for `hosts` of the first plays. Ansible evaluates that keyword with any inventory, limit and tags."""

from __future__ import annotations

import contextlib
import os

from ansible import context
from ansible.errors import AnsibleError
from ansible.utils.display import Display

from ...module_utils._base.errors import printable
from ...module_utils._contract.groups import GROUP_VARIABLES, MONITORING, group_variables, own_groups
from .._inputs import command_line, selection, tags
from .._inputs.selection import host_variables
from .._run import jobs
from .._run.facts_cache import place_of
from .._text.run_summary import EARLY_WARNINGS
from .scope import Scope

# With these options, ansible-playbook runs no task anyway.
LISTINGS = ("syntax", "listhosts", "listtasks", "listtags")


def cluster_groups(scope: Scope) -> list[str]:
    """Return the cluster's groups according to its first host, or else all, so that the play reports what is wrong.

    On all, Ansible would load the variables of every host of a shared inventory, and fail on the vaults of others.
    """
    groups, hosts = scope.variables["groups"], sorted(scope.variables["ansible_play_hosts_all"])
    # An inventory that is not shared does not have to be read again.
    if {host for role in GROUP_VARIABLES for host in groups.get(role, ())}.issuperset(hosts):
        return ["all"]
    for host in hosts:
        with contextlib.suppress(AnsibleError):
            if found := own_groups(host, _group_names(scope, host), groups):
                return found
    return ["all"]


def _group_names(scope: Scope, host: str) -> dict[str, str]:
    """Return the group of each role according to a host. Raises AnsibleError if its variables cannot be loaded."""
    known = {**scope.variables, **host_variables(scope.loader, scope.variables)(host)}
    templar = scope.templar.copy_with_new_env(available_variables=known)
    named = group_variables({MONITORING: templar.template(known.get(MONITORING))})
    return {role: str(templar.template(known.get(name, role))) for role, name in named.items()}


def is_regular_run(scope: Scope) -> bool:
    """Return whether a scheduler has started the run, and it leaves nothing out."""
    variables = scope.variables
    is_scheduled = "awx_schedule_id" in variables or os.environ.get("PLAINKUBE_REGULAR_RUN") == "true"
    return is_scheduled and not any(variables.get(f"ansible_{name}") for name in ("check_mode", "limit", "skip_tags"))


def require_work(scope: Scope, *needed: str) -> list[str]:
    """Return a pattern for a play without tasks. Raises AnsibleError if the run cannot do what was asked.

    It cannot if a needed group has no host, the tags select no task, a harmful playbook gets an extra variable that
    nothing reads, or a workflow of AWX has another revision than its plan.
    """
    variables = scope.variables
    if any(context.CLIARGS.get(option) for option in LISTINGS):
        return ["all"]
    _check_extra_variables(scope)
    if other_revision := jobs.revision_fault(variables):
        raise AnsibleError(printable(other_revision))
    for group in filter(None, needed):
        if message := selection.missing_hosts(group, variables["groups"], variables["ansible_inventory_sources"]):
            raise AnsibleError(message)
        if set(variables["groups"][group]).isdisjoint(variables["ansible_play_hosts_all"]) and group != "all":
            raise AnsibleError(f"--limit leaves no host of the group {group}, so nothing was done. Add one to it.")
    chosen = variables["ansible_run_tags"], variables["ansible_skip_tags"]
    filtered = chosen[1] or "all" not in chosen[0]
    if filtered and (message := tags.fault(selection.steps_of_run(scope.loader, *chosen), *chosen)):
        raise AnsibleError(message)
    return ["all"] if variables["groups"]["all"] else ["localhost"]


def _check_extra_variables(scope: Scope) -> None:
    """Warn or raise AnsibleError. Ansible calls this several times, but one check covers the whole run."""
    if place_of(EARLY_WARNINGS).exists():
        return
    found = command_line.findings(scope.loader, scope.templar, scope.variables)
    if refusals := [finding.message for finding in found if finding.refuses]:
        raise AnsibleError(printable(" ".join([*refusals, "Nothing was done."])))
    warnings = [printable(finding.message) for finding in found]
    for warning in warnings:
        Display().warning(warning)
    place_of(EARLY_WARNINGS).write_text("\n".join(warnings), encoding="utf-8")
