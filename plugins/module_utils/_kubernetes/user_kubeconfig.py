# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Reads the kubeconfigs of users, and checks the context that is used. Messages never show a credential.

The official client checks no types: it takes "false" for true, and a misspelt user for an anonymous one.
"""

from __future__ import annotations

import base64
import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from .._base.errors import shortened
from .._base.file_nodes import FileError, FileFault, Key, Node
from .._base.user_files import Document, one_document, read_bytes

FILES = ("certificate-authority", "client-certificate", "client-key", "tokenFile")
ENCODED = ("certificate-authority-data", "client-certificate-data", "client-key-data")
TEXTS = (*FILES, *ENCODED, "server", "tls-server-name", "proxy-url", "token", "username", "password")
CREDENTIALS = ("client-certificate", "client-certificate-data", "token", "tokenFile", "username")
PLUGINS = ("exec", "auth-provider")
INSECURE = "insecure-skip-tls-verify"
SERVER = re.compile(r"(?:(https?)://)?((?:[^\s/@]+@)?(?:[\w.-]+|\[[\w:.%]+\])(?::[0-9]{1,5})?(?:/\S*)?)", re.IGNORECASE)


@dataclass(frozen=True)
class Source:
    """A kubeconfig, and the directory in which its relative paths begin."""

    document: Document
    directory: str = ""


@dataclass(frozen=True)
class Entry:
    """A context, cluster or user: its place in a kubeconfig, and its settings without the empty ones."""

    source: Source
    path: tuple[Key, ...]
    settings: dict[str, Any]

    def error(self, key: str, problem: str, remedy: str = "") -> FileError:
        """Return the error for a setting."""
        return self.source.document.error((*self.path, key), problem, remedy)


def from_file(path: str) -> Source:
    """Return the kubeconfig in a file. Raises FileError."""
    name = f"kubeconfig {path}"
    return Source(one_document(read_bytes(path, name), name, names=True), str(Path(path).absolute().parent))


def from_data(data: Mapping[str, Any]) -> Source:
    """Return a kubeconfig that was given as data, which has no lines."""
    return Source(Document("the given kubeconfig", data, Node(None, 0)))


def in_use(sources: Sequence[Source], context: str | None, other_credentials: bool) -> tuple[dict[str, Any], str]:
    """Return a kubeconfig with only the context in use, and the directory for its credential plugin. Raises FileError.

    context: by default the current one. other_credentials: whether the caller has some, so that no user is needed.
    """
    for source in sources:
        if not isinstance(source.document.data, Mapping):
            problem = "is empty" if source.document.data is None else "is not a mapping with clusters and contexts"
            raise FileError(source.document.source, FileFault("", f"the file {problem}", "Use another kubeconfig."))
    current = next((one for one in reversed(sources) if one.document.data.get("current-context")), sources[0])
    top = Entry(current, (), {"current-context": context or current.document.data.get("current-context")})
    chosen = _named(sources, "context", top, "current-context", asked=bool(context))
    cluster = _named(sources, "cluster", chosen, "cluster")
    settings, user = _cluster(cluster), {}
    # Without TLS, the server is a proxy that adds the credentials.
    needs_user = settings["server"].startswith("https") and not other_credentials
    name = chosen.settings.get("user")
    if name and (needs_user or str(name) in _entries(sources, "user")):
        user = _user(_named(sources, "user", chosen, "user"), needs_user)
    return {
        "current-context": "used",
        "contexts": [{"name": "used", "context": {"cluster": "used", "user": "used"}}],
        "clusters": [{"name": "used", "cluster": settings}],
        "users": [{"name": "used", "user": user}],
    }, cluster.source.directory


def _entries(sources: Sequence[Source], kind: str) -> dict[str, tuple[Source, int]]:
    """Return the place of each context, cluster or user by name. The first one with a name counts."""
    found: dict[str, tuple[Source, int]] = {}
    for source in sources:
        items = source.document.data.get(f"{kind}s") or []
        if not isinstance(items, (list, tuple)):
            raise source.document.error((f"{kind}s",), "must be a list", "Begin each entry with a dash.")
        for number, item in enumerate(items):
            if not isinstance(item, Mapping) or "name" not in item:
                raise source.document.error((f"{kind}s", number), f"must be a mapping with name and {kind}")
            found.setdefault(str(item["name"]), (source, number))
    return found


def _named(sources: Sequence[Source], kind: str, owner: Entry, key: str, asked: bool = False) -> Entry:
    """Return the context, cluster or user that a setting names. asked: the name is not from the kubeconfig."""
    entries, name = _entries(sources, kind), owner.settings.get(key)
    known = f"The {kind}s are {shortened(', '.join(entries))}." if entries else f"The kubeconfig has no {kind}s."
    if not isinstance(name, (str, int, float)) or name == "":
        raise owner.error(key, f"must be the name of a {kind}", known)
    if str(name) not in entries:
        problem = f"{kind} {shortened(repr(str(name)))} does not exist"
        if asked:
            raise FileError(owner.source.document.source, FileFault("", problem, known))
        raise owner.error(key, problem, known)
    source, number = entries[str(name)]
    path, items = (f"{kind}s", number, kind), source.document.data[f"{kind}s"]
    for place, other in enumerate(items):
        if str(other["name"]) == str(name) and other.get(kind) != items[number].get(kind):
            raise source.document.error((f"{kind}s", place, "name"), f"two {kind}s have this name", "Remove one.")
    settings = items[number].get(kind) or {}
    if not isinstance(settings, Mapping):
        raise source.document.error(path, "must be a mapping")
    return Entry(source, path, {key: value for key, value in settings.items() if value not in (None, "")})


def _checked(entry: Entry) -> dict[str, Any]:
    """Return the settings of a cluster or user, with their files' full paths."""
    settings = dict(entry.settings)
    for key in (key for key in TEXTS if key in settings):
        if isinstance(settings[key], bool) or not isinstance(settings[key], (str, int)):
            raise entry.error(key, "must be text", "Put it in quotes.")
        text = settings[key] = str(settings[key]) if key == "password" else str(settings[key]).strip()
        if key in FILES:
            settings[key] = str(Path(entry.source.directory, text))
        elif key in ENCODED:
            try:
                base64.b64decode("".join(text.split()), validate=True)
            except ValueError:
                remedy = "Copy it again, from `kubectl config view --raw`."
                raise entry.error(key, "is not base64, or is cut off", remedy) from None
    return settings


def _cluster(entry: Entry) -> dict[str, Any]:
    settings = _checked(entry)
    if settings.get(INSECURE) not in (None, True, False, "true"):
        raise entry.error(INSECURE, "must be true or false", "Write it without quotes.")
    server = SERVER.fullmatch(settings.get("server", ""))
    if not server:
        raise entry.error("server", "must be a URL such as https://api.example.org")
    # Like kubectl, use TLS without a scheme if there are settings for it.
    secure = any(settings.get(key) for key in ("certificate-authority", "certificate-authority-data", INSECURE))
    return {**settings, "server": f"{(server[1] or ('https' if secure else 'http')).lower()}://{server[2]}"}


def _user(entry: Entry, needs_credentials: bool) -> dict[str, Any]:
    settings = _checked(entry)
    for key in PLUGINS:
        if not isinstance(settings.get(key, {}), Mapping):
            raise entry.error(key, "must be a mapping")
    if needs_credentials and settings and not settings.keys() & {*CREDENTIALS, *PLUGINS}:
        remedy = "Add token, client-certificate-data or exec, and check their spelling."
        raise entry.source.document.error(entry.path, "has no credentials", remedy)
    return settings
