# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Whether the kernel has the rules of the host firewall. Its service runs main(), which keeps it so."""

from __future__ import annotations

import difflib
import hashlib
import re
import socket
import struct
import time
from contextlib import suppress

from .._base import commands
from .._base.errors import PlainkubeError
from .._base.text_files import text_of

FILE = "/etc/plainkube/firewall.nft"
LIST = "nft --stateless list table inet plainkube_firewall"
# The kernel fills these sets.
DROPPED = re.compile(r"(?ms)^\tset dropped_.*?^\t\}")
CHECKSUM = "# SHA-256 of the lines above: "
PAUSE_SECONDS, COMMAND_SECONDS = 5, 60
# From linux/netlink.h and linux/netfilter/nf_tables.h.
NETLINK_NETFILTER, REQUEST, NEW_GENERATION, GET_GENERATION = 12, 1, 0x0A0F, 0x0A10


def with_checksum(text: str) -> str:
    """Return the text of the file with a last line by which a check notices an edit."""
    return f"{text}{CHECKSUM}{hashlib.sha256(text.encode()).hexdigest()}\n"


def _rules(listing: str) -> list[str]:
    return [line.strip() for line in DROPPED.sub("", listing).splitlines() if line.strip()]


def _loaded() -> list[str]:
    return _rules(commands.printed_by(LIST.split()))


def difference(path: str = FILE) -> str:
    """Return how the loaded rules differ from what a run has written, or an empty text. Raises PlainkubeError."""
    text, loaded = text_of(path), _loaded()
    # Release 1.0.0 wrote no checksum.
    if CHECKSUM in text and with_checksum(text.rpartition(CHECKSUM)[0]) != text:
        return f"{path} was edited"
    if not any("hook input" in line and "policy drop" in line for line in loaded):
        return "nothing is dropped"
    # Only the kernel can tell how it would list the file. An empty network namespace has no traffic to disturb.
    trial = ["unshare", "--net", "sh", "-c", f'nft --file "$0" && {LIST}', path]
    wanted = _rules(commands.output(trial, PlainkubeError, COMMAND_SECONDS))
    words = {"+": "added", "-": "missing"}
    lines = list(difflib.unified_diff(wanted, loaded, n=0))[2:]
    return "; ".join(f"{words[line[0]]}: {line[1:]}" for line in lines if line[0] in words)


def restore(known: list[str] | None, path: str = FILE) -> list[str] | None:
    """Load the file unless the kernel has the known rules. Return those that it should have from now on."""
    if _loaded() == known:
        return known
    try:
        commands.output(["nft", "--file", path], PlainkubeError, COMMAND_SECONDS)
    except PlainkubeError as error:
        # If this process ended, systemd would take the firewall down.
        print(error, flush=True)
        return None
    if known:
        print(f"The rules had changed, and were loaded again from {path}", flush=True)
    return _loaded() or None


def rules_generation() -> bytes:
    """Return the kernel's counter of changes in nftables, or nothing if it is unknown."""
    with suppress(OSError), socket.socket(socket.AF_NETLINK, socket.SOCK_RAW, NETLINK_NETFILTER) as kernel:
        kernel.settimeout(1)
        kernel.send(struct.pack("=IHH12x", 20, GET_GENERATION, REQUEST))
        kind, counter = struct.unpack_from("=4xH18x4s", kernel.recv(4096))
        return bytes(counter) if kind == NEW_GENERATION else b""
    return b""


def main() -> None:
    """Undo each change of the table, such as that of `nft flush ruleset`."""
    known, compared = None, b""
    while True:
        # Starting nft each time would be most of this program's work.
        generation = rules_generation()
        if not (known and generation and generation == compared):
            known, compared = restore(known), generation
        time.sleep(PAUSE_SECONDS)
