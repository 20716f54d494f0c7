# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The old generation of a rotation whose state directory is lost, from what root can read on the hosts."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import replace

from cryptography.x509 import Certificate

from ...module_utils._host import identity
from ...module_utils._lifecycle.rotation import (
    AUTHORITIES,
    ENCRYPTION,
    SERVICE_ACCOUNT,
    SIGNER,
    Generations,
    Key,
    RotationError,
)
from . import x509
from .cluster_identity import SHOWN_DIGITS, HostIdentity, cluster_of, listed, shown
from .state_directory import CLUSTER_NAME, StateDirectory, authority_key

# Only control-plane hosts are asked. Whoever has root on one is an administrator of the cluster anyway.
BUNDLES = {
    "cluster": "/etc/kubernetes/pki/ca.crt",
    "etcd": "/etc/kubernetes/pki/etcd-ca.crt",
    "front-proxy": "/etc/kubernetes/pki/front-proxy-ca.crt",
}
PATHS = (
    *BUNDLES.values(),
    identity.TRUSTED_CLIENTS[0],
    identity.SIGNER,
    identity.SIGNER_KEY,
    identity.SERVICE_ACCOUNT_KEY,
    identity.SERVICE_ACCOUNT_PUBLIC_KEY,
    identity.ENCRYPTION,
)

# The text of PATHS on one host.
type Files = Mapping[str, str]


def is_lost(directory: StateDirectory) -> bool:
    """Return whether the directory lacks the key of a CA, and no rotation has begun that replaces it."""
    return not directory.generations.rotation and not all(directory.exists(authority_key(name)) for name in AUTHORITIES)


def refusals(
    directory: StateDirectory, cluster: str, hosts: Sequence[HostIdentity], servers: Sequence[Files]
) -> list[str]:
    """Return why these hosts are not known to be one cluster of this name, or why the directory is in the way."""
    if not servers or not all(files[path] for files in servers for path in PATHS):
        return ["Not every control-plane host has the keys of an API server. Leave new hosts out of the inventory."]
    known = {name: set(map(shown, _united(servers, path))) for name, path in BUNDLES.items()}
    found = []
    strangers = [
        host.name
        for host in hosts
        if not host.authorities
        or any(
            cluster_of(own, name) != cluster or shown(own) not in known[name] for name, own in host.authorities.items()
        )
    ]
    shared = set.intersection(*(set(map(shown, _united([files], BUNDLES["cluster"]))) for files in servers))
    if strangers or not shared:
        names = listed(strangers) or "The control-plane hosts"
        found.append(f"{names}: not a part of the one cluster '{cluster}'. Correct the inventory.")
    named = directory.read(CLUSTER_NAME).decode(errors="replace").strip() if directory.exists(CLUSTER_NAME) else cluster
    if named != cluster or any(digits not in known[name] for name in AUTHORITIES for digits in _own(directory, name)):
        found.append(f"{directory.path} has keys that these hosts do not have. Move it away, and keep it.")
    return found


def _own(directory: StateDirectory, name: str) -> list[str]:
    """Return what identifies the certificate and the key that the directory still has of a CA."""
    key = directory.key(name)
    digits = [shown(found) for found in x509.load_certificates(key.public.encode())]
    public = [x509.load_key(key.secret.encode(), authority_key(name)).public_key()] if key.secret else []
    return [*digits, *(x509.public_digest(one)[:SHOWN_DIGITS] for one in public)]


def recovered(
    before: Generations, hosts: Sequence[HostIdentity], servers: Sequence[Files]
) -> tuple[Generations, dict[str, Key]]:
    """Return the generations so far, and the keys in use. The CAs have no secret.

    If the directory was lost during a rotation, everything that any API server trusts stays trusted until the end.
    """
    first = servers[0]
    old = {name: _key(_united(servers, path)) for name, path in BUNDLES.items()}
    of_clients = _united(servers, BUNDLES["cluster"])
    signers = [one for one in _united(servers, identity.TRUSTED_CLIENTS[0]) if one not in of_clients]
    old[SIGNER] = _key(list(dict.fromkeys([*_united([first], identity.SIGNER), *signers])), first[identity.SIGNER_KEY])
    signing = x509.public_pem(x509.load_key(first[identity.SERVICE_ACCOUNT_KEY].encode(), "the service-account key"))
    publics = x509.load_public_keys("".join(files[identity.SERVICE_ACCOUNT_PUBLIC_KEY] for files in servers))
    others = dict.fromkeys(text for text in map(x509.pem_of_public, publics) if text != signing)
    old[SERVICE_ACCOUNT] = Key(signing.decode(), first[identity.SERVICE_ACCOUNT_KEY], also=b"".join(others).decode())
    (name, secret), *further = _encryption_keys(files[identity.ENCRYPTION] for files in servers).items()
    old[ENCRYPTION] = Key(secret=secret, name=name)
    # The name of the next key follows from the number.
    numbers = [
        before.number,
        *(host.generation for host in hosts),
        *(int(one[3:]) - 1 for one in (name, *dict(further))),
    ]
    retired = {**before.retired, **dict(further)}
    return replace(before, number=max(numbers), retired=retired, needed=[*dict(further)]), old


def _united(servers: Iterable[Files], path: str) -> list[Certificate]:
    return list(dict.fromkeys(one for files in servers for one in x509.load_certificates(files[path].encode())))


def _key(certificates: list[Certificate], secret: str = "") -> Key:
    return Key(x509.certificate_pem(certificates[:1]), secret, also=x509.certificate_pem(certificates[1:]))


def _encryption_keys(texts: Iterable[str]) -> dict[str, str]:
    found: dict[str, str] = {}
    for text in texts:
        pairs = list(zip(identity.encryption_names(text), identity.encryption_keys(text), strict=False))
        if not pairs or any(found.setdefault(name, secret) != secret for name, secret in pairs):
            raise RotationError(
                f"{identity.ENCRYPTION} was changed by hand, or differs between hosts. Nothing was changed. "
                "docs/state.md shows how to finish that change."
            )
    return found
