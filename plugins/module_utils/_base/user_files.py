# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The reader of the files that users hand us: any text, and YAML or JSON with the line of each value.

docs/files.md describes what it accepts. JSON needs only the standard library, YAML needs PyYAML.
"""

from __future__ import annotations

import codecs
import os
import re
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from .file_nodes import MAX_BYTES, BadSyntaxError, FileError, FileFault, Key, Node, path_of
from .json_nodes import JsonReader
from .yaml_nodes import YamlReader

__all__ = ["Document", "FileError", "FileFault", "decoded", "documents", "one_document", "path_of", "read_bytes"]

# UTF-32 comes first: its byte order mark begins with that of UTF-16. Without a mark, the zeros tell.
WIDE_ENCODINGS = (
    (rb"\xff\xfe\0\0|[^\0]\0\0\0", "utf-32-le"),
    (rb"\0\0\xfe\xff|\0\0\0[^\0]", "utf-32-be"),
    (rb"\xff\xfe|[^\0]\0[^\0]\0", "utf-16-le"),
    (rb"\xfe\xff|\0[^\0]\0[^\0]", "utf-16-be"),
)
# For each byte that is not part of a UTF-8 character, as the error handler surrogateescape leaves it.
WINDOWS_1252 = {0xDC00 + byte: codecs.decode(bytes([byte]), "cp1252", "replace") for byte in range(0x80, 0x100)}


@dataclass(frozen=True)
class Document:
    """A document of a file. data has only what JSON has: all keys are text, and no two values share an object."""

    source: str
    data: Any
    node: Node = field(repr=False, compare=False)

    @property
    def line(self) -> int:
        """The line of the first key or value, counted from 1."""
        return self.node.line

    def line_of(self, *path: Key) -> int:
        """Return the line of the key or list item at a path, or of its nearest parent that exists."""
        node = self.node
        for key in path:
            inner = node.child(key)
            if inner is None:
                break
            node = inner
        return node.line

    def part(self, *path: Key) -> Document:
        """Return the value at a path that exists as a document of its own, such as an item of a List."""
        data, node = self.data, self.node
        for key in path:
            data, node = data[key], node.value[key]
        return Document(self.source, data, node)

    def error(self, path: tuple[Key, ...], problem: str, remedy: str = "") -> FileError:
        """Return the error for a value of this document, with file, line and path."""
        return FileError(self.source, FileFault(path_of(path), problem, remedy, self.line_of(*path)))


def read_bytes(path: str | os.PathLike[str], source: str = "") -> bytes:
    """Return the content of a file or pipe. source names it in messages, by default its path. Raises FileError."""
    source = source or str(path)
    try:
        with Path(path).expanduser().open("rb") as stream:
            content = stream.read(MAX_BYTES + 1)
    except FileNotFoundError:
        raise FileError(source, FileFault("", "the file does not exist")) from None
    except (OSError, ValueError, RuntimeError) as error:
        raise FileError(source, FileFault("", f"cannot read the file: {getattr(error, 'strerror', error)}")) from None
    _require_size(content, source)
    return content


def _require_size(content: bytes | str, source: str) -> None:
    if len(content) > MAX_BYTES:
        problem = f"the file is larger than {MAX_BYTES >> 20} MiB"
        raise FileError(source, FileFault("", problem, "Check that it is the right file, or split it."))


def decoded(content: bytes | str, source: str) -> str:
    """Return a file's content as text, with line feeds and without byte order marks. Raises FileError."""
    _require_size(content, source)
    encoding = "utf-8"
    try:
        # Text from Ansible's lookups has the bytes that were not UTF-8 as surrogates.
        raw = content.encode("utf-8", "surrogateescape") if isinstance(content, str) else content
        encoding = next((name for start, name in WIDE_ENCODINGS if re.match(start, raw)), encoding)
        text = raw.decode(encoding, "surrogateescape" if encoding == "utf-8" else "strict")
    except UnicodeError:
        problem = f"the file is not valid {encoding[:6].upper()}"
        raise FileError(source, FileFault("", problem, "Save it as UTF-8.")) from None
    if not text.isascii():
        text = text.translate(WINDOWS_1252)
    if "\0" in text:
        raise FileError(source, FileFault("", "the file is not text", "Check that it is the right file, and unpacked."))
    # Files that were joined have a byte order mark each.
    return text.replace("\r\n", "\n").replace("\r", "\n").replace("\n\ufeff", "\n").lstrip("\ufeff")


def documents(content: bytes | str, source: str, *, names: bool = False) -> list[Document]:
    """Return the documents of a YAML or JSON file, without the empty ones. Raises FileError.

    Values are those that kubectl reads. names is for formats of our own, in which users choose names: keys stay as
    they are written, and so do y, n, 010 and 1e3, which kubectl reads as true, false, 8 and 1000.
    """
    text = decoded(content, source)
    if text.startswith("$ANSIBLE_VAULT;"):
        raise FileError(source, FileFault("", "the file is encrypted with Ansible Vault", "Decrypt it."))
    return [Document(source, node.plain(), node) for node in _nodes(text, source, names) if node.value is not None]


def _nodes(text: str, source: str, names: bool) -> list[Node]:
    if not re.match(r"\s*[{\[]", text):
        return YamlReader(text, source, names).documents()
    try:
        return JsonReader(text, source, names).documents()
    except BadSyntaxError as error:
        as_json = error.with_traceback(None)
    try:
        return YamlReader(text, source, names).documents()
    except BadSyntaxError as as_yaml:
        # The reader that came further knows what the file was meant to be.
        raise (as_json if as_json.faults[0].line > as_yaml.faults[0].line else as_yaml) from None


def one_document(content: bytes | str, source: str, *, names: bool = False) -> Document:
    """Return the only document of a file. Its data is None if the file is empty. Raises FileError."""
    found = documents(content, source, names=names)
    if len(found) > 1:
        raise found[1].error((), "a second document begins here, but the file must have only one", "Merge them.")
    return found[0] if found else Document(source, None, Node(None, 1))
