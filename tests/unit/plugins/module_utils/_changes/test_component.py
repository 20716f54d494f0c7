# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
from __future__ import annotations

from dataclasses import asdict
from typing import Any

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._changes.component import (
    Query,
    certificates_to_read_again,
    covers,
    file_changes,
    query_of,
    unit_plans,
    with_inputs,
)
from ansible_collections.plainkube.cluster.plugins.module_utils._host.files import FilesError, Found, digest_of
from ansible_collections.plainkube.cluster.plugins.module_utils._host.units import Moment, Unit, Wanted

RECORD: dict[str, Any] = {
    "artifacts": [{"name": "kubelet", "version": "1.37.3"}],
    "certificates": [{"name": "kubelet", "certificate": "/k.crt", "key": "/k.key", "days": 3}],
    "files": [{"template": "etc/kubelet.yml.j2", "mode": "0600"}, {"path": "/etc/old", "state": "absent"}],
    "units": [{"name": "kubelet", "inputs": ["/etc/kubelet.yml"]}],
}
CLOCK = {"realtime": 1_000_000_000, "monotonic": 1_000_000_000}


def test_an_order_names_places_and_nothing_else() -> None:
    assert query_of(RECORD) == Query(
        artifacts=[{"name": "kubelet", "version": "1.37.3"}],
        certificates=[{"certificate": "/k.crt", "key": "/k.key"}],
        files=[{"path": "/etc/kubelet.yml", "state": "file"}, {"path": "/etc/old", "state": "absent"}],
        units=[{"name": "kubelet.service", "inputs": ["/etc/kubelet.yml"]}],
    )


def test_two_orders_ask_for_each_thing_once() -> None:
    order = query_of(RECORD)
    assert order.and_also(order) == order


def test_after_a_change_only_its_own_keys_and_missing_ones_are_read_again() -> None:
    found = {
        "/k.crt": {"key": "digest", "new_key": None},
        "/installed.crt": {"key": "digest", "new_key": None},
        "/unsigned.crt": {"key": None, "new_key": "public key"},
        "/missing.crt": {"key": None, "new_key": None},
    }
    places = {"certificates": [{"certificate": path} for path in found]}
    again = certificates_to_read_again({"certificates": found}, places, query_of(RECORD))
    assert [item["certificate"] for item in again] == ["/k.crt", "/missing.crt"]


def test_facts_cover_an_order_or_another_look_is_needed() -> None:
    facts: dict[str, Any] = {
        "artifacts": {"kubelet 1.37.3": {}},
        "certificates": {"/k.crt": {}},
        "files": {"/etc/kubelet.yml": {}, "/etc/old": {}},
        "units": {"kubelet.service": {"inputs": {"/etc/kubelet.yml": None}}},
    }
    assert covers(facts, query_of(RECORD))
    more = {**RECORD, "units": [{"name": "kubelet", "inputs": ["/etc/kubelet.yml", "/usr/local/bin/kubelet"]}]}
    assert not covers(facts, query_of(more))
    assert not covers({**facts, "artifacts": {"kubelet 1.37.1": {}}}, query_of(RECORD))


def file_facts(content: bytes, **changes: Any) -> dict[str, Any]:
    found = Found("file", 0o600, "root", "root", 0, 0, digest=digest_of(content), size=len(content), **changes)
    facts = asdict(found)
    facts.pop("content")
    return {"files": {"/etc/x": {**facts, "leftover": False}}}


ITEM = {"path": "/etc/x", "state": "file", "owner": "root", "group": "0", "mode": "0600", "content": "text"}


@pytest.mark.parametrize(
    ("item", "reasons"),
    [
        ({}, None),
        ({"content": "other"}, ("content",)),
        ({"mode": "0644"}, ("mode 0600 -> 0644",)),
        ({"owner": "etcd"}, ("owner root -> etcd",)),
    ],
)
def test_a_file_is_compared_by_its_digest_and_names(item: dict[str, str], reasons: tuple[str, ...] | None) -> None:
    changes = file_changes([{**ITEM, **item}], file_facts(b"text"))
    assert [change.reasons for change in changes] == ([reasons] if reasons else [])


def test_all_that_stands_in_the_way_is_told_at_once() -> None:
    facts = {"files": {"/a": {"fault": "a is odd"}, "/b": {"fault": "b is odd"}}}
    with pytest.raises(FilesError, match="a is odd\nb is odd"):
        file_changes([{"path": "/a"}, {"path": "/b"}], facts)


def unit_facts(changed: int = 0) -> dict[str, Any]:
    moment = Moment(500_000_000, 500_000_000)
    unit = Unit("loaded", "active", "running", "enabled", main_start=moment, active_enter=moment, state_change=moment)
    input_change = {"path": "/etc/x", "time": changed}
    return {
        "units": {"x.service": {"unit": asdict(unit), "clock": CLOCK, "inputs": {"/etc/x": input_change}, "own": {}}}
    }


@pytest.mark.parametrize(
    ("reload", "paths", "action"),
    [
        (False, [], "none"),
        (False, ["/etc/x"], "restart"),
        (False, ["/etc/x/below"], "restart"),
        (False, ["/etc/xylophone"], "none"),
        (True, ["/etc/x"], "reload"),
        (True, ["/etc/x", "/etc/systemd/system/x.service"], "restart"),
        (False, ["/etc/systemd/system/x.service.d/more.conf"], "restart"),
    ],
)
def test_what_this_run_changes_decides_about_the_restart(reload: bool, paths: list[str], action: str) -> None:
    (plan,) = unit_plans([Wanted("x.service", inputs=("/etc/x",), reload=reload)], unit_facts(), paths)
    assert plan.action == action
    assert plan.disturbs == (action != "none")


def test_a_process_older_than_its_input_is_restarted_whatever_this_run_changes() -> None:
    (plan,) = unit_plans([Wanted("x.service", inputs=("/etc/x",))], unit_facts(600_000_000), [])
    assert plan.action == "restart"
    assert "changed at" in plan.reasons[0]


@pytest.mark.parametrize(
    ("unit", "inputs"),
    [
        ({}, ["/usr/local/bin/web", "/etc/web.conf", "/etc/web/more.conf", "/etc/web/a.crt"]),
        (
            {"ignores": ["/etc/web/*"], "also_reads": ["/etc/web/ca"]},
            ["/usr/local/bin/web", "/etc/web.conf", "/etc/web/ca"],
        ),
        ({"inputs": []}, []),
    ],
)
def test_a_unit_s_inputs_are_those_of_its_component(unit, inputs):
    record = {
        "artifacts": [{"name": "web", "version": "1"}],
        "certificates": [{"certificate": "/etc/web/a.crt", "key": "/etc/web/a.key"}],
        "files": [
            {"template": "etc/web.conf.j2"},
            {"path": "/etc/web", "state": "directory"},
            {"path": "/etc/web/old.conf", "state": "absent"},
            {"path": "/etc/web/more.conf"},
        ],
        "units": [{"name": "web.service", **unit}],
    }
    assert with_inputs(record)["units"] == [{"name": "web.service", "inputs": inputs}]
