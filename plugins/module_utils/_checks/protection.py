# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Checks of what guards a host: its firewall, its logins, and the server that gets its logs."""

from __future__ import annotations

import os
from datetime import datetime, timezone
from urllib.parse import urlsplit

from .._base.errors import PlainkubeError, shortened
from .._base.http_client import Tls
from .._base.text_files import text_of
from .results import Definition, Result, attempt_seconds, reason_of


def attempt_firewall(_definition: Definition) -> Result:
    """Check that the kernel has the rules of the host firewall, and no others in their table."""
    from .._host.firewall_table import FILE, difference

    try:
        found = difference()
    except PlainkubeError as error:
        found = str(error)
    return Result(not found, shortened(found) or "it has", f"the kernel has the rules that a run has written to {FILE}")


def attempt_logins(_definition: Definition) -> Result:
    """Warn about accounts that are going to be locked out."""
    from .._host.accounts import PAM_ACCOUNT, SHADOW, coming_lockouts

    user, today = os.environ.get("SUDO_USER", "root"), datetime.now(timezone.utc).date()
    warnings = tuple(coming_lockouts(text_of(SHADOW), text_of(PAM_ACCOUNT), user, today))
    return Result(True, " ".join(warnings) or "none does", "no login is about to expire", warnings=warnings)


def attempt_log_server(definition: Definition) -> Result:
    """Check that the server at url has a certificate that the sender accepts. Lines wait for one that is down."""
    import socket
    import ssl

    url, expected = urlsplit(definition["url"]), f"{definition['url']} can take logs"
    try:
        with socket.create_connection((url.hostname, url.port), attempt_seconds(definition)) as connection:
            if url.scheme.endswith("+tls"):
                ca, certificate, key = (definition.get(name) or None for name in ("ca", "certificate", "key"))
                context = Tls(ca, certificate, key).context()
                context.wrap_socket(connection, server_hostname=definition.get("server_name") or url.hostname).close()
    except ssl.SSLCertVerificationError as error:
        return Result(False, reason_of(error), expected)
    except OSError as error:
        seen = f"The log server {definition['url']} does not answer ({reason_of(error)}), so lines wait on the hosts."
        return Result(True, seen, expected, applicable=False, warnings=(seen,))
    return Result(True, "connected", expected)
