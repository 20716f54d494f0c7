# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The distributions that are tested, and those that are accepted without tests, since their package names are known."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from typing import Any

from .minimum_versions import REMEDY
from .package_database import source_advice

FAMILIES = ("debian", "rhel")
# The beginning of PRETTY_NAME in /etc/os-release. The tests run on these: extensions/lab/plainkube_lab/model.py.
TESTED = re.compile(r"Debian GNU/Linux (12|13)\b")
TESTED_IN_WORDS = "Debian 12 or 13"
PERMISSIVE = "To only log denials, run `setenforce 0` and set SELINUX=permissive in /etc/selinux/config."


def unsupported(facts: Mapping[str, Any]) -> Iterator[tuple[str, str]]:
    """Yield the problem and the remedy if the distribution's package names are not known."""
    if facts["family"] not in FAMILIES:
        remedy = (
            f"Install {TESTED_IN_WORDS}. Other releases of Debian, Ubuntu and the RHEL family are accepted, but not "
            "tested."
        )
        yield f"{facts['distribution']} is not supported", remedy


def untested(facts: Mapping[str, Any]) -> Iterator[tuple[str, str]]:
    """Yield a warning about a distribution that is accepted without tests, unless the host is already a node."""
    if facts["family"] in FAMILIES and not TESTED.match(facts["distribution"]) and not facts["kubernetes_version"]:
        remedy = f"Use {TESTED_IN_WORDS}, or try it in a test cluster before you depend on it."
        if facts["family"] == "rhel":
            problem = f"{facts['distribution']} is accepted, but this collection has never run on the RHEL family"
            yield problem, f"{remedy} For backups to a repository and for metrics, enable EPEL first."
        else:
            yield f"{facts['distribution']} is accepted, but not tested", remedy


def _selinux_denies(facts: Mapping[str, Any]) -> bool:
    """Return whether the RHEL family's policy denies what keepalived needs on this host, unless the user accepts it."""
    asked = facts["asked"]
    return bool(facts["family"] == "rhel" and asked.get("_routers") and not asked.get("allow_selinux"))


def selinux_obstacle(facts: Mapping[str, Any]) -> Iterator[tuple[str, str]]:
    """Yield what cannot work because SELinux enforces its policy, unless the host is already a node."""
    if facts["selinux_enforcing"] and not facts["kubernetes_version"] and _selinux_denies(facts):
        remedy = f"{PERMISSIVE} If you have a policy of your own for the cluster, set preflight_allow_selinux: true."
        yield "SELinux is enforcing, and keeps keepalived from checking the proxies behind a shared address", remedy


def selinux(facts: Mapping[str, Any]) -> Iterator[tuple[str, str]]:
    """Yield a warning if SELinux enforces its policy and may be in the way, unless the host is already a node."""
    if facts["selinux_enforcing"] and not facts["kubernetes_version"] and not _selinux_denies(facts):
        remedy = f"HAProxy needs `setsebool -P haproxy_connect_any 1`, and other programs may need more. {PERMISSIVE}"
        yield "SELinux is enforcing, but this collection has never run with it and sets no labels", remedy


def not_offered(facts: Mapping[str, Any]) -> Iterator[tuple[str, str]]:
    """Yield the packages that the host needs, and that none of its sources has."""
    if names := facts.get("_not_offered"):
        yield (
            f"no package source of {facts['distribution']} offers {', '.join(names)}",
            source_advice(facts["family"], names),
        )


def old_packages(facts: Mapping[str, Any], installed: bool) -> Iterator[tuple[str, str]]:
    """Yield the packages that are too old: those that the host has, or those that it would get."""
    yield from ((old["problem"], REMEDY) for old in facts.get("_old_packages", ()) if old["is_installed"] == installed)
