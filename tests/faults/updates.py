# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A cluster that a release has built is updated as docs/releases.md describes it, with the inventory of that release.

The release comes from the repository's history, so this needs a full clone.
"""

from __future__ import annotations

import base64
import json
import os
import re
import shutil
import threading
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager, nullcontext
from pathlib import Path
from typing import Any

import pytest
import yaml
from ansible_collections.plainkube.cluster.plugins.plugin_utils._inputs.old_names import successors
from etcd_faults import STORE_ACCESS, backup_store, hashes, names, put, restore
from faults_lab import (
    RUN_AT_MOST,
    Lab,
    api_at,
    at_once,
    environment,
    fetch_kubernetes,
    installed,
    restarted,
    run_command,
)
from kubernetes import client, config
from life import pages_served
from plainkube_lab.access import lab_folder
from plainkube_lab.system import cache_folder
from releases import checkout_of, released_program

# The released commits, and the Kubernetes that each installs.
RELEASES = {
    "503e27b5": "1.37.1",
    "7a97ed52": "1.37.3",
    "4161572c": "1.37.3",
    "8ea95add": "1.37.3",
}
*OLDER, PREVIOUS = RELEASES
# What the changelog says that an update from it restarts.
RESTARTED = {
    *("etcd", "kube-apiserver", "kube-controller-manager", "kube-scheduler", "kubelet"),
    *("node-routes", "plainkube-node-pool", "plainkube-name-servers"),
}
# The lab of this release had the packages in its image, with both services disabled.
PREPARED = "503e27b5"
PREPARE = """
set -e
export DEBIAN_FRONTEND=noninteractive
apt-get update
apt-get install --yes --no-install-recommends ca-certificates conntrack curl dbus ebtables ethtool haproxy iproute2 \\
    ipset iptables kmod nftables openssl procps restic socat udev
systemctl disable --now haproxy.service nftables.service
systemctl start dbus.service
"""
BACKUP = "/usr/local/lib/plainkube/etcd-backup"
PASSWORD = "written before the update"
PASSPHRASE = "5d41402abc4b2a76b9719d911017c592e4d909c290d0fb1ca068ffaddf22cbd0"
DEMO = "../../docs/examples/demo.yml"
# Of the fixture web_service.
NAMESPACE = "lost-host"


def add_to_inventory(inventory: Path, **variables: Any) -> None:
    """Add a file with these variables, and with a name and addresses that leave the lab of make cluster alone."""
    hosts = {f"node{number}": {"ansible_host": f"10.89.87.1{number}"} for number in (1, 2, 3)}
    # Shared addresses must be in the network of their hosts.
    moved = yaml.safe_load((inventory / "hosts.yml").read_text().replace("10.89.77.", "10.89.87."))["all"]["vars"]
    # Its checksums pin what the hosts take from their mirror.
    pins = {"plainkube_artifact_folder": str(cache_folder() / "mirror")}
    if "plainkube_ingress_address" in moved:
        variables.setdefault("plainkube_applications", [{"name": "demo", "manifests": [DEMO]}])
    addition = {"all": {"hosts": hosts, "vars": {**moved, "lab_name": "faults-update", **pins, **variables}}}
    if "plainkube_monitoring" in variables:
        addition["monitoring"] = {"hosts": {"node3": None}}
    # Ansible reads it after hosts.yml.
    (inventory / "overlay.yml").write_text(yaml.safe_dump(addition))


def install_with(checkout: Path, lab: Lab) -> None:
    """Run site.yml of a release, with the Python and the Ansible that its users had."""
    variables = {**environment(), "ANSIBLE_CONFIG": str(checkout / "ansible.cfg"), "ANSIBLE_LOG_PATH": os.devnull}
    command = [str(released_program("ansible-playbook")), "-i", str(lab.inventory), "site.yml"]
    built = run_command(command, checkout, variables)
    assert built.code == 0, built.output[-6000:]


def rename_variables(inventory: Path) -> None:
    """Take the changelog's upgrade step for removed variables."""
    for path in inventory.rglob("*.yml"):
        text = re.sub(r"(?m)^( *)(\w+):", lambda key: f"{key[1]}{successors().get(key[2], key[2])}:", path.read_text())
        path.write_text(text)


def built_by(
    release: str, tmp_path_factory: pytest.TempPathFactory, defaults: bool = False, **options: Any
) -> Iterator[Lab]:
    """Yield a cluster of three hosts that a release has built from its lab inventory.

    Unless it keeps the defaults, it has a backup repository and these options.
    """
    old = checkout_of(release, tmp_path_factory.mktemp("release"))
    fetch_kubernetes(RELEASES[release])
    add_to_inventory(old / "inventories/lab")
    found = Lab(old / "inventories/lab")
    assert found.description.name == "faults-update"
    found.renew()
    try:
        for host in found.nodes if release == PREPARED else ():
            found.ssh(host, PREPARE, timeout=RUN_AT_MOST)
        with nullcontext() if defaults else backup_store(found, tmp_path_factory.mktemp("store")) as repository:
            if repository:
                add_to_inventory(
                    found.inventory,
                    plainkube_backup_repository=repository,
                    plainkube_backup_password="only-for-this-lab",
                    plainkube_backup_environment=STORE_ACCESS,
                    # Otherwise the timer's next backup could replace the one of the test.
                    etcd_backup_keep={},
                    **options,
                )
                found = Lab(found.inventory)
            install_with(old, found)
            rename_variables(found.inventory)
            yield found
    finally:
        found.lab("destroy")


def restarts(summary: Path) -> set[tuple[str, str]]:
    """Return the host and unit of every restart for which a summary gives a reason."""
    return {
        (change["host"], process["name"])
        for change in json.loads(summary.read_text())["changes"]
        for process in change["processes"]
        if process["action"] == "restart" and process["reasons"]
    }


def containers_by_pod(lab: Lab) -> dict[tuple[str, str], set[str]]:
    """Return the IDs of the running containers, by the namespace and UID of their pod."""
    found: dict[tuple[str, str], set[str]] = {}
    for output in lab.each([*lab.nodes], "crictl ps --output json").values():
        for container in json.loads(output)["containers"]:
            labels = container["labels"]
            pod = labels["io.kubernetes.pod.namespace"], labels["io.kubernetes.pod.uid"]
            found.setdefault(pod, set()).add(container["id"])
    return found


@contextmanager
def no_write_fails(lab: Lab) -> Iterator[None]:
    """Write twice a second at the API's shared address, without retries."""
    settings = client.Configuration(retries=0)
    config.load_kube_config(str(lab_folder(lab.description.name) / "state/admin.conf"), client_configuration=settings)
    settings.host = f"https://{lab.groups['_meta']['hostvars'][lab.worker]['plainkube_api_address']}:6443"
    core, ended = client.CoreV1Api(client.ApiClient(settings)), threading.Event()

    def write() -> set[str]:
        written = set()
        while not ended.wait(0.5):
            body = {"metadata": {"generateName": "update-"}}
            written.add(core.create_namespaced_config_map("default", body, _request_timeout=30).metadata.name)
        return written

    with ThreadPoolExecutor(1) as pool:
        writer = pool.submit(write)
        try:
            yield
        finally:
            ended.set()
    print(f"{len(writer.result())} writes")
    assert set() < writer.result() <= {one.metadata.name for one in core.list_namespaced_config_map("default").items}


def update(lab: Lab, web_service: str, summary: Path) -> set[tuple[str, str]]:
    """Run today's site.yml: it restarts only what it has announced, no request fails, and the next run is idle.

    Return the host and unit of each restart.
    """
    before = lab.processes()
    lab.converge("--check", "--diff")
    announced = restarts(summary)
    assert lab.processes() == before

    shares = "plainkube_ingress_address" in lab.groups["_meta"]["hostvars"][lab.worker]
    with (
        pages_served(lab, "update") if shares else nullcontext(),
        lab.asking(lab.worker, "api", f"/api/v1/nodes/{lab.worker}") as api,
        lab.asking(lab.worker, "http", web_service, tries=1) as web,
    ):
        print(lab.converge().output.partition("WHAT CHANGED")[2])
        found = [api(), web()]
    assert [answers["failed"] for answers in found] == [[], []], found
    after = lab.processes()
    assert restarts(summary) == announced
    # A unit may be new.
    again = restarted(before, {key: after[key] for key in before})
    assert again - lab.former_leaders(before) <= announced & before.keys() <= again
    for unit in ("etcd.service", "kube-apiserver.service"):
        assert at_once(after[host, name] for host, name in again if name == unit) == [], unit

    idle = lab.converge()
    assert idle.changed == set(), idle.output[-6000:]
    assert lab.processes() == after
    return announced


def keeps_secrets_containers_and_backups(
    release: str, lab: Lab, web_service: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch, clients=None
) -> tuple[set[str], set[str]]:
    """Return the units that the update has restarted, and the namespaces in which it has replaced pods."""
    monkeypatch.setenv("PLAINKUBE_SUMMARY", str(tmp_path / "summary.json"))
    body = {"metadata": {"name": "kept"}, "stringData": {"password": PASSWORD}}
    secret = api_at(lab, lab.worker).create_namespaced_secret("default", body)
    lab.ssh(lab.worker, f"{BACKUP} backup --now", timeout=600)
    backup = json.loads(lab.ssh(lab.worker, f"{BACKUP} list").splitlines()[-1])
    started = containers_by_pod(lab)

    with clients or nullcontext(), no_write_fails(lab) if release == PREVIOUS else nullcontext():
        if "plainkube_state_passphrase" in lab.groups["_meta"]["hostvars"][lab.worker]:
            # The keys then have to come from the sealed state.
            shutil.rmtree(lab_folder(lab.description.name) / "state")
        again = update(lab, web_service, tmp_path / "summary.json")

    assert api_at(lab, lab.worker).read_namespaced_secret("kept", "default") == secret
    assert installed(lab) == {RELEASES[release]}
    # The collection's own pods, such as CoreDNS, are replaced if their template has changed.
    running = containers_by_pod(lab)
    kept = [pod for pod in started if pod[0] == NAMESPACE or pod in running]
    assert [pod[0] for pod in kept].count(NAMESPACE) == len(lab.nodes)
    assert {pod: running.get(pod) for pod in kept} == {pod: started[pod] for pod in kept}

    api_at(lab, lab.worker).delete_namespaced_secret("kept", "default")
    put(lab, "after-the-backup")
    restore(lab, etcd_restore_snapshot=backup["id"][:8])

    restored = api_at(lab, lab.worker).read_namespaced_secret("kept", "default")
    assert base64.b64decode(restored.data["password"]).decode() == PASSWORD
    assert "after-the-backup" not in names(lab)
    assert len(hashes(lab)) == 1
    replaced = {namespace for namespace, _uid in started.keys() - running.keys()}
    return {unit.removesuffix(".service") for _host, unit in again}, replaced
