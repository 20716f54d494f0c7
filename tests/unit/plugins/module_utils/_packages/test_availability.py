# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What dnf's answers prove. They are those of dnf 4.14; the tests of the real apt are among the integration tests."""

from __future__ import annotations

import os
from pathlib import Path

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._packages import availability
from ansible_collections.plainkube.cluster.plugins.module_utils._packages.package_database import source_advice

OFFERED = "Operation aborted."
LACKS = "Error: Unable to find a match: restic node-exporter"
NO_CACHE = "Error: Cache-only enabled but no cache for 'epel'"
SILENT = "Error: Failed to download metadata for repo 'epel': Cannot download repomd.xml"


@pytest.mark.parametrize(
    ("cached", "current", "found"),
    [
        (OFFERED, LACKS, []),
        (LACKS, LACKS, ["node-exporter", "restic"]),
        (NO_CACHE, LACKS, ["node-exporter", "restic"]),
        (LACKS, OFFERED, []),
        (LACKS, SILENT, []),
    ],
)
def test_only_current_metadata_refuses_and_a_dry_run_keeps_none(
    cached: str, current: str, found: list[str], tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    dnf = tmp_path / "dnf"
    dnf.write_text(
        f'#!/bin/sh\ncase "$*" in *--cacheonly*) echo "{cached}";; *cachedir=*) echo "{current}";; esac >&2\n'
    )
    dnf.chmod(0o755)
    monkeypatch.setenv("PATH", f"{tmp_path}:{os.environ['PATH']}")
    monkeypatch.setattr(availability, "missing_packages", lambda _family, names: names)
    assert availability.not_offered("rhel", ["haproxy", "node-exporter", "restic"], check_mode=True) == found


def test_epel_is_only_advised_for_what_it_has() -> None:
    assert source_advice("rhel", ["restic"]).startswith("Enable EPEL")
    assert "host with Debian" in source_advice("rhel", ["restic", "golang-github-prometheus-blackbox-exporter"])
    assert "EPEL" not in source_advice("rhel", ["keepalived"]) + source_advice("debian", ["restic"])
