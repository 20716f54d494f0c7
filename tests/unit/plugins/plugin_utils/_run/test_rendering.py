# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A renderer gives what Ansible's templar gives, with less work."""

from __future__ import annotations

from typing import Any

import pytest
from ansible.errors import AnsibleError
from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar, trust_as_template
from ansible_collections.plainkube.cluster.plugins.plugin_utils._run.rendering import Renderer

VARIABLES = DataLoader().load(
    trust_as_template("""
a_number: 1
a_digits: "0644"
a_line: "text\\n"
a_none: null
a_alias: "{{ a_number }}"
a_sum: "{{ a_alias + 1 }}"
a_unsafe: !unsafe "{{ a_number }}"
a_mapping: {items: 1, a-b: "{{ a_sum }}", inner: {list: ["{{ a_alias }}"]}, broken: "{{ a_unknown }}"}
a_made: "{{ {'key': a_sum, 'unsafe': a_unsafe} }}"
a_broken: "{{ a_unknown }}"
a_omitted: "{{ omit }}"
a_circle: "{{ b_circle }}"
b_circle: "{{ a_circle }}"
a_backslash: '{{ "a\\\\b" }}'
a_random: "{{ 1000000000000 | random }}"
cluster_random: "{{ a_random }}"
""")
)
NAMES = [name for name in VARIABLES if "random" not in name]
EXPRESSIONS = [
    *NAMES,
    *(f"{name} | default('none')" for name in NAMES),
    *("a_mapping['a-b']", "a_mapping.inner.list", "a_mapping.items", "a_mapping.broken", "a_mapping.missing"),
    *("a_made.key", "a_made.unsafe", "a_number.real", "a_line.x", "a_number or a_broken", "a_unknown"),
]


def outcome(render: Any, *arguments: Any, **options: Any) -> Any:
    try:
        return repr(render(*arguments, **options))
    except AnsibleError as error:
        return type(error)


@pytest.mark.parametrize("expression", EXPRESSIONS)
def test_values_and_errors_are_those_of_ansible(expression: str) -> None:
    templar, text = Templar(variables=VARIABLES), trust_as_template("{{ " + expression + " }}")
    renderer = Renderer(templar, VARIABLES)
    for value in (text, {"key": [text]}):
        assert outcome(renderer.template, value) == outcome(templar.template, value)
    file = trust_as_template(f"is {text}\n")
    wanted = outcome(templar.template, file, escape_backslashes=False)
    assert outcome(Renderer(templar, VARIABLES).file, file, ()) == wanted


def test_untrusted_text_stays_text() -> None:
    assert Renderer(Templar(), VARIABLES).template("{{ a_number }}") == "{{ a_number }}"


def test_a_variable_is_rendered_once_and_the_task_keeps_its_own() -> None:
    renderer = Renderer(Templar(), VARIABLES)
    value = renderer.variable("a_random")
    assert renderer.file(trust_as_template("is {{ a_random }}"), ()) == f"is {value}"
    assert VARIABLES["a_random"].startswith("{{")


def test_roles_have_their_own_variables_and_share_the_common_ones() -> None:
    task = Renderer(Templar(), VARIABLES)
    one = task.of_role({"a_number": 5, "a_default": trust_as_template("{{ a_sum }}")}, {})
    other = task.of_role({}, {"a_number": 7})
    assert (one.variable("a_default"), other.variable("a_sum"), task.variable("a_sum")) == (2, 8, 2)
    assert one.variable("cluster_random") == other.variable("cluster_random")
