# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Whether a kubelet needs another client certificate than the one that preflight has found."""

from __future__ import annotations

from collections.abc import Mapping
from datetime import UTC, datetime
from typing import Any

from . import x509
from .host_signers import has_wrong_signer, is_locked_out
from .state_directory import StateDirectory


def cut_off(identity: Mapping[str, Any]) -> bool:
    """Return whether it, or the host's CA of the API servers, is not valid now."""
    pems = identity.get("kubelet", "") + identity.get("authorities", {}).get("cluster", "")
    return any(x509.why_invalid(one, datetime.now(UTC)) for one in x509.load_certificates(pems.encode()))


def locked_out(pem: str, state_dir: str) -> bool:
    """Return whether the API servers no longer trust its issuer, or it is not valid yet."""
    now = datetime.now(UTC)
    return any(is_locked_out(StateDirectory(state_dir), own, now) for own in x509.load_certificates(pem.encode())[:1])


def wrong_signer(pem: str, state_dir: str) -> bool:
    """Return whether it is from the signer that does not issue in this stage of a rotation."""
    return any(has_wrong_signer(StateDirectory(state_dir), own) for own in x509.load_certificates(pem.encode())[:1])
