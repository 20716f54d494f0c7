# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The lifetime of a certificate, as the host's openssl reads it."""

from __future__ import annotations

import ssl

from .._base import commands
from .._base.errors import PlainkubeError


def lifetime(place: str, content: bytes = b"") -> dict[str, int]:
    """Return notBefore and notAfter of the first certificate in some content, or else in the file at this place.

    Raises ValueError if there is none.
    """
    command = ["openssl", "x509", *([] if content else ["-in", place]), "-noout", "-startdate", "-enddate"]
    try:
        printed = commands.output(command, PlainkubeError, 60, content.decode("ascii", "ignore"))
    except PlainkubeError as error:
        raise ValueError(f"{place}: openssl cannot read a certificate: {error}") from None
    lines = (line.partition("=") for line in printed.splitlines())
    return {name: ssl.cert_time_to_seconds(time) for name, _equals, time in lines}
