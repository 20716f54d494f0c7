# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The small filters and tests that templates use."""

from __future__ import annotations

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._contract.names import is_address
from ansible_collections.plainkube.cluster.plugins.plugin_utils._text.yaml_text import without_empty


def test_only_what_somebody_emptied_is_left_out() -> None:
    assert without_empty({"a": "", "b": None, "c": 0, "d": False, "e": "x"}) == {"c": 0, "d": False, "e": "x"}


@pytest.mark.parametrize(
    ("text", "expected"),
    [("192.0.2.1", True), ("2001:db8::1", True), ("api.example.org", False), ("192.0.2.0/24", False), ("", False)],
)
def test_addresses_are_told_from_names(text: str, expected: bool) -> None:
    assert is_address(text) is expected
