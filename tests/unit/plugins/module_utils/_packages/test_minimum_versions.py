# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Packages that are too old, from what the package managers print."""

from __future__ import annotations

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._packages import minimum_versions

OLDEST = {"haproxy": "2.4", "keepalived": "2.1", "prometheus": "2.42", "rsyslog": "8.2108"}
PRINTED = {
    "dpkg-query": "installed haproxy 2.2.9-2+deb11u6\ninstalled keepalived 1:2.10.0-1\nconfig-files rsyslog 7.4-1\n",
    "apt-cache": "prometheus:\n  Installed: (none)\n  Candidate: 2.31.2+ds1-1ubuntu1\n  Version table:\n"
    "rsyslog:\n  Installed: (none)\n  Candidate: (none)\n",
    "rpm": "installed haproxy 1.8.27\ninstalled keepalived 2.1\npackage rsyslog is not installed\n",
    "dnf": "prometheus 2.9.1\n\nrsyslog 8.2412.0\n",
}


@pytest.mark.parametrize(("system", "family"), [("debian", "Debian"), ("rhel", "RedHat")])
def test_installed_and_offered_packages_are_compared_by_their_numbers(system, family, monkeypatch):
    monkeypatch.setattr(minimum_versions, "text_of", lambda _path: f"ID={system}")
    monkeypatch.setattr(minimum_versions.commands, "printed_by", lambda words: PRINTED[words[0]])
    found = minimum_versions.too_old([{family: [*OLDEST]}], OLDEST)
    assert [(old["name"], old["is_installed"]) for old in found] == [("haproxy", True), ("prometheus", False)]
    assert minimum_versions.too_old([{family: ["socat"]}], OLDEST) == []
