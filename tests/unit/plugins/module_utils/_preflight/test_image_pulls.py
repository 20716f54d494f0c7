# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Trying the registries from a new node."""

from __future__ import annotations

from typing import Any

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._contract.registries import places
from ansible_collections.plainkube.cluster.plugins.module_utils._preflight.image_pulls import try_images
from imitated_registry import BLOB, registry

CLOSED = "http://127.0.0.1:9"
HUB = "https://registry-1.docker.io/v2"


def tried(*servers: str, name: str = "pause", blob: str = "") -> dict[str, str]:
    urls = [f"{server}/v2/{name}" for server in servers]
    return try_images([{"name": name, "urls": urls, "version": "3.10", "blob": blob}], {})[name]


def test_one_place_that_works_is_enough_and_later_hosts_read_no_manifest() -> None:
    with registry() as server:
        assert tried(CLOSED, server.url) == {"blob": BLOB, "problem": ""}
        server.asked.clear()
        assert tried(server.url, blob=BLOB)["problem"] == ""
        assert {line.split()[0] for line in server.asked if "/manifests/" in line} == {"HEAD"}


def test_each_place_is_named_with_the_host_that_fails() -> None:
    with registry() as server:
        server.storage = CLOSED
        assert tried(CLOSED, server.url)["problem"] == (
            f"{CLOSED}/v2/pause: Connection refused; "
            f"{server.url}/v2/pause, which redirects to 127.0.0.1:9: Connection refused"
        )
        assert "404" in tried(server.url, name="missing")["problem"]


def test_the_page_of_a_filter_is_not_taken_for_a_registry(web: Any) -> None:
    web.files["/v2/pause/manifests/3.10"] = b"<html>Blocked</html>"
    assert tried(web.url)["problem"].endswith("the answer is not that of a registry")


@pytest.mark.parametrize(
    ("image", "mirrors", "found"),
    [
        ("a.example/b/c:1@sha256:2", {}, (["https://a.example/v2/b/c"], "sha256:2")),
        ("a.example:5000/b", {}, (["https://a.example:5000/v2/b"], "latest")),
        ("b:1", {"_default": ["http://m/"]}, (["http://m/v2/library/b", f"{HUB}/library/b"], "1")),
        ("docker.io/a/b:1", {"docker.io": ["https://m/v2/hub"]}, (["https://m/v2/hub/a/b", f"{HUB}/a/b"], "1")),
        ("private.example/b:1", {}, ([], "")),
        ("b:1", {"docker.io": ["https://private.example"]}, ([], "")),
        ("b:1", {"docker.io": ["https://me:hush@m"]}, ([], "")),
    ],
)
def test_the_places_are_those_of_containerd_and_need_no_secret(image: str, mirrors: Any, found: Any) -> None:
    assert places(image, mirrors, [{"name": "private.example", "username": "me", "password": "hush"}]) == found
