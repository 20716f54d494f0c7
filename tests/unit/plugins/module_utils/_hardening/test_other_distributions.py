# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What the hardening does on other distributions than Debian."""

from __future__ import annotations

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._hardening import host_survey
from ansible_collections.plainkube.cluster.plugins.module_utils._hardening.controls import needs_of, turned_on
from ansible_collections.plainkube.cluster.plugins.plugin_utils._inputs.hardening_data import shipped


@pytest.mark.parametrize(
    ("release", "algorithms", "expected"),
    [
        ("ID=debian\nVERSION_ID=13", "", ("debian", "13", True)),
        ("ID=ubuntu\nID_LIKE=debian\nVERSION_ID=24.04", "curve25519-sha256", ("debian", "12", False)),
        ("ID=ubuntu\nID_LIKE=debian\nVERSION_ID=26.04", "mlkem768x25519-sha256", ("debian", "13", False)),
        ("ID=rocky\nID_LIKE=rhel\nVERSION_ID=12", "", ("rhel", "12", False)),
    ],
)
def test_only_debian_has_the_benchmark_and_sshd_gets_what_it_knows(release, algorithms, expected, monkeypatch):
    monkeypatch.setattr(host_survey, "text_of", lambda _path: release)
    monkeypatch.setattr(host_survey.sshd_config, "effective", lambda: {"kexalgorithms": algorithms})
    assert host_survey._system() == expected


def test_the_rhel_family_needs_no_file_or_tool_of_debian():
    controls = {name: control for name, control in turned_on(shipped("controls"), ()).items() if "only" not in control}
    needs = needs_of(controls, "12", {})
    assert (needs.of("packages"), needs.of("removes"), needs.of("reports")) == (["sudo", "logrotate"], [], [])
    assert [path for path in needs.owners if any(word in path for word in ("pam-configs", "common-", "bash."))] == []
