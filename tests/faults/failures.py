# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A hook of pytest for files that run for an hour: shows a failure at once, and keeps the journals of its lab."""

from __future__ import annotations

import re
import subprocess
from contextlib import suppress

import pytest
from faults_lab import CHECKOUT, CREATED

JOURNAL = "journalctl --output=short-iso --lines=50000"


def keep_journals(test):
    """Copy the journal of each host that answers, and return the directory with the copies."""
    folder = CHECKOUT / ".cache/failures" / re.sub(r"\W+", "_", test)
    folder.mkdir(mode=0o700, parents=True, exist_ok=True)
    for name, lab in CREATED.items():
        for host in lab.nodes:
            text = ""
            with suppress(subprocess.TimeoutExpired, UnicodeDecodeError):
                text = lab.ssh(host, JOURNAL, fatal=False, timeout=30)
            (folder / f"{name}-{host}.log").write_text(text)
    return folder


@pytest.hookimpl(wrapper=True)
def pytest_runtest_makereport(item):
    report = yield
    terminal = item.config.pluginmanager.get_plugin("terminalreporter")
    if report.failed and terminal:
        terminal.write_line(f"\n{report.longreprtext}")
        if CREATED:
            terminal.write_line(f"The journals of the hosts are in {keep_journals(item.name)}.")
    return report
