# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The indexes that keep large audits fast give what trying everything gives."""

from __future__ import annotations

import re

from ansible_collections.plainkube.cluster.plugins.module_utils._extras.audit.label_index import LabelIndex
from ansible_collections.plainkube.cluster.plugins.module_utils._extras.ingress_audit.path_patterns import (
    ByStart,
    start_of,
)
from ansible_collections.plainkube.cluster.plugins.module_utils._kubernetes.selectors import selects
from hypothesis import example, given
from hypothesis import strategies as st

WORD = st.sampled_from("abc")
LABELS = st.dictionaries(WORD, WORD, max_size=2)
OPERATOR = st.sampled_from(["In", "NotIn", "Exists", "DoesNotExist"])
REQUIREMENT = st.fixed_dictionaries({"key": WORD, "operator": OPERATOR, "values": st.lists(WORD, max_size=3)})
SELECTOR = st.fixed_dictionaries(
    {}, optional={"matchLabels": LABELS, "matchExpressions": st.lists(REQUIREMENT, max_size=2)}
)


@given(st.lists(LABELS, max_size=6), st.none() | SELECTOR)
def test_labels(things, selector):
    index = LabelIndex()
    for number, labels in enumerate(things):
        index.add(labels, number)
    assert sorted(index.selected(selector)) == [
        number for number, labels in enumerate(things) if selects(selector, labels)
    ]


PIECES = st.sampled_from(["/", "a", "B", "a?", "b*", "a+", "a{0,1}", "|", "(a|b)", "[|(]", r"\(", "."])


@given(st.lists(st.lists(PIECES, max_size=4).map("".join), max_size=6), st.text("/abA(", max_size=4))
@example([r"/a\(|/b", "/a[(]|/b", "/ba?", "/B"], "/b")
def test_paths(patterns, path):
    def matching(some):
        return [pattern for pattern in some if re.search(f"^{pattern}", path, flags=re.IGNORECASE)]

    assert matching(ByStart((start_of(pattern), pattern) for pattern in patterns).candidates(path)) == matching(
        patterns
    )
