# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Installing the distribution's packages, also on a new host with empty package lists and no python3-apt."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from pathlib import Path

from ansible_collections.plainkube.cluster.plugins.module_utils._base import commands
from ansible_collections.plainkube.cluster.plugins.module_utils._base.errors import PlainkubeError
from ansible_collections.plainkube.cluster.plugins.module_utils._base.text_files import text_of
from ansible_collections.plainkube.cluster.plugins.module_utils._host import facts, packages_io
from ansible_collections.plainkube.cluster.plugins.module_utils._host.packages_io import FAMILIES

# Long, because interrupting the package manager would leave packages half installed.
SECONDS = 3600
APT = (
    *("env", "DEBIAN_FRONTEND=noninteractive"),
    # needrestart would otherwise restart etcd and the API server, on all hosts at once.
    "NEEDRESTART_SUSPEND=1",
    *("apt-get", "--quiet", "--yes"),
    # At their first boot, cloud images update themselves.
    *("-o", "DPkg::Lock::Timeout=300"),
    *("-o", "Dpkg::Options::=--force-confold"),
)
# dpkg has files here while it works, and after it was interrupted.
DPKG_JOURNAL = "/var/lib/dpkg/updates"
# We run these programs with units of our own. Debian's packages also start theirs.
WITH_OWN_UNITS = ("haproxy", "keepalived")


class PackageError(PlainkubeError):
    """Packages cannot be installed."""


def install(lists: Sequence[Mapping[str, Sequence[str]]], check_mode: bool) -> list[str]:
    """Install the missing packages, and return their names. lists: names by family. Raises PackageError."""
    family = facts.family(facts.os_release(text_of("/etc/os-release")))
    if family not in FAMILIES:
        raise PackageError(f"the distribution family {family} is not supported: use {' or '.join(FAMILIES.values())}")
    names = sorted(set(packages_io.names_for(FAMILIES[family], lists)))
    installed = packages_io.installed(family, names)
    missing = [name for name in names if name not in installed]
    if not missing or check_mode:
        return missing
    before = _all_installed(family)
    if family == "debian":
        _with_apt(missing)
    else:
        _with_dnf(missing)
    # The database does not know a name with a version, or one that another package provides.
    return missing if _all_installed(family) != before else []


def _run(*argv: str) -> str:
    return commands.output(argv, PackageError, SECONDS)


def _all_installed(family: str) -> str:
    return _run("dpkg-query", "--list") if family == "debian" else _run("rpm", "--query", "--all")


def _try(*argv: str) -> str:
    """Run a command whose failure only matters if the installation fails too. Return a line about the failure."""
    try:
        _run(*argv)
    except PackageError as error:
        return f"\nBefore that: {_without_options(error)}"
    return ""


def _without_options(error: PackageError) -> str:
    return str(error).replace(" ".join(APT), "apt-get")


def _with_apt(names: Sequence[str]) -> None:
    earlier = ""
    if any(Path(DPKG_JOURNAL).glob("*")):
        earlier += _try("env", "DEBIAN_FRONTEND=noninteractive", "dpkg", "--force-confold", "--configure", "--pending")
    # One source that does not answer fails the update, although the others may have all that is needed.
    earlier += _try(*APT, "update", "--error-on=any")
    try:
        _run(*APT, "install", "--no-install-recommends", "--no-remove", "--", *names)
    except PackageError as error:
        raise PackageError(
            f"Cannot install {', '.join(names)}. Check this host's package sources with apt-get update, then run "
            f"this again.\n{_without_options(error)}{earlier}"
        ) from None
    for name in WITH_OWN_UNITS:
        if name in names:
            _run("systemctl", "disable", "--now", f"{name}.service")


def _with_dnf(names: Sequence[str]) -> None:
    try:
        _run("dnf", "--quiet", "--assumeyes", "install", *names)
    except PackageError as error:
        hint = " restic is only in the repository EPEL." if "restic" in names else ""
        raise PackageError(
            f"Cannot install {', '.join(names)}. Check this host's repositories, then run this again.{hint}\n{error}"
        ) from None
