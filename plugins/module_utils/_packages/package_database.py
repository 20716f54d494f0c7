# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Asking the distribution's package database. This takes a tenth of the time that the package manager needs."""

from __future__ import annotations

from collections.abc import Mapping, Sequence

from .._base import commands

# The families of facts.family(), as records and Ansible name them.
FAMILIES = {"debian": "Debian", "rhel": "RedHat"}
# By family, as in facts.family(). Each prints a line for every known package.
QUERIES = {
    "debian": ("dpkg-query", "--show", "--showformat=${Package} ${db:Status-Status}\n"),
    "rhel": ("rpm", "--query", "--queryformat=%{NAME} installed\n"),
}
DNF_LACKS = r"Unable to find a match: (.+)"


def names_for(os_family: str, lists: Sequence[Mapping[str, Sequence[str]]]) -> list[str]:
    """Return the packages for a family of distributions, as Ansible names it. lists: those of the records."""
    return [name for by_family in lists for name in by_family.get(os_family, ())]


def installed(family: str, names: Sequence[str]) -> list[str]:
    """Return which of these packages are installed; none if the database does not answer."""
    if not names or family not in QUERIES:
        return []
    # The exit code only says that some are missing.
    lines = [line.split() for line in commands.printed_by([*QUERIES[family], *names]).splitlines()]
    return sorted({line[0] for line in lines if line[1:] == ["installed"]} & set(names))


def source_advice(family: str, names: Sequence[str]) -> str:
    """Return what to do about packages that a host cannot get."""
    if family != "rhel":
        return "Add a source that has them, such as Ubuntu's universe, or turn off the option that needs them."
    if any("prometheus" in name for name in names):
        return "EPEL may lack them too: give the group monitoring a host with Debian, or turn monitoring off."
    if {"restic", "node-exporter"}.intersection(names):
        return "Enable EPEL, or turn off the option that needs them."
    return "Enable a repository that has them, or turn off the option that needs them."
