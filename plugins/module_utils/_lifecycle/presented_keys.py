# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What a host presents, and what its pods have been given. Read-only, and no token leaves the host."""

from __future__ import annotations

import base64
import contextlib
import json
from collections.abc import Collection, Mapping, Sequence
from pathlib import Path
from typing import Any

from .._base.served import ServedError, served_certificates
from .._base.text_files import text_of
from .._host import identity

PODS = "/var/lib/kubelet/pods"
PROJECTED = "*/volumes/kubernetes.io~projected/*/..data"
# A token has a kilobyte. Projected volumes can have other, large files.
TOKEN_BYTES = 20_000


def presented(ports: Mapping[str, Sequence[Any]]) -> dict[str, Any]:
    """Return the certificate of each port, or why it shows none, and that of the kubelet. ports: address and number."""
    served = {}
    for name, (address, port) in ports.items():
        try:
            served[name] = served_certificates(address, port)[0]
        except ServedError as error:
            served[name] = str(error)
    return {"served": served, "kubelet": identity.identity(text_of).get("kubelet", "")}


def stale_pods(authorities: Sequence[str], going: Collection[str], pods: str = PODS) -> list[str]:
    """Return the UIDs of pods whose files lack one of these certificates, or have a token with one of these key IDs."""
    found = set()
    for volume in Path(pods).glob(PROJECTED):
        # Pods come and go.
        with contextlib.suppress(OSError):
            is_of_api = volume.parent.name.startswith("kube-api-access-")
            trusted = (volume / "ca.crt").read_text(encoding="utf-8") if is_of_api else "".join(authorities)
            files = [path for path in volume.rglob("*") if path.is_file() and path.stat().st_size < TOKEN_BYTES]
            if any(one not in trusted for one in authorities) or any(
                key_id(text_of(str(path))) in going for path in files
            ):
                found.add(volume.relative_to(pods).parts[0])
    return sorted(found)


def key_id(token: str) -> str:
    """Return the ID of the key that has signed a token, or an empty string if the text is not a token."""
    try:
        return str(json.loads(base64.urlsafe_b64decode(token.partition(".")[0] + "=="))["kid"])
    except (ValueError, TypeError, KeyError):
        return ""


def texts(paths: Sequence[str]) -> dict[str, str]:
    """Return the text of each file, empty for those that are missing."""
    return {path: text_of(path) for path in paths}
