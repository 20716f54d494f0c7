# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Reading the facts that decide whether a cluster can be installed on a host."""

from __future__ import annotations

import glob
import os
import re
import shutil
import socket
import tempfile
import threading
import time
from collections.abc import Iterable
from importlib import import_module
from pathlib import Path
from typing import Any

from .._artifacts import installed_artifacts
from .._artifacts.artifacts import ROOT
from .._base import commands
from .._base.text_files import is_ours, our_text, text_of
from .._changes import optional_components
from .._contract import networks
from .._etcd.unit_file import ETCD_DATA
from .._etcd_members import member_condition
from .._etcd_restore.member_data import etcd_data, stopped_by_restore
from .._host import distribution_habits, firewall, identity, netlink, sshd_config, sysctls
from .._host import facts as host_facts
from .._host.installed_versions import api_server_argument, version_behind, versions
from .._host.listening import listeners
from .._host.operating_system import control_groups, kernel_module_states, system_facts
from .._kubernetes.own_server import ask_api
from .._packages import package_database
from .._packages.availability import not_offered
from .._packages.minimum_versions import too_old
from .._record import record_io
from . import trial_io

RESOLVE_SECONDS = 5.0
# The typical size of a write to etcd's write-ahead log.
FSYNC_BYTES = 2300
FSYNC_WRITES = 200
FSYNC_SECONDS = 3.0
# Every host gets it first.
UNDO_UNIT = "/etc/systemd/system/plainkube-undo.service"


def nearest_existing(path: str) -> Path:
    """Return the path, or its nearest existing parent directory, which is on the same file system."""
    here = Path(path)
    while not here.exists():
        here = here.parent
    return here


def with_etcd_data(minimums: dict[str, int], data_dir: str) -> dict[str, int]:
    """Return the minimums with that of etcd's default directory for its actual one, unless that has its own."""
    others = {path: mib for path, mib in minimums.items() if path != ETCD_DATA}
    return {data_dir: minimums[ETCD_DATA], **others} if ETCD_DATA in minimums else others


def directory_facts(minimum_disk_mib: dict[str, int]) -> list[dict[str, Any]]:
    facts = []
    for path, minimum in sorted(minimum_disk_mib.items()):
        here = nearest_existing(path)
        space = os.statvfs(here)
        facts.append(
            {
                "path": path,
                "minimum_mib": int(minimum),
                "filled": here == Path(path) and any(here.iterdir()),
                "device": here.stat().st_dev,
                "free_mib": space.f_bavail * space.f_frsize // 2**20,
                "inodes": space.f_files,
                "free_inodes": space.f_favail,
            }
        )
    return facts


def unusable_mounts(host: dict[str, Any]) -> list[dict[str, str]]:
    """Return the directories that are read-only, or noexec although they get programs. Those for data may be noexec."""
    node = host["control_plane"] or host["worker"]
    programs = ["/usr/local/lib/plainkube", *([ROOT] if node or host["etcd"] else [])]
    written = ["/etc", "/var/lib/plainkube", *programs]
    written += ["/usr/local/bin"] if node or host["etcd"] else []
    written += [host["etcd_data_dir"]] if host["etcd"] else []
    written += ["/opt/cni/bin", "/var/lib/containerd", "/var/lib/kubelet", "/var/log"] if node else []
    found = []
    for option, flag, paths in (("ro", os.ST_RDONLY, written), ("noexec", os.ST_NOEXEC, programs)):
        for path in paths:
            here = nearest_existing(path).resolve()
            if os.statvfs(here).f_flag & flag:
                found.append({"path": path, "option": option, "mount": mount_of(here)})
    return found


def mount_of(path: Path) -> str:
    """Return the mount point of a resolved path. Unlike os.path.ismount, this also finds bind mounts."""
    points = {line.split()[1].replace("\\040", " ") for line in text_of("/proc/self/mounts").splitlines()}
    return next((str(directory) for directory in (path, *path.parents) if str(directory) in points), "/")


def with_owner(listener: dict[str, Any]) -> dict[str, Any]:
    """Return a listener with its service, and whether that is one of the cluster's."""
    unit = host_facts.service_of(text_of(f"/proc/{listener['pid']}/cgroup"))
    files = [f"/etc/systemd/system/{unit}", host_facts.CONFIGURED_UNITS.get(unit, "")]
    return {**listener, "unit": unit, "ours": any(is_ours(Path(path)) for path in files)}


def owned_listeners(ports: set[int]) -> list[dict[str, Any]]:
    """Return the listeners with their owners, without those whose process has ended in the meantime."""
    found = [with_owner(listener) for listener in listeners(ports)]
    return [one for one in found if not one["process"] or os.path.exists(f"/proc/{one['pid']}/exe")]  # noqa: PTH110 - never raises


def package_of(path: str) -> str:
    """Return the package that has installed a file, or an empty string."""
    # dpkg knows files below /usr/lib by the name that their package uses, which can be /lib.
    for command in (
        ["dpkg-query", "--search", path, path.removeprefix("/usr")],
        ["rpm", "--query", "--queryformat=%{NAME}: ", "--file", path],
    ):
        named = re.search(r"(?m)^([\w.+-]+)(:\w+)?: ", commands.printed_by(command))
        if named:
            return named[1]
    return ""


def package_facts(programs: Iterable[str]) -> dict[str, Any]:
    search_path = commands.search_path()
    manager = next((name for name in ("apt-get", "dnf") if shutil.which(name, path=search_path)), "")
    missing = [program for program in programs if not shutil.which(program, path=search_path)]
    sources: dict[str, Any] = {"names": {}, "local": False}
    if missing:
        apt, dnf = "/etc/apt/sources.list /etc/apt/sources.list.d/*", "/etc/yum.repos.d/*.repo"
        names, local = host_facts.source_locations(texts_of(apt if manager == "apt-get" else dnf))
        # With a proxy, only the proxy's name has to resolve.
        proxies, _local = host_facts.source_locations(
            texts_of("/etc/apt/apt.conf /etc/apt/apt.conf.d/* /etc/dnf/dnf.conf")
        )
        sources = {"names": resolved(proxies if proxies and names else names), "local": local}
    return {"package_manager": manager, "missing_programs": missing, "package_sources": sources}


def texts_of(patterns: str) -> list[str]:
    return [text_of(path) for pattern in patterns.split() for path in sorted(glob.glob(pattern))]  # noqa: PTH207 - absolute


def resolved(names: Iterable[str]) -> dict[str, bool]:
    """Return for each name whether it resolves in time. All are resolved in parallel."""
    answers = dict.fromkeys(names, False)

    def ask(name: str) -> None:
        try:
            answers[name] = bool(socket.getaddrinfo(name, None))
        except OSError:
            answers[name] = False

    threads = [threading.Thread(target=ask, args=(name,), daemon=True) for name in answers]
    deadline = time.monotonic() + RESOLVE_SECONDS
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join(max(0.0, deadline - time.monotonic()))
    return dict(answers)


def fsync_p99_milliseconds(path: str) -> float | None:
    """Return the duration of a synchronous write in a directory, or None if it is not writable."""
    durations: list[float] = []
    block = os.urandom(FSYNC_BYTES)
    try:
        with tempfile.TemporaryFile(dir=nearest_existing(path)) as stream:
            end = time.monotonic() + FSYNC_SECONDS
            while len(durations) < FSYNC_WRITES and time.monotonic() < end:
                os.write(stream.fileno(), block)
                start = time.monotonic()
                os.fdatasync(stream.fileno())
                durations.append(time.monotonic() - start)
    except OSError:
        return None
    return round(host_facts.percentile_99(durations) * 1000, 2)


def remnants(own_units: Iterable[str]) -> list[dict[str, str]]:
    """Return the paths that other installers have left, with their names."""
    found = []
    for pattern, installer in host_facts.REMNANTS:
        found += [{"path": path, "of": installer} for path in glob.glob(pattern) if not is_ours(Path(path))]  # noqa: PTH207
    for unit in own_units:
        # /lib is often a link to /usr/lib: report the file only once.
        places = {
            str(Path(directory, unit).resolve())
            for directory in host_facts.UNIT_DIRECTORIES
            if Path(directory, unit).exists()
        }
        strangers = [path for path in sorted(places) if not is_ours(Path(path))]
        found += [{"path": path, "of": "another installer", "package": package_of(path)} for path in strangers]
    return found


def foreign_networks() -> list[str]:
    """Return the names of pod network configurations that are not ours."""
    return sorted(
        path.name for path in Path(host_facts.NETWORK_DIRECTORY).glob("*.conf*") if path.name != host_facts.OWN_NETWORK
    )


def present_network(foreign: list[str]) -> dict[str, str]:
    units = {unit: our_text(f"/etc/systemd/system/{unit}") for unit, _word in networks.UNITS.values()}
    return host_facts.present_network(
        {unit: text for unit, text in units.items() if text},
        our_text(host_facts.FLANNEL_CONFIGURATION),
        our_text("/etc/kubernetes/kube-proxy.yml") or our_text("/etc/systemd/system/pod-routes.service"),
        our_text("/etc/systemd/system/kube-controller-manager.service"),
        foreign,
    )


def components_in_api(paths: dict[str, str]) -> dict[str, dict[str, Any]]:
    """Return the components whose object this host's API server has. Without an answer, nothing is removed."""
    try:
        return {name: {"files": [], "runs": True} for name, path in paths.items() if ask_api(path)[0] == 200}
    except (OSError, ValueError):
        return {}


def inspect(order: dict[str, Any], check_mode: bool) -> dict[str, Any]:
    """Return the facts of this host. order: the task's arguments, and what the records say to look for."""
    began = time.time()
    # After a killed run, the receiver of its network trial still has the ports.
    trial_io.finish()
    host = order["host"]
    data = etcd_data(host["etcd_data_dir"] if host["etcd"] else "")
    asked = host["resolv_conf"]
    resolver = host_facts.resolver_file(asked, text_of(asked), text_of(host_facts.RESOLVED_FILE))
    servers = host["dns_servers"] or host_facts.name_servers(text_of(resolver))
    foreign = foreign_networks()
    network = present_network(foreign)
    link = netlink.link_of(host["address"])
    own_member = f"https://127.0.0.1:{order['etcd_ports']['client']}"
    cluster = record_io.shown(own_member if host["etcd"] else "", host["control_plane"])
    measure = host["etcd"] and not check_mode and not (data["database"] or data["version_2"] or data["proxy"])
    facts = {
        **system_facts(),
        **control_groups(),
        "_is_root": os.geteuid() == 0,
        **package_facts(host["programs"]),
        "kernel_modules": kernel_module_states(host["kernel_modules"]),
        "folders": directory_facts(with_etcd_data(host["minimum_disk_mib"], host["etcd_data_dir"])),
        "listeners": owned_listeners({port["port"] for port in host["ports"]}),
        "mounts": unusable_mounts(host),
        "sysctls": {"overridden": sysctls.contradictions(host["sysctls"]), "locked": sysctls.locked(host["sysctls"])},
        "foreign_files": [path for path in host_facts.SHARED_PATHS if text_of(path) and not is_ours(Path(path))],
        "routing": netlink.routing(host, has_pods="pod_cidr" in network),
        "resolver_file": resolver,
        "name_servers": servers,
        "_pod_name_servers": host["dns_servers"]
        or host_facts.servers_for_pods(servers, host["node_dns_address"], bool(host["network"]["pod_cidr_ipv6"])),
        "node_dns_is_ours": is_ours(Path(host_facts.CACHE_UNIT)),
        **versions(host["control_plane"]),
        "etcd_data": data,
        "etcd_peers": member_condition.connected_members(order["etcd_ports"]["peer"], own_member)
        if host["etcd"]
        else [],
        "_etcd_status": member_condition.status(own_member) if host["etcd"] else {},
        "cluster_nodes": {name: "control_plane" in node["roles"] for name, node in cluster["nodes"].items()},
        "_cluster": cluster,
        "stopped_by_restore": host["control_plane"] and stopped_by_restore(host["etcd_data_dir"]),
        "remnants": remnants(order["own_units"]),
        # If the kubelet is ours, the user has added them on purpose.
        "foreign_networks": [] if is_ours(Path("/etc/systemd/system/kubelet.service")) else foreign,
        "network": network,
        "firewall_flushed_by": firewall.flushed_by(firewall.shown_unit(), text_of),
        "identity": identity.of_this_host(order["authority_files"]),
        "link": {"name": link[0], "mtu": link[1]} if link else {},
        "fsync_p99_milliseconds": fsync_p99_milliseconds(host["etcd_data_dir"]) if measure else None,
    }
    facts["_old_packages"] = too_old(order["packages"], order.get("oldest", {}))
    facts |= of_components({**facts, "asked": host}, order.get("hooks", ()))
    known = _for_later_roles(facts, order)
    absent = set(package_database.names_for(known["os_family"], order["packages"])) - set(known["installed_packages"])
    facts["_not_offered"] = not_offered(facts["family"], sorted(absent), check_mode)
    # The action plugin compares them with the catalogue.
    artifacts = installed_artifacts.inspect(ROOT, order["artifacts"])
    return {"facts": facts, "inspected": known, "artifacts": artifacts, "began": began, "ended": time.time()}


def of_components(facts: dict[str, Any], hooks: Iterable[Any]) -> dict[str, Any]:
    """Return the further facts that records ask for. hooks: the module, the name and the arguments of each function."""
    found: dict[str, Any] = {}
    for module, name, arguments in hooks:
        found |= getattr(import_module(module), name)(facts, **arguments)
    return found


def _for_later_roles(facts: dict[str, Any], order: dict[str, Any]) -> dict[str, Any]:
    """Return what later roles need, so that they do not have to gather facts."""
    host = order["host"]
    family = package_database.FAMILIES.get(facts["family"], facts["family"])
    return {
        "hostname": facts["hostname"],
        "os_family": family,
        "memtotal_mb": facts["memory_mib"],
        "etcd_installed_version": version_behind("/usr/local/bin/etcd"),
        "etcd_has_data": facts["etcd_data"]["log"],
        "etcd_peer_url": facts["etcd_data"]["peer_url"],
        "etcd_certificate_expired": facts["etcd_data"]["log"] and member_condition.has_expired_certificate(),
        "_etcd_authority_expired": facts["etcd_data"]["log"] and member_condition.has_expired_authority(),
        "etcd_is_full": facts["etcd_data"]["log"] and member_condition.is_full(order["etcd_ports"]["metrics"]),
        "etcd_inspected_folder": host["etcd_data_dir"] if host["etcd"] else "",
        "resolver_file": facts["resolver_file"],
        "name_servers": facts["name_servers"],
        "_pod_name_servers": facts["_pod_name_servers"],
        "_interface": facts["link"].get("name", ""),
        "_ssh_ports": sshd_config.ports(),
        "_habits": distribution_habits.habits(),
        "_is_new_node": (host["control_plane"] or host["worker"])
        and not (facts["versions"]["containerd"] or facts["kubernetes_version"]),
        "_is_new": not (facts["kubernetes_version"] or facts["etcd_data"]["own_unit"] or is_ours(Path(UNDO_UNIT))),
        "_components": {
            **optional_components.find(order["traces"]),
            **(components_in_api(order["found_at"]) if facts["cluster_nodes"] else {}),
        },
        "client_authorities": api_server_argument("client-ca-file") if host["control_plane"] else "",
        "installed_packages": package_database.installed(
            facts["family"], package_database.names_for(family, order["packages"])
        ),
        "existing_users": [line.partition(":")[0] for line in text_of("/etc/passwd").splitlines()],
    }
