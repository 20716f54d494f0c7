# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Text for terminals: columns, paragraphs, durations."""

from __future__ import annotations

import textwrap
from collections.abc import Iterable, Sequence

WIDTH = 96
INDENT = 2
LAST_COLUMN_AT_LEAST = 30


def paragraph(text: str, indent: int = INDENT, first: str = "") -> list[str]:
    """Wrap text to the terminal's width. first precedes it, and the following lines are aligned with the text."""
    begin = " " * indent + first
    return textwrap.wrap(
        text,
        WIDTH,
        initial_indent=begin,
        subsequent_indent=" " * len(begin),
        break_long_words=False,
        break_on_hyphens=False,
    )


def unix_lines(text: str) -> str:
    """Return pasted text as OpenSSH needs it in a file: not indented, and with a line feed after each line."""
    return "\n".join(line.strip() for line in text.strip().splitlines()) + "\n"


def at(address: str, port: int) -> str:
    """Return address:port, with brackets around IPv6 addresses."""
    return f"[{address}]:{port}" if ":" in address else f"{address}:{port}"


def columns(rows: Iterable[Sequence[str]], indent: int = INDENT) -> list[str]:
    """Return rows as aligned columns. The last column is wrapped to the terminal's width."""
    cells = [[str(cell) for cell in row] for row in rows]
    if not cells:
        return []
    widths = [max(len(row[number]) for row in cells) for number in range(len(cells[0]) - 1)]
    lines: list[str] = []
    for row in cells:
        begin = " " * indent + "".join(cell.ljust(width + 2) for cell, width in zip(row, widths))
        room = max(LAST_COLUMN_AT_LEAST, WIDTH - len(begin))
        parts = textwrap.wrap(row[-1], room, break_long_words=False, break_on_hyphens=False) or [""]
        lines.append((begin + parts[0]).rstrip())
        lines += [" " * len(begin) + part for part in parts[1:]]
    return lines


def number_of(count: int, thing: str) -> str:
    """Return a count with its noun, such as "1 rule" or "2 rules"."""
    ending = "" if count == 1 else "es" if thing.endswith(("s", "x")) else "s"
    return f"{count} {thing}{ending}"


def duration(seconds: float) -> str:
    """Return a duration in its largest fitting unit, such as "3 h"."""
    for size, unit in ((86400, "d"), (3600, "h"), (60, "min")):
        if seconds >= size:
            return f"{seconds / size:.0f} {unit}"
    return f"{seconds:.0f} s"
