# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A backup on the controller: a ZIP file with a snapshot and the sealed state, which the passphrase opens.

The database is too large for ansible-vault, so it is encrypted as a stream, with a key that is in a vault.
"""

from __future__ import annotations

import contextlib
import json
import os
import zipfile
import zlib
from collections.abc import Iterable, Mapping, Sequence
from pathlib import Path

from ansible.errors import AnsibleError
from ansible.parsing.vault import VaultLib, VaultSecret
from cryptography.cobblestone import Cobblestone256Decryptor, Cobblestone256Encryptor
from cryptography.exceptions import InvalidTag

from ...module_utils._base.atomic_files import sync_directory
from ...module_utils._base.errors import PlainkubeError
from ...module_utils._base.formats import BACKUP
from ...module_utils._etcd_backup.backup import MANIFEST_NAME, SNAPSHOT_NAME
from ...module_utils._etcd_backup.local_repository import NOTE
from ...module_utils._etcd_backup.stored import Stored, stored_from

SUFFIX = ".zip"
# The names of backups, finished or not, for a .gitignore.
PATTERN = "/????????T??????Z-*"
KEY, DATABASE = "database-key.vault", f"{SNAPSHOT_NAME}.gz.encrypted"
CONTEXT = b"plainkube.cluster backup"
READ_BYTES = 1 << 16
DAMAGE = (zipfile.BadZipFile, KeyError, ValueError, InvalidTag, zlib.error, EOFError)


def name_of(stored: Stored) -> str:
    """Return the name of a snapshot's file."""
    return f"{stored.time:%Y%m%dT%H%M%SZ}-{stored.short_id}{SUFFIX}"


def write(path: Path, files: Mapping[str, str], database: Iterable[bytes], passphrase: str) -> None:
    """Write a backup. It only gets its name once it is complete. files: the small ones, by name. Raises OSError."""
    key, unfinished = Cobblestone256Encryptor.generate_key(), path.with_suffix(".part")
    unfinished.touch(0o600)
    with unfinished.open("wb") as stream:
        with zipfile.ZipFile(stream, "w") as archive:
            for name, text in files.items():
                archive.writestr(name, text)
            archive.writestr(KEY, VaultLib().encrypt(key.hex(), secret=VaultSecret(passphrase.encode())))
            encryptor, compressor = Cobblestone256Encryptor(key, CONTEXT), zlib.compressobj(1, wbits=31)
            with archive.open(DATABASE, "w", force_zip64=True) as member:
                for part in database:
                    member.write(encryptor.update(compressor.compress(part)))
                member.write(encryptor.update(compressor.flush()) + encryptor.finalize())
        stream.flush()
        os.fsync(stream.fileno())
    unfinished.rename(path)
    sync_directory(str(path.parent))


def text_in(path: Path, name: str) -> str:
    """Return one of a backup's small files. Raises PlainkubeError."""
    try:
        with zipfile.ZipFile(path) as archive:
            return archive.read(name).decode()
    except (OSError, *DAMAGE) as error:
        raise PlainkubeError(f"{path} is not a complete backup: {error}") from error


def described(path: Path) -> Stored:
    """Return which snapshot a backup has. Raises PlainkubeError."""
    (stored,) = stored_from([json.loads(text_in(path, NOTE))])
    if fault := BACKUP.fault(stored.tag("format"), str(path)):
        raise PlainkubeError(fault)
    return stored


def listed(folder: Path) -> dict[Stored, Path]:
    """Return the backups in a folder, oldest first. Files that this release cannot read are left out."""
    found = {}
    for path in sorted(folder.glob(f"*{SUFFIX}")):
        with contextlib.suppress(PlainkubeError):
            found[described(path)] = path
    return found


def unpack(path: Path, folder: Path, passphrases: Sequence[str]) -> Path:
    """Write a backup's snapshot and its manifest to a private folder, and return the former. Raises PlainkubeError."""
    described(path)
    try:
        key = VaultLib([("default", VaultSecret(one.encode())) for one in passphrases]).decrypt(text_in(path, KEY))
    except AnsibleError:
        raise PlainkubeError(
            f"{path} cannot be decrypted with plainkube_state_passphrase. If it is older than a change of the "
            "passphrase, set plainkube_state_former_passphrase."
        ) from None
    decryptor, decompressor = Cobblestone256Decryptor(bytes.fromhex(key.decode()), CONTEXT), zlib.decompressobj(31)
    try:
        with (
            zipfile.ZipFile(path) as archive,
            archive.open(DATABASE) as member,
            (folder / SNAPSHOT_NAME).open("wb") as out,
        ):
            while part := member.read(READ_BYTES):
                out.write(decompressor.decompress(decryptor.update(part)))
            out.write(decompressor.decompress(decryptor.finalize()))
        (folder / MANIFEST_NAME).write_text(text_in(path, MANIFEST_NAME), encoding="utf-8")
    except DAMAGE as error:
        raise PlainkubeError(f"{path} is damaged: choose another backup.") from error
    except OSError as error:
        raise PlainkubeError(f"{path} cannot be unpacked into {folder}: {error.strerror}.") from error
    return folder / SNAPSHOT_NAME
