# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
from __future__ import annotations

from typing import Any

import pytest
import yaml
from ansible_collections.plainkube.cluster.plugins.plugin_utils._inputs.answers import changes, role_of, typed_text

NAMES = {"type": "list", "elements": "str"}


def wanted(given: Any, option: dict[str, Any], typed: Any = None) -> Any:
    """Return the new value of an input, or "same" if it is unchanged."""
    answers = {} if typed is None else {"input": typed}
    return changes({"input": given}, answers, {"input": option}.get).get("input", "same")


@pytest.mark.parametrize(
    ("given", "option", "value"),
    [
        ("true", {"type": "bool"}, True),
        ("No", {"type": "bool"}, False),
        ("3", {"type": "int"}, 3),
        ("-3", {"type": "int"}, -3),
        ("0.45", {"type": "float"}, 0.45),
        ("a.example.org, b.example.org", NAMES, ["a.example.org", "b.example.org"]),
        ("a\nb\n", NAMES, ["a", "b"]),
        ('["a", "b"]', NAMES, ["a", "b"]),
        ("cpu: 2", {"type": "dict"}, {"cpu": 2}),
        # No answer was given.
        ("", {}, None),
        (" ", {"type": "int"}, None),
        (None, {"type": "bool"}, None),
        # Contract validation reports these.
        ("maybe", {"type": "bool"}, "same"),
        ("3 or 4", {"type": "int"}, "same"),
        (["3"], {"type": "int"}, "same"),
        # Templates are left for Ansible to evaluate.
        ("{{ groups.etcd }}", NAMES, "same"),
        ("3", {"type": "str"}, "same"),
    ],
)
def test_text_becomes_what_the_input_wants(given: Any, option: dict[str, Any], value: Any) -> None:
    assert wanted(given, option) == value


@pytest.mark.parametrize("typed", ["01234567012345670", "0644", "1.30", "10:30", "2026-12-01", "true", "1.0e+9", "~"])
def test_text_that_yaml_read_otherwise_is_as_it_was_typed(typed: str) -> None:
    assert wanted(yaml.safe_load(typed), {"type": "str"}, typed) == typed
    assert wanted([yaml.safe_load(typed)], NAMES, [typed]) == [typed]


def test_a_later_variable_counts_and_not_what_was_typed_before() -> None:
    assert wanted(420, {"type": "str"}, "1.30") == "same"


def test_variables_of_others_are_left_alone() -> None:
    assert changes({"theirs": ""}, {}, {}.get) == {}


def test_only_marked_text_was_typed() -> None:
    content = "!unsafe 'a': !unsafe '0644'\nb: 0644\n!unsafe 'c':\n- !unsafe '1.30'\n- !unsafe ''\nd: [1]\n"
    assert typed_text(content) == {"a": "0644", "c": ["1.30", ""]}
    assert typed_text("$ANSIBLE_VAULT;1.1;AES256\n6162") == {}


def test_an_input_belongs_to_the_role_with_the_longest_name() -> None:
    roles = ["cluster", "etcd", "etcd_restore"]
    assert [role_of(name, roles) for name in ("plainkube_zone", "etcd_restore_from", "etcd_data_dir", "host")] == [
        "cluster",
        "etcd_restore",
        "etcd",
        None,
    ]
