# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Reading text files of a host, and recognising those that this collection manages."""

from __future__ import annotations

from pathlib import Path

HEADER = "Managed by plainkube.cluster"
HEADER_BYTES = 2000
# Installers of runtimes write this file again without its comments. It stays ours while it names the other one of ours.
REWRITTEN = {"/etc/containerd/config.toml": "/etc/containerd/container.json"}


def text_of(path: str) -> str:
    """Return a file's text, or an empty string if it does not exist or cannot be read."""
    try:
        return Path(path).read_text(encoding="utf-8", errors="replace")
    except OSError:
        return ""


def has_header(content: bytes) -> bool:
    """Return whether the content of a file begins with this collection's header."""
    return HEADER.encode() in content[:HEADER_BYTES]


def is_rewritten(path: str) -> bool:
    """Return whether a file is ours although another program may have dropped its header."""
    return path in REWRITTEN and REWRITTEN[path] in text_of(path) and is_ours(Path(REWRITTEN[path]))


def is_ours(path: Path) -> bool:
    """Return whether a file has this collection's header. False for directories and unreadable files."""
    try:
        with path.open("rb") as stream:
            return has_header(stream.read(HEADER_BYTES)) or is_rewritten(str(path))
    except OSError:
        return False


def our_text(path: str) -> str:
    """Return a file's text if it has this collection's header, else an empty string."""
    return text_of(path) if is_ours(Path(path)) else ""
