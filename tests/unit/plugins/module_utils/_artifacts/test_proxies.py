# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Which URLs go through the proxy, following Go's NO_PROXY rules as containerd does."""

from __future__ import annotations

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._artifacts.proxies import NONE, Proxy

URL = "http://proxy.example.org:3128"


@pytest.mark.parametrize(
    ("exception", "url", "through"),
    [
        ("10.0.0.0/8", "https://10.1.2.3:5000/file", False),
        ("10.0.0.0/8", "https://192.0.2.3/file", True),
        ("10.0.0.0/8", "https://registry.example.org/file", True),
        ("192.0.2.3", "http://192.0.2.3/file", False),
        ("::1", "http://[::1]/file", False),
        ("::1", "http://127.0.0.1/file", True),
        ("example.org", "https://example.org/file", False),
        ("example.org", "https://mirror.Example.org/file", False),
        ("example.org", "https://notexample.org/file", True),
        (".example.org", "https://mirror.example.org/file", False),
        (".example.org", "https://example.org/file", True),
        ("example.org", "https://192.0.2.3/file", True),
    ],
)
def test_an_exception_covers_addresses_and_names_below_it(exception: str, url: str, through: bool) -> None:
    assert Proxy(URL, ("localhost", exception)).of(url) == (URL if through else "")


def test_without_a_proxy_nothing_goes_through_one() -> None:
    assert NONE.of("https://example.org/file") == ""
