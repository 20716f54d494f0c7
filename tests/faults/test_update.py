# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A cluster of the previous release with default settings is updated."""

import pytest
from updates import PREVIOUS, built_by, keeps_secrets_containers_and_backups


@pytest.fixture(scope="module", params=[PREVIOUS])
def release(request):
    return request.param


@pytest.fixture(scope="module")
def lab(release, tmp_path_factory):
    yield from built_by(release, tmp_path_factory, defaults=True)


def test_an_update_keeps_secrets_containers_and_backups(release, lab, web_service, tmp_path, monkeypatch):
    keeps_secrets_containers_and_backups(release, lab, web_service, tmp_path, monkeypatch)
