# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A cluster's state outlives its controller: each run here starts with only the passphrase, like an AWX job.

The roles run as in site.yml. All three hosts are this machine, each with its own folder for the sealed copies.
"""

from __future__ import annotations

import json
import shutil
from pathlib import Path
from typing import Any

import pytest
from private_etc import PrivateEtc

pytestmark = pytest.mark.long

PASSPHRASE = "7f0c2b9e5d1a4c3886e7f2a1b0d9c8e77f0c2b9e5d1a4c3886e7f2a1b0d9c8e7"
CHANGED = "0a9b8c7d6e5f40312233445566778899aabbccdd0a9b8c7d6e5f403122334455"
NAMES = ["n1", "n2", "n3"]


def role(name: str, **options: Any) -> dict[str, Any]:
    return {"ansible.builtin.import_role": {"name": f"plainkube.cluster.{name}", "rolespec_validate": False, **options}}


OPEN = [role("cluster")]
MAKE = [
    role("cluster", tasks_from="contract"),
    {"plainkube.cluster._step": {"do": "reset.inspect"}, "register": "__preflight_facts"},
    role("authorities"),
    role("cluster", tasks_from="seal_state"),
]


class Site:
    """Runs the first plays of site.yml without a state folder on the controller."""

    def __init__(self, folder: Path) -> None:
        self.folder, self.state, self.etc = folder, folder / "state", PrivateEtc(folder)

    def run(self, *options: str, passphrase: str = PASSPHRASE, former: str = "") -> tuple[int, str]:
        shutil.rmtree(self.state, ignore_errors=True)
        plays = [
            {"hosts": "all", "gather_facts": False, "any_errors_fatal": True, "tasks": tasks} for tasks in (OPEN, MAKE)
        ]
        return self.play(plays, {}, *options, passphrase=passphrase, former=former)

    def play(self, plays, more, *options, passphrase=PASSPHRASE, former=""):
        """Run these plays. more: further extra variables."""
        play = self.folder / "play.yml"
        play.write_text(json.dumps(plays))
        hosts = {name: {"plainkube_address": f"192.0.2.{number}"} for number, name in enumerate(NAMES, start=1)}
        groups = {group: {"hosts": hosts} for group in ("etcd", "control_plane", "workers")}
        given = {
            "plainkube_cluster_name": "lab",
            "plainkube_state_dir": str(self.state),
            "plainkube_state_passphrase": passphrase,
            "plainkube_state_former_passphrase": former,
            "cluster_sealed_state": f"{self.folder}/{{{{ inventory_hostname }}}}",
        }
        done = self.etc.play(play, {"all": {"children": groups}}, given | more, *options)
        return done.returncode, " ".join((done.stdout + done.stderr).split())

    def authority(self) -> bytes:
        return (self.state / "pki/cluster.crt").read_bytes()

    def copies(self, name: str) -> list[str]:
        return sorted(path.name for path in (self.folder / name).glob("*"))


@pytest.fixture(scope="module")
def site(tmp_path_factory: pytest.TempPathFactory) -> Site:
    """A cluster whose state was sealed by its first run."""
    site = Site(tmp_path_factory.mktemp("sealed"))
    code, said = site.run("-vvv", "--diff")
    assert code == 0, said
    assert "PRIVATE KEY" not in said
    assert "ANSIBLE_VAULT" not in said
    assert PASSPHRASE not in said
    assert site.copies("n1") == site.copies("n2") == site.copies("n3")
    return site


def test_the_next_controller_has_the_same_state(site: Site) -> None:
    copies, authority = site.copies("n1"), site.authority()
    (copy,) = (site.folder / "n1").glob("*.vault")
    assert copy.read_text().startswith("$ANSIBLE_VAULT;1.1;AES256\n")
    assert copy.stat().st_mode & 0o777 == 0o600
    # A host was lost too.
    shutil.rmtree(site.folder / "n1")
    code, said = site.run()
    assert code == 0, said
    assert site.authority() == authority
    assert site.copies("n1") == copies
    code, said = site.run()
    assert code == 0, said
    assert said.count("changed=0") == len(NAMES), said


def test_a_lost_etcd_host_does_not_end_a_playbook(site):
    authority = site.authority()
    shutil.rmtree(site.state)
    last = {"hosts": "n1", "gather_facts": False, "tasks": [{"debug": {"msg": "the playbook goes on"}}]}
    first = {"import_playbook": str(Path(__file__).parents[3] / "playbooks/included/validate_inventory.yml")}
    lost = {
        "ansible_connection": "{{ 'ssh' if inventory_hostname == 'n3' else 'local' }}",
        "ansible_host": "127.0.0.1",
        "ansible_port": 9,
    }
    code, said = site.play([first, last], lost)
    assert (code, site.authority()) == (0, authority), said
    assert "UNREACHABLE" in said and "the playbook goes on" in said


def test_a_wrong_passphrase_stops_the_run_and_a_changed_one_is_taken(site: Site) -> None:
    authority = site.authority()
    code, said = site.run(passphrase=CHANGED)
    assert code != 0
    assert "cannot be decrypted with plainkube_state_passphrase. If you have changed it, set" in said
    assert not site.state.exists()
    code, said = site.run(passphrase=CHANGED, former=PASSPHRASE)
    assert code == 0, said
    assert site.authority() == authority
    assert len(site.copies("n1")) == 1
