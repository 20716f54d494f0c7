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
from collections.abc import Container, Iterator, Mapping, Sequence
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
# How other tools write these names. containerd does not look them up for an image of Docker Hub, or for any image.
ALIASES = {
    "*": EVERY_REGISTRY,
    "hub.docker.com": "docker.io",
    "index.docker.io": "docker.io",
    "registry-1.docker.io": "docker.io",
    "registry.hub.docker.com": "docker.io",
}
DEFAULT_PORTS = {"http": ":80", "https": ":443"}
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
    if faults := list(_faults(mirrors, registries)):
        raise PlainkubeError("\n".join(f"{variable} {problem}. {remedy}" for variable, problem, remedy in faults))
    items: list[dict[str, Any]] = []
    private = {registry["name"]: registry for registry in registries}
    mirrors, accounts = _as_looked_up(mirrors), _as_looked_up(private)
    for name in sorted({*mirrors, *accounts} - {"*"}):
        # containerd ignores _default for a registry that has a directory.
        text = _hosts(name, mirrors.get(name, mirrors.get(EVERY_REGISTRY, ())), accounts.get(name, {}), private)
        items.append({"path": f"{DIRECTORY}/{name}", "state": "directory", "mode": "0755"})
        items.append(_file(f"{name}/hosts.toml", text, secret="\nAuthorization = " in text))
        own = private.get(name, {})
        if own.get("ca"):
            items.append(_file(f"{name}/ca.pem", f"{HEADER}\n{pem.certificates(own['ca'], name)}", secret=False))
        if own.get("client_key"):
            pair = pem.certificates(own["client_certificate"], name) + pem.key(own["client_key"], name)
            items.append(_file(f"{name}/client.pem", f"{HEADER}\n{pair}", secret=True))
    return items


def _usual(name: str) -> str:
    """Return the name that images usually have for a registry."""
    short = name.removesuffix(DEFAULT_PORTS["https"])
    return ALIASES.get(short, short)


def _as_looked_up(by_name: Mapping[str, Any]) -> dict[str, Any]:
    """Return settings under their usual name too. Some images have the name as it is written."""
    return {**{_usual(name): value for name, value in by_name.items()}, **by_name}


def _file(path: str, content: str, secret: bool) -> dict[str, Any]:
    access = {"mode": "0600", "secret": True} if secret else {"mode": "0644"}
    return {"path": f"{DIRECTORY}/{path}", "content": content, **access}


def _hosts(name: str, urls: Sequence[str], own: Registry, private: Mapping[str, Registry]) -> str:
    lines = [HEADER]
    if name != EVERY_REGISTRY:
        lines.append(f"server = {json.dumps(SERVERS.get(name, 'https://' + name))}")
        lines += _access(own, "header")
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
    port = DEFAULT_PORTS.get(url.scheme, "")
    own = private.get(address) or private.get(address.removesuffix(port)) or private.get(address + port) or {}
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
    name = "docker.io" if name == "index.docker.io" else name
    path = f"library/{path}" if name == "docker.io" and "/" not in path else path
    mirrors, private = _as_looked_up(mirrors), _as_looked_up({registry["name"]: registry for registry in registries})
    servers = [*mirrors.get(name, mirrors.get(EVERY_REGISTRY, ())), SERVERS.get(name, f"https://{name}")]
    if name in private or any(_of_mirror(urlsplit(url), private) for url in servers):
        return [], ""
    urls = [f"{url.rstrip('/')}{'' if '/v2' in urlsplit(url).path else '/v2'}/{path}" for url in servers]
    return urls, digest or tag or "latest"


def inventory_faults(hosts: Mapping[str, Variables]) -> Iterator[Fault]:
    """Yield what is wrong with the mirrors and the registries of these hosts."""
    pairs = {host: {"pair": (own.get(MIRRORS, {}), own.get(REGISTRIES, ()))} for host, own in hosts.items()}
    for names, pair in each(pairs, "pair"):
        yield from (Fault(names, where, "", problem, remedy) for where, problem, remedy in _faults(*pair))


def _faults(mirrors: Mirrors, registries: Sequence[Registry]) -> Iterator[Words]:
    yield from _mirror_faults(mirrors)
    urls = [url for some in mirrors.values() if isinstance(some, (list, tuple)) for url in some if _is_url(url)]
    yield from _registry_faults(registries, {urlsplit(url).hostname for url in urls})


def _is_name(name: Any) -> bool:
    """Return whether an image can begin with this name. One like harbor/app is an image of Docker Hub."""
    return bool(isinstance(name, str) and NAME.fullmatch(name) and (name == "localhost" or {".", ":"} & set(name)))


def _name_advice(name: Any) -> str:
    """Return how to write a name. What was written may have a password."""
    host = re.sub(r"^\w+://", "", str(name).strip().lower()).partition("/")[0]
    if "@" not in str(name) and _is_name(_usual(host)):
        return f"Write {_usual(host)}."
    return "Write the host as the names of images have it, such as docker.io or registry.example.org:5000."


def _mirror_faults(mirrors: Mirrors) -> Iterator[Words]:
    seen: dict[str, Any] = {}
    for name, urls in mirrors.items():
        if name not in ("*", EVERY_REGISTRY) and not _is_name(name):
            where = MIRRORS if "@" in str(name) else f"{MIRRORS}.{name}"
            yield where, f"is neither the name of a registry nor {EVERY_REGISTRY}", _name_advice(name)
            continue
        if seen.setdefault(_usual(name), urls) != urls:
            yield f"{MIRRORS}.{name}", f"repeats {_usual(name)} with other mirrors", "Keep one entry for each registry."
        if not isinstance(urls, (list, tuple)):
            yield f"{MIRRORS}.{name}", "is not a list of URLs", "Write it as [https://mirror.example.org]."
            continue
        for number, url in enumerate(urls):
            if not _is_url(url):
                remedy = f"Correct it. Credentials belong in {REGISTRIES}."
                yield f"{MIRRORS}.{name}[{number}]", "is not a URL such as https://mirror.example.org", remedy


def _registry_faults(registries: Sequence[Registry], mirror_hosts: Container[str | None]) -> Iterator[Words]:
    seen: dict[str, Registry] = {}
    for number, registry in enumerate(registries):
        name = registry.get("name") if isinstance(registry, Mapping) else None
        if not isinstance(name, str) or not (_is_name(name) or (NAME.fullmatch(name) and name in mirror_hosts)):
            yield f"{REGISTRIES}[{number}].name", "is not the name of a registry", _name_advice(name)
        elif {**seen.setdefault(_usual(name), registry), "name": name} != dict(registry):
            yield f"{REGISTRIES}[{number}].name", f"repeats {_usual(name)}", "Keep one entry for each registry."
        else:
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
