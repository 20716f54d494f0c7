# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The text of the files that controls change. A file of the distribution loses no line, so edits can be undone."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from typing import Any

# Not the collection's usual header, by which reset.yml would remove a part of the hardening.
HEADER = "Written by plainkube.cluster, role host_hardening."
BEGIN = "# BEGIN plainkube.cluster, role host_hardening. To keep a setting of your own, see host_hardening_skip."
END = "# END plainkube.cluster"
# Stands before each line that contradicts the block.
REPLACED = "#plainkube# "
BLOCK = re.compile(rf"^{re.escape(BEGIN.partition('. ')[0])}.*?^{re.escape(END)}\r?\n?", re.MULTILINE | re.DOTALL)

# An entry of files.yml.
Format = Mapping[str, Any]


def is_ours(path: str) -> bool:
    """Return whether the whole file is ours."""
    return "plainkube" in path.rpartition("/")[2]


def block_lines(form: Format, settings: Mapping[str, str], lines: Sequence[str]) -> list[str]:
    """Return the lines that say these settings, and the other lines."""
    heading = [f"[{form['section']}]"] if settings and "section" in form else []
    return [*heading, *(f"{key}{form['separator']}{value}" for key, value in settings.items()), *lines]


def own_text(form: Format, settings: Mapping[str, str], lines: Sequence[str]) -> str:
    """Return the text of one of our own files."""
    return "\n".join([f"{form.get('comment', '#')} {HEADER}", *block_lines(form, settings, lines)]) + "\n"


def original(text: str) -> str:
    """Return a file of the distribution without our edits."""
    return re.sub(rf"(?m)^{re.escape(REPLACED)}", "", BLOCK.sub("", text))


def edited(text: str, form: Format, settings: Mapping[str, str], lines: Sequence[str]) -> str:
    """Return a file of the distribution with exactly these settings and lines of ours."""
    text = original(text)
    if not settings and not lines:
        return text
    block = "\n".join([BEGIN, *block_lines(form, settings, lines), END]) + "\n"
    rest = text if form.get("script") else _without(text, {key.lower() for key in settings}, form.get("until", ""))
    if form.get("block") == "top":
        return block + rest
    return rest + ("\n" if rest and not rest.endswith("\n") else "") + block


def silenced(text: str, keys: set[str], until: str) -> str:
    """Return an included file in which the lines of exactly these keys are commented out."""
    return _without(original(text), keys, until)


def _without(text: str, keys: set[str], until: str) -> str:
    """Return a text in which the lines that set these keys are commented out."""
    lines = text.split("\n")
    for number, line in enumerate(lines):
        key = re.split(r"[\s=]", line.strip(), maxsplit=1)[0].lower()
        if until and key == until:
            break
        if key in keys:
            lines[number] = REPLACED + line
    return "\n".join(lines)


def without_word(text: str, word: str) -> str:
    """Return a text without a word in the lines that are not comments."""
    found = re.compile(rf"[ \t]+{re.escape(word)}(?=\s|$)")
    return "\n".join(line if line.lstrip().startswith("#") else found.sub("", line) for line in text.split("\n"))


def has_word(text: str, word: str) -> bool:
    """Return whether a line has this word before any comment."""
    return any(word in line.partition("#")[0].split() for line in text.splitlines())
