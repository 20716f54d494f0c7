# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What the audit knows about the configuration of the Traefik that serves a class. Pure: no I/O."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping
from dataclasses import dataclass, field
from typing import Any

from ..._base.user_files import FileError, one_document

NAMESPACE = "plainkube-ingress"
BUILT_IN = {"entryPoints": ("web", "websecure"), "options": ("default",), "serversTransports": ("default@internal",)}


@dataclass(frozen=True)
class Settings:
    """The settings of an instance. By default, none is known, as for a Traefik that others have installed."""

    # By section, the names that annotations can use.
    names: Mapping[str, Collection[str]] = field(default_factory=dict)
    allows_external_names: bool | None = None
    # Empty for all.
    namespaces: Collection[str] = ()
    is_ours: bool = False

    def lacks(self, section: str, name: str) -> bool | None:
        """Return whether a name in an annotation leads nowhere, or None if that depends on unknown settings."""
        if name in BUILT_IN.get(section, ()):
            return False
        if section in self.names:
            return name not in self.names[section]
        return True if self.is_ours and section == "middlewares" and not name.endswith("@file") else None


# What the role ingress_traefik installs, as far as it is known without the inventory.
DEFAULTS = Settings({"options": (), "serversTransports": ()}, allows_external_names=False, is_ours=True)


def instance_of(thing: Mapping[str, Any]) -> str:
    """Return the name of the instance of our Traefik that an object belongs to, or nothing."""
    labels = thing["metadata"].get("labels") or {}
    owner = [labels.get(f"app.kubernetes.io/{key}") for key in ("managed-by", "name")]
    return str(labels.get("app.kubernetes.io/instance", "")) if owner == ["plainkube", "traefik"] else ""


def by_class(config_maps: Iterable[Mapping[str, Any]]) -> dict[str, Settings]:
    """Return the settings in the ConfigMaps of our instances."""
    found = {}
    for thing in filter(instance_of, config_maps):
        static, dynamic = (_read((thing.get("data") or {}).get(name)) for name in ("traefik.yml", "dynamic.yml"))
        provider = _at(static, "providers", "kubernetesIngress")
        names = {
            **DEFAULTS.names,
            **{section: set(_at(static, section)) for section in ("entryPoints", "certificatesResolvers")},
            "middlewares": {f"{name}@file" for name in _at(dynamic, "http", "middlewares")},
        }
        external = str(_at(provider, "allowExternalNameServices")).lower() == "true"
        if provider:
            found[str(_at(provider, "ingressClass"))] = Settings(
                names, external, set(_at(provider, "namespaces")), True
            )
    return found


def _read(text: str | None) -> Any:
    try:
        return one_document(text or "", "").data
    except FileError:
        return None


def _at(value: Any, *keys: str) -> Any:
    """Return the value below some keys, whose capitals Traefik ignores. A missing one is an empty mapping."""
    for key in keys:
        below = value.items() if isinstance(value, dict) else ()
        value = next((item for name, item in below if name.lower() == key.lower()), None)
    return value or {}
