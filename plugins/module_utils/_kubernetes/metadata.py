# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Reading the metadata of API objects. Pure functions."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

# The class of an Ingress, from before there was spec.ingressClassName.
CLASS_ANNOTATION = "kubernetes.io/ingress.class"
# The role ingress_traefik sets this annotation to "strict" on the IngressClass and the DaemonSet of a strict instance.
PATH_MATCHING = "plainkube.io/path-matching"


def is_strict(thing: Mapping[str, Any]) -> bool:
    """Return whether the IngressClass or the DaemonSet of an instance says that it matches paths strictly."""
    return (thing["metadata"].get("annotations") or {}).get(PATH_MATCHING) == "strict"


def controller_of(metadata: Mapping[str, Any]) -> dict[str, Any] | None:
    """Return the reference to an object's controller."""
    return next((owner for owner in metadata.get("ownerReferences") or () if owner.get("controller")), None)
