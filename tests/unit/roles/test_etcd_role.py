# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What the etcd role rejects before it changes anything."""

from __future__ import annotations

import base64
from pathlib import Path

import pytest
from ansible.module_utils.common.text.formatters import human_to_bytes
from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar
from ansible_collections.plainkube.cluster.plugins.filter._compute import compute
from ansible_collections.plainkube.cluster.plugins.module_utils._etcd_backup.snapshots import (
    SnapshotOptions,
    needed_bytes,
    space_fault,
)
from ansible_collections.plainkube.cluster.plugins.module_utils._etcd_members.members import replacement_refusal
from jinja2 import Environment, StrictUndefined

ROLE = Path(__file__).resolve().parents[3] / "roles" / "etcd"
ALL = ["alpha", "beta", "gamma"]


@pytest.mark.parametrize(
    ("members", "playing", "words"),
    [
        (ALL, ALL, ""),
        # The third host is lost.
        (ALL, ["alpha", "beta"], ""),
        (["beta"], ["beta"], "There is no other member to rebuild it from: use plainkube.cluster.restore_etcd."),
        # The other members have all the data, and a restore would replace it with a backup.
        (ALL, ["beta"], "This run leaves out alpha, gamma: run it without --limit."),
        # beta would leave the member list and never come back.
        (ALL, ["alpha", "gamma"], "This run leaves out beta: run it without --limit."),
    ],
)
def test_a_run_that_leaves_hosts_out_ends_before_anything_changes(
    members: list[str], playing: list[str], words: str
) -> None:
    loader = DataLoader()
    variables = loader.load_from_file(str(ROLE / "vars/main.yml"), trusted_as_template=True)
    variables |= {
        "__etcd_peer_urls": dict.fromkeys(members, "https://192.0.2.1:2380"),
        "etcd_replace_member": "beta",
        "etcd_replace_confirm": "lab",
        "plainkube_cluster_name": "lab",
        "ansible_play_hosts": playing,
        "ansible_check_mode": False,
    }
    (_variables, first, *_others) = loader.load_from_file(str(ROLE / "tasks/replace.yml"), trusted_as_template=True)
    # Ansible finds no filter of a collection in unit tests.
    jinja = Environment(undefined=StrictUndefined)
    jinja.filters["plainkube.cluster._compute"] = compute
    confirmed = Templar(loader, variables=variables).template(variables["__etcd_replace_is_confirmed"])
    refusal = jinja.from_string(variables["__etcd_replace_refusal"]).render(
        variables, __etcd_replace_is_confirmed=confirmed
    )
    templar = Templar(loader, variables={**variables, "__etcd_replace_refusal": refusal})
    conditions = first["ansible.builtin.assert"]["that"]
    assert all(templar.evaluate_conditional(condition) for condition in conditions) == (not words)
    assert words in templar.template(first["ansible.builtin.assert"]["fail_msg"])


def test_a_replacement_needs_a_known_member_and_a_confirmation() -> None:
    assert replacement_refusal("", ALL, ALL, "lab", True) == "Name one of alpha, beta, gamma: -e member=HOST"
    assert replacement_refusal("beta", ALL, ALL, "lab", False).endswith("-e confirm=lab")


def test_the_snapshot_before_an_upgrade_leaves_room_for_etcd() -> None:
    """They may share a disk, and a member exits when it cannot write its log."""
    tasks = DataLoader().load_from_file(str(ROLE / "tasks/move.yml"))
    (given,) = [task["plainkube.cluster.etcd_snapshot"] for task in tasks if "plainkube.cluster.etcd_snapshot" in task]
    wish = SnapshotOptions("/var/lib/etcd-snapshots", min_free=human_to_bytes(given.get("min_free", "0")))
    size = 3 * 1024**3
    assert space_fault(wish, size, free=needed_bytes(SnapshotOptions(wish.dest), size))
    # Preflight requires 2 GiB.
    assert not space_fault(wish, 500 * 1024**2, free=2 * 1024**3)


@pytest.mark.parametrize(
    ("recorded", "moves"),
    [("a=https://192.0.2.1:2380", False), ("a=https://192.0.2.9:2380", True), ("a=https://x:1,b=https://y:1", False)],
)
def test_a_member_moves_if_its_recorded_peer_url_differs(recorded: str, moves: bool) -> None:
    loader = DataLoader()
    variables = loader.load_from_file(str(ROLE / "vars/main.yml"), trusted_as_template=True)
    looked = loader.load_from_file(str(ROLE / "tasks/look.yml"), trusted_as_template=True)[-1]
    text = f"# Managed\nETCD_INITIAL_CLUSTER={recorded}\nETCD_INITIAL_CLUSTER_STATE=existing\n"
    url = looked["ansible.builtin.set_fact"]["__etcd_looked"]["etcd_peer_url"]
    variables |= {
        "__etcd_recorded": {"content": base64.b64encode(text.encode()).decode()},
        "__etcd_found": {"etcd_has_data": True, "etcd_peer_url": url},
        "etcd_address": "192.0.2.1",
        "cluster_ports": {"etcd": {"peer": 2380}},
    }
    assert Templar(loader, variables=variables).template(variables["__etcd_changes_address"]) is moves
