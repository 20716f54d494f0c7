# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""make bench: the time of each job that users wait for, beside an earlier commit and kubeadm.

The jobs follow each other on one cluster of three hosts with all roles and shared addresses, which gets a fourth host
as a worker. Each time is split by what the machine's processors do meanwhile: they work for the controller, or for
the hosts, or they wait. So nothing else may run. For new nodes, "serving" is the time until a pod on each of them
has answered through the ingress. The last line repeats the results as JSON.
"""

from __future__ import annotations

import argparse
import json
import os
import resource
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from functools import partial
from pathlib import Path
from typing import Any, NamedTuple

import compare
import yaml
from bench import BIN, CHECKOUT, SHARED_ADDRESSES, fresh_lab, inventory, play

sys.path[:0] = [
    str(CHECKOUT / path) for path in ("collections", "tools", "extensions/lab", "tests/faults", "tests/load")
]

import kubeadm_cluster as kubeadm  # noqa: E402
from faults_lab import Lab, fetch_kubernetes  # noqa: E402
from procedures import OFFER, SOURCES  # noqa: E402
from serving import Serving  # noqa: E402

NAME, WORKER = "bench-3", {"node4": {"ansible_host": "10.89.90.14"}}
ADMIN = kubeadm.MIRROR.parent / "lab/labs" / NAME / "state/admin.conf"
VERSION = "plainkube_kubernetes_version"
OLDER_MINOR, OLDER_PATCH, NEWEST = "1.36.7", "1.37.1", "1.37.3"
# Hosts are still busy after their boot or a job. The next job waits until this share of the processors is idle.
IDLE_SHARE, CALM_SECONDS = 0.7, 40


class Job(NamedTuple):
    """settings: what it adds to the inventory, for all later jobs too. extra: the variables of this run alone.

    nodes: how many the cluster has afterwards, if some are new.
    """

    playbook: str = "site"
    settings: dict[str, Any] = {}  # noqa: RUF012
    extra: dict[str, Any] = {}  # noqa: RUF012
    nodes: int = 0


JOBS = {
    "first_run": Job(nodes=3),
    "run_right_after": Job(),
    "second_run": Job(),
    "three_pings": Job(str(CHECKOUT / "tests/bench/pings")),
    "one_setting": Job(settings={"node_maximum_pods": 99}),
    "new_worker": Job(nodes=4),
    "backup": Job("backup_etcd"),
    "minor_upgrade": Job("upgrade_cluster", {VERSION: OLDER_PATCH}, {"upgrade_soak_seconds": 0}),
    "patch_upgrade": Job("upgrade_cluster", {VERSION: NEWEST}, {"upgrade_soak_seconds": 0}),
    # A container cannot reboot.
    "maintenance": Job("maintain_hosts", extra={"maintain_reboot": "never"}),
    "restore": Job("restore_etcd", extra={"confirm": NAME, "etcd_restore_from": "repository"}),
    # Without the fixed time in which pods may read the new CA.
    "rotation": Job("rotate_keys", extra={"confirm": NAME, "rotate_keys_settle_seconds": 0}),
    # Only on the cluster of the other checkout.
    "collection_update": Job(),
}


def clocks() -> tuple[float, float, float]:
    """Return the time, the processor time of the programs that this one has run, and that of idle processors."""
    used = resource.getrusage(resource.RUSAGE_CHILDREN)
    idle = sum(map(int, Path("/proc/stat").read_text().split()[4:6])) / os.sysconf("SC_CLK_TCK")
    return time.monotonic(), used.ru_utime + used.ru_stime, idle


def await_calm() -> None:
    """Wait until the processors have been mostly idle for two seconds."""
    for _attempt in range(CALM_SECONDS // 2):
        idle = clocks()[2]
        time.sleep(2)
        if clocks()[2] - idle >= 2 * IDLE_SHARE * (os.cpu_count() or 1):
            return


def timed(work: Callable[[], object], serving: Serving | None = None) -> dict[str, float]:
    """Do a job, and return its seconds with their three parts."""
    with ThreadPoolExecutor(1) as pool:
        before = clocks()
        served = pool.submit(serving.wait) if serving else None
        work()
        seconds, controller, idle = (after - begin for begin, after in zip(before, clocks(), strict=True))
    cores = os.cpu_count() or 1
    parts = {"controller": controller / cores, "hosts": seconds - (controller + idle) / cores, "waiting": idle / cores}
    figures = {"seconds": seconds, **parts} | ({"serving": served.result() - before[0]} if served else {})
    return {name: round(value, 1) for name, value in figures.items()}


@contextmanager
def booted_hosts() -> Iterator[Lab]:
    """Yield four empty hosts."""
    with tempfile.TemporaryDirectory() as folder:
        hosts = add_worker(inventory(Path(folder, "lab"), 3))
        with fresh_lab(hosts):
            await_calm()
            yield Lab(hosts)


def add_worker(hosts: Path) -> Path:
    """Add the fourth host to an inventory, and return that."""
    (hosts / "worker.yml").write_text(yaml.safe_dump({"workers": {"hosts": WORKER}}))
    return hosts


def offer_update(hosts: Path) -> None:
    """Give each host one update of a package, and no others."""
    script = OFFER + SOURCES.format("deb [trusted=yes] file:/srv/drill ./")
    command = [BIN / "ansible", "-i", hosts, "all", "-m", "shell", "-a", json.dumps({"cmd": script})]
    subprocess.run(command, cwd=CHECKOUT, stdin=subprocess.DEVNULL, capture_output=True, check=True)


def measure(checkout: Path, names: list[str]) -> dict[str, dict[str, float]]:
    """Return the times of these jobs."""
    first = OLDER_MINOR if "minor_upgrade" in names else OLDER_PATCH if "patch_upgrade" in names else NEWEST
    settings, figures = {VERSION: first}, {}
    for version in {first, *(JOBS[name].settings.get(VERSION, first) for name in names)}:
        fetch_kubernetes(version)
    with tempfile.TemporaryDirectory() as folder, booted_hosts() as lab:
        hosts = inventory(Path(folder, "inventory"), 3, **SHARED_ADDRESSES)
        for name in names:
            if name == "collection_update" and checkout == CHECKOUT:
                continue
            job = JOBS[name]
            settings |= job.settings
            (hosts / "group_vars/all/jobs.yml").write_text(yaml.safe_dump(settings))
            if prepare := {"new_worker": add_worker, "maintenance": offer_update}.get(name):
                prepare(hosts)
            if name != "run_right_after":
                await_calm()
            words = (hosts, str(Path("playbooks", f"{job.playbook}.yml")), "-e", json.dumps(job.extra))
            work = partial(play, *words, checkout=CHECKOUT if name == "collection_update" else checkout)
            figures[name] = timed(work, Serving(lab, ADMIN.read_text, job.nodes) if job.nodes else None)
            print(f"{checkout}: {name}: {figures[name]}", flush=True)
    return figures


def measure_kubeadm(names: list[str]) -> dict[str, dict[str, float]]:
    """Return the times of those jobs that kubeadm does too."""
    kubeadm.fill_mirror(OLDER_PATCH, NEWEST)
    figures = {}
    with booted_hosts() as lab:
        peer = kubeadm.Cluster(lab, OLDER_PATCH)
        jobs = {"first_run": peer.install, "new_worker": peer.add_worker, "patch_upgrade": lambda: peer.upgrade(NEWEST)}
        for name in (name for name in jobs if name in names):
            nodes = JOBS[name].nodes
            await_calm()
            figures[name] = timed(jobs[name], Serving(lab, peer.kubeconfig, nodes) if nodes else None)
            print(f"kubeadm: {name}: {figures[name]}", flush=True)
    return figures


def main() -> None:
    """Measure both checkouts, and kubeadm."""
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--job", action="append", choices=JOBS, help="besides the first run; default: all")
    parser.add_argument("--no-kubeadm", action="store_true", help="leave kubeadm out")
    compare.add_option(parser)
    options = parser.parse_args()
    names = [name for name in JOBS if name in ("first_run", *(options.job or JOBS))]
    with compare.checkouts(options.compare) as checkouts:
        subprocess.run([sys.executable, "tools/cluster", "prepare"], cwd=CHECKOUT, check=True)
        this, *others = (measure(checkout, names) for checkout in checkouts)
    this |= {name: other.pop(name) for other in others for name in other.keys() - this.keys()}
    print(f"\n{compare.ratios(this, *others)}\n")
    results = dict(zip(("figures", "other_checkout"), (this, *others), strict=False))
    if not options.no_kubeadm:
        results["kubeadm"] = peer = measure_kubeadm(names)
        print(f"\nThe other is kubeadm:\n{compare.ratios({name: this[name] for name in peer}, peer)}\n")
    print(json.dumps(results))


if __name__ == "__main__":
    main()
