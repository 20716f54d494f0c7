# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The controls as data: switches, what they require, and the report."""

from __future__ import annotations

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._hardening.controls import (
    RELEASES,
    SYSCTLS,
    needs_of,
    switches,
    turned_on,
)
from ansible_collections.plainkube.cluster.plugins.plugin_utils._inputs.hardening_data import SAKES, shipped
from ansible_collections.plainkube.cluster.plugins.plugin_utils._inputs.hardening_report import report

TOPICS = shipped("controls")
EVERY = turned_on(TOPICS, ())
EFFECTS = {"settings", "lines", "sysctls", "modules", "packages", "removes", "modes", "creates", "drops", "reports"}


def test_each_switch_means_one_thing():
    assert len(set(switches(TOPICS))) == len(switches(TOPICS))
    assert set(EVERY) - set(turned_on(TOPICS, ["ssh", "umask"])) == {*TOPICS["ssh"], "umask"}
    assert turned_on(TOPICS, ["all"]) == {}


@pytest.mark.parametrize("name", EVERY)
def test_a_control_has_an_effect_and_only_known_keys(name):
    control = EVERY[name]
    assert set(control) - EFFECTS - {"base", "expects", "only", "unless"} == {"does", "rules"}
    assert not (control.get("base") and {"packages", "removes", "only"} & set(control))
    assert set(control) & EFFECTS
    assert control.get("unless", "dual_stack") in shipped("exceptions")["conditions"]


@pytest.mark.parametrize("release", RELEASES)
def test_every_file_has_a_format_and_every_value_is_text(release):
    needs = needs_of(EVERY, release, {"ssh_groups": ["ops", "ansible"]})
    assert {*needs.settings, *needs.lines} == set(shipped("files"))
    assert all("separator" in shipped("files")[path] for path in needs.settings)
    assert all(isinstance(line, str) for lines in needs.lines.values() for line in lines)
    values = [value for settings in needs.settings.values() for value in settings.values()]
    assert [value for value in values if value in ("True", "False") or "{" in value] == []
    ssh = needs.settings["/etc/ssh/sshd_config"]
    assert (ssh["AllowGroups"], "mlkem" in ssh["KexAlgorithms"]) == ("ops ansible", release == "13")


def test_no_control_turns_off_what_pods_need():
    needs = needs_of(EVERY, "12", {})
    assert [key for key in needs.settings[SYSCTLS] if "ipv4" in key and "forward" in key] == []
    assert not {"overlay", "br_netfilter", "sctp"} & {
        name for control in EVERY.values() for name in control.get("modules", ())
    }


def test_at_most_15_rules_are_excepted_for_kubernetes():
    data = shipped("exceptions")
    entries = [*data["exceptions"], *data["conditions"].values()]
    assert {entry["for"] for entry in entries} == set(SAKES)
    rules = [rule for entry in data["exceptions"] if entry["for"] == "kubernetes" for rule in entry["rules"]]
    assert len(rules) <= 15
    assert [rule for rule in rules if "*" in rule] == []


def test_the_report_names_hosts_only_where_they_differ():
    plain = {"controls": [*EVERY], "left_out": {}, "findings": [], "has_benchmark": True}
    left = [name for name in EVERY if name not in ("umask", "time-service")]
    odd = {"controls": left, "left_out": {"time-service": "other_time_service"}, "findings": ["rsync\x1b[2J"]}
    title, caveat, *_rest = report({"a": plain, "b": {**plain, "has_benchmark": False}})
    assert ("CIS" in title, caveat.endswith("does not cover b.")) == (False, True)
    lines = report({"a": plain, "b": {**plain, **odd}})
    assert lines[0].startswith(f"{len(EVERY) - 2} to {len(EVERY)} controls of CIS server level 1 on 2 hosts")
    assert {"  - Mail.", "  - This host has another time service. (b)", "  - umask (b)"} <= set(lines)
    assert "rsync" in lines[-1]
    assert "\x1b" not in lines[-1]
