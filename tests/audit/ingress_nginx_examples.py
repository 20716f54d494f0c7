# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The Ingresses in ingress-nginx-ingresses.yml as objects, and generated Ingresses that simulate large clusters."""

from __future__ import annotations

import random
from collections.abc import Iterator
from pathlib import Path

import yaml
from ingress_examples import Object, ingress

FILE = Path(__file__).with_name("ingress-nginx-ingresses.yml")
PATHS = ("/", "/api", "/api/v1", "/login", "/static", "/health", "/admin/users")


def documented() -> Iterator[tuple[Object, list[str]]]:
    """Yield each Ingress with the request paths that ingress-nginx routes to it."""
    groups = [group for found in yaml.safe_load(FILE.read_text(encoding="utf-8")).values() for group in found]
    for number, group in enumerate(groups):
        for place, entry in enumerate(group):
            host = entry.get("host", "one") and f"{entry.get('host', 'one')}.test-{number}.example.org"
            name = f"test-{number}-{place}"
            tls = [{"hosts": [host], "secretName": "tls"}] if entry.get("tls") else None
            thing = ingress(name, nginx=entry.get("notes"), host=host, service=name, tls=tls)
            backend = thing["spec"]["rules"][0]["http"]["paths"][0]["backend"]
            paths = [words.partition(" ") for words in entry.get("paths", ["/"])]
            thing["spec"]["rules"][0]["http"]["paths"] = [
                {"path": path, "pathType": kind or "Prefix", "backend": backend} for path, _space, kind in paths
            ]
            if entry.get("default"):
                thing["spec"]["defaultBackend"] = backend
            if not paths:
                del thing["spec"]["rules"]
            yield thing, entry.get("gets", [])


def generated(count: int) -> Iterator[Object]:
    """Yield `count` realistic Ingresses, deterministically.

    There are three per team domain. Some use regular expressions or a wildcard host; no two share a host and path.
    """
    chance = random.Random(1)
    for number in range(count):
        host = f"{'*' if number % 60 == 0 else 'shop'}.team-{number // 3}.example.org"
        expressive = number // 3 % 10 == 0
        path = f"{PATHS[chance.randrange(len(PATHS))].rstrip('/')}/{number % 3}"
        yield ingress(
            f"shop-{number}",
            namespace=f"team-{number // 30}",
            nginx={"use-regex": "true"} if expressive else {"proxy-read-timeout": "90"},
            host=host,
            path=f"{path}/[a-z]+" if expressive else path,
            path_type="ImplementationSpecific" if expressive else "Prefix",
            service=f"shop-{number}",
        )
