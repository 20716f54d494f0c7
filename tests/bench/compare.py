# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Runs a benchmark in this checkout and in an earlier commit, and prints the ratios of their figures.

Seconds say little on machines whose speed varies, so benchmarks compare in one sitting. Only this checkout's result
decides the exit status. The last line repeats the results as JSON.
"""

from __future__ import annotations

import argparse
import json
import os
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

CHECKOUT = Path(__file__).resolve().parents[2]


def add_option(parser: argparse.ArgumentParser) -> None:
    """Add --compare, whose value is for checkouts()."""
    parser.add_argument(
        "--compare",
        metavar="COMMIT",
        default=os.environ.get("COMPARE", ""),
        help="a commit, the path of a checkout, or none (default: $COMPARE, or else the latest release)",
    )


def _git(*words: str) -> bytes:
    return subprocess.run(["git", *words], cwd=CHECKOUT, stdout=subprocess.PIPE, check=False).stdout


@contextmanager
def checkouts(other: str) -> Iterator[list[Path]]:
    """Yield this checkout and the other one, if there is any. Exit if it does not exist."""
    other = other or _git("log", "-1", "--format=%h", "-G^version:", "--", "galaxy.yml").decode().strip() or "none"
    print(f"Compared with: {other}", flush=True)
    if other == "none":
        yield [CHECKOUT]
    elif Path(other, "galaxy.yml").is_file():
        yield [CHECKOUT, Path(other).resolve()]
    elif archive := _git("archive", other):
        with tempfile.TemporaryDirectory(prefix="earlier-") as folder:
            subprocess.run(["tar", "--extract"], input=archive, cwd=folder, check=True)
            Path(folder, ".venv").symlink_to(sys.prefix)
            yield [CHECKOUT, Path(folder)]
    else:
        sys.exit(f"{other} is neither a commit nor a checkout.")


def environment(checkout: Path) -> dict[str, str]:
    """Return the variables with which Ansible uses this checkout and no other."""
    paths = [str(checkout / "collections"), os.environ.get("ANSIBLE_COLLECTIONS_PATH", "")]
    return {
        **os.environ,
        # As on a user's machine, Python compiles the plugins only once.
        "PYTHONDONTWRITEBYTECODE": "",
        "ANSIBLE_FORCE_COLOR": "0",
        "ANSIBLE_CONFIG": str(checkout / "ansible.cfg"),
        "ANSIBLE_COLLECTIONS_PATH": ":".join(filter(None, paths)),
    }


def _numbers(figures: Any, name: str = "") -> Iterator[tuple[str, float]]:
    if isinstance(figures, (dict, list)):
        for key, value in figures.items() if isinstance(figures, dict) else enumerate(figures, 1):
            yield from _numbers(value, f"{name} {key}".strip().replace("_", " "))
    elif type(figures) in (int, float):
        yield name, figures


def ratios(this: Any, other: Any = None) -> str:
    """Format all numbers in some figures as a table, beside those of the other checkout."""
    own, others = dict(_numbers(this)), dict(_numbers(other))
    width = max(map(len, own))
    lines = [f"{'':{width}}{'this':>11}" + (f"{'other':>11}   this / other" if others else "")]
    for name, value in own.items():
        lines.append(f"{name:{width}}{value:11g}")
        if name in others:
            lines[-1] += f"{others[name]:11g}" + (f"{value / others[name]:15.2f}" if others[name] > 0 else "")
    return "\n".join(lines)


def _run(checkout: Path, command: list[str]) -> tuple[int, Any]:
    """Return the exit status of a benchmark, and the figures in its last line. Exit if it has none."""
    line = ""
    with subprocess.Popen(
        [sys.executable, "-u", *command], cwd=checkout, env=environment(checkout), stdout=subprocess.PIPE, text=True
    ) as process:
        for line in process.stdout or ():
            print(line, end="", flush=True)
    try:
        return process.returncode, json.loads(line)
    except ValueError:
        sys.exit(f"{command[0]} of {checkout} ended without figures.")


def main() -> int:
    """Run the benchmark in both checkouts."""
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    add_option(parser)
    parser.add_argument("benchmark", type=Path, help="a file in tests/bench")
    parser.add_argument("options", nargs=argparse.REMAINDER, help="of the benchmark")
    options = parser.parse_args()
    command = [f"tests/bench/{options.benchmark.name}", *options.options]
    with checkouts(options.compare) as found:
        codes, figures = zip(*(_run(checkout, command) for checkout in found), strict=True)
    print(f"\n{ratios(*figures)}\n")
    print(json.dumps(dict(zip(("this", "other_checkout"), figures, strict=False))))
    return int(codes[0])


if __name__ == "__main__":
    sys.exit(main())
