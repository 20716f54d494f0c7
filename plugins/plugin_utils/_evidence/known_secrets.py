# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The secrets that the controller knows. It removes them from the evidence itself, and sends them to no host."""

from __future__ import annotations

import contextlib
import re
from collections.abc import Callable, Iterable, Iterator, Mapping
from pathlib import Path
from typing import Any

from ansible.errors import AnsibleError

from ...module_utils._components.records import role_names
from ...module_utils._evidence.redaction import BASE64, SECRET_NAME, credentials_in, with_lines
from .._inputs.answers import role_of

LOGIN = re.compile(r"ansible_\w*pass(word|phrase)?")
# The URL of a webhook for alerts is its password.
ALL_SECRET = ("_environment", "_encryption_keys", "_heartbeat_url", "webhook_configs")
# By default, it is the name of the cluster.
PUBLIC = ("etcd_cluster_token",)


def in_value(name: str, value: Any, is_secret: bool = False) -> Iterator[str]:
    """Yield the secrets in a variable: by their names, all of an environment, and credentials in URLs and texts."""
    is_secret = is_secret or bool(SECRET_NAME.search(name)) or name.endswith(ALL_SECRET)
    if isinstance(value, Mapping):
        for key, item in value.items():
            yield from in_value(str(key), item, is_secret)
    elif isinstance(value, list):
        for item in value:
            yield from in_value(name, item, is_secret)
    elif isinstance(value, str | int):
        yield from [str(value)] * is_secret
        yield from credentials_in(str(value))


def in_variables(names: Iterable[str], value_of: Callable[[str], Any]) -> set[str]:
    """Return the secrets in the collection's inputs, and the passwords to log in with.

    Other variables are not rendered, because their lookups could do anything.
    """
    roles = role_names()
    found: set[str] = set()
    for name in names:
        is_input = role_of(name, roles) and not name.startswith("cluster_")
        if (is_input and name not in PUBLIC) or LOGIN.fullmatch(name):
            with contextlib.suppress(AnsibleError):
                found.update(in_value(name, value_of(name)))
    return with_lines(found)


def in_state(directory: str) -> set[str]:
    """Return the lines of the keys in the state directory."""
    found = set()
    for path in (
        path for pattern in ("secrets/*", "pki/**/*.key") for path in Path(directory).expanduser().glob(pattern)
    ):
        with contextlib.suppress(OSError):
            found.update(BASE64.findall(path.read_text(encoding="utf-8", errors="replace").replace("\\n", "\n")))
    return found
