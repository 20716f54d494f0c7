# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Traefik's configuration that redirects plain HTTP to HTTPS. Traefik can only do that for all host names, or none."""

from __future__ import annotations

import json
from collections.abc import Iterable, Sequence
from typing import Any

from .._contract.ingress_instances import HTTP_PORT
from .names import HOST, Holder, Object, covers

KEY = "redirects.yml"
ROUTER = "plainkube-https"
# Just below the route of the readiness check.
PRIORITY = 2**63 - 1002
EXCEPTIONS = (
    "PathPrefix(`/.well-known/acme-challenge/`)",
    # TLS has ended at a trusted proxy, or at the edge. A client that lies about this only harms itself.
    "HeaderRegexp(`X-Forwarded-Proto`, `(?i)^(https|wss)`)",
    "Header(`X-Edge-Scheme`, `https`)",
)


def config_map(instance: Object) -> str:
    """Return the name of the ConfigMap that an instance has while it redirects."""
    return f"{instance['name']}.redirects"


def secure_hosts(instance: Object, holders: Iterable[Holder]) -> set[str]:
    """Return the host names and wildcards that an instance redirects."""
    return {name.text for holder in holders for name in holder.secure if name.instance == instance["name"]}


def _any_of(hosts: Iterable[str]) -> str:
    return "(" + " || ".join(f"Host(`{host}`)" for host in sorted(hosts)) + ")"


def configuration(instance: Object, holders: Sequence[Holder]) -> str:
    """Return the file for Traefik."""
    if not (hosts := secure_hosts(instance, holders)):
        return "{}"
    wildcards = [host for host in hosts if host.startswith("*")]
    served = {name.text for one in holders for name in one.names if name[:2] == (instance["name"], HOST)}
    plain = {host for host in served - hosts if any(covers(wildcard, host) for wildcard in wildcards)}
    rule = " && !".join([_any_of(hosts), *([_any_of(plain)] if plain else []), *EXCEPTIONS])
    middlewares: dict[str, Any] = {}
    if instance["http_port"] != HTTP_PORT:
        # Only for a client that has used this port. Behind a load balancer, it needs the usual one.
        ports = {"regex": f"^http://([^/]+):{instance['http_port']}/", "permanent": True}
        replacement = f"https://${{1}}:{instance['https_port']}/"
        middlewares[f"{ROUTER}-port"] = {"redirectRegex": {**ports, "replacement": replacement}}
    middlewares[ROUTER] = {"redirectScheme": {"scheme": "https", "permanent": True}}
    router = {
        "entryPoints": ["web"],
        "rule": rule,
        "priority": PRIORITY,
        "middlewares": [*middlewares],
        "service": "noop@internal",
    }
    return json.dumps({"http": {"routers": {ROUTER: router}, "middlewares": middlewares}})
