# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Writes whether the cluster's units run, and how full proxies and volumes are, for node_exporter's textfile collector.

Its own collector for systemd needs D-Bus, and cannot see a unit that somebody has stopped and disabled.
"""

from __future__ import annotations

import contextlib
import re
import socket
import sys
import time
from collections.abc import Mapping
from pathlib import Path

from .._base.atomic_files import write_atomically
from .._base.text_files import is_ours, text_of
from .units import OWN_FILES, Unit
from .units_io import show

FILE = "plainkube-units.prom"
PAUSE_SECONDS = 30
PROXY_SECONDS = 2


def connections_ratio(path: Path) -> float | None:
    """Return which part of its connections the HAProxy with this socket uses, or None if none answers there."""
    with socket.socket(socket.AF_UNIX) as channel, contextlib.suppress(OSError, KeyError, ZeroDivisionError):
        channel.settimeout(PROXY_SECONDS)
        channel.connect(str(path))
        channel.sendall(b"show info\n")
        with channel.makefile(errors="replace") as answer:
            numbers = dict(re.findall(r"(?m)^(\w+): (\d+)$", answer.read()))
        return int(numbers["CurrConns"]) / int(numbers["Maxconn"])
    return None


def metrics_text(units: Mapping[str, Unit], now: float, run: Path = Path("/run")) -> str:
    """Return the states of units as metrics. A unit that is an HAProxy has its socket in its runtime directory."""
    used = {name: connections_ratio(run / name.rpartition(".")[0] / "admin.sock") for name in units}
    lines = [
        "# TYPE plainkube_unit_running gauge",
        *(f'plainkube_unit_running{{unit="{name}"}} {unit.running:d}' for name, unit in units.items()),
        "# TYPE plainkube_unit_restarts_total counter",
        *(f'plainkube_unit_restarts_total{{unit="{name}"}} {unit.crashes}' for name, unit in units.items()),
        "# TYPE plainkube_proxy_connections_ratio gauge",
        *(
            f'plainkube_proxy_connections_ratio{{unit="{name}"}} {used[name]:g}'
            for name in used
            if used[name] is not None
        ),
        "# TYPE plainkube_units_checked_timestamp_seconds gauge",
        f"plainkube_units_checked_timestamp_seconds {now:.0f}",
        *text_of(str(run / "plainkube-volume-sizes/metrics")).splitlines(),
    ]
    return "\n".join(lines) + "\n"


def main() -> None:
    """Write the metrics again and again. The arguments are the directory, and the units that any host may have."""
    directory, *names = sys.argv[1:]
    while True:
        units = show([name for name in names if is_ours(Path(OWN_FILES + name))])
        if Path(directory).is_dir():
            write_atomically(str(Path(directory, FILE)), metrics_text(units, time.time()).encode(), 0o644)
        time.sleep(PAUSE_SECONDS)
