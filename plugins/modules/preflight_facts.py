#!/usr/bin/python
# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: preflight_facts
short_description: Read the facts that decide whether a cluster can be installed on a host
version_added: 0.1.0
author: Plainkube contributors (@plainkube)
description:
  - Reads everything in one round trip and changes nothing. M(plainkube.cluster.preflight) evaluates the result.
  - Measures the offset between the clocks of the host and the controller, like NTP.
  - On a future etcd host without data, writes to a temporary file for at most 3 seconds to measure the duration of
    synchronous writes. Not in check mode.
options:
  host:
    description: The roles of the host in the cluster, and its requirements.
    type: dict
    required: true
    suboptions:
      etcd:
        description: Whether it is an etcd member.
        type: bool
        required: true
      control_plane:
        description: Whether it is a control-plane host.
        type: bool
        required: true
      worker:
        description: Whether it is a worker.
        type: bool
        required: true
      address:
        description: The address by which other hosts reach it.
        type: str
        required: true
      address_ipv6:
        description: The IPv6 address by which other hosts reach it, empty if there is none.
        type: str
        default: ""
      ports:
        description: The ports on which the cluster's programs will listen.
        type: list
        elements: dict
        default: []
        suboptions:
          port:
            description: TCP port.
            type: int
            required: true
          address:
            description: Address, or V(0.0.0.0) for all addresses.
            type: str
            required: true
          process:
            description: Name of the program that will use the port, and may already do so.
            type: str
            required: true
      etcd_members:
        description: The addresses of all etcd hosts in the inventory. If empty, missing members are not detected.
        type: list
        elements: str
        default: []
      etcd_data_dir:
        description: Data folder of the etcd member.
        type: str
        default: /var/lib/etcd
      network:
        description: The pod network of the cluster.
        type: dict
        required: true
        suboptions:
          kind:
            description: Its name, as in C(plainkube_network).
            type: str
            required: true
          backend:
            description: Backend of flannel, as in C(plainkube_network_backend).
            type: str
            required: true
          pod_cidr:
            description: The network of all pods.
            type: str
            required: true
          pod_cidr_ipv6:
            description: The IPv6 network of all pods, empty if pods have no IPv6 addresses.
            type: str
            default: ""
          node_cidr_size:
            description: Prefix length of each node's part of this network.
            type: int
            required: true
          node_cidr_size_ipv6:
            description: Prefix length of each node's part of the IPv6 network.
            type: int
            default: 0
          overhead:
            description: Bytes that it adds to a packet between hosts.
            type: int
            required: true
          mtu:
            description: Requested MTU of pods, or V(0) to derive it from the host's interface.
            type: int
            required: true
      kernel_modules:
        description: Kernel modules that a node needs.
        type: list
        elements: str
        default: []
      programs:
        description: Programs of the distribution. If all are installed, package sources are not checked.
        type: list
        elements: str
        default: []
      resolv_conf:
        description:
          - The host's resolver file. If it lists only the stub of systemd-resolved, the file with the upstream servers
            is used instead.
        type: str
        default: /etc/resolv.conf
      dns_servers:
        description: Name servers to use instead of those in the host's resolver file.
        type: list
        elements: str
        default: []
      node_dns_address:
        description: Address of the node-local DNS cache, empty if there is none.
        type: str
        default: ""
      dns_service_ip:
        description: Address of cluster DNS.
        type: str
        default: ""
      minimum_memory_mib:
        description: Required memory.
        type: int
        required: true
      minimum_disk_mib:
        description: Required free space by folder.
        type: dict
        required: true
      kubernetes_version:
        description: The requested Kubernetes version. If empty, the cluster keeps its own.
        type: str
        required: true
      minimum_kernel:
        description: Oldest supported kernel.
        type: str
        required: true
      allow_cgroup_v1:
        description: Accept cgroup v1.
        type: bool
        default: false
      allow_swap:
        description: Accept swap.
        type: bool
        default: false
      maximum_clock_offset_seconds:
        description: Maximum difference between a clock and the others.
        type: float
        default: 2
      expect_time_service:
        description: Warn if no time service synchronizes the clock.
        type: bool
        default: true
      fsync_p99_warning_milliseconds:
        description: Warn if synchronous writes to the disk of etcd take longer than this.
        type: float
        default: 10
  packages:
    description: Packages of the distribution to look for. Names that it does not have are ignored.
    type: list
    elements: str
    default: []
    version_added: 0.4.0
  artifacts:
    description: Artifacts to look for, each with its C(name) and C(version).
    type: list
    elements: dict
    default: []
    version_added: 0.4.0
  own_units:
    description:
      - Units that only this collection installs. The action plugin sets it from the components' records.
    type: list
    elements: str
    default: []
    version_added: 0.4.0
  etcd_peer_port:
    description: Port on which etcd members connect to each other. The action plugin sets it from etcd's record.
    type: int
    version_added: 0.4.0
attributes:
  check_mode:
    support: full
    description: Reads the same, but does not measure the disk.
  diff_mode:
    support: none
    description: Nothing changes.
"""

EXAMPLES = r"""
- name: Inspect the host
  plainkube.cluster.preflight_facts:
    host:
      etcd: true
      control_plane: false
      worker: false
      address: 192.0.2.11
      ports: [{port: 2379, address: 192.0.2.11, process: etcd}]
      network:
        {kind: bridge, backend: vxlan, pod_cidr: 10.244.0.0/16, node_cidr_size: 24, overhead: 0, mtu: 0}
      minimum_memory_mib: 900
      minimum_disk_mib: {/var/lib/etcd: 2048}
      kubernetes_version: "1.37.3"
      minimum_kernel: "5.13"
  register: facts_of_host
"""

RETURN = r"""
ansible_facts:
  description:
    - C(hostname), C(os_family) and C(memtotal_mb), as M(ansible.builtin.setup) returns them.
    - C(etcd_installed_version), the etcd version that this collection has installed, or an empty string.
    - C(etcd_has_data), whether an etcd member has data in C(etcd_inspected_folder).
    - C(resolver_file), the resolver file for pods, and C(name_servers), the name servers for names outside the cluster.
    - C(client_authorities), the file with the client CAs of the running API server, or an empty string.
    - C(installed_packages) and C(installed_artifacts), those of O(packages) and O(artifacts) that are complete, and
      C(existing_users), the names of the host's own users. Later tasks only install what is missing.
  returned: always
  type: dict
facts:
  description: All facts. The action plugin adds the options as C(asked) and the clock as C(clock).
  returned: success
  type: dict
  contains:
    kernel:
      description: Release of the running kernel.
      type: str
    memory_mib:
      description: Memory of the host.
      type: int
    versions:
      description: >-
        The installed versions of C(kubernetes), C(etcd) and C(containerd). Empty if a component is not installed, and
        V(unknown) if something else than this collection has installed it.
      type: dict
    listeners:
      description: The processes that listen on O(host.ports), with C(address), C(port), C(process) and C(pid).
      type: list
      elements: dict
    folders:
      description: Free space and inodes of each folder, its device, and whether it already has contents.
      type: list
      elements: dict
    link:
      description: C(name) and C(mtu) of the interface with the host's address.
      type: dict
    network:
      description: >-
        The present pod network of the host, with C(kind), C(backend), C(pod_cidr), C(pod_cidr_ipv6) (C(none) if pods
        have no IPv6 addresses), C(node_cidr_size) and C(node_cidr_size_ipv6). Unknown values are left out.
      type: dict
    identity:
      description:
        - The identity of the host's cluster, empty if it belongs to none. C(authorities), C(kubelet) and
          C(signer) are certificates, C(service_account) is a public key, and C(encryption_keys) are digests of the keys
          that encrypt Secrets. C(encrypts_otherwise) is true if their name or provider is not the one that this
          collection uses.
      type: dict
    firewall_flushed_by:
      description: >-
        The file or unit with which a reload of the host's firewall deletes all packet filter rules, or an empty string.
      type: str
    cluster_nodes:
      description:
        - The nodes of the cluster by name, and whether each is a control-plane host. Only control-plane hosts ask their
          API server for it. Empty if there is no answer.
      type: dict
    fsync_p99_milliseconds:
      description: Duration of a synchronous write of 2300 bytes (99th percentile), or none if it was not measured.
      type: float
    clock:
      description: C(offset_seconds) of the host's clock from the controller's clock, and its C(uncertainty_seconds).
      type: dict
"""

import glob
import os
import re
import shutil
import socket
import tempfile
import threading
import time
from collections.abc import Iterable
from pathlib import Path
from typing import Any

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.plainkube.cluster.plugins.module_utils._artifacts import artifacts_io
from ansible_collections.plainkube.cluster.plugins.module_utils._artifacts.artifacts import ROOT
from ansible_collections.plainkube.cluster.plugins.module_utils._base.errors import PlainkubeError
from ansible_collections.plainkube.cluster.plugins.module_utils._base.text_files import is_ours, our_text, text_of
from ansible_collections.plainkube.cluster.plugins.module_utils._contract import networks
from ansible_collections.plainkube.cluster.plugins.module_utils._etcd.client import Connection, http_get
from ansible_collections.plainkube.cluster.plugins.module_utils._etcd.data_io import etcd_data, stopped_by_restore
from ansible_collections.plainkube.cluster.plugins.module_utils._host import facts as host_facts
from ansible_collections.plainkube.cluster.plugins.module_utils._host import firewall, identity, packages_io
from ansible_collections.plainkube.cluster.plugins.module_utils._host import links as host_links
from ansible_collections.plainkube.cluster.plugins.module_utils._host.listeners_io import etcd_peers, listeners
from ansible_collections.plainkube.cluster.plugins.module_utils._host.system_io import (
    control_groups,
    kernel_module_states,
    system_facts,
)

ARGUMENTS = {
    "host": {"type": "dict", "required": True},
    "packages": {"type": "list", "elements": "str", "default": []},
    "artifacts": {"type": "list", "elements": "dict", "default": []},
    "own_units": {"type": "list", "elements": "str", "default": []},
    "etcd_peer_port": {"type": "int"},
}
RESOLVE_SECONDS = 5.0
# The typical size of a write to etcd's write-ahead log.
FSYNC_BYTES = 2300
FSYNC_WRITES = 200
FSYNC_SECONDS = 3.0
# Ansible's names of the distribution families.
FAMILIES = {"debian": "Debian", "rhel": "RedHat"}


def nearest_existing(path: str) -> Path:
    """Return the path, or its nearest existing parent folder, which is on the same file system."""
    here = Path(path)
    while not here.exists():
        here = here.parent
    return here


def folder_facts(minimum_disk_mib: dict[str, int]) -> list[dict[str, Any]]:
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


def package_facts(programs: Iterable[str]) -> dict[str, Any]:
    search_path = os.pathsep.join([os.environ.get("PATH", ""), "/usr/local/sbin", "/usr/sbin", "/sbin"])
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
    """Return the duration of a synchronous write in a folder, or None if it is not writable."""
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
            str(Path(folder, unit).resolve()) for folder in host_facts.UNIT_FOLDERS if Path(folder, unit).exists()
        }
        strangers = [path for path in sorted(places) if not is_ours(Path(path))]
        found += [{"path": path, "of": "another installer or package"} for path in strangers]
    return found


def foreign_networks() -> list[str]:
    """Return the names of pod network configurations that are not ours."""
    return sorted(
        path.name for path in Path(host_facts.NETWORK_FOLDER).glob("*.conf*") if path.name != host_facts.OWN_NETWORK
    )


def present_network(foreign: list[str]) -> dict[str, str]:
    units = {unit: our_text(f"/etc/systemd/system/{unit}") for unit, _word in networks.UNITS.values()}
    return host_facts.present_network(
        {unit: text for unit, text in units.items() if text},
        our_text(host_facts.FLANNEL_CONFIGURATION),
        our_text("/etc/kubernetes/kube-proxy.yml"),
        our_text("/etc/systemd/system/kube-controller-manager.service"),
        foreign,
    )


def version_behind(link: str) -> str:
    """Return the version to which the link of an installed artifact points, or an empty string."""
    path = Path(link)
    return path.readlink().parent.name if path.is_symlink() else ""


def installed_version(*programs: str) -> str:
    """Return the version of the first installed program, "unknown" if it is not ours, or an empty string."""
    links = (Path("/usr/local/bin", program) for program in programs)
    return next((version_behind(str(link)) or "unknown" for link in links if os.path.lexists(link)), "")


def client_authorities() -> str:
    """Return the file with the client CAs of the running API server, or an empty string."""
    for path in sorted(Path("/proc").glob("[0-9]*/cmdline")):
        program, *arguments = text_of(str(path)).split("\0")
        if program == "/usr/local/bin/kube-apiserver":
            given = (word.partition("=") for word in arguments)
            return next((value for flag, _equals, value in given if flag == "--client-ca-file"), "")
    return ""


def cluster_nodes(folder: str = "/etc/kubernetes") -> dict[str, bool]:
    """Return the nodes that this host's API server knows, and whether each is a control-plane host."""
    server = re.search(r"server: (https://\S+)", text_of(f"{folder}/admin.conf"))
    if not server:
        return {}
    pki = f"{folder}/pki"
    access = Connection((), f"{pki}/ca.crt", f"{pki}/admin.crt", f"{pki}/admin.key")
    try:
        # Any recent list will do, so the server need not ask etcd.
        _status, _headers, body = http_get(access, server[1], "/api/v1/nodes?resourceVersion=0")
    except PlainkubeError:
        return {}
    return host_facts.nodes_of(body.decode("utf-8", "replace"))


def main() -> None:
    began = time.time()
    module = AnsibleModule(argument_spec=ARGUMENTS, supports_check_mode=True)
    host = module.params["host"]
    data = etcd_data(host["etcd_data_dir"] if host["etcd"] else "")
    asked = host["resolv_conf"]
    resolver = host_facts.resolver_file(asked, text_of(asked), text_of(host_facts.RESOLVED_FILE))
    foreign = foreign_networks()
    link = host_links.link_of(host["address"])
    measure = host["etcd"] and not module.check_mode and not (data["database"] or data["version_2"] or data["proxy"])
    facts = {
        **system_facts(),
        **control_groups(),
        **package_facts(host["programs"]),
        "kernel_modules": kernel_module_states(host["kernel_modules"]),
        "folders": folder_facts(host["minimum_disk_mib"]),
        "listeners": listeners({port["port"] for port in host["ports"]}),
        "resolver_file": resolver,
        "name_servers": host["dns_servers"] or host_facts.name_servers(text_of(resolver)),
        "node_dns_is_ours": is_ours(Path(host_facts.CACHE_UNIT)),
        "kubernetes_version": version_behind("/usr/local/bin/kubelet"),
        "versions": {
            # API servers are upgraded first. After an interrupted upgrade, the kubelets are older.
            "kubernetes": installed_version("kube-apiserver", "kubelet"),
            "etcd": installed_version("etcd"),
            "containerd": installed_version("containerd"),
        },
        "etcd_data": data,
        "etcd_peers": etcd_peers(module.params["etcd_peer_port"]) if host["etcd"] else [],
        "cluster_nodes": cluster_nodes() if host["control_plane"] else {},
        "stopped_by_restore": host["control_plane"] and stopped_by_restore(host["etcd_data_dir"]),
        "remnants": remnants(module.params["own_units"]),
        # If the kubelet is ours, the user has added them on purpose.
        "foreign_networks": [] if is_ours(Path("/etc/systemd/system/kubelet.service")) else foreign,
        "network": present_network(foreign),
        "firewall_flushed_by": firewall.flushed_by(firewall.shown_unit(), text_of),
        "identity": identity.identity(text_of),
        "link": {"name": link[0], "mtu": link[1]} if link else {},
        "fsync_p99_milliseconds": fsync_p99_milliseconds(host["etcd_data_dir"]) if measure else None,
    }
    # With the names of Ansible's own facts, so that later roles do not have to gather them.
    known = {
        "hostname": facts["hostname"],
        "os_family": FAMILIES.get(facts["family"], facts["family"]),
        "memtotal_mb": facts["memory_mib"],
        "etcd_installed_version": version_behind("/usr/local/bin/etcd"),
        "etcd_has_data": data["log"],
        "etcd_inspected_folder": host["etcd_data_dir"] if host["etcd"] else "",
        "resolver_file": facts["resolver_file"],
        "name_servers": facts["name_servers"],
        "client_authorities": client_authorities() if host["control_plane"] else "",
        "installed_packages": packages_io.installed(facts["family"], module.params["packages"]),
        "existing_users": [line.partition(":")[0] for line in text_of("/etc/passwd").splitlines()],
    }
    # The action plugin compares them with the catalogue.
    artifacts = artifacts_io.look(ROOT, module.params["artifacts"])
    ended = time.time()
    module.exit_json(changed=False, facts=facts, ansible_facts=known, artifacts=artifacts, began=began, ended=ended)


if __name__ == "__main__":
    main()
