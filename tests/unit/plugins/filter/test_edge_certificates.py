# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Edge certificates: one haproxy file per certificate and key pair, and unused files are removed."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import pytest
from ansible.errors import AnsibleFilterError
from ansible_collections.plainkube.cluster.plugins.filter.edge_certificates import edge_certificates

OLD, NEW = "/etc/plainkube/edge/certificates/old-1.pem", "/etc/haproxy/certificates/web-1.pem"
CHAIN, KEY = (f"-----BEGIN {label}-----\neA==\n-----END {label}-----\n" for label in ("CERTIFICATE", "PRIVATE KEY"))


def service(folder: Path) -> dict[str, Any]:
    pair = {"certificate": str(folder / "site.pem"), "key": str(folder / "site.key"), "path": NEW}
    return {"name": "web", "certificates": [pair]}


def test_a_pair_is_one_secret_file_and_others_go(tmp_path: Path) -> None:
    (tmp_path / "site.pem").write_bytes(f"\ufeffsubject=shop\r\n  {CHAIN}".encode())
    (tmp_path / "site.key").write_text(KEY.replace("\n", " "))
    wanted, old = edge_certificates([service(tmp_path)], [OLD, NEW])
    assert wanted == {"path": NEW, "content": CHAIN + KEY, "mode": "0600", "secret": True}
    assert old == {"path": OLD, "state": "absent"}


def test_a_file_that_cannot_be_read_is_named(tmp_path: Path) -> None:
    with pytest.raises(AnsibleFilterError, match=r"on the controller: .*/site\.pem: the file does not exist"):
        edge_certificates([service(tmp_path)])
