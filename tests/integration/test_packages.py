# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The package lists cover every program that the tests, tools and lab run on this machine.

The check uses a minimal Debian with only the listed packages, because this machine may have others installed.
"""

from __future__ import annotations

import ast
import fcntl
import hashlib
import os
import platform
import re
import subprocess
from pathlib import Path

from closed_network import machine_network

CHECKOUT = Path(__file__).resolve().parents[2]
CACHE = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache") / "plainkube" / "programs"
LISTS = ("tools", "tests/integration", "extensions/lab")
# The prerequisites listed in README.md.
FIRST = {"git", "make", "python3", "python3-venv"}
# Modules run on this machine too, started by integration tests.
SOURCES = ("tools", "extensions/lab", "tests/integration", "plugins")
PLACES = ("/bin", "/sbin", "/usr/bin", "/usr/sbin")
# Ignore strings that happen to be program names, commands suggested to users, and commands run on lab nodes.
NO_PROGRAMS = {"file", "init", "kubectl", "look", "node", "patch", "red", "route", "time", "view", "write"}
NO_PROGRAMS |= {"GET", "HEAD", "POST", "nginx", "open", "shutdown"}
# Tests unpack these from Debian's packages.
NO_PROGRAMS |= {"prometheus", "prometheus-alertmanager", "promtool"}
ON_NODES = {"poweroff"}


def listed_packages() -> set[str]:
    texts = [(CHECKOUT / folder / "packages.txt").read_text() for folder in LISTS]
    return {line.partition("#")[0].strip() for text in texts for line in text.splitlines()} - {""}


def programs_of(packages: set[str]) -> set[str]:
    """Return the names of all programs in a minimal Debian with these packages. The result is cached."""
    suite = platform.freedesktop_os_release()["VERSION_CODENAME"]
    names = CACHE / f"{suite}-{hashlib.sha256(' '.join(sorted(packages)).encode()).hexdigest()[:12]}"
    CACHE.mkdir(parents=True, exist_ok=True)
    with (CACHE / "lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not names.exists():
            found = names.with_suffix(".new")
            hook = f'for folder in {" ".join(PLACES)}; do ls "$1$folder/"; done > {found}'
            options = ["--variant=minbase", f"--include={','.join(sorted(packages))}", f"--customize-hook={hook}"]
            # A private mount namespace cleans up its mounts even if it is killed.
            command = ["unshare", "--mount", "mmdebstrap", *options, suite, "/dev/null"]
            with machine_network():
                done = subprocess.run(command, capture_output=True, text=True, check=False)
            assert done.returncode == 0, done.stderr[-3000:]
            found.rename(names)
    return set(names.read_text().split())


def first_words(source: str) -> set[str]:
    """Return strings that could be program names: first items of lists and tuples, and call arguments."""
    words: set[str] = set()
    for node in ast.walk(ast.parse(source)):
        if isinstance(node, (ast.List, ast.Tuple)):
            constants = node.elts[:1]
        elif isinstance(node, ast.Call):
            constants = node.args
        else:
            continue
        words |= {item.value for item in constants if isinstance(item, ast.Constant) and isinstance(item.value, str)}
    return {word.rpartition("/")[2] if re.match(r"/(usr/)?s?bin/", word) else word for word in words}


def is_python(path: Path) -> bool:
    return path.suffix == ".py" or (not path.suffix and path.read_bytes().startswith(b"#!/usr/bin/env python3"))


def test_every_program_that_is_started_here_comes_with_a_listed_package() -> None:
    here = {path.name for place in PLACES for path in Path(place).iterdir()}
    missing = here - programs_of(listed_packages() | FIRST) - NO_PROGRAMS - ON_NODES
    files = [path for folder in SOURCES for path in (CHECKOUT / folder).rglob("*") if path.is_file()]
    found = {
        f"{path.relative_to(CHECKOUT)} starts {word}: add its package to a packages.txt"
        for path in files
        if "__pycache__" not in path.parts and is_python(path)
        for word in first_words(path.read_text(encoding="utf-8")) & missing
    }
    assert sorted(found) == []
