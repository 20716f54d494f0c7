# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Time and memory that the controller needs for 83 simulated hosts (replayed_hosts.py).

Three control-plane hosts and two workers are installed first. The benchmark then measures a run that adds 78 workers
and a run with nothing to do. It needs no lab: a real API server and etcd run on loopback. The smoke test is skipped,
since there are no pods. The last line repeats the results as JSON.
"""

from __future__ import annotations

import argparse
import json
import os
import re
import resource
import subprocess
import sys
import tempfile
import time
from contextlib import suppress
from datetime import datetime, timezone
from pathlib import Path
from typing import Any

import yaml

CHECKOUT = Path(__file__).resolve().parents[2]
sys.path[:0] = [
    str(CHECKOUT / path)
    for path in ("collections", "tools", "tests/bench", "tests/integration", "tests/integration/tenancy")
]

from ansible_collections.plainkube.cluster.plugins.module_utils._checks import workload  # noqa: E402
from ansible_collections.plainkube.cluster.plugins.module_utils._kubernetes.api import RESOURCES  # noqa: E402
from api_servers import ApiServer  # noqa: E402
from bench import BIN, RECAP, write_inventory  # noqa: E402
from replayed_hosts import Host  # noqa: E402

CONTROL_PLANE = 3
WORKERS = 80
WORKERS_BEFORE = 2
LIMITS = {"seconds": 90.0, "mebibytes": 1536}
# Reading the memory of all workers takes processor time away from the run.
SECONDS_BETWEEN_LOOKS = 1


def names(workers: int) -> dict[str, str]:
    """Return the addresses of all hosts by name, the control plane first."""
    hosts = [f"control-{number}" for number in range(1, CONTROL_PLANE + 1)]
    hosts += [f"worker-{number:02}" for number in range(1, workers + 1)]
    return {name: f"10.89.91.{number}" for number, name in enumerate(hosts, start=11)}


def inventory(folder: Path, state: Path, workers: int) -> Path:
    """Write an inventory with the control plane and this many workers. state: the cluster's state folder."""
    hosts = {name: {"ansible_host": address} for name, address in names(workers).items()}
    control_plane = dict(list(hosts.items())[:CONTROL_PLANE])
    groups = {
        "etcd": {"hosts": control_plane},
        "control_plane": {"hosts": dict.fromkeys(control_plane)},
        "workers": {"hosts": {name: values for name, values in hosts.items() if name not in control_plane}},
    }
    write_inventory(folder, "bench-replay", groups)
    # Overrides the lab's own files, which would derive the folder from the environment again for each task.
    values = {"plainkube_state_dir": str(state), "lab_folder": str(state.parent)}
    (folder / "group_vars" / "all" / "replay.yml").write_text(yaml.safe_dump(values))
    return folder


def empty_hosts(folder: Path) -> None:
    """Write a file for each host."""
    for name, address in names(WORKERS).items():
        Host(name, address).save(folder / f"{address}.json")


def register_nodes(server: ApiServer) -> None:
    """Register the nodes as kubelets do, and record that their smoke test has passed."""
    now = datetime.now(timezone.utc)
    moment = now.strftime("%Y-%m-%dT%H:%M:%SZ")
    for name, address in names(WORKERS).items():
        node = {"apiVersion": "v1", "kind": "Node", "metadata": {"name": name}}
        server.apply(node)
        status = {
            "addresses": [{"type": "InternalIP", "address": address}],
            "conditions": [{"type": "Ready", "status": "True", "lastTransitionTime": moment}],
        }
        server.set_status(node, status)
    nodes = list(server.api().list(RESOURCES["Node"].path()))
    metadata = {"name": workload.PROOF_NAME, "namespace": workload.PROOF_NAMESPACE}
    data = workload.proof(workload.cluster_digest(nodes), len(nodes), now)
    server.apply({"apiVersion": "v1", "kind": "ConfigMap", "metadata": metadata, "data": data})


def memory(process: int) -> float:
    """Return the memory of a process and its descendants in MiB. Shared pages count once."""
    parents = {}
    for path in Path("/proc").glob("[0-9]*/stat"):
        with suppress(OSError):
            parents[int(path.parent.name)] = int(path.read_text().rpartition(")")[2].split()[1])
    family, size = {process}, 0
    while len(family) != size:
        size = len(family)
        family |= {child for child, parent in parents.items() if parent in family}
    total = 0
    for member in family:
        with suppress(OSError):
            total += int(re.search(r"^Pss:\s+(\d+)", Path(f"/proc/{member}/smaps_rollup").read_text(), re.M)[1])  # type: ignore[index]
    return total / 1024


def run(hosts: Path, folder: Path, server: ApiServer, *options: str) -> dict[str, Any]:
    """Run site.yml with replayed hosts. Return time and memory of the controller, and what changed."""
    command: list[Any] = [BIN / "python", CHECKOUT / "tests/bench/replayed_ssh.py", folder, "-i", hosts]
    command += ["site.yml", "-e", json.dumps({"cluster_admin_kubeconfig": str(server.kubeconfig)}), *options]
    before, begin, peak = resource.getrusage(resource.RUSAGE_CHILDREN), time.monotonic(), 0.0
    log = hosts.with_suffix(".log")
    with log.open("w") as output:
        process = subprocess.Popen(
            command,
            cwd=CHECKOUT,
            env={**os.environ, "ANSIBLE_FORCE_COLOR": "0"},
            stdin=subprocess.DEVNULL,
            stdout=output,
            stderr=output,
        )
        while process.poll() is None:
            peak = max(peak, memory(process.pid))
            with suppress(subprocess.TimeoutExpired):
                process.wait(SECONDS_BETWEEN_LOOKS)
    seconds = time.monotonic() - begin
    used = resource.getrusage(resource.RUSAGE_CHILDREN)
    if process.returncode != 0:
        sys.exit(f"site.yml failed:\n{log.read_text()[-6000:]}")
    return {
        "seconds": round(seconds, 1),
        "processor_seconds": round(used.ru_utime + used.ru_stime - before.ru_utime - before.ru_stime, 1),
        "mebibytes": round(peak),
        "changed_hosts": sorted(found[0] for found in RECAP.findall(log.read_text()) if found[2] != "0"),
    }


def check_one_answer(hosts: Path, folder: Path, server: ApiServer) -> None:
    """Modify a file on one replayed host, and exit unless check mode reports changes for that host only."""
    name, address = list(names(WORKERS_BEFORE).items())[-1]
    path = folder / f"{address}.json"
    before = path.read_bytes()
    host = Host.load(path)
    host.files["/var/lib/kubelet/config.yaml"]["digest"] = "changed by hand"
    host.save(path)
    changed = run(hosts, folder, server, "--check")["changed_hosts"]
    path.write_bytes(before)
    if changed != [name]:
        sys.exit(f"A file changed on {name}, but the plan has changes for {', '.join(changed) or 'no host'}.")


def measure() -> dict[str, dict[str, Any]]:
    """Return the figures of both runs."""
    with tempfile.TemporaryDirectory() as temporary:
        folder = Path(temporary)
        (folder / "hosts").mkdir()
        (folder / "api").mkdir()
        empty_hosts(folder / "hosts")
        few = inventory(folder / "few", folder / "state", WORKERS_BEFORE)
        many = inventory(folder / "many", folder / "state", WORKERS)
        server = ApiServer(folder / "api")
        try:
            register_nodes(server)
            print(f"{CONTROL_PLANE + WORKERS_BEFORE} hosts are installed", flush=True)
            run(few, folder / "hosts", server)
            check_one_answer(few, folder / "hosts", server)
            print(f"{WORKERS - WORKERS_BEFORE} workers are added", flush=True)
            added = run(many, folder / "hosts", server)
            print(f"{CONTROL_PLANE + WORKERS} hosts have nothing to do", flush=True)
            return {"workers_added": added, "nothing_to_do": run(many, folder / "hosts", server)}
        finally:
            server.stop()


def table(figures: dict[str, dict[str, Any]]) -> str:
    """Format the results as a table."""
    lines = [f"{CONTROL_PLANE + WORKERS} replayed hosts       time   processor time     memory   changed hosts"]
    lines += [
        f"{name.replace('_', ' '):20s}   {row['seconds']:5.0f} s          {row['processor_seconds']:5.0f} s"
        f"   {row['mebibytes']:4d} MiB   {len(row['changed_hosts']):13d}"
        for name, row in figures.items()
    ]
    return "\n".join(lines)


def main() -> int:
    """Run the benchmark and report whether it stays within the limits."""
    argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter).parse_args()
    figures = measure()
    print(f"\n{table(figures)}\n")
    missed = [
        f"{name.replace('_', ' ')}: {row[figure]} {figure} instead of at most {limit}"
        for name, row in figures.items()
        for figure, limit in LIMITS.items()
        if row[figure] > limit
    ]
    if figures["nothing_to_do"]["changed_hosts"]:
        missed.append(f"a run with nothing to do changed {', '.join(figures['nothing_to_do']['changed_hosts'])}")
    print(("; ".join(missed) if missed else "All limits hold.") + "\n")
    print(json.dumps(figures))
    return 1 if missed else 0


if __name__ == "__main__":
    sys.exit(main())
