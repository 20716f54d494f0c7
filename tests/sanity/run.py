# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Runs the checks that the Ansible ecosystem expects a collection to pass.

    make sanity                         ansible-test sanity, antsibull-docs and galaxy-importer
    tests/sanity/run.py --quick         what CI runs: quick tests of ansible-test
    tests/sanity/run.py --test pylint   one test of ansible-test, or antsibull-docs, or galaxy-importer

Exceptions are listed in ignore-2.22.txt, each line with its reason.
What the tools install is kept in ~/.cache/plainkube/sanity.
"""

from __future__ import annotations

import argparse
import ast
import fcntl
import os
import re
import shutil
import subprocess
import sys
from importlib.metadata import distribution
from pathlib import Path

CHECKOUT = Path(__file__).resolve().parents[2]
WORK = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache") / "plainkube" / "sanity"
# ansible-test derives the collection's name from the path.
COPY = WORK / "ansible_collections" / "plainkube" / "cluster"
HOME = WORK / "home"
BIN = Path(sys.executable).parent
TOOLS = WORK / f"tools-{sys.implementation.cache_tag}" / "bin"
# Use the checkout's ansible-doc: its environment has the collections that ours depends on.
PATH = os.pathsep.join([str(BIN), str(TOOLS), os.environ["PATH"]])
QUICK = ("action-plugin-docs", "no-assert", "runtime-metadata", "shebang", "validate-modules")


def copy_checkout() -> None:
    """Copy tracked files, and untracked files that are not ignored."""
    shutil.rmtree(COPY, ignore_errors=True)
    command = ["git", "ls-files", "-z", "--cached", "--others", "--exclude-standard"]
    listed = subprocess.run(command, cwd=CHECKOUT, capture_output=True, text=True, check=True).stdout
    for name in listed.rstrip("\0").split("\0"):
        if os.path.lexists(CHECKOUT / name):
            (COPY / name).parent.mkdir(parents=True, exist_ok=True)
            shutil.copy(CHECKOUT / name, COPY / name, follow_symlinks=False)
    # Otherwise git would treat the copy as part of a repository in a parent folder.
    subprocess.run(["git", "init", "--quiet"], cwd=COPY, check=True)


def install_tools() -> None:
    """Install the tools whose dependencies conflict with the checkout's."""
    if not (TOOLS / "pip").exists():
        subprocess.run([sys.executable, "-m", "venv", TOOLS.parent], check=True)
    options = ["--quiet", "--no-compile", "--disable-pip-version-check"]
    files = ["-r", "requirements.txt", "-c", "constraints.txt"]
    subprocess.run([TOOLS / "pip", "install", *options, *files], cwd=Path(__file__).parent, check=True)


def configure_pip() -> None:
    """Make ansible-test use this machine's pip configuration.

    It hides the environment from pip, and would download get-pip.py even though Python already includes pip.
    """
    listed = subprocess.run([BIN / "pip", "config", "list"], capture_output=True, text=True, check=True).stdout
    # Settings from environment variables are listed first and take precedence.
    settings = {key: ast.literal_eval(value) for key, value in re.findall(r"(?m)^.*?\.([\w-]+)=(.*)$", listed)[::-1]}
    configuration = HOME / ".config" / "pip" / "pip.conf"
    configuration.parent.mkdir(parents=True, exist_ok=True)
    # A package index URL may contain a password.
    configuration.touch(mode=0o600)
    lines = [f"{key} = {value}".replace("\n", "\n    ") for key, value in settings.items()]
    configuration.write_text("\n".join(["[global]", *lines, ""]), encoding="utf-8")
    cache = HOME / ".ansible" / "test" / "cache"
    cache.mkdir(parents=True, exist_ok=True)
    # The name of the file has the version of pip that ansible-test pins. Without a match, it downloads the file.
    pins = distribution("ansible-core").locate_file("ansible_test/_internal/python_requirements.py")
    for version in re.findall(r"\bpip='([\d.]+)'", pins.read_text(encoding="utf-8")):
        script = cache / f"get_pip_{version.replace('.', '_')}.py"
        script.write_text("import ensurepip\n\nensurepip.bootstrap()\n", encoding="utf-8")


def search_path() -> str:
    """Return PATH with pyenv's interpreters instead of its shims, which also exist for inactive versions."""
    places = [BIN]
    for place in map(Path, os.environ["PATH"].split(os.pathsep)):
        places += sorted(place.parent.glob("versions/*/bin")) if place.name == "shims" else [place]
    return os.pathsep.join(map(str, places))


def run(*command: str | Path, **environment: str) -> tuple[bool, str]:
    """Run a tool on the copy, show what it prints, and return whether it succeeded and its output."""
    print(f"\n=== {' '.join(map(str, command))}", flush=True)
    output = ""
    with subprocess.Popen(
        command,
        cwd=COPY,
        env={**os.environ, **environment},
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
    ) as process:
        for line in process.stdout or ():
            print(line, end="", flush=True)
            output += line
    return process.returncode == 0, output


def ansible_test(tests: list[str]) -> bool:
    """Run the given ansible-test sanity tests, or all of them if none is given."""
    configure_pip()
    chosen = [word for test in tests for word in ("--test", test)]
    return run(BIN / "ansible-test", "sanity", "--color", "no", *chosen, HOME=str(HOME), PATH=search_path())[0]


def documented() -> bool:
    """Return whether docs.ansible.com could show the collection."""
    install_tools()
    options = ("--plugin-docs", "--skip-rstcheck")
    return run(TOOLS / "antsibull-docs", "lint-collection-docs", *options, ".", PATH=PATH)[0]


def imported() -> bool:
    """Return whether galaxy-importer accepts the collection without errors or warnings."""
    install_tools()
    # ansible-galaxy would follow the link in this folder forever.
    shutil.rmtree(COPY / "collections")
    # The importer requires the address of a repository, which an unpublished collection does not have.
    galaxy = COPY / "galaxy.yml"
    galaxy.write_text(galaxy.read_text().replace('repository: ""', "repository: https://example.org/unpublished"))
    run(BIN / "ansible-galaxy", "collection", "build")
    (archive,) = COPY.glob("*.tar.gz")
    # make lint runs ansible-lint, with more rules.
    settings = {"GALAXY_IMPORTER_RUN_ANSIBLE_LINT": "false", "GALAXY_IMPORTER_CHECK_REQUIRED_TAGS": "true"}
    succeeded, output = run(TOOLS / "python", "-m", "galaxy_importer.main", archive, PATH=PATH, **settings)
    return succeeded and not re.search(r"(?m)^(WARNING|ERROR)", output)


CHECKS = {"antsibull-docs": documented, "galaxy-importer": imported}


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--quick", action="store_true", help="only what CI runs")
    parser.add_argument("--test", action="append", help="only this one; may be given again")
    options = parser.parse_args()
    chosen = options.test or (QUICK if options.quick else ())
    tests = [name for name in chosen if name not in CHECKS]
    WORK.mkdir(parents=True, exist_ok=True)
    with (WORK / "lock").open("w") as lock:
        # All checkouts of a user share the folder.
        fcntl.flock(lock, fcntl.LOCK_EX)
        copy_checkout()
        passed = [ansible_test(tests)] if tests or not chosen else []
        passed += [check() for name, check in CHECKS.items() if name in chosen or not chosen]
    return 0 if all(passed) else 1


if __name__ == "__main__":
    sys.exit(main())
