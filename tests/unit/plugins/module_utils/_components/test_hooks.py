# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Every hook that a record names exists, and takes what its caller offers."""

from __future__ import annotations

from inspect import signature

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._components import hooks
from ansible_collections.plainkube.cluster.plugins.module_utils._components.records import ROLES, records
from ansible_collections.plainkube.cluster.plugins.module_utils._contract.contract import offered
from ansible_collections.plainkube.cluster.plugins.module_utils._contract.groups import Inventory
from ansible_collections.plainkube.cluster.plugins.module_utils._preflight import preflight_io
from ansible_collections.plainkube.cluster.plugins.module_utils._preflight.preflight import evaluate
from ansible_collections.plainkube.cluster.plugins.plugin_utils._components.component_removal import traces
from ansible_collections.plainkube.cluster.plugins.plugin_utils._components.records import drain_tasks
from preflight_hosts import host


@pytest.mark.parametrize("hook", ["contract", "inputs", "certificates", "warnings"])
def test_validators_take_what_is_offered(hook):
    names = {*offered(Inventory({}, {}, {}), {}, {}), *(() if hook == "contract" else ("inputs", "now"))}
    names |= {"loader"} if hook == "certificates" else set()
    found = hooks.functions("validators", hook)
    assert found and [one for one in found if not set(signature(one).parameters) <= names] == []


def test_inspections_take_the_arguments_of_their_records():
    for hook in (record["preflight"] for record in records().values() if "inspect" in record.get("preflight", {})):
        signature(hooks.function_at(hook["inspect"])).bind("facts", **hook.get("with", {}))


def test_a_shared_address_that_the_host_cannot_take_is_refused(monkeypatch):
    inspect = hooks.function_at(records()["shared-addresses"]["preflight"]["inspect"])
    monkeypatch.setitem(inspect.__globals__, "obstacles", lambda *given: {"192.0.2.9": f"is taken: {given}"})
    routers = [{"kind": "api", "address": "192.0.2.9"}]
    facts = host({"link": {"name": "eth7", "mtu": 1500}, "asked._routers": routers, "asked._nodes": ["192.0.2.11"]})
    facts |= preflight_io.of_components(facts, [(inspect.__module__, inspect.__name__, {})])
    [fault] = evaluate({"a": facts}).faults
    assert fault.problem == f"192.0.2.9 of plainkube_api_address is taken: {('eth7', routers, ['192.0.2.11'])}"


def test_drain_tasks_exist_and_belong_to_components_that_can_be_found_on_a_host():
    found = drain_tasks(records())
    assert found and found == drain_tasks(traces())
    assert all((ROLES / one["role"] / f"tasks/{one[key]}.yml").exists() for one in found for key in ("before", "after"))
