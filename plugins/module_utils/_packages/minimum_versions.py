# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Whether the distribution's programs are new enough for our configurations."""

from __future__ import annotations

import re
from collections.abc import Collection, Mapping, Sequence
from typing import TypedDict

from .._base import commands
from .._base.text_files import text_of
from .._host import facts
from .package_database import FAMILIES, names_for

# Each prints the name and the version of the packages that it knows, without a look at the network.
INSTALLED = {
    "debian": ("dpkg-query", "--show", "--showformat=${db:Status-Status} ${Package} ${Version}\n"),
    "rhel": ("rpm", "--query", "--queryformat=installed %{NAME} %{VERSION}\n"),
}
OFFERED = {
    "debian": (
        ("apt-cache", "-o", "Dir::Cache::pkgcache=", "-o", "Dir::Cache::srcpkgcache=", "policy"),
        r"(?m)^(\S+):\n.*\n  Candidate: (\d\S*)",
    ),
    "rhel": (
        ("dnf", "--cacheonly", "--quiet", "repoquery", "--latest-limit=1", "--queryformat=%{name} %{version}\n"),
        r"(?m)^(\S+) (\d\S*)$",
    ),
}
REMEDY = "Install a newer package or release of the distribution, or turn off the option that needs it."


class TooOld(TypedDict):
    """A package that the host has, or would get."""

    name: str
    problem: str
    is_installed: bool


def numbers(version: str) -> list[int]:
    """Return the program's own version in that of a package, such as [2, 2, 7] for 1:2.2.7-1+b2."""
    found = re.match(r"(?:\d+:)?([\d.]*)", version)
    return [int(part) for part in re.findall(r"\d+", found[1] if found else "")]


def too_old(lists: Sequence[Mapping[str, Sequence[str]]], oldest: Mapping[str, str]) -> list[TooOld]:
    """Return those of a host's packages that are older than allowed. With empty package lists, offers are unknown."""
    family = facts.family(facts.os_release(text_of("/etc/os-release")))
    names = oldest.keys() & names_for(FAMILIES.get(family, ""), lists)
    if not names:
        return []
    installed = _versions(INSTALLED[family], r"(?m)^installed (\S+) (\S+)", names)
    found: list[TooOld] = []
    for name, version in sorted({**_versions(*OFFERED[family], names - installed.keys()), **installed}.items()):
        if name in oldest and numbers(version) < numbers(oldest[name]):
            source = "the host has" if name in installed else "the distribution offers"
            problem = f"{source} {name} {version}, but the cluster needs {oldest[name]} or newer"
            found.append({"name": name, "problem": problem, "is_installed": name in installed})
    return found


def _versions(command: Sequence[str], pattern: str, names: Collection[str]) -> dict[str, str]:
    return dict(re.findall(pattern, commands.printed_by([*command, *sorted(names)]))) if names else {}
