# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Which of a chart's hooks may run. Helm deletes the object of a hook before it creates it, whatever that is."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from typing import NamedTuple

from ...module_utils._kubernetes.api import Object
from .._api import objects
from .._api.objects import Key, key
from . import fields, plan

INSTALL, UPGRADE = "install", "upgrade"


class Operation(NamedTuple):
    """How Helm makes the next revision."""

    verb: str
    with_hooks: bool = True


def on(occasion: str, hooks: Iterable[Object]) -> list[Object]:
    """Return the hooks that run before or after an operation of Helm."""
    return [hook for hook in hooks if {f"pre-{occasion}", f"post-{occasion}"} & plan.hook_events(hook)]


def is_at_work(thing: Object) -> bool:
    """Return whether an application runs if this object of it exists. A Secret or an account may be prepared."""
    is_custom = not plan.is_built_in(thing) and thing["kind"] not in objects.SHARED
    return is_custom or objects.has_pods(thing) or thing["kind"] == "CronJob"


def with_data(hooks: Iterable[Object], live: Mapping[Key, Object]) -> list[Object]:
    """Return the claims, volumes and namespaces that these hooks would delete. Scratch space does not count."""
    kinds = [one for one in hooks if one["kind"] == "Namespace" or one["kind"] in plan.WITH_DATA]
    return [one for one in kinds if key(one) in live and (one["kind"] == "Namespace" or not plan.is_temporary(one))]


def replaced_secrets(hooks: Iterable[Object], live: Mapping[Key, Object]) -> list[Object]:
    """Return the Secrets among these hooks that exist with other contents."""
    secrets = [one for one in hooks if one["kind"] == "Secret" and key(one) in live and not plan.is_temporary(one)]
    return [one for one in secrets if (fields.as_stored(one).get("data") or {}) != live[key(one)].get("data", {})]


def generated(secrets: Sequence[Object], rendered_again: Sequence[Object]) -> list[Object]:
    """Return the Secrets that are random, or that the chart leaves empty for a Job to fill."""
    return [one for one in secrets if one not in rendered_again or not fields.as_stored(one).get("data")]
