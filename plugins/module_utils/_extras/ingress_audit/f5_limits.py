# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What F5's NGINX Ingress Controller cannot serve, so that the audit does not offer it as a correction."""

from __future__ import annotations

import re
from collections.abc import Mapping

from .objects import Ingress

SIZE, SECONDS, WORD, SWITCH = r"\d+[kKmM]?", r"\d+s", r"[^;{}`\s#]+", "true|false"
# With another value in one of these annotations, the controller drops the whole Ingress.
VALUES = {
    "app-root": r"(/[\w.%-]+)+",
    "client-body-buffer-size": SIZE,
    "client-max-body-size": r"\d+[kKmMgG]?",
    "limit-req-rate": r"[1-9]\d*r/[sm]",
    "proxy-buffer-size": SIZE,
    "proxy-connect-timeout": SECONDS,
    "proxy-max-temp-file-size": SIZE,
    "proxy-next-upstream-timeout": SECONDS,
    "proxy-next-upstream-tries": r"\d+",
    "proxy-read-timeout": SECONDS,
    "proxy-redirect-from": WORD,
    "proxy-redirect-to": WORD,
    "proxy-send-timeout": SECONDS,
    "rewrite-target": r"/(?!/)([\w./%?&=-]|\$\d)*",
    "ssl-ciphers": WORD,
    "ssl-prefer-server-ciphers": SWITCH,
    "ssl-redirect": SWITCH,
}


def works_with_f5(ingress: Ingress, annotations: Mapping[str, str]) -> bool:
    """Return whether F5's controller accepts the Ingress with these annotations, and routes as ingress-nginx does."""
    own = {key.partition("/")[2]: value for key, value in annotations.items() if key.startswith("nginx.org/")}
    if not all(re.fullmatch(VALUES[key], own[key]) for key in own.keys() & VALUES.keys()):
        return False
    if ("proxy-redirect-to" in own) == (own.get("proxy-redirect-from", "default") == "default"):
        return False
    with_expressions = ingress.spec.get("rules") if "path-regex" in own else None
    for rule in with_expressions or ():
        paths = (rule.get("http") or {}).get("paths") or ()
        # It tries expressions in their order instead of the longest first, and garbles exact paths.
        lengths = [len(path.get("path") or "") for path in paths]
        if lengths != sorted(lengths, reverse=True) or any(path.get("pathType") == "Exact" for path in paths):
            return False
    return bool(ingress.hosts) and all(ingress.hosts)
