# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Keys and certificates on the controller: those of the state directory, and the files of users."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import Any

from ...module_utils._base import pem
from ...module_utils._base.errors import PlainkubeError
from ...module_utils._base.user_files import FileError
from .._pki.pem_files import read
from .._pki.state_directory import NOT_YET, StateDirectory, files_of
from .scope import Scope


def trusted(scope: Scope, term: str) -> Any:
    """Return what hosts trust in the present stage of a key rotation. In check mode, what is missing is a placeholder.

    cluster, etcd, front-proxy, service-account: a PEM bundle. encryption: the keys by name, the one that encrypts
    first. number: the count of stages so far. kubelets: the last stage at which tokens changed.
    """
    return value_of(StateDirectory(scope.text("plainkube_state_dir")), term, scope.check_mode)


def value_of(directory: StateDirectory, term: str, check_mode: bool) -> Any:
    """Return what a term stands for. Raises CertificateError if the directory lacks it."""
    if term in ("number", "kubelets"):
        return getattr(directory.generations, term)
    name = files_of(term)["secret" if term == "encryption" else "public"]
    if check_mode and not directory.exists(name):
        return {"key1": NOT_YET.strip()} if term == "encryption" else NOT_YET
    directory.read(name)
    return directory.encryption_keys() if term == "encryption" else directory.bundle(term)


def pem_text(scope: Scope, name: str, key: bool = False) -> str:
    """Return only the certificates or only the key in a file that the lookup file would find, as OpenSSL writes it."""
    path = scope.find_file(scope.variables, "files", name, ignore_missing=True) or name
    return read(pem.key if key else pem.certificates, path, scope.loader).rstrip()


def edge_files(scope: Scope, *services: Mapping[str, Any], there: Iterable[str] = ()) -> list[dict[str, Any]]:
    """Return a file for HAProxy for each certificate with its key, and which of those on the host to remove."""
    pairs = [pair for service in services for pair in service["certificates"]]
    files = [{"path": pair["path"], "content": _joined(scope, pair), "mode": "0600", "secret": True} for pair in pairs]
    unused = set(there) - {pair["path"] for pair in pairs}
    return files + [{"path": path, "state": "absent"} for path in sorted(unused)]


def _joined(scope: Scope, pair: Mapping[str, str]) -> str:
    try:
        return read(pem.certificates, pair["certificate"], scope.loader) + read(pem.key, pair["key"], scope.loader)
    except FileError as error:
        raise PlainkubeError(f"Cannot use a certificate or key on the controller: {error}") from None
