# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Asking a real API server what a client may do."""

from __future__ import annotations

import time
from collections.abc import Callable
from typing import Any

from ansible_collections.plainkube.cluster.plugins.module_utils._kubernetes.api import RESOURCES, Api


def listing(api: Api, kind: str, namespace: str = "") -> int:
    """Return the status of a request for a list."""
    return api.ask("list", RESOURCES[kind].path(namespace))[0]


def creating(api: Api, kind: str, namespace: str, **content: Any) -> int:
    """Return the status of a request to create an object."""
    thing = {"apiVersion": RESOURCES[kind].api_version, "kind": kind, "metadata": {"generateName": "try-"}, **content}
    return api.ask("create", RESOURCES[kind].path(namespace), thing)[0]


def becomes(ask: Callable[[], int], wanted: int) -> None:
    """Wait for a status: the server learns of bindings and providers in the background."""
    deadline = time.monotonic() + 60
    while (status := ask()) != wanted:
        assert time.monotonic() < deadline, f"the status stays {status} instead of {wanted}"
        time.sleep(0.1)
