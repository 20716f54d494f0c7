# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""PEM as people paste it, and as servers need it.

Python's cryptography reads certificates that are indented or glued together. Go and OpenSSL do not. One file often has
both the certificates and their key, so whatever checks or writes a user's input asks for one of the two.
"""

from __future__ import annotations

import base64
import contextlib
import re
import ssl
from collections.abc import Callable
from dataclasses import dataclass

from .file_nodes import FileError, FileFault
from .user_files import decoded

# The rest of the marker is missing if the file is cut off there.
MARKER = re.compile(r"-----(BEGIN|END)\s(?:([A-Z0-9 ]{1,40})-----)?")
# A block as Go and OpenSSL need it: each marker on a line of its own, and not indented.
STRICT = re.compile(rb"^-----BEGIN ([A-Z0-9 ]{1,40})-----[ \t]*\r?\n[^-\\]*\n-----END \1-----[ \t]*\r?$", re.MULTILINE)
WIDTH = 64
AGAIN = "Get the complete file again."
USE_PEM = (
    "Use the text that begins with -----BEGIN. `openssl {}` converts DER, `openssl pkcs12` a .pfx file, and "
    "`openssl pkcs7 -print_certs` a .p7b file."
)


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


def certificates(content: bytes | str, source: str) -> str:
    """Return only the certificates, as OpenSSL writes them. Raises FileError if there is none, or a damaged one."""
    found = [block for block in _unless_binary(content, source) if block.label in ("CERTIFICATE", "X509 CERTIFICATE")]
    if not found:
        raise FileError(source, FileFault("", "it has no certificate in PEM format", USE_PEM.format("x509")))
    # cryptography objects to some roots that every distribution trusts.
    parser = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    for block in found:
        try:
            # Whatever its label says, it must not be a key.
            parser.load_verify_locations(cadata=block.der)
        except ssl.SSLError:
            raise FileError(source, FileFault("", "a certificate is damaged", AGAIN, block.line)) from None
    return "".join(Block("CERTIFICATE", block.der, block.line).text for block in found)


def key(content: bytes | str, source: str) -> str:
    """Return only the first private key, as OpenSSL writes it. Raises FileError if there is none."""
    for block in _unless_binary(content, source):
        if block.label.endswith("PRIVATE KEY"):
            return block.text
    raise FileError(source, FileFault("", "it has no private key in PEM format", USE_PEM.format("pkey")))


def text_fault(part: Callable[[str, str], str], text: str) -> tuple[str, str] | None:
    """Return why certificates() or key() refuses the value of a variable, and the remedy. Neither quotes the value."""
    try:
        part(text, "")
    except FileError as error:
        if MARKER.search(text):
            return f"cannot be used: {error.faults[0].problem}", error.faults[0].remedy
        return "is not PEM text", "Give the content of the file, not its path, for example with lookup('file', PATH)."
    return None


def _unless_binary(content: bytes | str, source: str) -> list[Block]:
    """Return the blocks of a file, none if it is in the binary format DER."""
    is_der = isinstance(content, bytes) and content[:1] == b"\x30" and b"-----BEGIN" not in content
    return [] if is_der else blocks(content, source)


def strict_labels(content: bytes) -> list[str]:
    """Return the labels of the blocks that servers find in a file as it is."""
    return [label.decode() for label in STRICT.findall(content)]
