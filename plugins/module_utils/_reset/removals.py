# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What the steps of a reset call on a host."""

from __future__ import annotations

from pathlib import Path
from typing import Any

from .._base.errors import PlainkubeError
from .._base.text_files import text_of
from .._etcd.client import connection_from
from .._etcd.cluster import unconnected
from .._etcd.cluster_io import survey
from .._etcd.unit_file import data_directory, member_name
from .._host.identity import of_this_host
from .._host.iptables import clear_policies, policy_chains, policy_sets
from .._host.run_lock import holding
from . import reset, reset_io


def inspect(authority_files: dict[str, list[str]], connection: dict[str, Any] | None) -> dict[str, Any]:
    """Return which cluster the host belongs to and its etcd member. With a connection, also the other members."""
    unit = text_of(f"{reset.UNIT_DIRECTORY}/etcd.service")
    data = data_directory(unit)
    return {
        "identity": of_this_host(authority_files),
        "etcd_name": member_name(unit),
        "etcd_data": data if Path(data, "member").exists() else "",
        **(_etcd_facts(connection) if connection else {"members": [], "silent": ""}),
    }


def _etcd_facts(params: dict[str, Any]) -> dict[str, Any]:
    """Return the state of the etcd members, or why etcd does not answer."""
    try:
        view = survey(connection_from(params), hashes=False)
    except PlainkubeError as error:
        return {"members": [], "silent": str(error)}
    members = [
        {
            "name": seen.name,
            "peer_urls": list(seen.member.peer_urls) if seen.member else [],
            "learner": seen.learner,
            "healthy": seen.healthy,
            "unconnected": unconnected(view, seen),
        }
        for seen in view.members
    ]
    return {"members": members, "silent": ""}


def remove_all(leavings: dict[str, Any], claim: str, check_mode: bool, diff: bool) -> dict[str, Any]:
    """Remove everything that was installed, and return the result of the step, also after a failure."""
    started = False
    try:
        facts = reset_io.gather(leavings)
        reset_io.require_removable(facts)
        steps = reset.make_plan(facts)
        if steps and not check_mode:
            with holding(claim):
                started = True
                reset_io.act(leavings)
    except PlainkubeError as error:
        return {"failed": True, "changed": started, "msg": str(error)}
    removed = [{"stage": step.stage, "kind": step.kind, "target": step.target} for step in steps]
    return {"changed": bool(steps), "removed": removed, **({"diff": reset.make_diff(steps)} if diff and steps else {})}


def remove_policy_rules(check_mode: bool) -> list[str]:
    """Remove the chains and sets that kube-router's firewall leaves in the kernel, and return their names."""
    try:
        saved = reset_io.packet_filters()
        sets = policy_sets(reset_io.ip_sets())
        removed = [f"{command} {chain}" for command, text in saved.items() for chain in policy_chains(text)]
        removed += [f"ipset {name}" for name in sets]
        if removed and not check_mode:
            for command, text in saved.items():
                if restore := clear_policies(text):
                    reset_io.run([f"{command}-restore", "--noflush"], text=restore)
            for name in sets:
                reset_io.run(["ipset", "destroy", name])
    except PlainkubeError as error:
        raise reset.ResetError(f"Cannot remove the rules of NetworkPolicies from this host: {error}") from error
    return removed
