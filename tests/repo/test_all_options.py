# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The labs with every option have every optional component, and the scenario runs every playbook."""

from __future__ import annotations

import json
from pathlib import Path

import playbook_output
import pytest
from all_options import ELSEWHERE, OFF, PLAYBOOKS
from ansible_collections.plainkube.cluster.plugins.module_utils._components.states import optional
from faults_lab import CHECKOUT

SCENARIO, FAULTS = "molecule/external-etcd/inventory", "tests/faults/inventories/faults-options"
LIFE = "tests/faults/inventories/faults-life"
# A cluster has one ingress controller, and nodes only hold the pool without edge hosts, as in the life test.
# iSCSI needs a kernel of its own: see test_machine_1_kernel.py.
ALTERNATIVES = {"nginx", "node-pool", "iscsi-clients"}
# Only the scenario has a backup repository. See also test_volumes.py.
WITH_REPOSITORY = {"volume-backup"}
LOOKUP = """
from ansible.plugins.lookup import LookupBase
from ansible_collections.plainkube.cluster.plugins.plugin_utils._components import host_states
from ansible_collections.plainkube.cluster.plugins.plugin_utils._run.rendering import Renderer

class LookupModule(LookupBase):
    def run(self, terms, variables):
        return list(host_states.of_optional(Renderer(self._templar, variables), {}))
"""
PLAYS = f"""
- import_playbook: {CHECKOUT}/playbooks/included/validate_inventory.yml
- hosts: _plainkube_and_edge
  tasks:
    - import_role: {{name: plainkube.cluster.cluster, tasks_from: contract, rolespec_validate: false}}
    - debug: {{msg: "{{{{ query('wanted') }}}}"}}
"""


def wanted(inventory: str, folder: Path, variables: dict) -> set[str]:
    (folder / "lookup_plugins").mkdir()
    (folder / "lookup_plugins/wanted.py").write_text(LOOKUP)
    (folder / "plays.yml").write_text(PLAYS)
    command = ["-i", inventory, "-e", json.dumps(variables), str(folder / "plays.yml")]
    # The run looks for a sealed state on the hosts. Their lab does not exist, so SSH would take the default route.
    command += ["-e", '{"plainkube_state_passphrase": ""}', "--ssh-extra-args=-o ProxyCommand=false"]
    return {name for names in playbook_output.messages(*command).values() for name in names}


@pytest.mark.parametrize("inventory", [SCENARIO, FAULTS])
def test_every_optional_component_is_on(inventory, tmp_path):
    assert wanted(inventory, tmp_path, {}) == set(optional()) - ALTERNATIVES - (
        WITH_REPOSITORY if inventory == FAULTS else set()
    )


def test_the_life_test_has_all_that_needs_no_edge_host(tmp_path):
    of_nodes = {name for name, record in optional().items() if record["hosts"] != "edge"}
    assert wanted(LIFE, tmp_path, {}) == of_nodes - ALTERNATIVES - WITH_REPOSITORY | {"node-pool"}


def test_the_tests_turn_every_optional_component_off(tmp_path):
    # It needs a successor: see test_own_network.py.
    assert wanted(FAULTS, tmp_path, OFF) == {"kube-proxy"}


def test_every_playbook_runs_in_the_scenario():
    names = {path.stem for path in CHECKOUT.glob("playbooks/*.yml")}
    assert names == {*PLAYBOOKS, *ELSEWHERE}
    assert [name for name, path in ELSEWHERE.items() if name not in (CHECKOUT / path).read_text()] == []
