# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A controller that has lost some or all of its state files never regenerates the keys of an existing cluster.

The `authorities` role runs as in site.yml. The hosts have the files that the `control_plane` role writes.
"""

from __future__ import annotations

import json
import shutil
from datetime import UTC, datetime, timedelta
from pathlib import Path
from typing import Any

import pytest
import yaml
from ansible_collections.plainkube.cluster.plugins.plugin_utils._pki import x509
from private_etc import CHECKOUT, PrivateEtc

pytestmark = pytest.mark.long

CONTROL_PLANE = CHECKOUT / "roles/control_plane"
NAMES = ["n1", "n2", "n3"]
CONTRACT = {"ansible.builtin.import_role": {"name": "plainkube.cluster.cluster", "tasks_from": "contract"}}
AUTHORITIES = [
    CONTRACT,
    # This step reports the host facts needed here like preflight does, but takes fewer inputs.
    {"plainkube.cluster._step": {"do": "reset.inspect"}, "register": "__preflight_facts"},
    {"ansible.builtin.import_role": {"name": "plainkube.cluster.authorities"}},
]
TEMPLATE = CONTROL_PLANE / "templates/etc/kubernetes/encryption.yml.j2"
ENCRYPTION = {
    "path": "/etc/kubernetes/encryption.yml",
    "content": f"{{{{ lookup('ansible.builtin.template', '{TEMPLATE}') }}}}",
    "mode": "0600",
    "secret": True,
}
RECORDS = yaml.safe_load((CONTROL_PLANE / "component.yml").read_text(encoding="utf-8"))
SHARED = [item for record in RECORDS.values() for item in record["files"] if "lookup(" in item.get("content", "")]
HAND_OUT = [
    CONTRACT,
    {"plainkube.cluster.files": {"items": SHARED}, "run_once": True},
    {"plainkube.cluster.files": {"items": [ENCRYPTION]}, "run_once": True},
]


class Cluster:
    """Three hosts of one cluster, all on this machine, and their controller's state folder."""

    def __init__(self, folder: Path) -> None:
        self.state, self.folder = folder / "state", folder
        self.etc = PrivateEtc(folder)

    def run(self, tasks: list[dict[str, Any]], *options: str) -> tuple[int, str]:
        play = self.folder / "play.yml"
        play.write_text(json.dumps([{"hosts": "all", "gather_facts": False, "any_errors_fatal": True, "tasks": tasks}]))
        hosts = {name: {"plainkube_address": f"192.0.2.{number}"} for number, name in enumerate(NAMES, start=1)}
        groups = {group: {"hosts": hosts} for group in ("etcd", "control_plane", "workers")}
        given = {"plainkube_cluster_name": "lab", "plainkube_state_dir": str(self.state)}
        done = self.etc.play(play, {"all": {"children": groups}}, given, *options)
        return done.returncode, " ".join((done.stdout + done.stderr).split())

    def files(self) -> dict[str, bytes]:
        return {
            str(path.relative_to(self.state)): path.read_bytes() for path in self.state.rglob("*") if path.is_file()
        }


@pytest.fixture(scope="module")
def running(tmp_path_factory: pytest.TempPathFactory) -> Cluster:
    """A cluster whose files have been distributed to its hosts."""
    cluster = Cluster(tmp_path_factory.mktemp("lost"))
    for tasks in (AUTHORITIES, HAND_OUT):
        code, said = cluster.run(tasks)
        assert code == 0, said
    return cluster


@pytest.fixture
def cluster(running: Cluster) -> Cluster:
    """The running cluster with a complete state folder, whatever the previous test did."""
    whole = running.folder / "whole"
    if not whole.exists():
        shutil.copytree(running.state, whole)
    shutil.rmtree(running.state, ignore_errors=True)
    shutil.copytree(whole, running.state)
    return running


def test_what_hosts_have_is_taken_back(cluster: Cluster) -> None:
    whole = cluster.files()
    code, said = cluster.run(AUTHORITIES)
    assert code == 0, said
    assert said.count("changed=0") == len(NAMES), said
    assert "Recover shared secrets" in said and "ok: [" not in said.partition("Recover shared")[2].partition("TASK")[0]
    assert cluster.files() == whole

    lost = ["secrets/encryption-key", "secrets/service-account.key", "pki/cluster.crt", "cluster-name", "admin.conf"]
    for name in lost:
        (cluster.state / name).unlink()
    code, said = cluster.run(AUTHORITIES, "--check")
    assert code == 0, said
    assert not (cluster.state / lost[0]).exists()

    code, said = cluster.run(AUTHORITIES, "-vvv")
    assert code == 0, said
    assert whole["secrets/encryption-key"].decode() not in said
    found = cluster.files()
    # The admin kubeconfig is reissued by the same CA.
    assert found.pop("admin.conf") != whole.pop("admin.conf")
    assert found == whole
    assert all((cluster.state / name).stat().st_mode & 0o077 == 0 for name in lost[:2])


def test_what_no_host_has_stops_the_run_before_anything_is_made(cluster: Cluster) -> None:
    for name in ("pki/etcd.key", "secrets/encryption-key"):
        (cluster.state / name).unlink()
    left = cluster.files()
    code, said = cluster.run(AUTHORITIES)
    assert code != 0
    assert "The cluster 'lab' runs on n1, n2, n3, but the state directory" in said
    assert "lacks pki/etcd.key. Restore it from a backup" in said
    assert cluster.files() == left


def test_a_lost_folder_is_not_made_anew(cluster: Cluster) -> None:
    shutil.rmtree(cluster.state)
    for options in ((), ("--check",), ("--limit=n1",)):
        code, said = cluster.run(AUTHORITIES, *options)
        assert code != 0, options
        assert f"the state directory {cluster.state} is missing or empty" in said
        assert not cluster.state.exists()


def test_a_folder_from_before_the_signer_takes_over_that_of_the_hosts(cluster: Cluster) -> None:
    whole = cluster.files()
    born = datetime.now(UTC) - timedelta(days=300)
    old = x509.make_authority("signer", "lab signer", timedelta(days=365), 0, None, born, ("client",))
    (cluster.state / "pki/signer.crt").write_text(x509.certificate_pem([old.certificate]))
    (cluster.state / "pki/signer.key").write_bytes(x509.key_pem(old.key))
    (cluster.state / "pki/trusted-clients.crt").write_text(x509.certificate_pem([old.certificate]))
    backup = cluster.files()
    code, said = cluster.run(AUTHORITIES, "--check", "--diff")
    assert code == 0, said
    assert "pki/signer.crt: recovered from the hosts" in said
    assert cluster.files() == backup

    code, said = cluster.run(AUTHORITIES, "--limit=n2", "-vvv")
    assert code == 0, said
    assert whole["pki/signer.key"].decode().splitlines()[1] not in said
    assert {name: content for name, content in cluster.files().items() if "former" not in name} == whole
