# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Lets a new node try the registries of the images that it will pull first."""

from __future__ import annotations

from dataclasses import asdict
from functools import partial
from typing import Any

from ansible.errors import AnsibleError

from ...module_utils._contract import registries
from ...module_utils._preflight.image_pulls import Image, try_images
from .._run import facts_cache
from .._run.base_action import BaseAction
from .._run.rendering import Renderer
from . import artifact_supply, records


def problems(action: BaseAction, task_vars: dict[str, Any], renderer: Renderer) -> dict[str, str]:
    """Return why this host cannot pull an image, for each that it cannot."""
    if renderer.variable("plainkube_image_source", "") != "registry":
        return {}
    try:
        settings = renderer.variable(registries.MIRRORS, {}), renderer.variable(registries.REGISTRIES, [])
        names = [name for one, known in records.of_host(renderer, "pulls") for name in known.template(one["pulls"])]
        places = {name: registries.places(name, *settings) for name in names}
    except AnsibleError, KeyError, TypeError:  # the role that needs such a value reports it
        return {}
    proxy = asdict(artifact_supply.settings(action, {}, task_vars)["proxy"])

    def attempt(earlier: dict[str, Any]) -> Any:
        images: list[Image] = [
            {"name": name, "urls": urls, "version": version, "blob": earlier.get(name, {}).get("blob", "")}
            for name, (urls, version) in places.items()
        ]
        return action.call(task_vars, partial(try_images, images, proxy))[0]

    # Only the first host reads the manifests, which registries count against the limit of the site's address.
    host = task_vars["inventory_hostname"]
    first, found = facts_cache.made_once(f"trial of {names}", lambda: (host, attempt({})))
    found = found if first == host else attempt(found)
    return {name.partition("@")[0]: one["problem"] for name, one in found.items() if one["problem"]}
