# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""make bench: duration and task counts of a first and a second run, on 1, 3 and 6 lab hosts.

Each size starts with freshly booted, empty hosts and a filled mirror. Only `ansible-playbook site.yml` is timed,
including its final verification. The second run is measured five times and the median is reported. The first one or two
take longer: the hosts, which share the controller's processors, still remove the pods of the smoke test. The last line
repeats the results as JSON.
"""

from __future__ import annotations

import argparse
import contextlib
import json
import os
import re
import shutil
import statistics
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Iterator, Mapping
from operator import itemgetter
from pathlib import Path
from typing import Any

import yaml

CHECKOUT = Path(__file__).resolve().parents[2]
BIN = Path(sys.executable).parent
LAB = CHECKOUT / "tests" / "lab" / "lab.py"
# Baseline: a manual install of the same binaries on two similar hosts, without Ansible, checks or verification.
FLOOR_SECONDS = 32
SECOND_RUNS = 5
RECAP = re.compile(
    r"^(\S+)\s+: ok=(\d+)\s+changed=(\d+)\s+unreachable=(\d+)\s+failed=(\d+)\s+skipped=(\d+)", re.MULTILINE
)


def write_inventory(folder: Path, name: str, groups: Mapping[str, Any], **variables: Any) -> Path:
    """Write the inventory of the named lab to a new folder. The variables apply to all hosts."""
    shutil.copytree(CHECKOUT / "inventories" / "lab" / "group_vars", folder / "group_vars")
    (folder / "hosts.yml").write_text(
        yaml.safe_dump({"all": {"vars": {"lab_name": name, **variables}, "children": dict(groups)}})
    )
    # The lab name in group_vars would override the one in hosts.yml.
    lab = folder / "group_vars" / "all" / "lab.yml"
    lab.write_text(re.sub(r"^lab_name: .*$", f"lab_name: {name}", lab.read_text(), flags=re.MULTILINE))
    return folder


def inventory(folder: Path, size: int, **variables: Any) -> Path:
    """Write an inventory of `size` workers, of which up to three also run etcd and the control plane."""
    names = [f"node{number}" for number in range(1, size + 1)]
    control_plane = names[: 3 if size >= 3 else 1]
    groups = {
        "etcd": {"hosts": dict.fromkeys(control_plane)},
        "control_plane": {"hosts": dict.fromkeys(control_plane)},
        "workers": {"hosts": {name: {"ansible_host": f"10.89.90.{10 + int(name[4:])}"} for name in names}},
    }
    return write_inventory(folder, f"bench-{size}", groups, **variables)


@contextlib.contextmanager
def fresh_lab(hosts: Path) -> Iterator[None]:
    """Create the inventory's hosts from scratch, and destroy them on exit."""
    lab = [BIN / "python", LAB]
    subprocess.run([*lab, "destroy", "--inventory", hosts], cwd=CHECKOUT, check=True, capture_output=True)
    try:
        subprocess.run([*lab, "create", "--inventory", hosts], cwd=CHECKOUT, check=True)
        yield
    finally:
        subprocess.run([*lab, "destroy", "--inventory", hosts], cwd=CHECKOUT, check=True, capture_output=True)


def play(hosts: Path, playbook: str = "site.yml", *options: str) -> tuple[float, dict[str, dict[str, int]]]:
    """Run a playbook and return its duration in seconds and each host's recap counts. Exit if it fails."""
    begin = time.monotonic()
    done = subprocess.run(
        [BIN / "ansible-playbook", "-i", hosts, playbook, *options],
        cwd=CHECKOUT,
        env={**os.environ, "ANSIBLE_FORCE_COLOR": "0"},
        capture_output=True,
        text=True,
        check=False,
    )
    seconds = time.monotonic() - begin
    if done.returncode != 0:
        sys.exit(f"{playbook} failed:\n{done.stdout[-4000:]}\n{done.stderr[-2000:]}")
    keys = ("ok", "changed", "unreachable", "failed", "skipped")
    return seconds, {found[0]: dict(zip(keys, map(int, found[1:]))) for found in RECAP.findall(done.stdout)}


def measure(size: int) -> dict[str, Any]:
    """Return the results for a cluster of `size` hosts."""
    with tempfile.TemporaryDirectory() as folder:
        hosts = inventory(Path(folder) / "inventory", size)
        with fresh_lab(hosts):
            print(f"{size} hosts: first run", flush=True)
            first, counts = play(hosts)
            seconds = []
            for number in range(SECOND_RUNS):
                print(f"{size} hosts: second run, {number + 1} of {SECOND_RUNS}", flush=True)
                again, counts = play(hosts)
                seconds.append(again)
    # Tasks that ran on the first control-plane host, which has the most.
    return {
        "hosts": size,
        "first_run_seconds": round(first, 1),
        "second_run_seconds": round(statistics.median(seconds), 1),
        "second_runs_seconds": [round(again, 1) for again in seconds],
        "second_run_tasks": counts["node1"]["ok"],
        "second_run_changed": sum(host["changed"] for host in counts.values()),
    }


def measured_in_a_lab(
    description: str,
    size: int,
    measure: Callable[[Path], dict[str, Any]],
    table: Callable[[dict[str, Any]], str],
    **variables: Any,
) -> dict[str, Any]:
    """Parse the command line of a benchmark that needs a cluster, run it, and print and return the results.

    `measure` receives the inventory given on the command line, or that of a temporary lab with `size` hosts.
    `variables` apply to all hosts of the temporary lab.
    """
    parser = argparse.ArgumentParser(description=description, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--inventory", type=Path, help="of a running lab; nothing is made or removed then but objects")
    hosts = parser.parse_args().inventory
    if hosts:
        figures = measure(hosts)
    else:
        subprocess.run([sys.executable, "tools/cluster", "prepare"], cwd=CHECKOUT, check=True)
        with tempfile.TemporaryDirectory() as folder:
            hosts = inventory(Path(folder) / "inventory", size, **variables)
            with fresh_lab(hosts):
                play(hosts)
                figures = measure(hosts)
    print("\n" + table(figures) + "\n")
    print(json.dumps(figures))
    return figures


def table(figures: list[dict[str, Any]]) -> str:
    """Format the results as a table."""
    lines = [
        "hosts   first run   second run   tasks on a control-plane host   changed",
        f"  2        {FLOOR_SECONDS:4.0f} s            -                              -         -   by hand: the floor",
    ]
    lines += [
        f"{figure['hosts']:3d}       {figure['first_run_seconds']:5.1f} s      {figure['second_run_seconds']:5.1f} s"
        f"   {figure['second_run_tasks']:29d}   {figure['second_run_changed']:7d}"
        for figure in figures
    ]
    fewest, most = (pick(figures, key=itemgetter("hosts")) for pick in (min, max))
    if further := most["hosts"] - fewest["hosts"]:
        seconds = (most["second_run_seconds"] - fewest["second_run_seconds"]) / further
        lines.append(f"\nEach further host adds {seconds:.2f} s to a second run.")
    return "\n".join(lines)


def main() -> None:
    """Measure all sizes."""
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--hosts", type=int, action="append", help="a size; may be given again (1, 3 and 6)")
    sizes = parser.parse_args().hosts or [1, 3, 6]
    subprocess.run([sys.executable, "tools/cluster", "prepare"], cwd=CHECKOUT, check=True)
    figures = [measure(size) for size in sizes]
    print("\n" + table(figures) + "\n")
    print(json.dumps({"floor_seconds_two_hosts_by_hand": FLOOR_SECONDS, "figures": figures}))


if __name__ == "__main__":
    main()
