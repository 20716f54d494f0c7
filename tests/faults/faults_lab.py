# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A lab for fault injection: controls its nodes, runs site.yml against them and observes their units."""

from __future__ import annotations

import base64
import itertools
import json
import os
import re
import shlex
import shutil
import signal
import subprocess
import sys
import time
from collections.abc import Callable, Iterable, Iterator, Mapping
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import pytest
import yaml
from kubernetes import client, config
from plainkube_lab import machines, podman
from plainkube_lab.access import lab_folder, ssh_command
from plainkube_lab.cli import read_inventory
from plainkube_lab.model import Node

CHECKOUT = Path(__file__).resolve().parents[2]
FOLDER = Path(__file__).resolve().parent
# Every long-running process of a cluster's host.
UNITS = [
    "etcd.service",
    "plainkube-etcd-proxy.service",
    "kube-apiserver.service",
    "kube-controller-manager.service",
    "kube-scheduler.service",
    "containerd.service",
    "plainkube-api-proxy.service",
    "kubelet.service",
    "kube-proxy.service",
    "kube-router.service",
    "node-routes.service",
]
KUBERNETES = ["kube-apiserver", "kube-controller-manager", "kube-scheduler", "kubectl", "kubelet", "kube-proxy"]
# Also run the cases with the marker long.
ALL = os.environ.get("FAULTS") == "all"
# Timeout in seconds for a run of site.yml, long enough for a busy machine.
RUN_AT_MOST = 3600
# Base64 prefixes of PEM private keys.
ENCODED_KEYS = [
    base64.b64encode(f"-----BEGIN {kind}PRIVATE KE".encode()).decode().rstrip("=")[:-1] for kind in ("", "EC ", "RSA ")
]
LOST_LEASE = re.compile(r"failed to renew lease.*deadline exceeded", re.IGNORECASE)
RECAP = re.compile(r"^(\S+)\s+: ok=\d+\s+changed=(\d+)", re.MULTILINE)
# The labs that this process has created and not destroyed yet, by name.
CREATED: dict[str, Lab] = {}
# A converged host only enters this task if a check has warned, or has needed a second attempt on a busy machine.
SECOND_CHECK = "Check every component of the host"
# Ansible runs these itself, without a process for the host.
WITHOUT_PROCESS = ("Leave out a host that is prepared", "Leave out a host without etcd")
# Deletion protection stops a run that lacks an input of the run before it. One run with the default gives the input up.
NO_FLAGS: dict[str, Any] = {"control_plane_apiserver_extra_arguments": {}}


@dataclass(frozen=True)
class Run:
    """A finished run of site.yml. changed: the hosts that its recap reports as changed."""

    code: int
    output: str
    seconds: float
    changed: set[str]

    @property
    def changed_themselves(self) -> set[str]:
        """Return the hosts that changed. Unlike the recap, this ignores tasks delegated to the controller."""
        return set(re.findall(r"^changed: \[(\S+)\]", self.output, re.MULTILINE))

    def entered_tasks(self, host: str) -> list[str]:
        """Return the names of the tasks that a host has run or skipped, without their roles."""
        tasks = [task for task in self.output.split("\nTASK [")[1:] if f": [{host}]" in task]
        return [task.partition("]")[0].rpartition(" : ")[2] for task in tasks]

    def changed_tasks(self, host: str) -> list[str]:
        """Return the names of the tasks that report a change for a host."""
        tasks = self.output.split("\nTASK [")[1:]
        return [task.partition("]")[0] for task in tasks if f"\nchanged: [{host}]" in task]


@dataclass(frozen=True)
class Process:
    """A unit's main process. Times are the host's wall-clock timestamps to the microsecond; 0 means never.

    stopped: when the previous process was told to stop; ready: when this one became active.
    """

    pid: int
    stopped: int
    ready: int


def restarted(
    before: Mapping[tuple[str, str], Process], after: Mapping[tuple[str, str], Process]
) -> set[tuple[str, str]]:
    """Return the host and unit of every process whose PID changed."""
    return {key for key, process in after.items() if process.pid != before[key].pid}


def at_once(processes: Iterable[Process]) -> list[tuple[Process, Process]]:
    """Return overlapping restarts of one unit: pairs in which the second stopped before the first was ready again."""
    turns = sorted(processes, key=lambda process: process.stopped)
    return [(first, second) for first, second in itertools.pairwise(turns) if first.ready > second.stopped]


class Lab:
    """The nodes of one inventory, and the cluster on them."""

    def __init__(self, inventory: Path) -> None:
        self.inventory = inventory
        self.description = read_inventory(inventory)
        self.nodes: dict[str, Node] = {node.name: node for node in self.description.nodes}
        listing = self._ansible("ansible-inventory", "--list").stdout
        self.groups: dict[str, Any] = json.loads(listing)

    def members(self, group: str) -> list[str]:
        """Return the names of a group's hosts, in order."""
        entry = self.groups[group]
        hosts = set(entry.get("hosts", []))
        return sorted(hosts.union(*(self.members(child) for child in entry.get("children", []))))

    @property
    def worker(self) -> str:
        """Return a worker outside the control plane, or the last host if there is none."""
        return (
            [host for host in self.members("workers") if host not in self.members("control_plane")] or [*self.nodes]
        )[-1]

    def lab(self, verb: str, *words: str) -> None:
        """Run extensions/lab/lab.py."""
        if verb == "create":
            # A creation that fails may have started some hosts.
            CREATED[self.description.name] = self
        command = [
            sys.executable,
            str(CHECKOUT / "extensions/lab/lab.py"),
            verb,
            "--inventory",
            str(self.inventory),
            *words,
        ]
        done = subprocess.run(command, capture_output=True, text=True, timeout=RUN_AT_MOST, check=False)
        assert done.returncode == 0, done.stdout + done.stderr
        if verb == "destroy":
            CREATED.pop(self.description.name, None)

    def renew(self) -> None:
        """Recreate all hosts from scratch."""
        self.lab("destroy")
        self.lab("create")

    # site.yml

    def site_command(
        self, *words: str, extra: Mapping[str, Any] | None = None, playbook: str = "site.yml"
    ) -> list[str]:
        """Return the ansible-playbook command line, with optional extra variables."""
        variables = ["--extra-vars", json.dumps(extra)] if extra else []
        return [program("ansible-playbook"), "-i", str(self.inventory), *variables, *words, str(CHECKOUT / playbook)]

    def site(self, *words: str, extra: Mapping[str, Any] | None = None, playbook: str = "site.yml") -> Run:
        """Run site.yml or another playbook and return the result, even if it fails."""
        return run_command(self.site_command(*words, extra=extra, playbook=playbook), CHECKOUT, environment())

    def converge(self, *words: str, extra: Mapping[str, Any] | None = None, playbook: str = "site.yml") -> Run:
        """Run site.yml or another playbook and assert that it succeeds."""
        run = self.site(*words, extra=extra, playbook=playbook)
        assert run.code == 0, run.output[-6000:]
        return run

    def _ansible(self, name: str, *words: str) -> subprocess.CompletedProcess[str]:
        command = [program(name), "-i", str(self.inventory), *words]
        return subprocess.run(command, cwd=CHECKOUT, env=environment(), capture_output=True, text=True, check=True)

    # hosts

    def ssh(self, host: str, command: str, text: str = "", fatal: bool = True, timeout: float = 120) -> str:
        """Return what a shell command on a host prints; text goes to its standard input."""
        done = subprocess.run(
            ssh_command(self.nodes[host], command),
            input=text,
            capture_output=True,
            text=True,
            timeout=timeout,
            check=False,
        )
        assert not fatal or done.returncode == 0, f"{host}: {command}: {done.stdout}{done.stderr}"
        return done.stdout

    def send(self, host: str, data: bytes, path: str) -> None:
        """Write a file on a host."""
        command = ssh_command(self.nodes[host], f"cat > {shlex.quote(path)}")
        subprocess.run(command, input=data, check=True, capture_output=True, timeout=120)

    def each(self, hosts: list[str], command: str, **options: Any) -> dict[str, str]:
        """Run a command on these hosts in parallel and return each host's output."""
        with ThreadPoolExecutor(len(hosts)) as pool:
            return dict(zip(hosts, pool.map(lambda host: self.ssh(host, command, **options), hosts), strict=True))

    def processes(self, hosts: list[str] | None = None) -> dict[tuple[str, str], Process]:
        """Return the process of each unit of each host."""
        properties = "Id,MainPID,ActiveExitTimestamp,ActiveEnterTimestamp"
        command = f"systemctl show --timestamp=us+utc -p {properties} {' '.join(UNITS)}"
        found = {}
        for host, output in self.each(hosts or [*self.nodes], command).items():
            for block in output.strip().split("\n\n"):
                values = dict(line.split("=", 1) for line in block.splitlines())
                if int(values["MainPID"]):
                    times = [microseconds(values[name]) for name in ("ActiveExitTimestamp", "ActiveEnterTimestamp")]
                    found[host, values["Id"]] = Process(int(values["MainPID"]), *times)
        return found

    def former_leaders(self, processes: Mapping[tuple[str, str], Process]) -> set[tuple[str, str]]:
        """Return the host and unit of those processes that have ended because they could not renew their lease.

        The active controller manager and scheduler do that if their API server takes more than 10 s to restart.
        """
        return {
            (host, unit)
            for (host, unit), process in processes.items()
            if unit in ("kube-controller-manager.service", "kube-scheduler.service")
            and LOST_LEASE.search(self.ssh(host, f"journalctl --quiet --lines=100 _PID={process.pid}"))
        }

    def stop_node(self, host: str) -> None:
        """Shut down a host gracefully."""
        podman.podman("stop", self.nodes[host].container)

    def cut_power(self, host: str) -> None:
        """Kill a host to simulate a power failure."""
        node = self.nodes[host]
        if node.kind == "container":
            podman.podman("kill", node.container)
        else:
            os.kill(machines.running_pid(machines.machine_folder(node)), signal.SIGKILL)
            machines.wait_until_stopped(node, 30)

    def start_node(self, host: str) -> None:
        """Start a host without waiting for it to boot."""
        podman.podman("start", self.nodes[host].container)

    @contextmanager
    def asking(
        self, host: str, kind: str, target: str, tries: int = 2, patience: float = 10
    ) -> Iterator[Callable[[], dict[str, Any]]]:
        """Probe a target from a host (see ask.py). Yield a function that stops the probes and returns the results."""
        words = [(FOLDER / "ask.py").read_text(), kind, target, str(tries), str(patience), str(RUN_AT_MOST)]
        process = subprocess.Popen(
            ssh_command(self.nodes[host], "python3 -c " + shlex.join(words)),
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            stderr=subprocess.PIPE,
            text=True,
        )

        def findings() -> dict[str, Any]:
            # The script exits when its standard input closes.
            output, errors = process.communicate(timeout=60)
            assert process.returncode == 0, errors
            found: dict[str, Any] = json.loads(output)
            print(f"{host} asked {kind} {target}: {found}")
            return found

        try:
            yield findings
        finally:
            if process.poll() is None:
                process.kill()
                process.wait()


def run_command(command: list[str], folder: Path, variables: Mapping[str, str]) -> Run:
    """Run ansible-playbook in a folder with exactly these environment variables, and return the result."""
    begin = time.monotonic()
    done = subprocess.run(
        command,
        cwd=folder,
        env=variables,
        stdin=subprocess.DEVNULL,
        capture_output=True,
        text=True,
        timeout=RUN_AT_MOST,
        check=False,
    )
    output = done.stdout + done.stderr
    changed = {match[1] for match in RECAP.finditer(output) if match[2] != "0"}
    return Run(done.returncode, output, time.monotonic() - begin, changed)


def printed_keys(run: Run) -> list[str]:
    """Return the headers of private keys in a run's output, also in base64, in which files are transferred."""
    return [word for word in ("PRIVATE KEY-", *ENCODED_KEYS) if word in run.output]


def api_at(lab: Lab, host: str) -> client.CoreV1Api:
    """Return an admin client for the API server on the given host."""
    settings = client.Configuration()
    kubeconfig = lab_folder(lab.description.name) / "state" / "admin.conf"
    config.load_kube_config(str(kubeconfig), client_configuration=settings)
    settings.host = f"https://{lab.nodes[host].address}:6443"
    return client.CoreV1Api(client.ApiClient(settings))


def is_ready(api: client.CoreV1Api, name: str) -> bool:
    """Return whether a node is Ready."""
    try:
        conditions = api.read_node(name).status.conditions
    except client.ApiException as error:
        if error.status == 404:
            return False
        raise
    return any(condition.type == "Ready" and condition.status == "True" for condition in conditions)


def containers(lab: Lab) -> set[str]:
    """Return the IDs of all running containers, except those of the smoke test, which follows each upgrade."""
    return {
        container["id"]
        for output in lab.each([*lab.nodes], "crictl ps --output json").values()
        for container in json.loads(output)["containers"]
        if not container["labels"]["io.kubernetes.pod.namespace"].startswith("plainkube-verify")
    }


def installed(lab: Lab) -> set[str]:
    """Return the kubelet versions installed on the nodes."""
    return {link.split("/")[-2] for link in lab.each([*lab.nodes], "readlink /usr/local/bin/kubelet").values()}


def fill_mirror(*artifacts: str) -> None:
    """Download or build artifacts, each given as NAME or NAME=VERSION, unless the mirror has them."""
    if only := [f"--only={artifact}" for artifact in artifacts]:
        subprocess.run([sys.executable, "tools/artifacts", "fill", *only], cwd=CHECKOUT, check=True)


def fetch_kubernetes(version: str) -> None:
    """Download or build a release of Kubernetes and the components that go with it, unless the mirror has them."""
    subprocess.run([sys.executable, "tools/artifacts", "fill", f"--kubernetes={version}"], cwd=CHECKOUT, check=True)


def overlay(lab: Lab, folder: Path, hosts: dict[str, dict[str, str]]) -> Lab:
    """Return the lab with more variables or more workers."""
    shutil.copytree(lab.inventory, folder / "inventory")
    addition = {"all": {"children": {"workers": {"hosts": hosts}}}}
    (folder / "inventory" / "overlay.yml").write_text(yaml.safe_dump(addition))
    return Lab(folder / "inventory")


def program(name: str) -> str:
    """Return the path of a program in the tests' virtual environment."""
    return str(Path(sys.executable).parent / name)


def environment() -> dict[str, str]:
    """Return the current environment with this checkout's ansible.cfg and colours disabled."""
    return {
        **os.environ,
        "ANSIBLE_NOCOLOR": "1",
        "ANSIBLE_FORCE_COLOR": "0",
        "ANSIBLE_CONFIG": str(CHECKOUT / "ansible.cfg"),
    }


def microseconds(timestamp: str) -> int:
    """Convert a timestamp from systemctl --timestamp=us+utc to a sortable number."""
    return int(re.sub(r"\D", "", timestamp.partition(" ")[2]) or 0)


def wait_for(what: str, condition: Callable[[], bool], seconds: float, pause: float = 1) -> float:
    """Poll until the condition is true, and return the elapsed seconds."""
    begin = time.monotonic()
    while not condition():
        assert time.monotonic() - begin < seconds, f"not within {seconds:.0f} s: {what}"
        time.sleep(pause)
    return time.monotonic() - begin


def handover() -> list[str]:
    """Return whether make faults lets this file "take" the lab of the one before it, and "leave" it to the next."""
    return os.environ.get("LAB_HANDOVER", "").split()


def take_over(lab: Lab, kept: bool) -> None:
    """Start the lab. Its hosts are new, unless it was kept on purpose or the previous file has handed it on."""
    if kept or "take" in handover():
        lab.lab("create")
    else:
        # A killed run leaves its lab in the middle of a fault.
        lab.renew()


def hand_on(lab: Lab, session: pytest.Session) -> bool:
    """Leave the lab to the next file if that shares it and nothing has failed. Return whether it was left."""
    # While pytest cleans up after an interruption, its exit status is already set.
    if "leave" not in handover() or session.testsfailed or session.exitstatus:
        return False
    del CREATED[lab.description.name]
    return True
