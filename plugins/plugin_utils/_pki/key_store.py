# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Begins and ends a rotation in the state directory. Call these functions with its lock."""

from __future__ import annotations

from collections.abc import Collection, Mapping
from dataclasses import replace
from datetime import datetime

from cryptography.x509 import Certificate

from ...module_utils._base.atomic_files import write_atomically
from ...module_utils._host.certificates import moment
from ...module_utils._lifecycle.rotation import (
    AUTHORITIES,
    ENCRYPTION,
    KEYS,
    SERVICE_ACCOUNT,
    SIGNER,
    Generations,
    Key,
    RotationError,
)
from . import parent, x509
from .authorities import AuthoritySpec, new_authority, new_encryption_key, new_service_account_key
from .host_signers import RETIRED_SUFFIX, place_of
from .signer import USAGES
from .state_directory import FORMER, StateDirectory, files_of


def present_keys(directory: StateDirectory, kinds: Collection[str]) -> dict[str, Key]:
    """Return the keys that a rotation replaces. Former signers that are still trusted go with the present one."""
    found = {kind: directory.key(kind) for kind in KEYS if kind in kinds}
    if SIGNER in found:
        former = "".join(path.read_text("ascii") for path in sorted(directory.file(FORMER).glob("*.crt")))
        found[SIGNER] = replace(found[SIGNER], also=former)
    return found


def new_keys(
    directory: StateDirectory, kinds: Collection[str], specs: Mapping[str, AuthoritySpec], number: int, now: datetime
) -> dict[str, Key]:
    """Return a generation of these keys. Raises CertificateError while the company's CA has to sign one."""
    unit, made = f"generation {number}", {}
    for kind in (kind for kind in KEYS if kind in kinds):
        if kind == ENCRYPTION:
            # Each Secret is stored with the name of its key, so a name is never used again.
            made[kind] = Key(secret=new_encryption_key().decode(), name=f"key{number + 1}")
        elif kind == SERVICE_ACCOUNT:
            key = new_service_account_key()
            made[kind] = Key(x509.public_pem(key).decode(), x509.key_pem(key).decode())
        else:
            spec = specs[kind]
            if kind == SIGNER:
                authority = x509.make_authority(kind, spec.common_name, spec.lifetime, 0, None, now, USAGES, unit=unit)
            else:
                authority = new_authority(directory, spec, now, unit)
            texts = (x509.certificate_pem([authority.certificate]), x509.key_pem(authority.key).decode())
            made[kind] = Key(*texts, x509.certificate_pem(authority.chain))
    return made


def begin(
    directory: StateDirectory,
    before: Generations,
    old: Mapping[str, Key],
    specs: Mapping[str, AuthoritySpec],
    now: datetime,
) -> None:
    """Create the next generation of the old keys, and enter the first stage. before: the generations so far."""
    directory.file("secrets").mkdir(mode=0o700, exist_ok=True)
    new = new_keys(directory, old, specs, before.number + 1, now)
    directory.save(before.begun(old, new))
    if any(key.parents for key in new.values()):
        parent.forget_request(directory)


def end(directory: StateDirectory, now: datetime) -> None:
    """Write the keys that stay into their usual files, and forget the others. This can be interrupted and repeated."""
    rotation = directory.generations.rotation
    if rotation is None:
        raise RotationError("no rotation has begun")
    going = rotation.old if rotation.issues_new else rotation.new
    certificates = {kind: x509.load_certificates((key.public + key.also).encode()) for kind, key in going.items()}
    digests = [x509.public_digest(one.public_key()) for kind in AUTHORITIES for one in certificates.get(kind, ())]
    ended = directory.generations.ended(digests, moment(now))
    for kind in rotation.new:
        for part, name in files_of(kind).items():
            if text := getattr(rotation.issuing(kind), part):
                write_atomically(str(directory.file(name)), text.encode(), 0o600 if part == "secret" else 0o644)
            else:
                directory.file(name).unlink(missing_ok=True)
    if SIGNER in rotation.new and rotation.issues_new:
        _retire_signers(directory, certificates[SIGNER])
    directory.save(ended)


def replace_at_once(
    directory: StateDirectory, kinds: Collection[str], specs: Mapping[str, AuthoritySpec], now: datetime
) -> None:
    """Rotate keys that no host has, without stages. Restores and older copies of the directory see a usual rotation."""
    # The reset may have come during a rotation, or an earlier run was killed here.
    _end_at_once(directory, now)
    begin(directory, directory.generations, present_keys(directory, kinds), specs, now)
    _end_at_once(directory, now)


def _end_at_once(directory: StateDirectory, now: datetime) -> None:
    if rotation := directory.generations.rotation:
        directory.save(replace(directory.generations, rotation=replace(rotation, stage="drop", proven_at=moment(now))))
        end(directory, now)


def _retire_signers(directory: StateDirectory, signers: list[Certificate]) -> None:
    """Keep only the certificates, by which a signer is known as one that must never be trusted again."""
    directory.file(FORMER).mkdir(mode=0o700, exist_ok=True)
    for signer in signers:
        name = f"{place_of(signer)}.crt{RETIRED_SUFFIX}"
        write_atomically(str(directory.file(name)), x509.certificate_pem([signer]).encode(), 0o644)
    for path in directory.file(FORMER).iterdir():
        if path.suffix != RETIRED_SUFFIX:
            path.unlink()
