# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Running programs: without a shell, with a fixed locale, and with a time limit."""

from __future__ import annotations

import contextlib
import os
import signal
import subprocess
from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from .errors import PlainkubeError

# Distributions and this collection install programs here, whatever the PATH of the login shell is.
PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"


class CannotRun(PlainkubeError):
    """A program has not started, or has not ended in time. The message is the reason, without the command."""


@dataclass(frozen=True)
class Finished:
    """The exit code and output of a program. raw: its standard output before it was decoded."""

    rc: int
    stdout: str
    stderr: str
    raw: bytes = b""

    @property
    def text(self) -> str:
        """Everything that it has printed."""
        return self.stdout + self.stderr


def search_path() -> str:
    """Return this process's PATH with the usual directories, which Ansible's PATH lacks on many hosts."""
    directories = [*os.environ.get("PATH", "").split(os.pathsep), *PATH.split(os.pathsep)]
    return os.pathsep.join(dict.fromkeys(filter(None, directories)))


def run(
    argv: Sequence[str],
    seconds: float,
    given: bytes = b"",
    environment: Mapping[str, str | None] | None = None,
    detached: bool = True,
) -> Finished:
    """Run a program. After the given time, it is killed with everything that it has started.

    given: its standard input. environment: changes to that of this process, with None to remove a variable. Unless it
    is detached, it gets the signals of this process's group, such as Ctrl-C, and is killed alone. Raises
    CannotRun; the caller judges the exit code.
    """
    variables = {**os.environ, "PATH": search_path(), **(environment or {}), "LC_ALL": "C"}
    try:
        process = subprocess.Popen(
            argv,
            env={name: value for name, value in variables.items() if value is not None},
            stdin=subprocess.PIPE if given else subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.PIPE,
            start_new_session=detached,
        )
    except FileNotFoundError:
        raise CannotRun(f"{argv[0]} is not installed on this host") from None
    except OSError as error:
        raise CannotRun(f"cannot run {argv[0]}: {error.strerror}") from None
    with process:
        try:
            printed, errors = process.communicate(given or None, timeout=seconds)
        except BaseException as error:
            with contextlib.suppress(ProcessLookupError):
                (os.killpg if detached else os.kill)(process.pid, signal.SIGKILL)
            if isinstance(error, subprocess.TimeoutExpired):
                raise CannotRun(f"timed out after {seconds:g} s") from None
            raise
    return Finished(process.returncode, printed.decode("utf-8", "replace"), errors.decode("utf-8", "replace"), printed)


def output(
    argv: Sequence[str], failure: type[PlainkubeError], seconds: float, text: str = "", errors: str = "replace"
) -> str:
    """Return the standard output of one of the host's own programs; text is its standard input.

    errors: the error handler of bytes.decode() for invalid UTF-8. Raises failure with the reason.
    """
    try:
        done = run(argv, seconds, text.encode("utf-8", errors), {"PATH": PATH})
    except CannotRun as error:
        raise failure(f"{' '.join(argv)}: {error}") from None
    if done.rc:
        raise failure(f"{' '.join(argv)}: {' '.join(done.stderr.split()) or f'exit code {done.rc}'}")
    return done.raw.decode("utf-8", errors)


def printed_by(argv: Sequence[str], seconds: float = 60) -> str:
    """Return the standard output of a program whatever its exit code is, or nothing if it cannot run."""
    try:
        return run(argv, seconds).stdout
    except CannotRun:
        return ""
