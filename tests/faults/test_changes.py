# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""When a change fails, the first host is rolled back and no other host is touched."""

from __future__ import annotations

import contextlib
import hashlib
import io
import json
import shutil
import subprocess
import tarfile
from collections.abc import Iterator
from functools import partial
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._artifacts.catalogue import entries
from ansible_collections.plainkube.cluster.plugins.module_utils._artifacts.versions import shipped_catalogue
from faults_lab import KUBERNETES, NO_FLAGS, Lab, api_at, containers, fetch_kubernetes, installed, restarted, wait_for
from kubernetes import client
from plainkube_lab.system import cache_folder

INVENTORY = SHARED_LAB = "faults"
CONTAINERD = "containerd"
# Same minor version as the cluster runs, so that validation accepts them as patch releases.
CRASHES, SILENT = "2.3.998", "2.3.999"
# Both pass the trial of their configuration.
SCRIPT = '#!/bin/sh\n[ "$2" = config ] && exit\n'
PROGRAMS = {
    CRASHES: f"{SCRIPT}echo no usable runtime >&2\nexit 1\n",
    # Looks healthy to systemd, but never responds to clients.
    SILENT: f"{SCRIPT}systemd-notify --ready\nexec sleep infinity\n",
}


@pytest.fixture(scope="module")
def releases() -> Iterator[dict[str, Any]]:
    """Add two broken containerd patch releases to the mirror, as an operator would, and yield their variables."""
    folder = cache_folder() / "mirror" / CONTAINERD
    sums = {}
    for version, program in PROGRAMS.items():
        data = io.BytesIO()
        with tarfile.open(fileobj=data, mode="w:gz") as archive:
            for name in ("containerd", "containerd-shim-runc-v2", "ctr"):
                entry = tarfile.TarInfo(f"bin/{name}")
                entry.size, entry.mode = len(program), 0o755
                archive.addfile(entry, io.BytesIO(program.encode()))
        Path(folder, version).mkdir(exist_ok=True)
        Path(folder, version, f"containerd-{version}-linux-amd64.tar.gz").write_bytes(data.getvalue())
        sums[version] = {"amd64": hashlib.sha256(data.getvalue()).hexdigest()}
    yield {"plainkube_artifact_checksums": {CONTAINERD: sums}}
    for version in PROGRAMS:
        shutil.rmtree(folder / version)


def test_a_lookup_that_changes_for_one_host_is_found_and_applied_there(lab, tmp_path):
    value = tmp_path / "pods"
    variables = {"node_maximum_pods": f"{{{{ lookup('ansible.builtin.file', '{value}') | int }}}}"}
    (tmp_path / "hosts.yml").write_text(json.dumps({"all": {"hosts": {lab.worker: variables}}}))
    for pods, words in (("100", ["--check"]), ("100", []), ("110", [])):
        value.write_text(pods)
        run = lab.converge(*words, "-i", str(tmp_path / "hosts.yml"))
        task = "Apply the phase nodes"
        assert run.changed_tasks(lab.worker) == [f"plainkube.cluster.cluster : {task}"]
        assert [host for host in lab.nodes if task in run.entered_tasks(host)] == [lab.worker]


# Mistake -> the variables that cause it, the unit that fails, and the expected error text.
MISTAKES: dict[str, tuple[dict[str, Any], str, str]] = {
    "a value that the API server only refuses at its start": (
        {"control_plane_apiserver_extra_arguments": {"authorization-mode": "Nobody"}},
        "kube-apiserver.service",
        "Unsupported value",
    ),
    "a setting that etcd refuses": (
        {"etcd_extra_arguments": {"auto-compaction-mode": "sometimes"}},
        "etcd.service",
        "sometimes",
    ),
    "a configuration that the kubelet refuses": (
        {"node_extra_config": {"imageGCHighThresholdPercent": 300}},
        "kubelet.service",
        "300 must be between 0 and 100",
    ),
    "a binary that crashes": (
        {"plainkube_versions": {CONTAINERD: CRASHES}},
        "containerd.service",
        "no usable runtime",
    ),
    "a container runtime that does not answer": (
        {"plainkube_versions": {CONTAINERD: SILENT}},
        "containerd.service",
        "container-runtime",
    ),
}


@pytest.mark.parametrize("mistake", MISTAKES)
def test_a_mistake_ends_on_the_first_host_which_goes_back(lab: Lab, releases: dict[str, Any], mistake: str) -> None:
    extra, unit, cause = MISTAKES[mistake]
    before = lab.processes()
    with lab.asking(lab.worker, "api", f"/api/v1/nodes/{lab.worker}") as findings:
        run = lab.site(extra={**releases, **extra})
        found = findings()
    assert run.code != 0
    assert cause in run.output, run.output[-6000:]
    assert "was rolled back to its previous files and versions" in run.output, run.output[-6000:]
    after = lab.processes()
    assert after.keys() == before.keys(), "every unit runs again"
    new = restarted(before, after)
    assert {name for name, _unit in new} == {host for host, name in new if name == unit}
    assert len({host for host, _unit in new}) == 1, new
    assert found["failed"] == [], found
    healed = lab.converge()
    assert healed.changed == set(), healed.output[-6000:]
    assert lab.processes() == after


def test_a_broken_third_component_restores_the_first_two_and_reaches_no_other_node(lab: Lab) -> None:
    extra = {
        "container_runtime_raw_packets": True,
        "node_maximum_pods": 99,
        "kube_proxy_extra_config": {"configSyncPeriod": "-1s"},
    }
    files = "sha256sum /etc/containerd/*.json /var/lib/kubelet/config.yaml /etc/kubernetes/kube-proxy.yml"
    nodes = sorted({*lab.members("control_plane"), *lab.members("workers")})
    before, digests = lab.processes(), lab.each(nodes, files)
    run = lab.site(extra=extra)
    assert "was rolled back to its previous files and versions and is healthy" in run.output, run.output[-6000:]
    new = restarted(before, lab.processes())
    assert sorted(unit for _host, unit in new) == ["containerd.service", "kube-proxy.service", "kubelet.service"]
    assert (run.code != 0, len({host for host, _unit in new}), lab.each(nodes, files)) == (True, 1, digests)
    assert lab.converge().changed == set()


def command_lines() -> Iterator[str]:
    """Yield the command lines of all processes on the controller."""
    for path in Path("/proc").glob("[0-9]*/cmdline"):
        # The process may have ended.
        with contextlib.suppress(OSError):
            yield path.read_text(errors="replace")


def test_a_killed_change_does_not_go_on_to_the_other_hosts(lab: Lab) -> None:
    hosts, flag = lab.members("control_plane"), "event-ttl=181m"
    extra = {"control_plane_apiserver_extra_arguments": {"event-ttl": "181m"}}

    def with_the_flag() -> int:
        units = lab.each(hosts, "cat /etc/systemd/system/kube-apiserver.service")
        return sum(flag in unit for unit in units.values())

    def has_ended() -> bool:
        # Workers have the command line of their playbook.
        return not any("ansible-playbook" in line and "181m" in line for line in command_lines())

    with subprocess.Popen(lab.site_command(extra=extra), stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL) as run:
        try:
            wait_for("the first host's turn", lambda: with_the_flag() > 0, 300, pause=0.2)
        finally:
            run.kill()
    wait_for("the end of all workers", has_ended, 300)
    assert with_the_flag() == 1
    lab.converge(extra=extra)
    assert with_the_flag() == len(hosts)
    lab.converge(extra=NO_FLAGS)
    assert with_the_flag() == 0


# Patch releases


@pytest.fixture(scope="module")
def previous_release(lab: Lab) -> str:
    """Download or build the catalogue's patch release before the one that runs, and return its version."""
    (present,) = installed(lab)
    versions = entries(shipped_catalogue())["kubelet"]["versions"]
    version: str = versions[versions.index(present) + 1]
    fetch_kubernetes(version)
    return version


@pytest.fixture(scope="module")
def patch() -> Iterator[dict[str, Any]]:
    """Publish the present binaries as an older patch release that the catalogue does not have."""
    present = Path(max((cache_folder() / "mirror/kubelet").glob("*.*.*")))
    version = f"{present.name.rpartition('.')[0]}.0"
    sums: dict[str, Any] = {}
    for name in KUBERNETES:
        folder = cache_folder() / "mirror" / name
        shutil.copytree(folder / present.name, folder / version, dirs_exist_ok=True)
        data = (folder / version / "linux/amd64" / name).read_bytes()
        sums[name] = {version: {"amd64": hashlib.sha256(data).hexdigest()}}
    yield {"plainkube_kubernetes_version": version, "plainkube_artifact_checksums": sums}
    for name in KUBERNETES:
        shutil.rmtree(cache_folder() / "mirror" / name / version)


def all_report(lab: Lab, version: str) -> bool:
    """Return whether all running API servers and kubelets report this version."""
    servers = [api_at(lab, host) for host in lab.members("control_plane")]
    reported = {client.VersionApi(server.api_client).get_code().git_version for server in servers}
    reported |= {node.status.node_info.kubelet_version for node in servers[0].list_node().items}
    return reported == {f"v{version}"}


def test_a_patch_release_comes_and_goes_without_a_lost_request(
    lab: Lab, previous_release: str, web_service: str
) -> None:
    started = containers(lab)
    assert len(started) > len(lab.nodes), "a web server on each host, and CoreDNS"
    (present,) = installed(lab)
    for version in (previous_release, present):
        with (
            lab.asking(lab.worker, "api", f"/api/v1/nodes/{lab.worker}") as api,
            lab.asking(lab.worker, "http", web_service, tries=1) as web,
        ):
            lab.converge(extra={"plainkube_kubernetes_version": version})
            found = [api(), web()]
        assert installed(lab) == {version}
        wait_for(f"all API servers and kubelets report {version}", partial(all_report, lab, version), 60)
        assert [answers["failed"] for answers in found] == [[], []], found
        assert containers(lab) == started
    assert lab.converge().changed == set()


def test_a_newer_default_upgrades_no_cluster_by_itself(lab: Lab, patch: dict[str, Any]) -> None:
    """Simulates a collection update: the cluster runs an older patch release than the default."""
    older = patch["plainkube_kubernetes_version"]
    (present,) = installed(lab)
    lab.converge(extra=patch)
    known = {"plainkube_artifact_checksums": patch["plainkube_artifact_checksums"]}
    kept = lab.converge(extra=known)
    assert kept.changed == set(), kept.output[-6000:]
    attention = " ".join(kept.output.partition("NEEDS ATTENTION")[2].split())
    assert f"Kubernetes {present} (running: {older})" in attention
    assert f"run site.yml with -e plainkube_kubernetes_version={present}." in attention
    # A host without a kubelet gets the version that the others run.
    lab.ssh(lab.worker, "systemctl stop kubelet && rm /usr/local/bin/kubelet")
    lab.converge(extra=known)
    assert installed(lab) == {older}
    # Simulate a later release of the collection that has dropped this version.
    before = lab.processes()
    unknown: dict[str, Any] = {"plainkube_artifact_checksums": {}}
    refused = lab.site(extra=unknown)
    assert refused.code != 0
    said = " ".join(refused.output.split())
    assert f"The cluster runs Kubernetes {older}, which this release of the collection does not have." in said
    assert f"Set plainkube_kubernetes_version: {present} to upgrade" in said
    assert lab.processes() == before
    lab.converge(extra={**unknown, "plainkube_kubernetes_version": present})
    assert installed(lab) == {present}
    assert lab.converge().changed == set()
