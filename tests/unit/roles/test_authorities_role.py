# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""When the role authorities looks for lost secrets on a host."""

from __future__ import annotations

import pytest
from ansible_collections.plainkube.cluster.plugins.filter._compute import compute

FILES = ("secrets/service-account.key", "secrets/encryption-key", "pki/signer.crt")


@pytest.mark.parametrize(
    ("lost", "signer", "complete"),
    [("", "", True), ("", "ours\n", True), ("", "other", False), *((name, "", False) for name in FILES)],
)
def test_a_folder_is_complete_with_all_secrets_and_the_host_s_signer(tmp_path, lost, signer, complete):
    for name in set(FILES) - {lost}:
        (tmp_path / name).parent.mkdir(exist_ok=True)
        (tmp_path / name).write_text("ours\n")
    assert compute(str(tmp_path), "has_all_secrets", signer) is complete
