# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A rotation of keys runs every role that has a key or reads one. A role that it missed would be cut off."""

from __future__ import annotations

import re
from pathlib import Path

from ansible_collections.plainkube.cluster.plugins.module_utils._components.records import records, role_names
from ansible_collections.plainkube.cluster.plugins.plugin_utils._components import site_roles

ROLES = Path(__file__).resolve().parents[2] / "roles"
HAS_KEYS = re.compile(r"^  certificates:|cluster\._keys|cluster\.state_file|/pki/", re.MULTILINE)


def test_every_role_with_keys_is_rotated():
    with_keys = {path.parent.name for path in ROLES.glob("*/component.yml") if HAS_KEYS.search(path.read_text())}
    for record in ROLES.glob("*/component.yml"):
        files = [*record.parent.glob("vars/*.yml"), *record.parent.rglob("*.j2")]
        with_keys |= {record.parent.name for path in files if "cluster._keys" in path.read_text()}
    assert records()["ingress-guard"]["run_by"] == ["control_plane"]
    assert set(site_roles.rotated(role_names())) == (with_keys - {*site_roles.NODE_ROLES, "ingress_controller"}) | {
        "node",
        *records()["node-pool"]["run_by"],
    }


def test_they_run_where_and_in_the_order_that_site_yml_has():
    rotated = site_roles.rotated(role_names())
    assert [*rotated][:4] == ["host", "etcd", "control_plane", "node"]
    assert [rotated[role] for role in ("host", "edge", "local_storage")] == [
        ["and_edge"],
        ["edge"],
        ["control_plane"],
    ]
    assert all(rotated.values())


def test_an_option_that_is_off_adds_no_role():
    assert set(site_roles.rotated(["kube_metrics", "log_shipping"])) - set(site_roles.rotated([])) == {"kube_metrics"}
