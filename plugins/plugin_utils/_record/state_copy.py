# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The copy of the record in the state directory. It tells whose keys these are, even if no host is left to ask.

It is not part of the sealed state, which only opens from hosts that have the record themselves.
"""

from __future__ import annotations

import contextlib
import socket
import ssl
from collections.abc import Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace
from pathlib import Path
from urllib.parse import urlsplit

from ...module_utils._base.atomic_files import write_atomically
from ...module_utils._base.http_client import Tls
from ...module_utils._record.founding import Keys
from ...module_utils._record.record import DamagedRecord, Record, parse
from .._pki.authorities import read_kubeconfig
from .._pki.state_directory import ADMIN_KUBECONFIG, CLUSTER_RECORD, StateDirectory

PROBE_SECONDS = 3.0


def read(directory: StateDirectory) -> Record | None:
    """Return the copy. None if it is missing or damaged: the next run writes it again. Raises PlainkubeError."""
    if directory.exists(CLUSTER_RECORD):
        with contextlib.suppress(DamagedRecord):
            return parse(directory.read(CLUSTER_RECORD).decode(errors="replace"), str(directory.file(CLUSTER_RECORD)))
    return None


def write(directory: StateDirectory, record: Record, inventory: Sequence[str]) -> None:
    """Replace the copy, if the state directory exists. inventory: the paths of this run's."""
    if directory.path.is_dir():
        with directory.lock():
            text = replace(record, inventory=tuple(inventory)).text()
            write_atomically(str(directory.file(CLUSTER_RECORD)), text.encode(), 0o600)


def other_inventory(former: Sequence[str], present: Sequence[str]) -> str:
    """Return an inventory that has used the directory before and still exists, unless this run has it too."""
    paths = [[Path(name).resolve() for name in names] for names in (former, present)]
    # An inventory can be named by its directory, or by the file in it.
    if any(one.is_relative_to(other) or other.is_relative_to(one) for one in paths[0] for other in paths[1]):
        return ""
    return next((str(path) for path in paths[0] if path.exists()), "")


def keys_in(directory: StateDirectory, by_default: bool, inventory: Sequence[str]) -> Keys:
    """Return what the directory knows of its cluster. by_default: no variable has chosen this directory."""
    copy = read(directory)
    other = other_inventory(copy.inventory, inventory) if copy and by_default else ""
    return Keys(str(directory.path), copy, urlsplit(_server(directory)).hostname or "", other)


def _server(directory: StateDirectory) -> str:
    kubeconfig = read_kubeconfig(directory.file(ADMIN_KUBECONFIG)) if directory.exists(ADMIN_KUBECONFIG) else None
    return kubeconfig.server if kubeconfig else ""


def answering(directory: StateDirectory, default_port: int, addresses: Sequence[str]) -> str:
    """Return the first of these addresses whose API port shows a certificate from the directory's CA, if any."""
    # It begins without the system's CAs, and without a check of the name.
    context = Tls(insecure=True).context()
    context.verify_mode = ssl.CERT_REQUIRED
    # Only this CA counts, not the other clusters of a parent CA.
    context.verify_flags |= ssl.VERIFY_X509_PARTIAL_CHAIN
    context.load_verify_locations(cadata=directory.bundle("cluster", trusted=False))
    port = urlsplit(_server(directory)).port or default_port

    def answers(address: str) -> bool:
        with contextlib.suppress(OSError), socket.create_connection((address, port), PROBE_SECONDS) as connection:
            context.wrap_socket(connection).close()
            return True
        return False

    with ThreadPoolExecutor(len(addresses)) as pool:
        return next((address for address, yes in zip(addresses, pool.map(answers, addresses), strict=True) if yes), "")
