# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Identifying the cluster that a host belongs to, by its CA certificates and digests of the shared secrets."""

from __future__ import annotations

import hashlib
import re
from collections.abc import Callable, Mapping, Sequence
from typing import Any

from .._base.formats import version_in
from .._base.text_files import text_of

# Where nodes and etcd members have the certificate of each CA. records.authority_files() also knows other hosts.
AUTHORITIES: dict[str, tuple[str, ...]] = {
    "cluster": ("/etc/kubernetes/pki/ca.crt",),
    "etcd": ("/etc/etcd/pki/ca.crt", "/etc/kubernetes/pki/etcd-ca.crt"),
    "front-proxy": ("/etc/kubernetes/pki/front-proxy-ca.crt",),
}
# Secrets that all control-plane hosts share.
SERVICE_ACCOUNT_KEY = "/etc/kubernetes/pki/service-account.key"
SERVICE_ACCOUNT_PUBLIC_KEY = "/etc/kubernetes/pki/service-account.pub"
ENCRYPTION = "/etc/kubernetes/encryption.yml"
SIGNER = "/etc/kubernetes/pki/signer.crt"
SIGNER_KEY = "/etc/kubernetes/pki/signer.key"
# The CAs that API servers trust for clients, and the copy that nodes keep. The first existing file counts.
TRUSTED_CLIENTS = ("/etc/kubernetes/pki/client-ca.crt", "/etc/kubernetes/pki/trusted-clients")
PROOF_LINE = "# Proof of the signer: "
PROOF = re.compile(PROOF_LINE + "([0-9a-f]{64})")
# The version of the format of all our files on the host.
FORMAT = "/var/lib/plainkube/format"
# The number of the last stage of a key rotation that has reached the host.
GENERATION = "/var/lib/plainkube/key-generation"
# Certificate and key in one file, renewed by the kubelet.
KUBELET = "/var/lib/kubelet/pki/kubelet-client-current.pem"

# The words of the file that the role control_plane writes. Each Secret in etcd records provider and key name.
OUR_ENCRYPTION = re.compile(
    r"apiVersion: apiserver\.config\.k8s\.io/v1 kind: EncryptionConfiguration "
    r"resources: - resources: - secrets providers: - secretbox: keys: (- name: key[0-9]+ secret: \S+ )+"
    r"- identity: {}"
)

CERTIFICATE = re.compile(r"-----BEGIN CERTIFICATE-----.*?-----END CERTIFICATE-----", re.DOTALL)


def encryption_keys(text: str) -> list[str]:
    """Return the keys in the API server's encryption configuration. It encrypts with the first one."""
    return re.findall(r"(?m)^\s*secret:\s*[\"']?([A-Za-z0-9+/]+=*)", text)


def _words(text: str) -> str:
    return " ".join(re.sub(r"(?m)(^|\s)#.*$|^---$|[\"']", "", text).split())


def encryption_names(text: str) -> list[str]:
    """Return the names of the keys in an encryption configuration, if it has our provider and resource."""
    return re.findall(r"name: (\S+)", _words(text)) if OUR_ENCRYPTION.fullmatch(_words(text)) else []


def encrypts_otherwise(text: str) -> bool:
    """Return whether an encryption configuration differs from that of a new cluster in more than its key."""
    return bool(_words(text)) and encryption_names(text) != ["key1"]


def digest(secret: str) -> str:
    """Return the SHA-256 of a secret. It reveals nothing, since these secrets are long and random."""
    return hashlib.sha256(secret.strip().encode("utf-8")).hexdigest()


def identity(read: Callable[[str], str], places: Mapping[str, Sequence[str]] = AUTHORITIES) -> dict[str, Any]:
    """Return the identity of the cluster that a host belongs to; empty if it belongs to none.

    read: returns a file's text, or an empty string if the file does not exist. places: the files of each CA. The first
    certificate of the first existing one counts.
    """
    found: dict[str, Any] = {}
    authorities = {}
    for name, paths in places.items():
        certificates = [match for path in paths for match in CERTIFICATE.findall(read(path))]
        if certificates:
            authorities[name] = certificates[0] + "\n"
    if authorities:
        found["authorities"] = authorities
    for name, path in (("kubelet", KUBELET), ("signer", SIGNER)):
        certificate = CERTIFICATE.search(read(path))
        if certificate:
            found[name] = certificate.group() + "\n"
    trusted = next(filter(None, map(read, TRUSTED_CLIENTS)), "")
    if trusted:
        parts = [*CERTIFICATE.finditer(trusted), *PROOF.finditer(trusted)]
        found["trusted_clients"] = "".join(part.group() + "\n" for part in parts)
    public = read(SERVICE_ACCOUNT_PUBLIC_KEY)
    if public:
        found["service_account"] = public
    encryption = read(ENCRYPTION)
    keys = [digest(key) for key in encryption_keys(encryption)]
    if keys:
        found["encryption_keys"] = keys
    if encrypts_otherwise(encryption):
        found["encrypts_otherwise"] = True
        found["encryption_names"] = encryption_names(encryption)
    if (generation := version_in(read(GENERATION)) or "").isdecimal():
        found["generation"] = int(generation)
    if version := version_in(read(FORMAT)):
        found["format"] = version
    return found


def of_this_host(places: Mapping[str, Sequence[str]]) -> dict[str, Any]:
    """Return the identity in the files of this host."""
    return identity(text_of, places)
