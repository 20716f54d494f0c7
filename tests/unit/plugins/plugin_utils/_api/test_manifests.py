# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Manifests as people write them."""

from __future__ import annotations

import json

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._base.user_files import FileError
from ansible_collections.plainkube.cluster.plugins.plugin_utils._api import objects
from ansible_collections.plainkube.cluster.plugins.plugin_utils._api.manifests import objects_in

WEB = "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: web\n"


def test_values_are_those_of_kubectl():
    (thing,) = objects_in([("a.yml", f"{WEB}data:\n  80: 12:30\n  last: |\n    line\n")])
    assert thing["data"] == {"80": "12:30", "last": "line\n"}


def test_lists_and_streams_are_expanded():
    a, b = ({"apiVersion": "v1", "kind": "Secret", "metadata": {"name": name}} for name in "ab")
    empty = {"kind": "List", "items": None}
    stream = "\n---\n".join(map(json.dumps, [a, {}, empty, {"kind": "SecretList", "items": [b]}]))
    assert objects_in([("a.json", stream)]) == [a, b]
    assert objects.wanted([empty], "") == []


@pytest.mark.parametrize(
    ("text", "message"),
    [
        (WEB, "line 1: ConfigMap web is defined twice (first in a.yml, line 1)"),
        (WEB + WEB, "line 7: metadata: duplicate key (first in line 3)"),
        (WEB.replace("web", "2024"), "line 4: metadata.name: must be text. Put it in quotes."),
        (WEB + "  namespace: no", "line 5: metadata.namespace: must be text"),
        (WEB + "  labels: [a]", "line 5: metadata.labels: must be a mapping"),
        ("kind: List\nitems:\n- kind: Pod", "line 3: apiVersion: missing"),
        ("kind: List\nitems: {a: b}", "line 2: items: must be a list"),
        ("---\n404 Not Found", "line 2: this is not a Kubernetes object"),
    ],
)
def test_a_fault_names_file_and_line(text, message):
    with pytest.raises(FileError) as error:
        objects_in([("a.yml", WEB), ("b.yml", text)])
    assert str(error.value).startswith(f"b.yml: {message}")
