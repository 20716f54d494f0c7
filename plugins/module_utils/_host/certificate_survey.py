# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Collecting the certificates in a host's files, and those that ports serve to it. Keys never leave the host.

Each answer has pems, a list of PEM texts, and problem, which says why they are missing or incomplete.
"""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

from .._base.served import ServedError, served_certificates

BEGIN = "-----BEGIN CERTIFICATE-----"
CERTIFICATE = re.compile(BEGIN + r"[A-Za-z0-9+/=\s]+-----END CERTIFICATE-----")
# A header of the PROXY protocol that names no client.
PROXY_HEADER = b"PROXY UNKNOWN\r\n"
AT_ONCE = 16


def in_text(content: bytes) -> dict[str, Any]:
    """Return the certificates of a bundle, without whatever else it contains."""
    text = content.decode("ascii", "replace")
    pems = CERTIFICATE.findall(text)
    if len(pems) < text.count(BEGIN):
        return {"pems": pems, "problem": "a certificate in it is damaged"}
    return {"pems": pems, "problem": "" if pems else "it contains no certificate"}


def in_file(path: str) -> dict[str, Any]:
    """Return the certificates in a file."""
    try:
        return in_text(Path(path).read_bytes())
    except OSError as error:
        return {"pems": [], "problem": error.strerror or str(error)}


def in_files(paths: Sequence[str]) -> dict[str, dict[str, Any]]:
    """Return the certificates by path. A pattern with * may match nothing, but any other path must exist."""
    found = [match for path in paths for match in (sorted(Path("/").glob(path.lstrip("/"))) if "*" in path else [path])]
    return {str(path): in_file(str(path)) for path in found}


def at_endpoints(endpoints: Sequence[Mapping[str, Any]], seconds: float) -> list[dict[str, Any]]:
    """Return the chain that each endpoint serves."""

    def ask(endpoint: Mapping[str, Any]) -> dict[str, Any]:
        address, port, name, proxy = (endpoint[key] for key in ("address", "port", "server_name", "proxy"))
        preamble = PROXY_HEADER if endpoint["proxy_protocol"] else b""
        try:
            return {"pems": served_certificates(address, port, name, seconds, proxy, preamble), "problem": ""}
        except ServedError as error:
            return {"pems": [], "problem": error.reason}

    with ThreadPoolExecutor(AT_ONCE) as workers:
        return list(workers.map(ask, endpoints))
