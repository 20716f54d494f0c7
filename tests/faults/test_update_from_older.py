# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Clusters of the releases before the previous one are updated, with a backup repository. -k selects a commit."""

import pytest
from updates import OLDER, PASSPHRASE, built_by, keeps_secrets_containers_and_backups


@pytest.fixture(scope="module", params=OLDER)
def release(request):
    return request.param


@pytest.fixture(scope="module")
def lab(release, tmp_path_factory):
    sealed = {"plainkube_state_passphrase": PASSPHRASE} if release == OLDER[-1] else {}
    yield from built_by(release, tmp_path_factory, **sealed)


def test_an_update_keeps_secrets_containers_and_backups(release, lab, web_service, tmp_path, monkeypatch):
    keeps_secrets_containers_and_backups(release, lab, web_service, tmp_path, monkeypatch)
