# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The limits of files lie above the saved pods of the largest cluster that the manual plans for."""

from __future__ import annotations

import json
import re
from pathlib import Path

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._base import file_nodes, yaml_nodes
from ansible_collections.plainkube.cluster.plugins.module_utils._base.user_files import FileError, documents

SIZING = Path(__file__).resolve().parents[5] / "docs" / "sizing.md"
# Twice those of a simple pod in the output of kubectl get pods -A -o json.
BYTES_OF_POD, VALUES_OF_POD = 21_000, 380


def test_the_pods_of_the_largest_cluster_fit():
    text = SIZING.read_text(encoding="utf-8")
    nodes = max(map(int, re.findall(r"(\d+) nodes \|", text)))
    [each] = re.findall(r"to (\d+) pods on each node", text)
    assert nodes * int(each) * BYTES_OF_POD < file_nodes.MAX_BYTES
    assert nodes * int(each) * VALUES_OF_POD < file_nodes.MAX_VALUES


def test_only_aliases_have_the_lower_limits(monkeypatch):
    for name, limit in (("MAX_ALIASED_VALUES", 5), ("MAX_ALIASED_BYTES", 5), ("MAX_VALUES", 50)):
        monkeypatch.setattr(yaml_nodes, name, limit)
    assert len(documents(json.dumps(["some text"] * 49), "f.json")[0].data) == 49
    with pytest.raises(FileError, match="has more than 50 values"):
        documents(json.dumps(["some text"] * 50), "f.json")
