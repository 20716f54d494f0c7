# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The plays that have nothing to do on a host. Only this run knows them, and only until the host changes."""

from __future__ import annotations

from collections.abc import Iterable
from pathlib import Path

from .facts_cache import place_of

# Among the idle plays of a host that has passed its checks.
HEALTH = "health checks"


def _file(host: str) -> Path:
    return place_of(f"idle plays: {host}")


def keep(host: str, plays: Iterable[str]) -> None:
    """Note the names of the plays that a host can skip."""
    _file(host).write_text("\n".join(plays), encoding="utf-8")


def is_idle(host: str, play: str) -> bool:
    """Return whether a play is known to have nothing to do on a host."""
    return _file(host).exists() and play in _file(host).read_text(encoding="utf-8").splitlines()


def note_change() -> None:
    """Let every host be checked again, since a change on one of them or in the API may harm the others."""
    place_of("the run has changed something").touch()


def note_restart() -> None:
    """Let the smoke test run, since the last one has tested other processes."""
    place_of("the run has restarted a process").touch()


def has_restarted() -> bool:
    """Return whether the run has restarted a process on any host."""
    return place_of("the run has restarted a process").exists()


def is_healthy(host: str) -> bool:
    """Return whether a host has passed its checks, and the run has changed nothing anywhere."""
    return is_idle(host, HEALTH) and not place_of("the run has changed something").exists()


def keep_failed_checks(host: str, names: Iterable[str]) -> None:
    """Note the health checks that a host has failed. A restart may repair them."""
    place_of(f"failed checks: {host}").write_text("\n".join(names), encoding="utf-8")


def failed_checks(host: str) -> list[str]:
    """Return the health checks that a host has failed in this run, as far as they were tried."""
    place = place_of(f"failed checks: {host}")
    return place.read_text(encoding="utf-8").splitlines() if place.exists() else []


def forget(host: str) -> None:
    """Let a host enter all further plays."""
    _file(host).unlink(missing_ok=True)
