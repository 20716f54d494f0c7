# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Reading and changing systemd units, and reading the change times of files."""

from __future__ import annotations

import os
import stat
import time
from pathlib import Path, PurePosixPath

from .._base import commands
from .units import (
    FILE_CLOCK_TICK_US,
    OWN_FILES,
    PROPERTIES,
    Change,
    Clock,
    Unit,
    UnitError,
    own_unit_files,
    parse_show,
    with_files_there,
)

LINKS_AT_MOST = 40
JOURNAL_LINES = 20
# Read more than is returned, since a kubelet that refuses its configuration prints all of it.
JOURNAL_LINES_READ = 500


def _run(argv: list[str], timeout: float) -> str:
    """Return the output of a command. Raises UnitError."""
    return commands.output(argv, UnitError, timeout)


def show(names: list[str]) -> dict[str, Unit]:
    """Return the state of units by name. Raises UnitError."""
    if not names:
        return {}
    # This option needs systemd 248 or newer.
    argv = ["systemctl", "show", "--timestamp=us+utc", "--property=" + ",".join(PROPERTIES), "--", *names]
    units = parse_show(_run(argv, 30), names)
    return {name: with_files_there(unit, *_files_there(name)) for name, unit in units.items()}


def _files_there(name: str) -> tuple[str, list[str]]:
    """Return the unit file below /etc/systemd/system, or "", and the drop-ins there."""
    fragment = Path(OWN_FILES, name)
    drop_ins = Path(f"{fragment}.d").glob("*.conf")
    # A link is a mask or an alias.
    own = fragment.is_file() and not fragment.is_symlink()
    return str(fragment) if own else "", [str(path) for path in drop_ins]


def systemctl(verb: str, names: list[str], timeout: float = 90, wait: bool = True) -> None:
    """Run a systemctl command on units. Raises UnitError."""
    _run(["systemctl", verb, *([] if wait else ["--no-block"]), "--", *names], timeout)


def kill(names: list[str]) -> None:
    """Send SIGKILL to all processes of units. Raises UnitError."""
    _run(["systemctl", "kill", "--signal=KILL", "--", *names], 30)


def daemon_reload() -> None:
    """Reload the unit files, and make sure that processes with the old ones are still recognised. Raises UnitError.

    After a reload, systemd no longer reports that a unit file has changed. If a process crashed and restarted after
    that change, it runs with the old unit although it started later. Therefore the change times of such files are set
    to now first.
    """
    argv = ["systemctl", "list-units", "--plain", "--no-legend", "--state=active,activating,reloading"]
    names = [line.split()[0] for line in _run([*argv, "--type=service,timer,socket"], 30).splitlines() if line.strip()]
    # systemd takes long to show a unit, and only those with files here matter.
    there = {path.name.removesuffix(".d") for path in Path(OWN_FILES).glob("*")}
    own = [name for name in names if name in there or "@" in name]
    stamp([path for unit in show(own).values() if unit.need_daemon_reload for path in own_unit_files(unit)])
    systemctl("daemon-reload", [])


def stamp(paths: list[str]) -> None:
    """Set only the change times (ctime) of files to now. Files that no longer exist are skipped."""
    if not paths:
        return
    for path in paths:
        try:
            # Linux updates the change time even if the owner stays the same.
            os.chown(path, -1, -1, follow_symlinks=False)
        except FileNotFoundError:
            continue
    # A process that starts now must have a later start time than this change.
    time.sleep(2 * FILE_CLOCK_TICK_US / 1_000_000)


def clock() -> Clock:
    """Return both clocks of this host, read at the same moment."""
    return Clock(time.time_ns() // 1000, time.monotonic_ns() // 1000)


def journal(unit: str) -> list[str]:
    """Return the last lines of a unit in the journal, or why they cannot be read.

    Indented lines are left out. They continue the message above, such as a stack trace or a printed configuration.
    """
    argv = ["journalctl", f"--unit={unit}", f"--lines={JOURNAL_LINES_READ}", "--no-pager", "--output=cat", "--quiet"]
    try:
        lines = _run(argv, 10).splitlines()
    except UnitError as error:
        return [str(error)]
    return [line for line in lines if line[:1].strip()][-JOURNAL_LINES:]


def newest_change(path: str) -> Change | None:
    """Return the newest change of an input, including links in its path and everything inside a directory.

    Returns None if path does not exist. Raises UnitError if its links form a loop.
    """
    changes = []
    place = Path("/")
    rest = list(PurePosixPath(path).parts[1:])
    links = 0
    while rest:
        part = rest.pop(0)
        if part == "..":
            place = place.parent
            continue
        here = place / part
        try:
            status = here.lstat()
        except (FileNotFoundError, NotADirectoryError):
            return None
        if stat.S_ISLNK(status.st_mode):
            links += 1
            if links > LINKS_AT_MOST:
                raise UnitError(f"{path}: its symbolic links form a loop")
            changes.append(Change(str(here), status.st_ctime_ns // 1000))
            target = here.readlink()
            place = Path("/") if target.is_absolute() else place
            rest = [step for step in target.parts if step != "/"] + rest
        else:
            place = here
    changes.append(Change(str(place), place.lstat().st_ctime_ns // 1000))
    for directory, directories, files in os.walk(place):
        for below in (Path(directory, name) for name in directories + files):
            try:
                changes.append(Change(str(below), below.lstat().st_ctime_ns // 1000))
            except FileNotFoundError:
                continue
    newest = max(changes, key=lambda change: change.time)
    # Report the path as the user wrote it, unless something inside the directory has changed.
    return Change(path, newest.time) if newest.path == str(place) or newest.path == path else newest
