# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Planning a reset: an ordered list of steps that removes the cluster from a host. Pure functions on plain data.

Nothing is removed because of its name alone. Files are removed because they have our header, links because they point
into our store, users because our sysusers file created them, and a component's data, links and tables because its
program or unit on this host is ours. This evidence is removed last, so that an interrupted reset can be continued.
"""

from __future__ import annotations

import fnmatch
import posixpath
import re
import shlex
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field

from .._base.errors import PlainkubeError
from .._etcd.unit_file import ETCD_DATA
from .._host.iptables import plan_iptables
from .._host.unit_text import flag_value

STORE = "/opt/plainkube"
UNIT_DIRECTORY = "/etc/systemd/system"
UNIT_SUFFIXES = (".service", ".timer", ".socket", ".path", ".target", ".mount", ".slice")
SYSUSERS = "/etc/sysusers.d/plainkube.conf"
# Units of the distribution that earlier releases ran with our configuration.
CONFIGURED_UNITS = {
    "/etc/haproxy/haproxy.cfg": "haproxy.service",
    "/etc/keepalived/keepalived.conf": "keepalived.service",
}
BRIDGE = "cni0"
# kube-router's fixed names for its bridge, tunnels and routing table.
KUBE_ROUTER_BRIDGE = "kube-bridge"
KUBE_ROUTER_TUNNEL = re.compile(r"tun-[0-9a-f]{11}")
KUBE_ROUTER_TABLE = "77"
# The protocol number of the routes that kube-router has learned.
KUBE_ROUTER_PROTOCOL = "17"
# A directory that belongs to the file system itself.
LOST_AND_FOUND = "lost+found"

# The places that are searched for files with our header, including subdirectories.
HEADER_PLACES = (
    "/etc/cni/net.d",
    "/etc/containerd",
    "/etc/crictl.yaml",
    "/etc/etcd",
    "/etc/haproxy",
    "/etc/keepalived",
    "/etc/kubernetes",
    "/etc/modprobe.d",
    "/etc/modules-load.d",
    "/etc/needrestart/conf.d",
    "/etc/NetworkManager/conf.d",
    "/etc/plainkube",
    "/etc/security/limits.d",
    "/etc/sysctl.d",
    "/etc/systemd/coredump.conf.d",
    "/etc/systemd/logind.conf.d",
    "/etc/sysusers.d",
    "/etc/tmpfiles.d",
    UNIT_DIRECTORY,
    "/usr/local/lib/plainkube",
)
LINK_PLACES = ("/usr/local/bin", "/opt/cni/bin")
# Directories that are removed at the end if they are empty, innermost first.
PRUNED = (
    "/etc/containerd/certs.d/*",
    "/etc/containerd/certs.d",
    "/etc/containerd/conf.d",
    "/etc/containerd",
    "/etc/cni/net.d",
    "/etc/cni",
    "/etc/plainkube",
    "/opt/cni/bin",
    "/opt/cni",
    "/opt/containerd/bin",
    "/opt/containerd/lib",
    "/opt/containerd",
    "/run/netns",
    "/usr/local/lib/plainkube",
    "/usr/libexec/kubernetes/kubelet-plugins/volume/exec",
    "/usr/libexec/kubernetes/kubelet-plugins/volume",
    "/usr/libexec/kubernetes/kubelet-plugins",
    "/usr/libexec/kubernetes",
    "/var/lib/cni/networks",
    "/var/lib/cni/results",
    "/var/lib/cni",
)
# Components that connect pods to a bridge.
BRIDGING = {"node-routes", "flanneld"}
# Our own temporary files in the same places, and our temporary directories.
TEMPORARY = re.compile(r"\.plainkube-[a-z]+$")
TEMPORARY_DIRECTORIES = "/run/plainkube*"
POD_CGROUP = re.compile(r"^\d+:[^:]*:/kubepods(\.slice)?(/|$)", re.MULTILINE)
KUBE_ROUTER_SET = re.compile(r"(?:inet6:)?(?:KUBE-(?:SRC|DST)-[A-Z0-9]+|kube-router-[a-z-]+)")

# Name of a component's unit or program -> what it leaves on a host according to its record: kind -> names.
Cleanups = Mapping[str, Mapping[str, Sequence[str]]]

# Each of these needs the next one to shut down cleanly. systemd only orders units that stop at the same time.
STOPPED_LAST = ("kube-apiserver.service", "etcd.service")

# The stages in their order. Each is planned from what is left after the previous one.
STAGES = ("stop", "kill", "unmount", "network", "data", "files", "evidence", "users", "last")


class ResetError(PlainkubeError):
    """The host cannot be reset in its present state, or something could not be removed."""


@dataclass(frozen=True)
class UnitFact:
    """A unit with our unit file, or a unit of the distribution with our configuration."""

    name: str
    running: bool = False
    enabled: bool = False


@dataclass(frozen=True)
class DirectoryFact:
    """A path that a component leaves.

    real: its resolved path; keep: it is a mount point or a link; empty: it is empty and belongs to root.
    """

    real: str
    keep: bool = False
    empty: bool = False


@dataclass(frozen=True)
class Process:
    """A process with its parent, its executable, and its cgroups as in /proc/<pid>/cgroup."""

    pid: int
    parent: int
    program: str
    cgroups: str = ""


@dataclass(frozen=True)
class Facts:
    """The facts about a host that a reset needs."""

    units: Sequence[UnitFact] = ()
    header_files: Sequence[str] = ()
    temporary_files: Sequence[str] = ()
    links: Mapping[str, str] = field(default_factory=dict)
    store: bool = False
    folders: Mapping[str, DirectoryFact] = field(default_factory=dict)
    mounts: Sequence[str] = ()
    namespaces: Sequence[str] = ()
    processes: Sequence[Process] = ()
    pods: Mapping[str, str] = field(default_factory=dict)
    cgroups: Sequence[str] = ()
    interfaces: Mapping[str, str] = field(default_factory=dict)
    routes: Sequence[str] = ()
    tables: Sequence[tuple[str, str]] = ()
    iptables: Mapping[str, str] = field(default_factory=dict)
    learned_routes: Sequence[str] = ()
    ip_sets: Sequence[str] = ()
    rules: Sequence[str] = ()
    users: Mapping[str, str] = field(default_factory=dict)
    sysusers: str = ""
    bridge: str = BRIDGE
    etcd_data: str = ETCD_DATA
    leavings: Cleanups = field(default_factory=dict)

    def left(self, components: set[str], kind: str) -> list[str]:
        """Return what components leave on a host, of one kind: directories, tables, interfaces or mounts."""
        return [name for component in sorted(components) for name in self.leavings.get(component, {}).get(kind, ())]


@dataclass(frozen=True)
class Step:
    """One step of a reset. detail: a text to show, the ID of a pod, or the input of a command."""

    stage: str
    kind: str
    target: str
    detail: str = ""

    def __str__(self) -> str:
        shown = f" ({self.detail})" if self.detail and self.kind not in ("iptables", "pod") else ""
        return f"{WORDS[self.kind]} {self.target}{shown}".strip()


WORDS = {
    "stop": "running unit",
    "disable": "enabled unit",
    "pod": "pod",
    "kill": "process",
    "unmount": "mount",
    "namespace": "network namespace",
    "link": "network interface",
    "route": "route",
    "table": "nftables table",
    "iptables": "chains KUBE-* and CNI-* in",
    "set": "IP set",
    "rule": "routing rule",
    "cgroup": "cgroup",
    "remove": "",
    "empty": "contents of",
    "user": "user",
}


def bridge_name(unit_text: str) -> str:
    """Return the name of the pods' bridge from the text of the pod network's unit."""
    return flag_value(unit_text, "bridge") or BRIDGE


def pod_networks(text: str) -> list[str]:
    """Return the pod networks, one for each address family, from the text of flannel's configuration."""
    return re.findall(r'"(?:IPv6)?Network": *"([0-9a-fA-F:./]+)"', text)


def lasting_routes(text: str) -> list[str]:
    """Return the routes to other hosts in the output of ip, without those through an interface of flannel."""
    rows = [line.strip() for line in text.splitlines()]
    return [row for row in rows if " via " in row and not re.search(r" dev flannel[.-]", row)]


def sysusers_names(text: str) -> dict[str, str]:
    """Return the users of a sysusers.d file with their descriptions."""
    rows = [shlex.split(line, comments=True) for line in text.splitlines()]
    return {row[1]: row[3] for row in rows if len(row) > 3 and row[0].startswith("u")}


def components(facts: Facts) -> set[str]:
    """Return the components that we installed: their unit has our header, or their program is in our store."""
    units = {unit.name.rsplit(".", 1)[0] for unit in facts.units}
    earlier = {path for path in facts.header_files if path in facts.leavings}
    return units | earlier | {posixpath.basename(path) for path in facts.links}


def mount_points(mountinfo: str) -> list[str]:
    """Return all mount points in the text of /proc/self/mountinfo, in its order."""
    fields = [line.split() for line in mountinfo.splitlines()]
    return [
        re.sub(r"\\([0-7]{3})", lambda match: chr(int(match.group(1), 8)), row[4]) for row in fields if len(row) > 4
    ]


def is_below(path: str, directory: str) -> bool:
    return path.startswith(directory.rstrip("/") + "/")


def processes_to_kill(processes: Sequence[Process], ours: set[str]) -> list[Process]:
    """Return the processes of pods, those whose program is in our store, and all descendants of our shims."""
    to_remove = {
        process.pid
        for process in processes
        if is_below(process.program, STORE) or ("kubelet" in ours and POD_CGROUP.search(process.cgroups))
    }
    shims = {process.pid for process in processes if process.pid in to_remove and "containerd-shim" in process.program}
    grown = True
    while grown:
        children = {process.pid for process in processes if process.parent in shims} - shims
        grown = bool(children)
        shims |= children
    return [process for process in processes if process.pid in to_remove | shims]


def faults(facts: Facts) -> list[str]:
    """Return what the user has to remove first, such as file systems mounted inside directories to remove."""
    ours = components(facts)
    undone = set(mounts_to_undo(facts, ours))
    found = []
    if "etcd" in ours and facts.etcd_data.count("/") < 2:
        found.append(
            f"etcd.service has its data in {facts.etcd_data}, and top-level folders are never removed. "
            "Correct --data-dir in the unit, then run the reset again."
        )
    for path, directory in sorted(wanted_directories(facts, ours).items()):
        inside = [point for point in facts.mounts if is_below(point, directory.real) and point not in undone]
        if inside:
            found.append(
                f"{path} cannot be removed: {', '.join(inside)} is mounted inside it. "
                "Unmount it (its contents stay), then run the reset again."
            )
    return found


def mounts_to_undo(facts: Facts, ours: set[str]) -> list[str]:
    """Return the mount points that the kubelet and containerd created, innermost first."""
    parents = facts.left(ours, "mounts")
    parents += [facts.folders[parent].real for parent in parents if parent in facts.folders]
    return [
        point
        for point in reversed(list(facts.mounts))
        if any(is_below(point, parent) for parent in parents) or ("containerd" in ours and point in facts.namespaces)
    ]


def places(directories: Iterable[str], etcd_data: str) -> set[str]:
    """Return the paths or patterns that components leave, with the actual data directory of etcd."""
    return {
        etcd_data + path[len(ETCD_DATA) :] if path == ETCD_DATA or path.startswith(ETCD_DATA + ".") else path
        for path in directories
    }


def wanted_directories(facts: Facts, ours: set[str]) -> dict[str, DirectoryFact]:
    """Return the existing files and directories that have to be removed or emptied."""
    patterns = places(facts.left(ours, "folders"), facts.etcd_data)
    return {
        path: directory
        for path, directory in facts.folders.items()
        if any(fnmatch.fnmatchcase(path, pattern) for pattern in patterns)
    }


def make_plan(facts: Facts) -> list[Step]:
    """Return all steps in their order; empty if nothing on this host is ours."""
    ours = components(facts)
    steps = [
        *_stop(facts),
        *_kill(facts, ours),
        *(Step("unmount", "unmount", point) for point in mounts_to_undo(facts, ours)),
        *_network(facts, ours),
        *_data(facts, ours),
        *_files(facts),
        *_evidence(facts),
        *_users(facts),
        *_last(facts),
    ]
    return steps


def _stop(facts: Facts) -> Iterator[Step]:
    """Stop the kubelet and timers first, since they start things, then pods while containerd runs, then all others."""
    starters = [unit for unit in facts.units if unit.name == "kubelet.service" or not unit.name.endswith(".service")]
    for unit in starters:
        if unit.running:
            yield Step("stop", "stop", unit.name)
    for identity, title in sorted(facts.pods.items(), key=lambda pod: pod[1]):
        yield Step("stop", "pod", title, identity)
    others = [unit.name for unit in facts.units if unit.running and unit not in starters]
    for name in sorted(others, key=lambda name: (name in STOPPED_LAST and STOPPED_LAST.index(name) + 1, name)):
        yield Step("stop", "stop", name)
    for unit in facts.units:
        if unit.enabled:
            yield Step("stop", "disable", unit.name)


def _kill(facts: Facts, ours: set[str]) -> Iterator[Step]:
    """Kill the processes that do not end with their unit or pod."""
    running = "|".join(re.escape(unit.name) for unit in facts.units if unit.running)
    of_unit = re.compile(rf"/({running})(/|$)", re.MULTILINE)
    for process in processes_to_kill(facts.processes, ours):
        if (running and of_unit.search(process.cgroups)) or (facts.pods and POD_CGROUP.search(process.cgroups)):
            continue
        yield Step("kill", "kill", str(process.pid), process.program)


def _network(facts: Facts, ours: set[str]) -> Iterator[Step]:
    if "containerd" in ours:
        for path in facts.namespaces:
            yield Step("network", "namespace", path)
    bridges = [facts.bridge] if ours & BRIDGING else []
    if "kube-router" in ours:
        bridges.append(KUBE_ROUTER_BRIDGE)
    for bridge in bridges:
        for name, master in facts.interfaces.items():
            if master == bridge and name.startswith("veth"):
                yield Step("network", "link", name)
        if bridge in facts.interfaces:
            yield Step("network", "link", bridge)
    # Routes through a removed interface disappear with it.
    if ours & BRIDGING:
        for route in facts.routes:
            yield Step("network", "route", route)
    if "kube-router" in ours:
        for route in facts.learned_routes:
            yield Step("network", "route", route)
        for name in facts.interfaces:
            if KUBE_ROUTER_TUNNEL.fullmatch(name):
                yield Step("network", "link", name)
        for rule in facts.rules:
            yield Step("network", "rule", rule)
    for name in facts.left(ours, "interfaces"):
        if name in facts.interfaces:
            yield Step("network", "link", name)
    to_remove = set(facts.left(ours, "tables"))
    for family, name in facts.tables:
        if name in to_remove:
            yield Step("network", "table", f"{family} {name}")
    if "kubelet" not in ours:
        return
    for command, saved in facts.iptables.items():
        family = "ip6" if command.startswith("ip6") else "ip"
        whole, restore = plan_iptables(saved)
        # Tables of the legacy kernel interface cannot be deleted, and are harmless when empty.
        for name in whole:
            if (family, name) in facts.tables:
                yield Step("network", "table", f"{family} {name}", "of iptables, with no other rules")
        if restore:
            yield Step("network", "iptables", command, restore)
    # After the rules that use them.
    if "kube-router" in ours:
        for name in facts.ip_sets:
            if KUBE_ROUTER_SET.fullmatch(name):
                yield Step("network", "set", name)
    for path in facts.cgroups:
        yield Step("network", "cgroup", path)


def _data(facts: Facts, ours: set[str]) -> Iterator[Step]:
    wanted = wanted_directories(facts, ours)
    # These go last: if this reset is interrupted, the next one has to identify the cluster again.
    proving = {path for path in wanted for proof in facts.left({"identity"}, "files") if is_below(proof, path)}
    for path, directory in sorted(wanted.items(), key=lambda item: (item[0] in proving, item[0])):
        if directory.keep and not directory.empty:
            yield Step("data", "empty", path, "a mount point or link, which stays")
        elif not directory.keep:
            yield Step("data", "remove", path)


def _in_directories_to_go(path: str, facts: Facts) -> bool:
    return any(is_below(path, directory) for directory in wanted_directories(facts, components(facts)))


def _files(facts: Facts) -> Iterator[Step]:
    """Remove files with our header, except units and the sysusers file, and temporary files of killed runs."""
    for path in sorted({*facts.header_files, *facts.temporary_files}):
        if path != SYSUSERS and not is_unit_file(path) and not _in_directories_to_go(path, facts):
            yield Step("files", "remove", path)


def is_unit_file(path: str) -> bool:
    """Return whether this is a unit file. Drop-ins are not evidence that a component is ours."""
    return posixpath.dirname(path) == UNIT_DIRECTORY and path.endswith(UNIT_SUFFIXES)


def _evidence(facts: Facts) -> Iterator[Step]:
    for path, target in sorted(facts.links.items()):
        yield Step("evidence", "remove", path, f"link to {target}")
    for path in sorted(facts.header_files):
        if is_unit_file(path):
            yield Step("evidence", "remove", path)
    if facts.store:
        yield Step("evidence", "remove", STORE)


def _users(facts: Facts) -> Iterator[Step]:
    for name, description in sorted(sysusers_names(facts.sysusers).items()):
        # A user of the same name that we did not create has another description.
        if facts.users.get(name) == description:
            yield Step("users", "user", name)


def _last(facts: Facts) -> Iterator[Step]:
    """Remove the sysusers file last: it is the first file that an installation writes."""
    if SYSUSERS in facts.header_files:
        yield Step("last", "remove", SYSUSERS)


def make_diff(steps: Sequence[Step]) -> dict[str, str]:
    """Return a diff of everything that is removed."""
    return {
        "before_header": "on this host",
        "after_header": "after the reset",
        "before": "".join(f"{step}\n" for step in steps),
        "after": "",
    }
