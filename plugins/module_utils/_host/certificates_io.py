# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Keys and certificates on a host. Private keys are created there and never leave it."""

from __future__ import annotations

import contextlib
import grp
import hashlib
import os
import pwd
import shutil
import stat
from pathlib import Path
from typing import Any

from .._base import commands
from .._base.atomic_files import TEMPORARY_SUFFIX, sync_directory, write_atomically
from .certificates import CERTIFICATE_MODE, CertificateError

# Suffix of a new key or certificate until both can be moved into place.
OPENSSL_SECONDS = 120
PENDING_SUFFIX = ".plainkube-pending"


def inspect(item: dict[str, Any]) -> dict[str, Any]:
    """Return the present state of an item."""
    certificate = None
    with contextlib.suppress(FileNotFoundError):
        certificate = Path(item["certificate"]).read_bytes().decode("ascii", "replace")
    key_file = attributes(item["key"])
    pending = _pending(item["key"])
    # A first certificate can be signed for a key that is already there, whichever run has created it.
    new_key = None if certificate or key_file else public_key(pending)
    leftovers = [pending + TEMPORARY_SUFFIX, _pending(item["certificate"]), *([] if new_key else [pending])]
    return {
        "certificate": certificate,
        "certificate_file": attributes(item["certificate"]),
        "key": public_digest(item["key"]) if key_file else None,
        "key_file": key_file,
        "new_key": new_key,
        "interrupted": any(os.path.lexists(path) for path in leftovers),
    }


def make_key(item: dict[str, Any]) -> dict[str, Any]:
    """Create a new key next to the present one and return its public key."""
    # A missing user has to be reported before anything changes.
    identity(item)
    return {"public_key": _create_key(item)}


def create_missing_keys(items: list[dict[str, Any]]) -> None:
    """Create a key for each certificate that does not exist yet.

    The next inspect() returns their public keys, so that the controller can sign certificates without asking again.
    That only saves time, so it is left out on a host that does not have its packages yet.
    """
    for item in items if shutil.which("openssl", path=commands.PATH) else ():
        if not any(os.path.lexists(path) for path in (item["certificate"], item["key"], _pending(item["key"]))):
            _create_key(item)


def _create_key(item: dict[str, Any]) -> str:
    for path in (item["key"], item["certificate"]):
        make_directories(Path(path).parent)
    key = _openssl(["genpkey", "-algorithm", "EC", "-pkeyopt", "ec_paramgen_curve:P-256"], item["certificate"])
    write_atomically(_pending(item["key"]), key, 0o600)
    return _openssl(["pkey", "-pubout"], item["certificate"], key).decode("ascii")


def install(item: dict[str, Any]) -> dict[str, Any]:
    """Move the signed certificate and its pending key into place, one directly after the other."""
    uid, gid = identity(item)
    key, certificate = item["key"], item["certificate"]
    if public_digest(_pending(key)) != item["public_digest"]:
        raise CertificateError(
            f"certificate {item['name']}: {_pending(key)} is not the key that this run created. "
            "Another run may be active on this host: wait until it has ended, then run again"
        )
    os.chown(_pending(key), uid, gid)
    Path(_pending(key)).chmod(item["mode"])
    write_atomically(_pending(certificate), item["pem"].encode("ascii"), CERTIFICATE_MODE, uid, gid)
    # If the process is killed between these two, the next run finds a key that does not match.
    Path(_pending(key)).rename(key)
    Path(_pending(certificate)).rename(certificate)
    for directory in sorted({str(Path(key).parent), str(Path(certificate).parent)}):
        sync_directory(directory)
    return {}


def set_attributes(item: dict[str, Any]) -> dict[str, Any]:
    """Correct mode and owner of files that are not replaced."""
    uid, gid = identity(item)
    for path, mode in ((item["key"], item["mode"]), (item["certificate"], CERTIFICATE_MODE)):
        os.chown(path, uid, gid)
        Path(path).chmod(mode)
    return {}


def public_digest(path: str) -> str | None:
    """Return the SHA-256 of the public key that belongs to the key at path, or None if that is not a key."""
    status, public, _errors = _run(["pkey", "-in", path, "-pubout", "-outform", "DER"])
    return hashlib.sha256(public).hexdigest() if status == 0 else None


def public_key(path: str) -> str | None:
    """Return the public key that belongs to the key at path, or None if that is not a key."""
    status, public, _errors = _run(["pkey", "-in", path, "-pubout"]) if Path(path).exists() else (1, b"", b"")
    return public.decode("ascii") if status == 0 else None


def _openssl(arguments: list[str], name: str, data: bytes | None = None) -> bytes:
    status, output, errors = _run(arguments, data)
    if status != 0:
        reason = errors.decode("utf-8", "replace").strip()
        raise CertificateError(f"certificate {name}: openssl {arguments[0]} failed: {reason}")
    return output


def _run(arguments: list[str], data: bytes | None = None) -> tuple[int, bytes, bytes]:
    """Return the exit code, output and errors of openssl. data is its standard input."""
    try:
        done = commands.run(["openssl", *arguments], OPENSSL_SECONDS, data or b"", {"PATH": commands.PATH})
    except commands.CannotRun as error:
        raise CertificateError(f"private keys need the package openssl: {error}") from None
    return done.rc, done.raw, done.stderr.encode()


def _pending(path: str) -> str:
    return path + PENDING_SUFFIX


def attributes(path: str) -> dict[str, Any] | None:
    """Return mode and owner of a file, or None if it does not exist."""
    try:
        status = Path(path).stat()
    except FileNotFoundError:
        return None
    if not stat.S_ISREG(status.st_mode):
        raise CertificateError(f"{path} is not a regular file, but must be a certificate or key: move it away")
    owners, groups = [str(status.st_uid)], [str(status.st_gid)]
    with contextlib.suppress(KeyError):
        owners.insert(0, pwd.getpwuid(status.st_uid).pw_name)
    with contextlib.suppress(KeyError):
        groups.insert(0, grp.getgrgid(status.st_gid).gr_name)
    return {"mode": stat.S_IMODE(status.st_mode), "owners": owners, "groups": groups}


def identity(item: dict[str, Any]) -> tuple[int, int]:
    """Return the user and group ID of an item."""
    owner, group = item["owner"], item["group"]
    try:
        uid = int(owner) if owner.isdigit() else pwd.getpwnam(owner).pw_uid
    except KeyError as error:
        raise CertificateError(
            f"certificate {item['name']}: user {owner} does not exist on this host: create it first"
        ) from error
    try:
        gid = int(group) if group.isdigit() else grp.getgrnam(group).gr_gid
    except KeyError as error:
        raise CertificateError(
            f"certificate {item['name']}: group {group} does not exist on this host: create it first"
        ) from error
    return uid, gid


def make_directories(directory: Path) -> None:
    """Create missing directories with mode 0755, whatever the umask is."""
    missing = [path for path in (directory, *directory.parents) if not path.exists()]
    for path in reversed(missing):
        path.mkdir(exist_ok=True)
        path.chmod(0o755)
        sync_directory(str(path.parent))
