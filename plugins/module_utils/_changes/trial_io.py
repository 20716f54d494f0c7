# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Letting a program check its new command line and configuration, before anything on the host changes."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from pathlib import Path

from ansible_collections.plainkube.cluster.plugins.module_utils._base import commands
from ansible_collections.plainkube.cluster.plugins.module_utils._base.errors import shortened
from ansible_collections.plainkube.cluster.plugins.module_utils._changes.complaints import complaint
from ansible_collections.plainkube.cluster.plugins.module_utils._host.files_io import candidates_folder
from ansible_collections.plainkube.cluster.plugins.module_utils._host.unit_text import command_of

SECONDS = 60


def refusal(unit_file: str, trial: Sequence[str], contents: Mapping[str, bytes], links: Mapping[str, str]) -> str:
    """Run a unit's command with the words of its trial, and return the program's complaint, or an empty string.

    unit_file: its path. contents and links: the files and links that are about to change.
    """
    text = contents[unit_file] if unit_file in contents else Path(unit_file).read_bytes()
    words = command_of(text.decode("utf-8", "surrogateescape"))
    if not words:
        return ""
    with candidates_folder() as folder:
        argv, originals = [links.get(words[0], words[0])], {}
        for word in words[1:]:
            flag, equals, path = word.rpartition("=")
            if path in contents:
                copy = Path(folder, f"{len(argv)}-{Path(path).name}")
                copy.write_bytes(contents[path])
                originals[str(copy)] = path
                path = str(copy)
            argv.append(flag + equals + path)
        said = _failure([*argv, *trial])
    for copy_path, path in originals.items():
        said = said.replace(copy_path, path)
    return said


def _failure(argv: list[str]) -> str:
    try:
        done = commands.run(argv, SECONDS)
    except commands.CannotRun as error:
        return str(error)
    lines = done.stderr.splitlines()
    return complaint(lines) or shortened(lines[0] if lines else f"exit code {done.rc}") if done.rc else ""
