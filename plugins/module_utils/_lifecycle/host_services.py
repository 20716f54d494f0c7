# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What maintenance does to the services of a host: restarting outdated ones, and handing shared addresses over."""

from __future__ import annotations

from collections.abc import Sequence
from pathlib import Path

from .._base.text_files import is_ours, text_of
from .._host import shared_addresses, units_io
from .._host.units import OWN_FILES
from .maintenance import uses_replaced_files

# Lists the units that a handover has stopped. A reboot starts them, and deletes this file.
HANDED_OVER = Path("/run/plainkube-handed-over")
RESTART_SECONDS = 300
# A restart of the proxy would fail the API server's writes. So that server ends its requests first, and restarts too.
ETCD_PROXY, API_SERVER = "plainkube-etcd-proxy.service", "kube-apiserver.service"


def _running(names: Sequence[str]) -> dict[str, int]:
    """Return the main process of those units that are ours and run."""
    ours = [name for name in names if is_ours(Path(OWN_FILES, name))]
    return {name: unit.main_pid for name, unit in units_io.show(ours).items() if unit.running}


def outdated(names: Sequence[str]) -> list[str]:
    """Return those of these units that must restart, because an update has replaced a program or library."""
    running = _running(names)
    found = [name for name, pid in running.items() if pid and _runs_replaced_code(pid)]
    return [name for name in running if name in found or (name == API_SERVER and ETCD_PROXY in found)]


def _runs_replaced_code(pid: int) -> bool:
    """Return whether a process or a child does. After a reload, HAProxy's former workers run its former program."""
    statuses = Path("/proc").glob("[0-9]*/status")
    children = [path.parent.name for path in statuses if f"\nPPid:\t{pid}\n" in text_of(str(path))]
    return any(uses_replaced_files(text_of(f"/proc/{one}/maps")) for one in (str(pid), *children))


def restart_outdated(names: Sequence[str]) -> list[str]:
    """Restart the outdated ones of these units, one after the other, and return them. Raises UnitError."""
    found = outdated(names)
    # With one command, systemd keeps their order: the API server stops before the proxy, and starts after it.
    together = [name for name in (API_SERVER, ETCD_PROXY) if name in found]
    for group in filter(None, [*([name] for name in found if name not in together), together]):
        units_io.systemctl("restart", group, RESTART_SECONDS)
    return found


def stopped(names: Sequence[str]) -> list[str]:
    """Return those of these units that are installed, and do not run."""
    return sorted({name for name in names if is_ours(Path(OWN_FILES, name))} - _running(names).keys())


def has_handed_over() -> bool:
    """Return whether a handover has not been taken back."""
    return HANDED_OVER.exists() or shared_addresses.is_away()


def hand_over(names: Sequence[str]) -> list[str]:
    """Stop the units that hold shared addresses, and return them. keepalived then tells its peers to take over."""
    found = list(_running(names))
    if found:
        HANDED_OVER.write_text("\n".join(found), encoding="utf-8")
        units_io.systemctl("stop", found)
    return found


def take_back() -> list[str]:
    """Start the units that a handover has stopped, and return them."""
    found = text_of(str(HANDED_OVER)).split()
    if found:
        units_io.systemctl("start", found)
    HANDED_OVER.unlink(missing_ok=True)
    return found
