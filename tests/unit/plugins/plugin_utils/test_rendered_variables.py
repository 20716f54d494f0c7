# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A task renders a variable once, and again when variables have changed."""

from __future__ import annotations

from itertools import count
from typing import Any

import pytest
from ansible._internal._templating import _jinja_bits
from ansible.template import Templar, trust_as_template
from ansible_collections.plainkube.cluster.plugins.plugin_utils.rendered_variables import render_variables_once

TWICE = trust_as_template("{{ number }} {{ number_of_host }}")


@pytest.fixture(autouse=True)
def worker(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(_jinja_bits, "_flatten_and_lazify_vars", _jinja_bits._flatten_and_lazify_vars)
    render_variables_once()


def variables(collection: str) -> dict[str, Any]:
    """Return variables, one of which changes every time it is rendered."""
    return {
        "ansible_collection_name": collection,
        "host": "a",
        "next_number": count(1).__next__,
        "number": trust_as_template("{{ next_number() }}"),
        "number_of_host": trust_as_template("{{ host }}{{ number }}"),
    }


def test_a_variable_is_rendered_once_for_a_task_of_this_collection() -> None:
    templar = Templar(variables=variables("plainkube.cluster"))
    assert [templar.template(TWICE), templar.template(TWICE)] == ["1 a1", "1 a1"]


def test_a_change_of_a_variable_renders_all_again() -> None:
    known = variables("plainkube.cluster")
    templar = Templar(variables=known)
    assert templar.template(TWICE) == "1 a1"
    known["host"] = "b"
    assert templar.template(TWICE) == "2 b2"


def test_roles_of_others_are_rendered_as_without_this_collection() -> None:
    templar = Templar(variables=variables("example.web"))
    assert [templar.template(TWICE), templar.template(TWICE)] == ["1 a2", "3 a4"]
