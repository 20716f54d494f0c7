# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""PEM as people paste it, and as servers need it.

Python's cryptography reads certificates that are indented or glued together. Go and OpenSSL do not.
"""

from __future__ import annotations

import base64
import contextlib
import re
from dataclasses import dataclass

from .file_nodes import FileError, FileFault
from .user_files import decoded

# The rest of the marker is missing if the file is cut off there.
MARKER = re.compile(r"-----(BEGIN|END)\s(?:([A-Z0-9 ]{1,40})-----)?")
# A block as Go and OpenSSL need it: each marker on a line of its own, and not indented.
STRICT = re.compile(rb"^-----BEGIN ([A-Z0-9 ]{1,40})-----[ \t]*\r?\n[^-\\]*\n-----END \1-----[ \t]*\r?$", re.MULTILINE)
WIDTH = 64
AGAIN = "Get the complete file again."


@dataclass(frozen=True, repr=False)
class Block:
    """A certificate, a key or something else. label: what follows BEGIN."""

    label: str
    der: bytes
    line: int

    @property
    def text(self) -> str:
        """The block as OpenSSL writes it."""
        body = base64.b64encode(self.der).decode()
        lines = [body[start : start + WIDTH] for start in range(0, len(body), WIDTH)]
        return "\n".join([f"-----BEGIN {self.label}-----", *lines, f"-----END {self.label}-----", ""])


def blocks(content: bytes | str, source: str) -> list[Block]:
    """Return the blocks of a PEM file, without the text around them. Raises FileError if one is damaged."""
    text = decoded(content, source)
    found: list[Block] = []
    line, counted = 1, 0
    markers = MARKER.finditer(text)
    for begin in markers:
        line, counted = line + text.count("\n", counted, begin.start()), begin.start()
        label, end = begin[2], next(markers, None)
        name = f"block {len(found) + 1}" + (f" ({label})" if label else "")
        if begin[1] != "BEGIN" or not label or not end or end.groups() != ("END", label):
            problem = f"{name} is cut off: its {'END' if begin[1] == 'BEGIN' else 'BEGIN'} line is missing"
            raise FileError(source, FileFault("", problem, AGAIN, line))
        body = text[begin.end() : end.start()]
        if "ENCRYPTED" in label or "Proc-Type:" in body:
            remedy = "Remove the password with `openssl pkey -in OLD -out NEW`."
            raise FileError(source, FileFault("", f"{name} is protected by a password", remedy, line))
        der = b""
        with contextlib.suppress(ValueError):
            # Text that was copied from JSON has \n for its line breaks.
            der = base64.b64decode("".join(body.replace("\\n", "").replace("\\r", "").split()), validate=True)
        if not der:
            raise FileError(source, FileFault("", f"{name} is damaged: it is not base64", AGAIN, line))
        found.append(Block(label, der, line))
    return found


def rewritten(content: bytes | str, source: str) -> str:
    """Return the blocks of a PEM file as OpenSSL writes them. Raises FileError if there is none, or a damaged one."""
    found = blocks(content, source)
    if not found:
        raise FileError(source, FileFault("", "the file is not in PEM format", "Use a file with a -----BEGIN line."))
    return "".join(block.text for block in found)


def strict_labels(content: bytes) -> list[str]:
    """Return the labels of the blocks that servers find in a file as it is."""
    return [label.decode() for label in STRICT.findall(content)]
