# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Names stay text in YAML, and only those that need quotes get them."""

from __future__ import annotations

import pytest
import yaml
from ansible_collections.plainkube.cluster.plugins.plugin_utils._text.yaml_text import document, scalar

MISREAD = [
    "102",
    "true",
    "off",
    "y",
    "N",
    "null",
    "1e3",
    "1e-3",
    "1.5",
    "1.",
    "089",
    "0x1f",
    "0o17",
    "0b11",
    "1_000",
    "1_e3",
    "2026-01-02",
    "1:30",
]
ORDINARY = [
    "plainkube",
    "worker-1",
    "10.0.0.1",
    "1-2",
    "102a",
    "1e",
    "e3",
    "0x",
    "yes-1",
    "node.example.org",
    "1.example.org",
]


@pytest.mark.parametrize("name", [*MISREAD, "", "a: b", "a #b", "a:", "*a", "a,b", "a\nb", 'a"'])
def test_what_would_be_misread_is_quoted(name):
    assert scalar(name).startswith('"')
    assert yaml.safe_load(f"[{scalar(name)}]") == [name]


@pytest.mark.parametrize("name", ORDINARY)
def test_ordinary_names_stay_as_they_are(name):
    assert scalar(name) == name
    assert document({"name": name, "port": 1}) == f"name: {name}\nport: 1\n"


@pytest.mark.parametrize("name", MISREAD)
def test_a_document_has_quotes_for_go_too(name):
    assert document({"name": name}) == f"name: '{name}'\n"
