# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Finding the line in a program's output that says why it has given up. Pure functions."""

from __future__ import annotations

import contextlib
import json
import re
from collections.abc import Sequence

from .._base.errors import shortened

# How klog, cobra, Go's flag package and runtime, zap, logrus, CoreDNS and HAProxy begin such a line.
ERROR = re.compile(
    r"[EF]\d{4} |Error: |panic: |flag provided but not defined|invalid (boolean )?value |plugin/\w+: |\[ALERT\]"
    r'|\{"level":"(error|fatal|panic)"|time="[^"]*" level=(error|fatal)|containerd: '
)
KLOG_HEADER = re.compile(r"^[EF]\d{4} [\d:.]+ +\d+ \S+\] ")
EXIT = ": Main process exited"


def last_error(lines: Sequence[str]) -> str:
    """Return the last error in a program's output, without its timestamp. Empty if there is none."""
    line = next((line for line in reversed(lines) if ERROR.match(line)), "")
    with contextlib.suppress(ValueError):
        entry = json.loads(line)
        line = ": ".join(str(entry[key]) for key in ("msg", "error") if key in entry)
    return shortened(KLOG_HEADER.sub("", line))


def last_error_in_journal(journal: Sequence[str]) -> str:
    """Return the complaint of the last process that has exited in a unit's journal. Empty if there is none."""
    exits = [at for at, line in enumerate(journal) if EXIT in line]
    if not exits:
        return ""
    # Earlier lines are from another process, such as the one that the restart has stopped.
    starts = [at for at, line in enumerate(journal[: exits[-1]]) if line.startswith(("Starting ", "Stopped "))]
    return last_error(journal[max(starts, default=0) : exits[-1]])
