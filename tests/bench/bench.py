# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""make bench: a first run, a second run and the idle host, on 1, 3 and 6 lab hosts, beside an earlier commit.

Each size starts with freshly booted, empty hosts and a filled mirror. Only `ansible-playbook site.yml` is timed,
including its final verification. The second run is measured five times and the median is reported. The first one or two
take longer: the hosts, which share the controller's processors, still remove the pods of the smoke test. The hosts are
then measured as in bench_idle.py. They have shared addresses, like the lab of make cluster. The last line
repeats the results as JSON.
"""

from __future__ import annotations

import argparse
import contextlib
import json
import re
import shutil
import statistics
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Iterator, Mapping
from pathlib import Path
from typing import Any

import bench_idle
import compare
import yaml

CHECKOUT = Path(__file__).resolve().parents[2]
BIN = Path(sys.executable).parent
LAB = CHECKOUT / "extensions" / "lab" / "lab.py"
SHARED_ADDRESSES = {
    "plainkube_api_address": "10.89.90.200",
    "plainkube_ingress_address": "10.89.90.201",
    "plainkube_load_balancer_addresses": ["10.89.90.210-10.89.90.213"],
}
SETTLE_SECONDS = 30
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
    if "plainkube_ingress_address" in variables:
        groups["ingress"] = {"hosts": dict.fromkeys(names[:2])}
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


def play(
    hosts: Path, playbook: str = "site.yml", *options: str, checkout: Path = CHECKOUT
) -> tuple[float, dict[str, dict[str, int]]]:
    """Run a playbook and return its duration in seconds and each host's recap counts. Exit if it fails."""
    begin = time.monotonic()
    done = subprocess.run(
        [BIN / "ansible-playbook", "-i", hosts, playbook, *options],
        cwd=checkout,
        env=compare.environment(checkout),
        capture_output=True,
        text=True,
        check=False,
    )
    seconds = time.monotonic() - begin
    if done.returncode != 0:
        sys.exit(f"{playbook} failed:\n{done.stdout[-4000:]}\n{done.stderr[-2000:]}")
    keys = ("ok", "changed", "unreachable", "failed", "skipped")
    return seconds, {
        found[0]: dict(zip(keys, map(int, found[1:]), strict=True)) for found in RECAP.findall(done.stdout)
    }


def measure(checkout: Path, size: int, second_runs: int, idle_seconds: int) -> dict[str, Any]:
    """Return the results for a cluster of `size` hosts."""
    with tempfile.TemporaryDirectory() as folder:
        hosts = inventory(Path(folder) / "inventory", size, **SHARED_ADDRESSES)
        with fresh_lab(hosts):
            print(f"{checkout}, {size} hosts: first run", flush=True)
            first, counts = play(hosts, checkout=checkout)
            seconds = []
            for number in range(second_runs):
                print(f"{size} hosts: second run, {number + 1} of {second_runs}", flush=True)
                again, counts = play(hosts, checkout=checkout)
                seconds.append(again)
            print(f"{size} hosts: idle for {SETTLE_SECONDS + idle_seconds} s", flush=True)
            time.sleep(SETTLE_SECONDS)
            idle = bench_idle.measure(f"bench-{size}", idle_seconds)
    # Tasks that ran on the first control-plane host, which has the most.
    return {
        "hosts": size,
        "first_run_seconds": round(first, 1),
        "second_run_seconds": round(statistics.median(seconds), 1),
        "second_runs_seconds": [round(again, 1) for again in seconds],
        "second_run_tasks": counts["node1"]["ok"],
        "second_run_changed": sum(host["changed"] for host in counts.values()),
        "idle": idle,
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


def main() -> None:
    """Measure all sizes."""
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--hosts", type=int, action="append", help="a size; may be given again (1, 3 and 6)")
    parser.add_argument("--rounds", type=int, default=SECOND_RUNS, help="second runs (default: %(default)s)")
    parser.add_argument("--idle-seconds", type=int, default=bench_idle.SECONDS, help="default: %(default)s")
    compare.add_option(parser)
    options = parser.parse_args()
    if min(options.rounds, options.idle_seconds) < 1:
        parser.error("--rounds and --idle-seconds must be at least 1")
    results = []
    with compare.checkouts(options.compare) as checkouts:
        subprocess.run([sys.executable, "tools/cluster", "prepare"], cwd=CHECKOUT, check=True)
        for size in options.hosts or [1, 3, 6]:
            asked = (size, options.rounds, options.idle_seconds)
            results.append([measure(checkout, *asked) for checkout in checkouts])
            print(f"\n{compare.ratios(*results[-1])}\n", flush=True)
    print(json.dumps(dict(zip(("figures", "other_checkout"), zip(*results, strict=True), strict=False))))


if __name__ == "__main__":
    main()
