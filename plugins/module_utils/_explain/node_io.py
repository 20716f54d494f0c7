# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Reading on a node what decides whether it is Ready. Changes nothing, and returns no key and no whole log line."""

from __future__ import annotations

import json
import os
import re
import threading
import time
from collections.abc import Mapping, Sequence
from functools import partial
from pathlib import Path
from typing import Any, Callable

from .._base import commands, processes, reading
from .._base.errors import PlainkubeError, shortened
from .._base.http_client import Tls, ask
from .._host.lifetimes import lifetime
from . import node_journal
from .node import CLIENT, CNI, UNITS

CA = "/etc/kubernetes/pki/ca.crt"
DISKS = ("/var/lib/kubelet", "/var/lib/containerd", "/var/log", "/run")
ANSWER_SECONDS = 5
ALL_SECONDS = 25
JOURNAL = ["journalctl", "--quiet", "--reverse", "--all", "--output=json", "--output-fields=MESSAGE,UNIT"]
JOURNAL_LIMITS = ["--since=-7d", "--lines=5000"]


def facts(name: str, api_url: str, health_port: int, api_servers: Sequence[str] = ()) -> dict[str, Any]:
    """Return the facts for node.verdict() as plain data, within ALL_SECONDS. Run it as root on the node.

    name: of the Node. api_url: cluster_facts.api_endpoint. health_port: cluster_ports.kubelet.health. api_servers:
    cluster_facts.api_servers. What cannot be read is left out, and the key unreadable has the reason.
    """
    now = time.time()
    probes: dict[str, Callable[[], Any]] = {
        "units": _units,
        "kubelet": partial(_problem, f"http://127.0.0.1:{health_port}/healthz"),
        "runtime": _runtime,
        "api": partial(_problem, f"{api_url}/readyz"),
        "own_node": partial(_own_node, f"{api_url}/api/v1/nodes/{name}"),
        "certificate": lambda: lifetime(CLIENT) if Path(CLIENT).exists() else {},
        "cni": lambda: sorted(p.name for p in Path(CNI).glob("*") if p.suffix in (".conf", ".conflist", ".json")),
        "disks": lambda: [_disk(path) for path in DISKS if Path(path).exists()],
        "downtimes": partial(_downtimes, now),
        "logged": _logged,
        **{url: partial(_problem, f"{url}/readyz") for url in api_servers if url != api_url},
    }
    found, unreadable = in_time(probes, ALL_SECONDS)
    servers = {url: found.pop(url) for url in api_servers if url in found}
    return {**found, "now": now, "api_url": api_url, "api_servers": servers, "unreadable": unreadable}


def in_time(probes: Mapping[str, Callable[[], Any]], seconds: float) -> tuple[dict[str, Any], dict[str, str]]:
    """Call all functions at once. Return their answers, and why the others have none, both by name.

    The threads are daemons: one that waits for a dead disk cannot be interrupted, and must not keep the process alive.
    """
    answers: dict[str, Any] = {}
    problems: dict[str, str] = {}

    def probe(name: str) -> None:
        try:
            answers[name] = probes[name]()
        except (PlainkubeError, OSError, ValueError, LookupError) as error:
            problems[name] = shortened(str(error))

    threads = [threading.Thread(target=probe, args=(name,), daemon=True) for name in probes]
    deadline = time.monotonic() + seconds
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join(max(0, deadline - time.monotonic()))
    found = dict(answers)
    return found, {name: problems.get(name, f"no answer in {seconds:g} s") for name in probes if name not in found}


def _units() -> dict[str, dict[str, Any]]:
    """Return the state of each installed unit, and that of its process as a letter of ps."""
    printed = reading.run(["systemctl", "show", "--property=Id,LoadState,ActiveState,SubState,MainPID", *UNITS])
    units = {}
    for block in printed.strip().split("\n\n"):
        unit = dict(line.split("=", 1) for line in block.splitlines())
        if unit["LoadState"] != "not-found":
            pid = int(unit["MainPID"])
            process = processes.stat_of(pid)
            state = f"{unit['ActiveState']} ({unit['SubState']})"
            units[unit["Id"]] = {"state": state, "pid": pid, "process": process.state if process else ""}
    return units


def _problem(url: str) -> str:
    """Return why a health endpoint is not healthy, or nothing."""
    try:
        status, body = ask(url, ANSWER_SECONDS, Tls(CA))
    except (OSError, ValueError) as error:
        return shortened(str(error))
    return "" if status == 200 else " ".join([f"status {status}", *re.findall(r"\[-\][\w/-]+ failed", body)])


def _own_node(url: str) -> dict[str, Any]:
    """Return what the API answers to the kubelet's certificate: the status, 0 for none, and the Node's conditions."""
    try:
        status, body = ask(url, ANSWER_SECONDS, Tls(CA, CLIENT, CLIENT))
    except (OSError, ValueError):
        return {"status": 0}
    if status != 200:
        return {"status": status}
    node = json.loads(body)
    metadata = {"creationTimestamp": node["metadata"]["creationTimestamp"]}
    conditions = node["status"].get("conditions", [])
    return {"status": status, "node": {"metadata": metadata, "status": {"conditions": conditions}}}


def _runtime() -> dict[str, str]:
    """Return the messages of containerd's failed conditions. The rest of its answer has the settings of registries."""
    done = commands.run(["crictl", f"--timeout={ANSWER_SECONDS}s", "info"], 3 * ANSWER_SECONDS)
    if done.rc:
        reason = re.search("DeadlineExceeded|deadline exceeded|connection refused|no such file", done.stderr)
        return {"RuntimeReady": reason[0] if reason else f"exit code {done.rc}"}
    conditions = json.loads(done.stdout)["status"]["conditions"]
    return {
        one["type"]: shortened(one["message"])
        for one in conditions
        if one["type"].endswith("Ready") and not one["status"]
    }


def _disk(path: str) -> dict[str, Any]:
    found = os.statvfs(path)
    return {
        "path": path,
        "bytes": [found.f_bavail * found.f_frsize, found.f_blocks * found.f_frsize],
        "inodes": [found.f_favail, found.f_files],
    }


def _journal(*words: str) -> list[dict[str, Any]]:
    done = commands.run([*JOURNAL, *JOURNAL_LIMITS, *words], reading.COMMAND_SECONDS)
    # It also fails, but silently, if no line matches.
    if done.rc and done.stderr:
        raise reading.ReadError(f"journalctl: {done.stderr}")
    return [json.loads(line) for line in done.stdout.split("\n") if line.startswith("{")]


def _downtimes(now: float) -> list[node_journal.Span]:
    return node_journal.downtimes(_journal("_PID=1", *(f"UNIT={unit}" for unit in (*UNITS, node_journal.BOOT))), now)


def _logged() -> list[node_journal.Span]:
    sources = ["_SYSTEMD_UNIT=kubelet.service", "_SYSTEMD_UNIT=containerd.service", "+", "_TRANSPORT=kernel"]
    return node_journal.logged(_journal(f"--grep={'|'.join(node_journal.SIGNS.values())}", *sources))
