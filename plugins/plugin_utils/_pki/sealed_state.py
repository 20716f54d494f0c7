# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Encrypted ("sealed") copies of the controller's state directory, which are kept on the cluster's etcd hosts.

A copy is an ansible-vault file with a number that increases with each change. The directory keeps the copy that it last
matched, to distinguish its own changes from those of another controller.
"""

from __future__ import annotations

import contextlib
import hashlib
import json
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path

import yaml
from ansible.errors import AnsibleError
from ansible.parsing.vault import VaultLib, VaultSecret

from ...module_utils._base.atomic_files import TEMPORARY_SUFFIX, sync_directory, write_atomically
from ...module_utils._base.errors import PlainkubeError
from ...module_utils._base.formats import SEALED_STATE, STATE_DIRECTORY, version_in
from ...module_utils._host.certificates import CertificateError
from ...module_utils._host.identity import AUTHORITIES
from ...module_utils._lifecycle.rotation import generations_of
from . import x509
from .state_directory import ADMIN_KUBECONFIG, CLUSTER_NAME, FORMAT, GENERATIONS, StateDirectory, authority_key

# A copy contains these files of the directory, and everything in these subdirectories.
FILES = (CLUSTER_NAME, ADMIN_KUBECONFIG)
DIRECTORIES = ("pki", "secrets")
# The copy that the directory last matched, and one that is being extracted into the directory.
LAST = "sealed-state"
ARRIVING = "sealed-state.arriving"
# Only a rotation changes them.
AUTHORITY_KEYS = tuple(map(authority_key, AUTHORITIES))


class SealedStateError(PlainkubeError):
    """An encrypted copy cannot be decrypted, or must not replace the files in the directory."""


class Undecryptable(SealedStateError):
    """No known passphrase opens a copy."""


@dataclass(frozen=True)
class State:
    """The content of a state directory in an encrypted copy."""

    cluster: str
    number: int
    files: Mapping[str, str]


class _Readable(yaml.SafeDumper):
    """Writes multi-line text in block style, for users who decrypt a copy by hand."""


_Readable.add_representer(
    str,
    lambda dumper, text: dumper.represent_scalar("tag:yaml.org,2002:str", text, style="|" if "\n" in text else None),
)


def seal(state: State, passphrase: str) -> str:
    """Return a state as the text of an ansible-vault file."""
    content = {
        "format": SEALED_STATE.version,
        "cluster": state.cluster,
        "number": state.number,
        "files": dict(state.files),
    }
    secret = VaultSecret(passphrase.encode())
    sealed: bytes = VaultLib().encrypt(yaml.dump(content, Dumper=_Readable, sort_keys=True), secret=secret)
    return sealed.decode()


def unseal(text: str, passphrases: Sequence[str]) -> State | None:
    """Return the state in a copy, or None if no passphrase decrypts it. Raises SealedStateError for other files."""
    secrets = [("default", VaultSecret(passphrase.encode())) for passphrase in passphrases if passphrase]
    try:
        content = yaml.load(VaultLib(secrets).decrypt(text), yaml.CSafeLoader)
    except AnsibleError:
        return None
    where = "The sealed state"
    fault = SEALED_STATE.fault(content.get("format"), where)
    fault = fault or STATE_DIRECTORY.fault(version_in(content["files"].get(FORMAT, "")), where)
    if fault:
        raise SealedStateError(f"{fault}.")
    for name in content["files"]:
        # Users who know the passphrase are trusted, but may make mistakes.
        if ".." in Path(name).parts or (name not in FILES and Path(name).parts[0] not in DIRECTORIES):
            raise SealedStateError(f"The sealed state contains {name}, which does not belong into a state directory.")
    return State(content["cluster"], content["number"], content["files"])


def name_of(text: str, number: int) -> str:
    """Return the file name of a copy on hosts. Newer copies sort last."""
    return f"{number:06d}-{hashlib.sha256(text.encode()).hexdigest()[:16]}"


def takes_place(present: Mapping[str, str], last: State | None, copy: State) -> bool | None:
    """Return whether a copy should replace the present files. last: the copy that they last matched.

    None means that both have changed since then, or that it is unknown.
    """
    if not present:
        return True
    if last and (copy.number < last.number or (copy.number == last.number and copy.files == last.files)):
        return False
    # With the same number, two runs changed the state at the same time. Hosts refuse the second copy, so theirs counts.
    return True if copy.files == present or (last and last.files == present) else None


def same_cluster(one: Mapping[str, str], other: Mapping[str, str]) -> bool:
    """Return whether two states have the same CA keys, or one has replaced those of the other by a rotation."""
    differing = [name for name in AUTHORITY_KEYS if name in one and name in other and one[name] != other[name]]
    return all(_digest(one[name]) in _history(other) or _digest(other[name]) in _history(one) for name in differing)


def _digest(key: str) -> str:
    try:
        return x509.public_digest(x509.load_key(key.encode(), "").public_key())
    except CertificateError:
        return ""


def _history(files: Mapping[str, str]) -> set[str]:
    """Return the digests of the CAs that a state has replaced, or is rotating."""
    if GENERATIONS not in files:
        return set()
    generations = generations_of(json.loads(files[GENERATIONS]))
    keys = [*generations.rotation.old.values(), *generations.rotation.new.values()] if generations.rotation else []
    rotating = x509.load_certificates(
        "".join(key.public + key.also for key in keys if "CERTIFICATE" in key.public).encode()
    )
    return {*generations.former, *(x509.public_digest(found.public_key()) for found in rotating)}


class SealedDirectory:
    """A state directory with its encrypted copy."""

    def __init__(self, directory: StateDirectory, cluster: str, passphrase: str, *former: str) -> None:
        self.directory, self.cluster, self.passphrase = directory, cluster, passphrase
        self.passphrases = [passphrase, *former]

    def files(self) -> dict[str, str]:
        """Return the files to encrypt, as text by their path."""
        paths = [self.directory.file(name) for name in FILES]
        paths += [path for part in DIRECTORIES for path in self.directory.file(part).rglob("*")]
        return {
            str(path.relative_to(self.directory.path)): path.read_text(encoding="utf-8")
            for path in sorted(paths)
            if path.is_file() and path.suffix != TEMPORARY_SUFFIX
        }

    @contextlib.contextmanager
    def _locked(self) -> Iterator[None]:
        """Lock the directory, creating it if needed, and complete an extraction that was interrupted."""
        self.directory.path.mkdir(mode=0o700, parents=True, exist_ok=True)
        with self.directory.lock():
            if self.directory.exists(ARRIVING):
                self._arrive()
            yield

    def finish(self) -> None:
        """Extract a copy that an interrupted run, or the user, has put into the directory, whatever the hosts have."""
        if self.directory.exists(ARRIVING):
            with self._locked():
                pass

    def take(self, text: str, where: str) -> None:
        """Extract a host's copy if it is newer. where: the place of the copy, for messages.

        Raises SealedStateError if it cannot be decrypted, or if it is unknown which state is newer.
        """
        copy = unseal(text, self.passphrases)
        if copy is None:
            raise Undecryptable(
                f"{where} cannot be decrypted with plainkube_state_passphrase. If you have changed it, set "
                "plainkube_state_former_passphrase to the previous one."
            )
        if copy.cluster != self.cluster:
            raise SealedStateError(
                f"{where} contains the state of the cluster '{copy.cluster}', not of '{self.cluster}'."
            )
        with self._locked():
            present = self.files()
            last_text, last = self._last()
            newer = takes_place(present, last, copy)
            if newer is None:
                names = {name for name in {*copy.files, *present} if copy.files.get(name) != present.get(name)}
                raise SealedStateError(
                    f"The state directory {self.directory.path} differs from {where} in {', '.join(sorted(names))}, "
                    "and it is unknown which one is newer. To use the sealed state, move the folder away."
                )
            if not same_cluster(present, copy.files):
                raise SealedStateError(
                    f"{where} has other CA keys than the state directory {self.directory.path}. One of them is from a "
                    "former cluster with this name: find out which, and remove it."
                )
            if newer:
                self._write(ARRIVING, text)
                self._arrive()
            if last and copy.number == last.number and text != last_text:
                # Each host may have the copy of another run. With a new number, all of them accept this one.
                files = copy.files if newer else last.files
                self._write(LAST, seal(State(self.cluster, last.number + 1, files), self.passphrase))

    def sealed(self, check_mode: bool) -> tuple[str, str]:
        """Return the name and text of the copy for the hosts. It is encrypted again if the directory has changed."""
        with contextlib.nullcontext() if check_mode else self._locked():
            present = self.files()
            text, last = self._last()
            if last is None or last.files != present or unseal(text, [self.passphrase]) is None:
                last = State(self.cluster, last.number + 1 if last else 1, present)
                text = seal(last, self.passphrase)
                if not check_mode:
                    self._write(LAST, text)
        return name_of(text, last.number), text

    def _last(self) -> tuple[str, State | None]:
        text = self.directory.read(LAST).decode() if self.directory.exists(LAST) else ""
        return text, unseal(text, self.passphrases) if text else None

    def _write(self, name: str, text: str) -> None:
        self.directory.create()
        path = self.directory.file(name)
        path.parent.mkdir(mode=0o700, parents=True, exist_ok=True)
        write_atomically(str(path), text.encode(), 0o600)

    def _arrive(self) -> None:
        """Extract the pending copy into the directory. This can be interrupted and repeated."""
        copy = unseal(self.directory.read(ARRIVING).decode(), self.passphrases)
        if copy is None:
            raise SealedStateError(
                f"{self.directory.file(ARRIVING)} cannot be decrypted with plainkube_state_passphrase."
            )
        for name in set(self.files()) - set(copy.files):
            self.directory.file(name).unlink()
        for name, text in copy.files.items():
            self._write(name, text)
        self.directory.file(ARRIVING).rename(self.directory.file(LAST))
        sync_directory(str(self.directory.path))
