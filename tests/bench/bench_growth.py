# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""make bench-growth: how much more processor time a job takes at ten times its size. It fails above LIMIT.

The API is a list in memory, so only the collection's own work counts. The last line repeats the results as JSON.
"""

from __future__ import annotations

import json
import sys
import time
import timeit
from collections.abc import Callable
from pathlib import Path
from typing import Any

CHECKOUT = Path(__file__).resolve().parents[2]
sys.path[:0] = [str(CHECKOUT / path) for path in ("collections", "roles/load_balancer/files")]

from ansible_collections.plainkube.cluster.plugins.module_utils._lifecycle import (  # noqa: E402
    drain,
    drain_io,
    redundancy,
    workloads,
    workloads_io,
)
from service_addresses import grants, ours  # noqa: E402

LIMIT = 15
Job = Callable[[], object]


class Pods:
    """An API that has nothing but these pods, and allows each eviction."""

    def __init__(self, pods: list[dict[str, Any]]) -> None:
        self.pods = pods

    def list(self, path: str, **_selectors: str) -> Any:
        return self.pods if path.endswith("/pods") else []

    def get(self, path: str) -> Any:
        if path.endswith("/v1"):
            return {"resources": [{"kind": "ReplicaSet", "name": "replicasets", "namespaced": True}]}
        return {"metadata": {"uid": path.rpartition("/")[2]}}

    def ask_once(self, *_request: object) -> Any:
        return 201, {}


def pod(workload: int, number: int, node: str, ready: bool = True) -> dict[str, Any]:
    name = f"w{workload}"
    owner = {"apiVersion": "apps/v1", "kind": "ReplicaSet", "name": name, "uid": name, "controller": True}
    metadata = {"name": f"{name}-{number}", "uid": f"{name}-{number}", "namespace": "shop", "ownerReferences": [owner]}
    return {
        "metadata": {**metadata, "labels": {"team": "shop", "app": name}},
        "spec": {"nodeName": node},
        "status": {"phase": "Running", "conditions": [{"type": "Ready", "status": str(ready)}]},
    }


def round_of(pods: list[dict[str, Any]]) -> Job:
    api: Any = Pods(pods)
    leaving = drain.to_evict(pods, {"a"})
    return lambda: drain_io._evict_some(api, leaving, patient=True)


def one_workload(size: int) -> Job:
    return round_of([pod(0, number, "b" if number % 10 else "a") for number in range(size)])


def waiting_workloads(size: int) -> Job:
    return round_of([pod(number // 2, number, "ab"[number % 2], not number % 2) for number in range(size)])


def awaited_workloads(size: int) -> Job:
    api: Any = Pods([pod(number, 0, "b", ready=False) for number in range(size)])
    awaited = workloads.affected([pod(number, 0, "a") for number in range(size)], ["a"])
    return lambda: workloads_io._missing(api, awaited)


def budgets(size: int) -> Job:
    pods = [pod(number // 10, number, "a") for number in range(size)]
    found = [{**one, "spec": {"selector": {"matchLabels": one["metadata"]["labels"]}}} for one in pods[::10]]
    return lambda: drain.samples(pods, found)


def hosts(size: int) -> Job:
    ready = {"metadata": {}, "spec": {}, "status": {"conditions": [{"type": "Ready", "status": "True"}]}}
    nodes = {f"n{number}": ready for number in range(size)}

    def plan() -> object:
        services = [redundancy.of_workers(nodes, nodes)]
        return [redundancy.refusals([name], services) for name in drain.drainable(nodes, nodes)]

    return plan


def addresses(size: int) -> Job:
    pool = [f"192.0.2.{number}" for number in range(size)]
    services = [
        {
            "metadata": {"namespace": "shop", "name": f"s{number}", "creationTimestamp": ""},
            "spec": {"ports": [{"port": 80}]},
            "status": {"loadBalancer": {"ingress": [{"ip": address}] * (number % 2)}},
        }
        for number, address in enumerate(pool)
    ]
    return lambda: grants(ours(services), pool, {}, "2026-01-01T00:00:00Z")


JOBS = {
    "A round of a drain, with one workload of {} pods": (one_workload, 1000),
    "A round of a drain, with {} pods in pairs whose second is not ready": (waiting_workloads, 200),
    "A look at {} workloads that are not back yet": (awaited_workloads, 200),
    "Finding the budgets of {} pods in one namespace": (budgets, 500),
    "Asking for each of {} hosts whether the cluster can do without it": (hosts, 500),
    "Dealing out {} addresses": (addresses, 25),
}


def seconds(job: Job) -> float:
    return timeit.timeit(job, timer=time.process_time, number=1)


def main() -> bool:
    """Print the results, and return whether a job grows too fast."""
    results = {}
    for title, (prepare, size) in JOBS.items():
        # Ten small jobs have as much data as the large one. One, repeated, would stay in the processor's cache.
        tenths, whole = [prepare(size) for _job in range(10)], prepare(10 * size)
        # In turns, so that a busy machine disturbs both alike.
        rounds = [(sum(map(seconds, tenths)) / 10, seconds(whole)) for _round in range(7)]
        small, large = map(min, zip(*rounds, strict=True))
        results[prepare.__name__] = round(large / small, 1)
        print(f"{title.format(10 * size)}: {1000 * large:.1f} ms, {large / small:.1f} times as long as a tenth")
    print(json.dumps(results))
    return max(results.values()) > LIMIT


if __name__ == "__main__":
    sys.exit(main())
