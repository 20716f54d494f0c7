# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Reads a tenants document, and reports its faults with their lines."""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping
from dataclasses import replace
from typing import Any

from ansible_collections.plainkube.cluster.plugins.module_utils._base import user_files
from ansible_collections.plainkube.cluster.plugins.module_utils._base.file_nodes import Fault, FileError
from ansible_collections.plainkube.cluster.plugins.module_utils._tenancy.document_shape import DocumentError, message
from ansible_collections.plainkube.cluster.plugins.module_utils._tenancy.tenants import Document, document_of, faults_of

PATH_PART = re.compile(r"\[([0-9]{1,9})\]|\[([^\]]*)\]|([^.\[]+)")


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


def with_lines(faults: Iterable[Fault], read: user_files.Document) -> list[Fault]:
    """Return the faults with their line numbers, sorted by line."""
    found = []
    for fault in faults:
        path = [int(index) if index else dotted or plain for index, dotted, plain in PATH_PART.findall(fault.path)]
        found.append(replace(fault, line=read.line_of(*path)))
    return sorted(found, key=lambda fault: fault.line)
