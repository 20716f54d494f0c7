# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Letting a program check its new command line and configuration, before anything on the host changes."""

from __future__ import annotations

import socket
from collections.abc import Mapping, Sequence
from pathlib import Path

from .._base import commands
from .._base.errors import shortened
from .._host.files_io import candidates_directory
from .._host.unit_text import command_of
from .error_lines import last_error

SECONDS = 60
# An API server checks these only when it really starts.
LATE_FLAGS = ("--enable-admission-plugins=", "--disable-admission-plugins=", "--runtime-config=")
# They decide what the flags above may name.
DECIDING_FLAGS = ("--emulated-version=", "--feature-gates=")


def refusal(unit_file: str, trial: Sequence[str], contents: Mapping[str, bytes], links: Mapping[str, str]) -> str:
    """Run a unit's command with the words of its trial, and return the program's complaint, or an empty string.

    unit_file: its path. contents and links: the files and links that are about to change.
    """
    text = contents[unit_file] if unit_file in contents else Path(unit_file).read_bytes()
    words = command_of(text.decode("utf-8", "surrogateescape"))
    if not words:
        return ""
    with candidates_directory() as directory:
        argv, originals = [links.get(words[0], words[0])], {}
        for word in words[1:]:
            flag, equals, path = word.rpartition("=")
            if path in contents:
                copy = Path(directory, f"{len(argv)}-{Path(path).name}")
                copy.write_bytes(contents[path])
                originals[str(copy)] = path
                path = str(copy)
            argv.append(flag + equals + path)
        said = _failure([*argv, *trial])
    for copy_path, path in originals.items():
        said = said.replace(copy_path, path)
    return said


def api_server_refusal(program: str, unit: str) -> str:
    """Return the complaint of an API server about the admission plugins and APIs in a unit, or an empty string.

    It starts without the cluster's keys and etcd, and ends before it serves anything, at a file that does not exist.
    """
    words = [word for word in command_of(unit) if word.startswith((*LATE_FLAGS, *DECIDING_FLAGS))]
    with candidates_directory() as directory, socket.socket() as free:
        key, end = f"{directory}/key", f"{directory}/end-of-the-trial"
        if said := _failure(["openssl", "ecparam", "-name", "prime256v1", "-genkey", "-noout", "-out", key]):
            return said
        free.bind(("127.0.0.1", 0))
        port = free.getsockname()[1]
        free.close()
        flags = {
            "etcd-servers": f"unix://{directory}/none",
            "service-account-issuer": "trial",
            "service-account-key-file": key,
            "service-account-signing-key-file": key,
            "cert-dir": directory,
            "bind-address": "127.0.0.1",
            "advertise-address": "127.0.0.1",
            "endpoint-reconciler-type": "none",
            "secure-port": port,
            "encryption-provider-config": end,
        }
        said = _failure([program, *words, *(f"--{name}={value}" for name, value in flags.items())])
    return "" if end in said else said


def _failure(argv: list[str]) -> str:
    try:
        done = commands.run(argv, SECONDS)
    except commands.CannotRun as error:
        return str(error)
    lines = done.stderr.splitlines()
    return last_error(lines) or shortened(lines[0] if lines else f"exit code {done.rc}") if done.rc else ""
