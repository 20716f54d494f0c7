# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A valid inventory, for tests that introduce a mistake into it."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import yaml
from ansible_collections.plainkube.cluster.plugins.module_utils._contract import contract
from ansible_collections.plainkube.cluster.plugins.module_utils._contract.faults import Fault
from ansible_collections.plainkube.cluster.plugins.module_utils._contract.groups import Inventory

ROLE = Path(__file__).parents[2] / "roles" / "cluster"
SPECIFICATION = yaml.safe_load((ROLE / "meta" / "argument_specs.yml").read_text(encoding="utf-8"))["argument_specs"][
    "main"
]["options"]
SOUND = {
    **yaml.safe_load((ROLE / "defaults" / "main.yml").read_text(encoding="utf-8")),
    "plainkube_artifact_folder": "/home/admin/mirror",
    "plainkube_metrics": False,
    "plainkube_state_dir": "/home/admin/state",
}
GROUPS = {"etcd": ["a", "b", "c"], "control_plane": ["a", "b", "c"], "workers": ["d", "e"], "all": list("abcde")}
HOSTS = {name: {"plainkube_address": f"192.0.2.{number}"} for number, name in enumerate("abcde", start=11)}


def version_words(version: str, overrides: Any) -> list[str]:
    return [] if version == SOUND["plainkube_kubernetes_version"] and not overrides else ["use another one"]


def faults_of(
    shared: dict[str, Any] | None = None,
    hosts: dict[str, dict[str, Any]] | None = None,
    groups: dict[str, list[str]] | None = None,
    set_names: dict[str, list[str]] | None = None,
    playing: str | None = None,
) -> list[Fault]:
    """Return the errors for the valid inventory with these overrides."""
    values = {name: {**SOUND, **(shared or {}), **own, **(hosts or {}).get(name, {})} for name, own in HOSTS.items()}
    inventory = Inventory(
        groups={**GROUPS, **(groups or {})},
        hosts=values,
        set_names=set_names or {},
        playing=None if playing is None else frozenset(playing),
    )
    return contract.contract_faults(SPECIFICATION, inventory, version_words)
