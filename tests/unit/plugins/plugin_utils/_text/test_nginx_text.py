# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A user's snippets are added to the role's, and only replace a line that sets the same thing."""

import pytest
from ansible_collections.plainkube.cluster.plugins.plugin_utils._text.nginx_text import config

TIMEOUT, HEADER, BLOCK = "keepalive_min_timeout 3s;", "proxy_set_header Upgrade $a;", "server {\n  access_log off;\n}"


@pytest.mark.parametrize(
    ("given", "kept"),
    [
        ("gzip on;", [TIMEOUT, HEADER]),
        ("access_log off;\nproxy_set_header X-Mine 1;", [TIMEOUT, HEADER]),
        ("# gzip on; keepalive_min_timeout 9s;", [TIMEOUT, HEADER]),
        ("gzip on; keepalive_min_timeout 9s;", [HEADER]),
        ("gzip on;\r\n\tproxy_set_header  upgrade $b;", [TIMEOUT]),
        (None, [TIMEOUT, HEADER]),
    ],
)
def test_snippets_are_added(given, kept):
    own = {"http-snippets": "\n".join([TIMEOUT, HEADER, BLOCK]), "http2": "True"}
    merged = config(own, {"http-snippets": given, "http2": False})
    assert merged == {"http-snippets": "\n".join([*kept, BLOCK, given or ""]), "http2": "False"}
