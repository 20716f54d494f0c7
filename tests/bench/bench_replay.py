# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Time and memory that the controller needs for simulated hosts (replayed_hosts.py).

Three control-plane hosts and two workers are installed first. The benchmark then measures a run with nothing to do on
these five, a run that adds the other workers, a run with nothing to do on all, and a run that changes one setting of
all kubelets, whose summary it prints. The line through both runs with nothing to do gives the cost of each converged
host and the fixed cost. An earlier commit takes turns with this checkout.

It needs no lab: a real API server and etcd run on loopback. The smoke test is skipped, since there are no pods. The
last line repeats the results as JSON.
"""

from __future__ import annotations

import argparse
import json
import resource
import subprocess
import sys
import tempfile
import time
from contextlib import ExitStack
from dataclasses import dataclass
from datetime import UTC, datetime
from ipaddress import IPv4Address
from pathlib import Path
from typing import Any

import compare
import yaml
from peak_memory import peak_of

CHECKOUT = Path(__file__).resolve().parents[2]
sys.path[:0] = [
    str(CHECKOUT / path)
    for path in ("collections", "tools", "tests/bench", "tests/integration", "tests/integration/api")
]

from ansible_collections.plainkube.cluster.plugins.module_utils._checks import workload  # noqa: E402
from ansible_collections.plainkube.cluster.plugins.module_utils._kubernetes.api import RESOURCES  # noqa: E402
from api_servers import ApiServer  # noqa: E402
from bench import BIN, RECAP, write_inventory  # noqa: E402

# Each checkout has its own idea of what voids a smoke test.
DIGEST = f"import json, sys, {workload.__name__} as own; print(own.cluster_digest(json.load(sys.stdin)))"
CONTROL_PLANE = 3
WORKERS_BEFORE = 2
FEWEST_HOSTS, USUAL_HOSTS, MOST_HOSTS = CONTROL_PLANE + WORKERS_BEFORE + 1, 83, 1000
FIRST_ADDRESS = IPv4Address("10.89.91.11")
# The default network only has room for 256 nodes.
POD_NETWORK = "10.240.0.0/13"
# The inventory and the options of site.yml in each case. A case needs those before it.
CASES = {
    "five_hosts": ("few",),
    # A restart voids the last smoke test, and API servers restart when their cluster grows a lot.
    "workers_added": ("many", "-e", '{"verify_workload": false}'),
    "nothing_to_do": ("many",),
    "kubelet_setting": ("many", "-e", '{"node_maximum_pods": 99, "verify_workload": false}'),
}
CONVERGED = ("five_hosts", "nothing_to_do")
SCREEN_LINES = 24

Figures = dict[str, dict[str, Any]]


@dataclass
class Cluster:
    """The replayed hosts and the API server of one checkout."""

    checkout: Path
    folder: Path
    server: ApiServer


def names(workers: int) -> dict[str, str]:
    """Return the addresses of all hosts by name, the control plane first."""
    hosts = [f"control-{number}" for number in range(1, CONTROL_PLANE + 1)]
    hosts += [f"worker-{number:02}" for number in range(1, workers + 1)]
    return {name: str(FIRST_ADDRESS + number) for number, name in enumerate(hosts)}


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
    values: dict[str, Any] = {
        "plainkube_state_dir": str(state),
        "lab_folder": str(state.parent),
        "plainkube_pod_cidr": POD_NETWORK,
    }
    # No packet would arrive.
    values |= {"preflight_try_network": False}
    (folder / "group_vars" / "all" / "replay.yml").write_text(yaml.safe_dump(values))
    return folder


def empty_hosts(folder: Path, workers: int) -> None:
    """Write a file for each host, with only the fields that the replayed hosts of every checkout know."""
    for name, address in names(workers).items():
        (folder / f"{address}.json").write_text(json.dumps({"name": name, "address": address}))


def register_nodes(checkout: Path, server: ApiServer, workers: int) -> None:
    """Register the nodes as kubelets do, and record that their smoke test has passed."""
    now = datetime.now(UTC)
    moment = now.strftime("%Y-%m-%dT%H:%M:%SZ")
    for name, address in names(workers).items():
        node = {"apiVersion": "v1", "kind": "Node", "metadata": {"name": name}}
        server.apply(node)
        status = {
            "addresses": [{"type": "InternalIP", "address": address}],
            "conditions": [{"type": "Ready", "status": "True", "lastTransitionTime": moment}],
        }
        server.set_status(node, status)
    nodes = list(server.api().list(RESOURCES["Node"].path()))
    metadata = {"name": workload.PROOF_NAME, "namespace": workload.PROOF_NAMESPACE}
    variables = {**compare.environment(checkout), "PYTHONPATH": str(checkout / "collections")}
    digest = subprocess.check_output([BIN / "python", "-c", DIGEST], input=json.dumps(nodes), env=variables, text=True)
    data = workload.proof(digest.removesuffix("\n"), len(nodes), now)
    server.apply({"apiVersion": "v1", "kind": "ConfigMap", "metadata": metadata, "data": data})


def summary_in(output: str) -> list[str]:
    """Return the lines of a run's summary."""
    return output[output.index("WHAT ", output.rindex("PLAY RECAP")) :].splitlines()


def run(cluster: Cluster, inventory_name: str, *options: str) -> dict[str, Any]:
    """Run site.yml with replayed hosts. Return time and memory of the controller, and what changed."""
    hosts, server = cluster.folder / inventory_name, cluster.server
    # Only a checkout's own replayed hosts know the functions that it calls.
    replay = cluster.checkout / "tests/bench/replayed_ssh.py"
    command: list[Any] = [BIN / "python", replay, cluster.folder / "hosts", "-i", hosts]
    command += ["site.yml", "-e", json.dumps({"cluster_admin_kubeconfig": str(server.kubeconfig)}), *options]
    before, begin = resource.getrusage(resource.RUSAGE_CHILDREN), time.monotonic()
    log = hosts.with_suffix(".log")
    with log.open("w") as output:
        process = subprocess.Popen(
            command,
            cwd=cluster.checkout,
            env=compare.environment(cluster.checkout),
            stdin=subprocess.DEVNULL,
            stdout=output,
            stderr=output,
        )
        peak = peak_of(process)
    seconds = time.monotonic() - begin
    used = resource.getrusage(resource.RUSAGE_CHILDREN)
    if process.returncode != 0:
        sys.exit(f"site.yml of {cluster.checkout} failed:\n{log.read_text().partition('PLAY RECAP')[0][-6000:]}")
    return {
        "seconds": round(seconds, 1),
        "processor_seconds": round(used.ru_utime + used.ru_stime - before.ru_utime - before.ru_stime, 1),
        "mebibytes": round(peak),
        "changed_hosts": sorted(found[0] for found in RECAP.findall(log.read_text()) if found[2] != "0"),
        "lines": len(log.read_text().splitlines()),
        "summary": summary_in(log.read_text()),
    }


def check_one_answer(cluster: Cluster) -> None:
    """Modify a file on one replayed host, and exit unless check mode reports changes for that host only."""
    name, address = list(names(WORKERS_BEFORE).items())[-1]
    path = cluster.folder / "hosts" / f"{address}.json"
    before = path.read_bytes()
    host = json.loads(before)
    host["files"]["/var/lib/kubelet/config.yaml"]["digest"] = "changed by hand"
    path.write_text(json.dumps(host))
    changed = run(cluster, "few", "--check")["changed_hosts"]
    path.write_bytes(before)
    if changed != [name]:
        sys.exit(f"A file changed on {name}, but the plan has changes for {', '.join(changed) or 'no host'}.")


def small_cluster(checkout: Path, workers: int, cleanup: ExitStack) -> Cluster:
    """Install the first hosts with a checkout, and prepare the inventory `many` with all workers."""
    folder = Path(cleanup.enter_context(tempfile.TemporaryDirectory()))
    (folder / "hosts").mkdir()
    (folder / "api").mkdir()
    empty_hosts(folder / "hosts", workers)
    inventory(folder / "few", folder / "state", WORKERS_BEFORE)
    inventory(folder / "many", folder / "state", workers)
    cluster = Cluster(checkout, folder, ApiServer(folder / "api"))
    cleanup.callback(cluster.server.stop)
    register_nodes(checkout, cluster.server, workers)
    print(f"{checkout}: {CONTROL_PLANE + WORKERS_BEFORE} hosts are installed", flush=True)
    run(cluster, "few")
    if checkout == CHECKOUT:
        check_one_answer(cluster)
    return cluster


def measure(checkouts: list[Path], hosts: int, rounds: int, until: str) -> list[Figures]:
    """Return the figures of each checkout. They take turns, so that a machine's changing speed affects them alike."""
    figures: list[Figures] = [{} for _checkout in checkouts]
    with ExitStack() as cleanup:
        clusters = [small_cluster(checkout, hosts - CONTROL_PLANE, cleanup) for checkout in checkouts]
        for case, options in CASES.items():
            runs: list[list[dict[str, Any]]] = [[] for _cluster in clusters]
            for _round in range(rounds if case in CONVERGED else 1):
                for cluster, rows in zip(clusters, runs, strict=True):
                    rows.append(run(cluster, *options))
                    print(f"{cluster.checkout}: {line(case, rows[-1])}", flush=True)
            for own, rows in zip(figures, runs, strict=True):
                median = sorted(rows, key=lambda row: row["processor_seconds"])[len(rows) // 2]
                own[case] = {**median, "changed_hosts": sorted({host for row in rows for host in row["changed_hosts"]})}
            if case == until:
                break
    return figures


def line(case: str, row: dict[str, Any]) -> str:
    """Format the figures of one run."""
    return (
        f"{case.replace('_', ' ')}: {row['seconds']} s, {row['processor_seconds']} s of processor time, "
        f"{row['mebibytes']} MiB, {len(row['changed_hosts'])} hosts changed"
    )


def costs(hosts: int, figures: Figures) -> dict[str, Any]:
    """Return the numbers of each case, and the processor time of a converged host and of a run without any."""
    found: dict[str, Any] = {**figures, "peak_mebibytes": max(row["mebibytes"] for row in figures.values())}
    if "nothing_to_do" in figures:
        few, many = (figures[case]["processor_seconds"] for case in CONVERGED)
        each = (many - few) / (hosts - CONTROL_PLANE - WORKERS_BEFORE)
        found["each_converged_host_seconds"] = round(each, 3)
        found["fixed_cost_seconds"] = round(few - each * (CONTROL_PLANE + WORKERS_BEFORE), 1)
    return found


def missed_limits(hosts: int, figures: Figures) -> list[str]:
    """Return the limits that these figures miss."""
    limit = round(1536 * max(1, hosts / 500))
    missed = [
        f"{case.replace('_', ' ')}: {row['mebibytes']} MiB instead of at most {limit}"
        for case, row in figures.items()
        if row["mebibytes"] > limit
    ]
    if changed := [host for case in CONVERGED for host in figures.get(case, {}).get("changed_hosts", ())]:
        missed.append(f"a run with nothing to do changed {', '.join(changed)}")
    if setting := figures.get("kubelet_setting"):
        if len(setting["changed_hosts"]) != hosts:
            missed.append(f"the kubelet setting changed {len(setting['changed_hosts'])} of {hosts} hosts")
        if len(setting["summary"]) > SCREEN_LINES:
            missed.append(f"the summary has {len(setting['summary'])} lines instead of at most {SCREEN_LINES}")
    return missed


def parse_options() -> argparse.Namespace:
    """Return the options of the command line, or exit with what is wrong."""
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    sizes = f"from {FEWEST_HOSTS} to {MOST_HOSTS}"
    parser.add_argument("--hosts", type=int, default=USUAL_HOSTS, help=f"{sizes} (default: %(default)s)")
    compare.add_option(parser)
    parser.add_argument("--rounds", type=int, default=1, help="runs with nothing to do; the median counts")
    parser.add_argument("--until", choices=CASES, default=list(CASES)[-1], help="the last case to measure")
    options = parser.parse_args()
    if not FEWEST_HOSTS <= options.hosts <= MOST_HOSTS:
        parser.error(f"--hosts must be {sizes}")
    if options.rounds < 1:
        parser.error("--rounds must be at least 1")
    return options


def main() -> int:
    """Run the benchmark and report whether this checkout stays within the limits."""
    options = parse_options()
    with compare.checkouts(options.compare) as checkouts:
        figures, *others = measure(checkouts, options.hosts, options.rounds, options.until)
    this, *other = (costs(options.hosts, own) for own in (figures, *others))
    if "kubelet_setting" in figures:
        print("", *figures["kubelet_setting"]["summary"], sep="\n")
    print(f"\n{options.hosts} replayed hosts\n{compare.ratios(this, *other)}\n")
    missed = missed_limits(options.hosts, figures)
    print(("; ".join(missed) if missed else "All limits hold.") + "\n")
    print(json.dumps({**this, "other_checkout": other[0]} if other else this))
    return 1 if missed else 0


if __name__ == "__main__":
    sys.exit(main())
