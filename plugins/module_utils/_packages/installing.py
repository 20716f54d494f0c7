# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Installing and updating the distribution's packages, also on a host with empty package lists and no python3-apt."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager, nullcontext
from pathlib import Path

from .._base import commands
from .._base.errors import PlainkubeError
from .._base.text_files import text_of
from .._base.waiting import attempts
from .._host import facts
from . import package_database
from .package_database import FAMILIES

# Long, because interrupting the package manager would leave packages half installed.
SECONDS = 3600
# At their first boot, cloud images update themselves.
LOCK_SECONDS = 300
APT = (
    *("env", "DEBIAN_FRONTEND=noninteractive"),
    # needrestart would otherwise restart etcd and the API server, on all hosts at once.
    "NEEDRESTART_SUSPEND=1",
    *("apt-get", "--quiet", "--yes"),
    *("-o", f"DPkg::Lock::Timeout={LOCK_SECONDS}"),
    *("-o", "Dpkg::Options::=--force-confold"),
)
# A new kernel is a new package. Nothing is removed.
APT_UPGRADE = ("upgrade", "--with-new-pkgs")
# dpkg has files here while it works, and after it was interrupted.
DPKG_JOURNAL = "/var/lib/dpkg/updates"
# We run these programs with units of our own. Their packages also start or enable theirs.
WITH_OWN_UNITS = (
    "haproxy",
    "keepalived",
    "prometheus",
    "prometheus-alertmanager",
    "prometheus-blackbox-exporter",
    "prometheus-node-exporter",
    "rsyslog",
)


class PackageError(PlainkubeError):
    """Packages cannot be installed."""


def install(lists: Sequence[Mapping[str, Sequence[str]]], check_mode: bool) -> list[str]:
    """Install the missing packages, and return their names. lists: names by family. Raises PackageError."""
    family = _family()
    names = sorted(set(package_database.names_for(FAMILIES[family], lists)))
    missing = missing_packages(family, names)
    if not missing or check_mode:
        return missing
    before = _all_installed(family)
    units = [f"{name}.service" for name in WITH_OWN_UNITS if name in missing]
    if family == "debian":
        with _kept_from_starting(units) if units else nullcontext():
            _with_apt(missing)
    else:
        _with_dnf(missing)
    if units:
        _run("systemctl", "disable", "--now", *units)
    # The database does not know a name with a version.
    return missing if _all_installed(family) != before else []


def missing_packages(family: str, names: Sequence[str]) -> list[str]:
    """Return the names that no installed package has or provides. Raises PackageError.

    A package often conflicts with the one whose name it provides, as Docker's containerd.io does with runc.
    """
    installed = package_database.installed(family, names)
    others = [name for name in names if name not in installed]
    provided = _provided(family) if others else set()
    return [name for name in others if name not in provided]


def _provided(family: str) -> set[str]:
    if family != "debian":
        return set(_run("rpm", "--query", "--all", "--queryformat=[%{PROVIDENAME}\n]").split())
    shown = _run("dpkg-query", "--show", "--showformat=${db:Status-Status} ${Provides}\n")
    lists = re.findall(r"^installed (.+)", shown, re.MULTILINE)
    return {relation.split()[0] for listed in lists for relation in listed.split(",")}


@contextmanager
def _kept_from_starting(units: Sequence[str]) -> Iterator[None]:
    """Mask units for a while. Those of the packages would listen on all addresses, or leave files in /var/log."""
    _run("systemctl", "mask", "--runtime", *units)
    try:
        yield
    finally:
        _run("systemctl", "unmask", "--runtime", *units)


def _family() -> str:
    family = facts.family(facts.os_release(text_of("/etc/os-release")))
    if family not in FAMILIES:
        raise PackageError(f"the distribution family {family} is not supported: use {' or '.join(FAMILIES.values())}")
    return family


def pending_updates(refresh: bool) -> list[str]:
    """Return the packages that an update would install. refresh: fetch the package lists first. Raises PackageError."""
    if _family() != "debian":
        listed = _run(
            "dnf", "--quiet", *(["--refresh"] if refresh else []), "repoquery", "--upgrades", "--queryformat=%{name}\n"
        )
        return sorted(set(listed.split()))
    try:
        if refresh:
            _run(*APT, "update", "--error-on=any")
        # apt refuses to work until dpkg has finished.
        if any(Path(DPKG_JOURNAL).glob("*")):
            return ["those of an interrupted update"]
        return re.findall(r"^Inst (\S+)", _run(*APT, "--simulate", *APT_UPGRADE), re.MULTILINE)
    except PackageError as error:
        raise PackageError(f"Cannot tell which updates there are: {_without_options(error)}") from None


def update() -> list[str]:
    """Install all updates, and return their packages. Raises PackageError."""
    names = pending_updates(refresh=False)
    if names and _family() != "debian":
        _run("dnf", "--quiet", "--assumeyes", "upgrade")
    elif names:
        earlier = _finish_dpkg()
        try:
            _run(*APT, *APT_UPGRADE)
        except PackageError as error:
            raise PackageError(f"Cannot install the updates: {_without_options(error)}{earlier}") from None
    return names


def _finish_dpkg() -> str:
    """Finish what an interrupted dpkg has begun. Return a line if that fails."""
    if not any(Path(DPKG_JOURNAL).glob("*")):
        return ""
    return _try("env", "DEBIAN_FRONTEND=noninteractive", "dpkg", "--force-confold", "--configure", "--pending")


def _run(*argv: str) -> str:
    """Return what a command prints. apt only waits for the lock of dpkg, not for those of its lists and downloads."""
    ending = attempts(LOCK_SECONDS, 1)
    while True:
        last = next(ending)
        try:
            return commands.output(argv, PackageError, SECONDS)
        except PackageError as error:
            if last or "Could not get lock" not in str(error):
                raise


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
    earlier = _finish_dpkg()
    # One source that does not answer fails the update, although the others may have all that is needed.
    earlier += _try(*APT, "update", "--error-on=any")
    try:
        _run(*APT, "install", "--no-install-recommends", "--no-remove", "--", *names)
    except PackageError as error:
        raise PackageError(
            f"Cannot install {', '.join(names)}. Check this host's package sources with apt-get update, then run "
            f"this again.\n{_without_options(error)}{earlier}"
        ) from None


def _with_dnf(names: Sequence[str]) -> None:
    try:
        _run("dnf", "--quiet", "--assumeyes", "install", *names)
    except PackageError as error:
        lacking = re.search(package_database.DNF_LACKS, str(error))
        advice = (
            package_database.source_advice("rhel", lacking[1].split()) if lacking else "Check this host's repositories."
        )
        raise PackageError(f"Cannot install {', '.join(names)}. {advice} Then run this again.\n{error}") from None
