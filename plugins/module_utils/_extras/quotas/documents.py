# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Reads a tenants document, and reports its faults with their lines."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ..._base import user_files
from ..._base.file_nodes import FileError
from ..._contract.json_schema import with_lines
from .errors import DocumentError, message
from .tenants import Document, document_of, faults_of


def load_document(tenants: Mapping[str, Any] | None, file: str | None, schema: Mapping[str, Any]) -> Document:
    """Return the document, given as data or as a file. Raises DocumentError with all faults, one line each."""
    if not file:
        if faults := faults_of(tenants, schema):
            raise DocumentError(message(faults, "the tenants document"))
        return document_of(tenants or {})
    source = f"tenants document {file}"
    try:
        read = user_files.one_document(user_files.read_bytes(file), source, names=True)
    except FileError as error:
        raise DocumentError(message(error.faults, source)) from None
    if faults := faults_of(read.data, schema):
        raise DocumentError(message(with_lines(faults, read), source))
    return document_of(read.data)
