# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The paths of an Ingress that lose in Traefik, although Kubernetes prefers them."""

from __future__ import annotations

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._ingress.precedence import TRAEFIK, losses

KINDS = {"=": "Exact", "+": "Prefix", "?": "ImplementationSpecific"}


def lost(paths, strict=True, host="shop.example.org", **notes):
    """Return the losses of an Ingress. paths: for each, the sign of its type, the path, a colon and the backend."""
    items = [(*word[1:].split(":"), KINDS[word[0]]) for word in paths.split()]
    rules = [{"host": host, "http": {"paths": [dict(zip(("path", "backend", "pathType"), one))]}} for one in items]
    return losses({f"{TRAEFIK}router.{key}": value for key, value in notes.items()}, {"rules": rules}, strict)


@pytest.mark.parametrize(
    ("paths", "options", "expected"),
    [
        ("=/login:a +/:b", {}, ["/login"]),
        ("=/login:a ?/:b", {}, ["/login"]),
        ("=/login:a +/login/:b", {}, ["/login"]),
        ("=/login:a +/:a", {}, []),
        ("=/login:a +/login:a +/:b", {}, []),
        ("=/.well-known/acme-challenge/token:a +/:b", {}, []),
        ("=/api/health:a +/api:b", {}, ["/api/health"]),
        ("=/api/health:a +/api:b", {"strict": False}, []),
        # Between rules of the same length, Traefik chooses at random.
        ("=/apiary:a +/:b", {}, ["/apiary"]),
        ("=/login:a +/log:b", {}, []),
        ("+/api:a +/:b", {}, []),
        ("+/api:a +/:b", {"priority": "0"}, []),
        ("+/api:a +/:b", {"Priority": "10"}, ["/api"]),
        ("=/login:a ?/:b", {"pathmatcher": "Path"}, []),
    ],
)
def test_losses(paths, options, expected):
    assert [loss.path for loss in lost(paths, **options)] == expected


def test_a_wildcard_cannot_have_a_priority():
    [loss] = lost("=/login:a +/:b", host="*.example.org")
    assert "an Ingress for one host name" in str(loss)
