# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Finding packages that none of a host's sources offers, with simulated installations."""

from __future__ import annotations

import re
import tempfile
from collections.abc import Sequence
from pathlib import Path

from .._base import commands
from .._base.errors import PlainkubeError
from .installing import missing_packages
from .package_database import DNF_LACKS

SECONDS = 120
# With these settings, apt writes no cache or log, and an update runs none of the host's hooks.
APT_SETTINGS = """\
#clear APT::Update;
Dir::Cache::pkgcache "";
Dir::Cache::srcpkgcache "";
Dir::Log::Planner "";
Acquire::Retries "0";
"""
APT_LACKS = r"(?m)^E: (?:Unable to locate package (\S+)|Package '(\S+)' has no installation candidate)$"


def not_offered(family: str, names: Sequence[str], check_mode: bool) -> list[str]:
    """Return the packages that the host lacks and cannot get. Only current lists of all its sources prove that."""
    try:
        if not (missing := missing_packages(family, names)):
            return []
        with tempfile.TemporaryDirectory() as directory:
            return sorted(
                _by_apt(missing, Path(directory)) if family == "debian" else _by_dnf(missing, directory, check_mode)
            )
    except (PlainkubeError, OSError):  # the installation reports what is wrong
        return []


def _by_apt(names: Sequence[str], directory: Path) -> set[str]:
    def apt(*words: str) -> commands.Finished:
        return commands.run(["apt-get", "--config-file", str(directory / "apt.conf"), *words], SECONDS)

    def lacking(*options: str) -> set[str]:
        return set(map("".join, re.findall(APT_LACKS, apt(*options, "--simulate", "install", "--", *names).stderr)))

    (directory / "apt.conf").write_text(APT_SETTINGS, encoding="utf-8")
    # A new host often has no lists. To fetch them twice would slow down every such installation.
    if not apt("indextargets", "--format", "$(FILENAME)", "Created-By: Packages").stdout.strip() or not lacking():
        return set()
    # apt downloads as a user of its own.
    directory.chmod(0o755)
    (directory / "lists/partial").mkdir(parents=True)
    current = ("-o", f"Dir::State::lists={directory}/lists")
    return set() if apt(*current, "update", "--error-on=any").rc else lacking(*current)


def _by_dnf(names: Sequence[str], directory: str, check_mode: bool) -> set[str]:
    def errors(*options: str) -> str:
        own = [
            f"--setopt=logdir={directory}",
            f"--setopt=persistdir={directory}",
            "--setopt=*.skip_if_unavailable=False",
        ]
        return commands.run(["dnf", "--quiet", "--assumeno", *own, *options, "install", *names], SECONDS).stderr

    if not re.search(f"{DNF_LACKS}|no cache for", errors("--cacheonly")):
        return set()
    # A real run fills the cache that the installation is about to use.
    found = re.search(DNF_LACKS, errors(f"--setopt=cachedir={directory}") if check_mode else errors())
    return set(found[1].split()) if found else set()
