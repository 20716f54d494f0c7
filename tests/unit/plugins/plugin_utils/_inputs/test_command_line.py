# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Mistakes in -e."""

from __future__ import annotations

import re

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._components.records import ROLES, role_names
from ansible_collections.plainkube.cluster.plugins.module_utils._contract.faults import PREFIX
from ansible_collections.plainkube.cluster.plugins.plugin_utils._inputs import command_line, near_misses
from ansible_collections.plainkube.cluster.plugins.plugin_utils._inputs.role_inputs import RoleInputs

INPUTS = command_line.inputs_by_prefix()


def test_the_quick_reader_finds_every_input():
    inputs = RoleInputs()
    for role in role_names():
        prefix = PREFIX if role == "cluster" else f"{role}_"
        inputs.option(f"{prefix}x")
        assert INPUTS[prefix] >= set(inputs.specifications[role])


def test_no_variable_of_a_release_is_refused():
    surfaces = list((ROLES.parent / "tests/released").glob("*/surface.txt"))
    names = {name for path in surfaces for name in re.findall(r"(?m)^variable (\w+)$", path.read_text())}
    assert (len(names) > 400, command_line.suspects_among(names, INPUTS)) == (True, [])


@pytest.mark.parametrize(
    ("name", "meant"),
    [
        ("upgrade_rollback", "upgrade_roll_back"),
        ("upgrade-roll-back", "upgrade_roll_back"),
        ("UPGRADE_ROLL_BACK", "upgrade_roll_back"),
        ("upgrade_stop_at", "upgrade_stop_after"),
        ("batch_size", "upgrade_batch_size"),
        ("rotate_key_only", "rotate_keys_only"),
        ("grant_access_hour", "grant_access_hours"),
        ("workload_audit_failon", "workload_audit_fail_on"),
        ("kubernetes_version", "plainkube_kubernetes_version"),
    ],
)
def test_a_near_miss_gets_its_spelling(name, meant):
    assert meant in near_misses.meant(name, INPUTS)


@pytest.mark.parametrize(
    "name", ["upgrade_ticket", "node_exporter_version", "version", "env", "job_slice", "host_name"]
)
def test_other_names_are_tolerated(name):
    assert near_misses.misspelling(name, INPUTS, ["grant_access_"]) == ""


@pytest.mark.parametrize(
    ("option", "words"),
    [
        ("workload_audit_manifests=good.yml, secret.yml", "sets workload_audit_manifests has further words"),
        ("a=1 password=my secret", "sets a, password has further words"),
        ("upgrade_roll_back", "-e upgrade_roll_back=VALUE"),
        ("secret", "neither name=value"),
        ("a=1 b='my secret'", ""),
        ('{"a": "my secret"}', ""),
        ("@my secret.yml", ""),
    ],
)
def test_left_over_words_are_refused_and_never_shown(option, words):
    found = list(command_line.left_over_faults([option], INPUTS))
    assert [words in fault and "secret" not in fault for fault in found] == [True] * bool(words)
