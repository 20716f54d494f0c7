# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Unsafe resets are refused before anything is removed: hosts of another cluster, and members needed for quorum.

The role's tasks run against three real members and stop before the removal task.
"""

from __future__ import annotations

import json
from collections.abc import Iterator
from datetime import UTC, datetime, timedelta
from pathlib import Path
from typing import Any

import pytest
import yaml
from ansible_collections.plainkube.cluster.plugins.module_utils._host.certificates import Leaf
from ansible_collections.plainkube.cluster.plugins.plugin_utils._pki import x509
from etcd_servers import V3_7, EtcdServers, Pki, cluster
from private_etc import CHECKOUT, PrivateEtc

pytestmark = pytest.mark.long

NAMES = ["m0", "m1", "m2"]
GOES_ON = "Here everything would be removed"


class ClusterPki(Pki):
    """The etcd CA as the `authorities` role creates it, with a member's certificates."""

    def __init__(self, folder: Path) -> None:
        self.folder = folder
        folder.mkdir(parents=True)
        now = datetime.now(UTC)
        self.authority = x509.make_authority("etcd", "lab etcd", timedelta(days=1), 0, None, now)
        certificate = folder / "etcd.crt"
        certificate.write_text(x509.certificate_pem([self.authority.certificate]))
        self.ca = {"certificate": str(certificate), "key": ""}
        self.server = self._leaf("server", now)
        self.client = self._leaf("health", now)

    def _leaf(self, name: str, now: datetime) -> dict[str, str]:
        leaf = Leaf(
            *(name, "", "", "etcd", name),
            usages=("server", "client"),
            lifetime=timedelta(hours=12),
            dns_names=("localhost",),
            ip_addresses=("127.0.0.1",),
        )
        key = x509.new_key()
        certificate = x509.issue_leaf(leaf, key.public_key(), self.authority, "tests", now)
        paths = {"certificate": self.folder / f"{name}.crt", "key": self.folder / f"{name}.key"}
        paths["certificate"].write_text(x509.certificate_pem([certificate]))
        paths["key"].write_bytes(x509.key_pem(key))
        return {kind: str(path) for kind, path in paths.items()}


class Resets:
    """Three hosts of the cluster `lab`, and a controller that resets some of them."""

    def __init__(self, folder: Path, servers: EtcdServers) -> None:
        assert isinstance(servers.pki, ClusterPki)
        self.folder, self.servers, pki = folder, servers, servers.pki
        self.state = folder / "state"
        (self.state / "pki").mkdir(parents=True)
        (self.state / "cluster-name").write_text("lab\n")
        (self.state / "pki/etcd.crt").write_text(Path(pki.ca["certificate"]).read_text())
        self.etc = PrivateEtc(folder)
        files = {
            "ca.crt": pki.ca["certificate"],
            "health.crt": pki.client["certificate"],
            "health.key": pki.client["key"],
        }
        self.etc.write({f"/etc/etcd/pki/{name}": Path(path).read_text() for name, path in files.items()})
        self.play = folder / "reset.yml"
        tasks = yaml.safe_load((CHECKOUT / "roles/reset/tasks/main.yml").read_text())
        # Only the checks run: the tasks after them move and remove this machine's files.
        removal = [task["name"] for task in tasks].index("Back up etcd")
        play = {
            "name": "Reset",
            "hosts": "etcd",
            "gather_facts": False,
            "any_errors_fatal": True,
            "tasks": [
                {"ansible.builtin.import_role": {"name": "plainkube.cluster.cluster", "tasks_from": "contract"}},
                {"ansible.builtin.include_vars": {"file": str(CHECKOUT / "roles/reset/defaults/main.yml")}},
                {"ansible.builtin.include_vars": {"file": str(CHECKOUT / "roles/reset/vars/main.yml")}},
                *tasks[:removal],
                {"ansible.builtin.debug": {"msg": GOES_ON}},
            ],
        }
        self.play.write_text(json.dumps([play]))

    def run(self, *options: str, **variables: Any) -> str:
        """Run a reset and return its output."""
        # All members are on loopback, so they are identified by name.
        hosts = {name: {"plainkube_address": f"192.0.2.{number}"} for number, name in enumerate(NAMES, start=1)}
        groups = {group: {"hosts": hosts} for group in ("etcd", "control_plane", "workers")}
        given = {"plainkube_cluster_name": "lab", "endpoints": self.servers.endpoints, **variables}
        given["cluster_facts"] = "{{ lookup('plainkube.cluster.facts') | combine({'etcd_endpoints': endpoints}) }}"
        # These take precedence over the role's inputs, as they do when the role itself runs.
        given.setdefault("reset_confirm", given["plainkube_cluster_name"])
        given.setdefault("plainkube_state_dir", str(self.state))
        done = self.etc.play(self.play, {"all": {"children": groups}}, given, *options)
        said = " ".join((done.stdout + done.stderr).split())
        assert (GOES_ON in said) == (done.returncode == 0), said
        return said


@pytest.fixture(scope="module")
def resets(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Resets]:
    folder = tmp_path_factory.mktemp("reset")
    with cluster(V3_7, tls=ClusterPki(folder / "pki"), folder=folder) as servers:
        yield Resets(folder, servers)


def test_a_copied_inventory_does_not_remove_the_cluster_that_it_was_copied_from(resets: Resets) -> None:
    said = resets.run(plainkube_cluster_name="staging", plainkube_state_dir=str(resets.folder / "staging"))
    assert "m0, m1, m2: part of the cluster 'lab', not of 'staging'." in said
    assert GOES_ON not in said


def test_a_member_goes_if_the_others_can_do_without_it_and_stays_if_not(resets: Resets) -> None:
    assert GOES_ON in resets.run("--limit=m0")
    down = resets.servers.member(1)
    down.stop()
    try:
        said = resets.run("--limit=m0")
        assert "Without m0, only 1 of etcd's 3 members would be healthy, and its quorum is 2" in said
        assert "Repair m1 first." in said
        # Resetting the whole cluster is allowed, and so is resetting the member that is down.
        assert GOES_ON in resets.run()
        assert GOES_ON in resets.run("--limit=m1")
    finally:
        down.start()
    assert resets.servers.get("/any") is None


def test_silence_is_refused_until_somebody_names_the_host(resets: Resets) -> None:
    nobody = ["https://127.0.0.1:1"]
    said = resets.run("--limit=m0", endpoints=nobody)
    assert "etcd does not answer, so it is unknown whether m1, m2 would keep a quorum without m0" in said
    assert GOES_ON in resets.run("--limit=m0", endpoints=nobody, reset_unverified_hosts=["m0"])
    assert GOES_ON in resets.run(endpoints=nobody)
