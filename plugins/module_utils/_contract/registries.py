# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Registries for containerd: one directory for each, with a hosts.toml that lists its mirrors and credentials.

Runs only on the controller. Messages never show a value that may be secret.
"""

from __future__ import annotations

import base64
import contextlib
import json
import re
from collections.abc import Iterator, Mapping, Sequence
from typing import Any
from urllib.parse import SplitResult, unquote, urlsplit

from .._base import pem
from .._base.errors import PlainkubeError
from .faults import Fault, Variables, each, rename_advice

# The controller has cryptography; hosts may not.
with contextlib.suppress(ImportError):
    from cryptography import x509
    from cryptography.exceptions import UnsupportedAlgorithm
    from cryptography.hazmat.primitives.serialization import load_pem_private_key

DIRECTORY = "/etc/containerd/certs.d"
HEADER = "# Managed by plainkube.cluster, role container_runtime."
EVERY_REGISTRY = "_default"
# Registries whose API has another address than their name.
SERVERS = {"docker.io": "https://registry-1.docker.io"}
MIRRORS, REGISTRIES = "container_runtime_registry_mirrors", "container_runtime_registries"
NAME = re.compile(r"([a-z0-9]([a-z0-9.-]*[a-z0-9])?|\[[0-9a-f:]+\])(:[0-9]{1,5})?")
SETTINGS = ("username", "password", "ca", "client_certificate", "client_key")

Mirrors = Mapping[str, Sequence[str]]
Registry = Mapping[str, Any]
# A variable, its problem and the remedy.
Words = tuple[str, str, str]


def registry_hosts_files(mirrors: Mirrors, registries: Sequence[Registry] = ()) -> list[dict[str, Any]]:
    """Return items for the files module: a directory with a hosts.toml and certificates for each registry.

    mirrors maps a registry's name (or _default for all others) to base URLs, which containerd tries in this order
    before the registry itself. registries: credentials and certificates of registries and mirrors. Raises
    PlainkubeError with all faults.
    """
    if faults := [*_mirror_faults(mirrors), *_registry_faults(registries)]:
        raise PlainkubeError("\n".join(f"{variable} {problem}. {remedy}" for variable, problem, remedy in faults))
    items: list[dict[str, Any]] = []
    private = {registry["name"]: registry for registry in registries}
    for name in sorted({*mirrors, *private}):
        # containerd ignores _default for a registry that has a directory.
        text = _hosts(name, mirrors.get(name, mirrors.get(EVERY_REGISTRY, ())), private)
        items.append({"path": f"{DIRECTORY}/{name}", "state": "directory", "mode": "0755"})
        items.append(_file(f"{name}/hosts.toml", text, secret="\nAuthorization = " in text))
        own = private.get(name, {})
        if own.get("ca"):
            items.append(_file(f"{name}/ca.pem", f"{HEADER}\n{pem.certificates(own['ca'], name)}", secret=False))
        if own.get("client_key"):
            pair = pem.certificates(own["client_certificate"], name) + pem.key(own["client_key"], name)
            items.append(_file(f"{name}/client.pem", f"{HEADER}\n{pair}", secret=True))
    return items


def _file(path: str, content: str, secret: bool) -> dict[str, Any]:
    access = {"mode": "0600", "secret": True} if secret else {"mode": "0644"}
    return {"path": f"{DIRECTORY}/{path}", "content": content, **access}


def _hosts(name: str, urls: Sequence[str], private: Mapping[str, Registry]) -> str:
    lines = [HEADER]
    if name != EVERY_REGISTRY:
        lines.append(f"server = {json.dumps(SERVERS.get(name, 'https://' + name))}")
        lines += _access(private.get(name, {}), "header")
    tables: dict[str, list[str]] = {}
    for url in urls:
        parts = urlsplit(url)
        # containerd ignores credentials in a URL.
        table = f"host.{json.dumps(url.replace(parts.netloc, parts.netloc.rpartition('@')[2], 1))}"
        # If the path already contains the /v2 of the registry API, containerd must not add another one.
        override = ["override_path = true"] if "/v2" in parts.path else []
        access = _access(_of_mirror(parts, private), f"{table}.header")
        # containerd ignores the whole file if it has a table twice.
        tables.setdefault(table, ["", f"[{table}]", 'capabilities = ["pull", "resolve"]', *override, *access])
    return "\n".join([*lines, *(line for table in tables.values() for line in table)]) + "\n"


def _of_mirror(url: SplitResult, private: Mapping[str, Registry]) -> Registry:
    """Return the settings for exactly this host and port. Credentials in the URL count if they have none."""
    address = url.netloc.rpartition("@")[2].lower()
    short = address.removesuffix(":443") if url.scheme == "https" else address
    own = private.get(address) or private.get(short) or {}
    if url.username and not own.get("username"):
        return {**own, "username": unquote(url.username), "password": unquote(url.password or "")}
    return own


def _access(registry: Registry, header_table: str) -> list[str]:
    lines = []
    if registry.get("ca"):
        lines.append(f'ca = "{DIRECTORY}/{registry["name"]}/ca.pem"')
    if registry.get("client_key"):
        lines.append(f'client = "{DIRECTORY}/{registry["name"]}/client.pem"')
    if registry.get("username"):
        # containerd sends this to the registry, and to its token service. Unlike config.toml, it needs no restart.
        pair = base64.b64encode(f"{registry['username']}:{registry['password']}".encode()).decode()
        lines += [f"[{header_table}]", f'Authorization = "Basic {pair}"']
    return lines


def places(image: str, mirrors: Mirrors, registries: Sequence[Registry]) -> tuple[list[str], str]:
    """Return the URLs of an image's repository in containerd's order, and its digest or tag.

    There are no URLs if one of them needs an account or a certificate.
    """
    named, _at, digest = image.partition("@")
    first, slash, rest = named.partition("/")
    has_registry = slash and (first == "localhost" or "." in first or ":" in first)
    name, path = (first, rest) if has_registry else ("docker.io", named)
    path, _colon, tag = path.partition(":")
    path = f"library/{path}" if name == "docker.io" and "/" not in path else path
    private = {registry["name"]: registry for registry in registries}
    servers = [*mirrors.get(name, mirrors.get(EVERY_REGISTRY, ())), SERVERS.get(name, f"https://{name}")]
    if name in private or any(_of_mirror(urlsplit(url), private) for url in servers):
        return [], ""
    urls = [f"{url.rstrip('/')}{'' if '/v2' in urlsplit(url).path else '/v2'}/{path}" for url in servers]
    return urls, digest or tag or "latest"


def inventory_faults(hosts: Mapping[str, Variables]) -> Iterator[Fault]:
    """Yield what is wrong with the mirrors and the registries of these hosts."""
    for variable, check in ((MIRRORS, _mirror_faults), (REGISTRIES, _registry_faults)):
        for names, value in each(hosts, variable):
            yield from (Fault(names, where, "", problem, remedy) for where, problem, remedy in check(value))


def _mirror_faults(mirrors: Mirrors) -> Iterator[Words]:
    for name, urls in mirrors.items():
        if not isinstance(urls, (list, tuple)):
            yield f"{MIRRORS}.{name}", "is not a list of URLs", "Write it as [https://mirror.example.org]."
            continue
        for number, url in enumerate(urls):
            if not _is_url(url):
                remedy = f"Correct it. Credentials belong in {REGISTRIES}."
                yield f"{MIRRORS}.{name}[{number}]", "is not a URL such as https://mirror.example.org", remedy


def _registry_faults(registries: Sequence[Registry]) -> Iterator[Words]:
    seen = set()
    for number, registry in enumerate(registries):
        name = registry.get("name") if isinstance(registry, Mapping) else None
        if not isinstance(name, str) or not NAME.fullmatch(name):
            remedy = "Write the host in lower case, with its port if it has one, such as registry.example.org:5000."
            yield f"{REGISTRIES}[{number}].name", "is not the name of a registry", remedy
        elif name in seen:
            yield f"{REGISTRIES}[{number}].name", f"repeats {name}", "Keep one entry for each registry."
        else:
            seen.add(name)
            for key, problem, remedy in list(_form_faults(registry)) or _pem_faults(registry):
                yield f"{REGISTRIES}[{number}].{key} ({name})", problem, remedy


def _is_url(url: Any) -> bool:
    try:
        parts = urlsplit(url if isinstance(url, str) else "")
        # A / in a password ends the host early: the password becomes a port that is not a number.
        return parts.scheme in ("http", "https") and bool(parts.hostname) and parts.port != 0
    except ValueError:
        return False


def _form_faults(registry: Registry) -> Iterator[Words]:
    for key, value in registry.items():
        if key not in ("name", *SETTINGS):
            yield key, "is unknown", rename_advice(key, SETTINGS, registry) or f"Use one of {', '.join(SETTINGS)}."
        elif value is not None and not isinstance(value, str):
            yield key, "is not text", "Put it in quotes."
    for pair in (("username", "password"), ("client_certificate", "client_key")):
        for given, other in (pair, pair[::-1]):
            if registry.get(given) and not registry.get(other):
                yield other, "is missing", f"Add it, or remove {given}."
    if ":" in str(registry.get("username")):
        yield "username", "contains a colon", "Use an account without one: HTTP authentication cannot carry it."


def _pem_faults(registry: Registry) -> Iterator[Words]:
    parts = {"ca": pem.certificates, "client_certificate": pem.certificates, "client_key": pem.key}
    faults = {name: pem.text_fault(part, registry[name]) for name, part in parts.items() if registry.get(name)}
    yield from ((name, *fault) for name, fault in faults.items() if fault)
    if "client_key" in faults and not (faults["client_key"] or faults["client_certificate"]):
        with contextlib.suppress(ValueError, TypeError, UnsupportedAlgorithm, x509.InvalidVersion):
            certificate = x509.load_pem_x509_certificate(pem.certificates(registry["client_certificate"], "").encode())
            key = load_pem_private_key(pem.key(registry["client_key"], "").encode(), None)
            if key.public_key() == certificate.public_key():
                return
        yield "client_key", "is not the key of client_certificate", "Give the matching pair."
