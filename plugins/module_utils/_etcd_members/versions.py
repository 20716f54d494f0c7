# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Which upgrades and downgrades of etcd are safe, and why others are not. Pure functions.

The rules are those of etcd's upgrade guides and post-mortems (https://etcd.io/docs, "Upgrading etcd clusters"): one
minor release at a time, all members healthy and on the same release, and for some upgrades a minimum patch release,
below which data was lost.
"""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass

from .._etcd.cluster import View, data_agree, minor_of, parse_version, problems

Minor = tuple[int, int]

# The oldest release from which the upgrade to a minor is safe. In older 3.5 releases, learners and removed members came
# back from the old store (etcd-io/etcd 19557, 20793, 20967, 21849); before 3.6.11, upstream did not test the upgrade to
# 3.7.
OLDEST_FOR: dict[Minor, str] = {(3, 6): "3.5.32", (3, 7): "3.6.11"}
# In older releases, a process that is killed under load may restart with different data (fixed in 3.5.3).
HARMFUL = ("3.5.0", "3.5.1", "3.5.2")
# The first minor release that supports downgrades.
FIRST_WITH_DOWNGRADE: Minor = (3, 6)
NEWEST: Minor = (3, 7)
# Flags removed in a minor release: a process with one of them does not start. A star stands for any ending.
REMOVED_FLAGS: dict[Minor, tuple[str, ...]] = {
    (3, 6): ("enable-v2", "experimental-enable-v2v3", "proxy*"),
    (3, 7): ("experimental-*",),
}


@dataclass(frozen=True)
class Move:
    """A version change. kind: none, patch, up or down."""

    kind: str
    versions: tuple[str, ...]
    target: str


def plan_move(versions: Iterable[str], target: str) -> Move:
    """Return how to bring members with these versions to the target.

    An interrupted upgrade is judged by the members that are not upgraded yet.
    """
    present = tuple(sorted(set(versions), key=parse_version))
    steps = [(parse_version(version), version) for version in present if version != target]
    wanted = parse_version(target)
    if not steps:
        return Move("none", present, target)
    if any(step[:2] > wanted[:2] for step, _version in steps):
        return Move("down", present, target)
    return Move("up" if any(step[:2] < wanted[:2] for step, _version in steps) else "patch", present, target)


def removed_flags(target: str, flags: Iterable[str]) -> list[str]:
    """Return those of these flags (without leading dashes) that the target no longer has."""
    wanted = parse_version(target)[:2]
    patterns = [pattern for minor, names in REMOVED_FLAGS.items() if minor <= wanted for pattern in names]
    return sorted(
        flag
        for flag in flags
        if any(flag.startswith(pattern[:-1]) if pattern.endswith("*") else flag == pattern for pattern in patterns)
    )


def _text(minor: Minor) -> str:
    return f"{minor[0]}.{minor[1]}"


def version_faults(move: Move, flags: Iterable[str] = (), allow_downgrade: bool = False) -> list[str]:
    """Return why the versions and flags prevent a change, with what to do instead."""
    if move.kind == "none":
        return []
    faults = []
    wanted = parse_version(move.target)
    minor = wanted[:2]
    if move.target in HARMFUL:
        faults.append(f"etcd {move.target} can lose data when it is killed under load: use 3.5.3 or newer")
    if minor > NEWEST:
        faults.append(f"etcd {move.target} is newer than this collection supports: use {_text(NEWEST)} or older")
    for version in move.versions:
        present = parse_version(version)
        if version == move.target:
            continue
        if present[0] != wanted[0]:
            faults.append(
                f"upgrading etcd {version} to another major release needs a migration: "
                "see plainkube.cluster.migrate_etcd"
            )
        elif abs(present[1] - wanted[1]) > 1:
            middle = present[1] + (1 if wanted[1] > present[1] else -1)
            faults.append(
                f"etcd {version} cannot be changed to {move.target} directly, only by one minor release at a time: "
                f"install the newest {_text((wanted[0], middle))} first"
            )
        elif present[1] < wanted[1] and minor in OLDEST_FOR and present < parse_version(OLDEST_FOR[minor]):
            faults.append(
                f"upgrading etcd {version} to {_text(minor)} is not safe, because members that were removed can come "
                f"back: upgrade to the newest {_text(present[:2])} first ({OLDEST_FOR[minor]} or newer)"
            )
        elif present[1] > wanted[1]:
            faults += _downgrade_faults(version, present[:2], move.target, allow_downgrade)
    faults += [
        f"etcd {move.target} no longer has the flag --{flag}: remove it from etcd_extra_arguments (use the flag "
        "without 'experimental', or an entry of --feature-gates)"
        for flag in removed_flags(move.target, flags)
    ]
    return faults


def _downgrade_faults(version: str, present: Minor, target: str, allowed: bool) -> list[str]:
    if present < FIRST_WITH_DOWNGRADE:
        return [
            f"etcd {version} cannot be downgraded to {target}, because {_text(FIRST_WITH_DOWNGRADE)} is the first "
            "release that supports it: restore the snapshot from before the upgrade instead "
            "(plainkube.cluster.restore_etcd)"
        ]
    if not allowed:
        return [
            f"etcd {target} is older than the running {version}. To downgrade, set "
            "-e '{\"etcd_allow_downgrade\": true}'"
        ]
    return []


def cluster_faults(view: View) -> list[str]:
    """Return what in the cluster's current state prevents any version change.

    Members on two minor releases are an unfinished upgrade, which is not a fault.
    """
    faults = [text for text in problems(view) if "run different minor versions" not in text]
    faults += [
        f"{seen.title} is a learner: promote or remove it before the upgrade" for seen in view.members if seen.learner
    ]
    faults += [
        f"{seen.title} has never started: start or remove it before the upgrade"
        for seen in view.members
        if seen.member and not seen.member.name
    ]
    if data_agree(view) is None:
        faults.append("the members' data could not be compared: check that all members answer, then run this again")
    return faults


def settled(view: View) -> bool:
    """Return whether the cluster knows its members' new version, which the leader records some seconds later."""
    minors = {minor_of(seen.status.version) for seen in view.answered if seen.status}
    return not view.cluster_version or minor_of(view.cluster_version) == min(minors)


def ready_for_older(storage_versions: Iterable[str | None], target: str) -> bool:
    """Return whether all members have converted their databases to the format of the older target."""
    wanted = parse_version(target)[:2]
    return all(version is not None and parse_version(version)[:2] <= wanted for version in storage_versions)
