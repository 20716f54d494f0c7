# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The reader of the files that users hand us: any text, and YAML or JSON with the line of each value.

docs/files.md describes what it accepts.
"""

from __future__ import annotations

import contextlib
import io
import json
import os
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from . import json_text
from .file_nodes import MAX_BYTES, FileError, FileFault, Key, Node, path_of
from .own_yaml import LOADER
from .yaml_nodes import YamlReader

# Hosts may not have PyYAML, and need it only for documents.
with contextlib.suppress(ImportError):
    import yaml

__all__ = ["Document", "FileError", "FileFault", "decoded", "documents", "one_document", "path_of", "read_bytes"]

NOT_UTF_8 = FileFault("", "the file is not text in UTF-8", "Check that it is the right file, and save it as UTF-8.")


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
            _limit(os.fstat(stream.fileno()).st_size, source)
            content = stream.read(MAX_BYTES + 1)
    except FileNotFoundError:
        raise FileError(source, FileFault("", "the file does not exist")) from None
    except (OSError, ValueError, RuntimeError) as error:
        raise FileError(source, FileFault("", f"cannot read the file: {getattr(error, 'strerror', error)}")) from None
    return _limited(content, source)


def _limit(size: int, source: str) -> None:
    if size > MAX_BYTES:
        problem = f"the file is larger than {MAX_BYTES >> 20} MiB"
        raise FileError(source, FileFault("", problem, "Check that it is the right file, or split it."))


def _limited(content: bytes | str, source: str) -> bytes:
    _limit(len(content), source)
    # Text from Ansible has the bytes that were not UTF-8 as surrogates.
    return content.encode("utf-8", "surrogateescape") if isinstance(content, str) else content


def decoded(content: bytes | str, source: str) -> str:
    """Return the text of a file in UTF-8, with line feeds and without a byte order mark. Raises FileError."""
    try:
        text = io.TextIOWrapper(io.BytesIO(_limited(content, source)), encoding="utf-8-sig").read()
    except UnicodeError:
        raise FileError(source, NOT_UTF_8) from None
    if "\0" in text:
        raise FileError(source, NOT_UTF_8)
    return text


def yaml_text(content: bytes | str, source: str) -> str:
    """Return the text of a YAML or JSON file. PyYAML also reads UTF-16 with a byte order mark. Raises FileError."""
    if not LOADER:
        raise FileError(source, FileFault("", "reading it needs the Python package PyYAML", "Install it."))
    raw = _limited(content, source)
    with contextlib.suppress(ValueError, RecursionError):
        if json_text.MISREAD.search(text := raw.decode("utf-8-sig")) and json.loads(text):
            raw = json_text.escaped(text).encode()
    try:
        return str(yaml.reader.Reader(raw).prefix(len(raw))).strip("\0").removeprefix("\ufeff")
    except yaml.reader.ReaderError as error:
        if error.encoding != "unicode" or not error.character:
            raise FileError(source, NOT_UTF_8) from None
        problem = f"not valid YAML: control character U+{error.character:04X}"
        line = raw.decode("utf-8", "replace").count("\n", 0, error.position) + 1
        raise FileError(source, FileFault("", problem, "Remove it.", line)) from None


def documents(content: bytes | str, source: str, *, names: bool = False) -> list[Document]:
    """Return the documents of a YAML or JSON file, without the empty ones. Raises FileError.

    Values are those that kubectl reads. names is for formats of our own, in which users choose names: keys stay as
    they are written, and so do y, n, 010 and 1e3, which kubectl reads as true, false, 8 and 1000.
    """
    text = yaml_text(content, source)
    if text.startswith("$ANSIBLE_VAULT;"):
        raise FileError(source, FileFault("", "the file is encrypted with Ansible Vault", "Decrypt it."))
    nodes = YamlReader(text, source, names).documents()
    return [Document(source, node.plain(), node) for node in nodes if node.value is not None]


def one_document(content: bytes | str, source: str, *, names: bool = False) -> Document:
    """Return the only document of a file. Its data is None if the file is empty. Raises FileError."""
    found = documents(content, source, names=names)
    if len(found) > 1:
        raise found[1].error((), "a second document begins here, but the file must have only one", "Merge them.")
    return found[0] if found else Document(source, None, Node(None, 1))
