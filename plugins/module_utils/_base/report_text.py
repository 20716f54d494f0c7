# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The writers of XML and CSV. Whatever text is in a value, it stays one value for the program that reads the file."""

from __future__ import annotations

import re
from collections.abc import Iterable, Sequence
from xml.etree import ElementTree

# Characters that XML 1.0 cannot represent, not even as references. They are of no use in a table either.
UNWRITABLE = re.compile("[^\t\n\r\u0020-\ud7ff\ue000-\ufffd\U00010000-\U0010ffff]")
# Spreadsheets run a cell that begins like this as a formula, also in quotes.
FORMULA = re.compile(r"[\t\r]|\s*[=+\-@\uff1d\uff0b\uff0d\uff20]")


def xml_text(root: ElementTree.Element) -> str:
    """Return an XML document, which it indents. Characters that XML cannot represent become U+FFFD."""
    ElementTree.indent(root, " ")
    # ElementTree leaves a carriage return in text, which parsers read as a line feed.
    text = ElementTree.tostring(root, encoding="unicode").replace("\r", "&#13;")
    return f'<?xml version="1.0" encoding="UTF-8"?>\n{_writable(text)}\n'


def csv_text(rows: Iterable[Sequence[str]]) -> str:
    """Return rows as CSV. A cell that a spreadsheet would run gets an apostrophe in front."""
    # A single empty cell needs quotes, or it would be an empty line.
    return "".join((",".join(map(_cell, row)) or '""') + "\n" for row in rows)


def _cell(text: str) -> str:
    text = _writable("'" + text if FORMULA.match(text) else text)
    # Not the module csv: in some Pythons, it leaves a carriage return without quotes if lines end with a line feed.
    return '"' + text.replace('"', '""') + '"' if re.search('[",;\t\r\n]', text) else text


def _writable(text: str) -> str:
    return UNWRITABLE.sub("\ufffd", text)
