# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Any text comes back from XML and CSV through a real parser, and no cell is a formula."""

from __future__ import annotations

import csv
import io
from xml.etree import ElementTree

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._base.report_text import csv_text, xml_text
from hypothesis import given
from hypothesis import strategies as st

SPECIAL = st.sampled_from([*"\r\n\t\0\x1b\x85\u2028\ud800\uffff \"',;<>&=+-@", "]]>", "&amp;", "\r\n"])
TEXT = st.lists(SPECIAL | st.characters(), max_size=8).map("".join)


def kept(text):
    """Return a text with U+FFFD for what is not a Char in XML 1.0."""
    lost = (*range(9), 11, 12, *range(14, 32), *range(0xD800, 0xE000), 0xFFFE, 0xFFFF)
    return text.translate(dict.fromkeys(lost, "\ufffd"))


@given(TEXT)
def test_xml_keeps_any_text(text):
    root = ElementTree.Element("suite", name=text)
    ElementTree.SubElement(root, "failure").text = text
    read = ElementTree.fromstring(xml_text(root).encode())
    assert (read.get("name"), [child.text or "" for child in read]) == (kept(text), [kept(text)])


@given(st.lists(st.lists(TEXT, min_size=1, max_size=3), max_size=3))
def test_csv_keeps_any_text_and_has_no_formula(rows):
    read = list(csv.reader(io.StringIO(csv_text(rows).encode().decode(), newline=""), strict=True))
    assert list(map(len, read)) == list(map(len, rows))
    for cells, texts in zip(read, rows):
        for cell, text in zip(cells, texts):
            assert cell in (kept(text), "'" + kept(text))
            assert not cell.lstrip().startswith(tuple("=+-@"))


@pytest.mark.parametrize(
    ("text", "line"),
    [("=1+1", "'=1+1"), (" @SUM(A1)", "' @SUM(A1)"), ("\t1", '"\'\t1"'), ("a=b", "a=b"), ("a, b", '"a, b"')],
)
def test_only_what_looks_like_a_formula_gets_an_apostrophe(text, line):
    assert csv_text([[text]]) == line + "\n"
