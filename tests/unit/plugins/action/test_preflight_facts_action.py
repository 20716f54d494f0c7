# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A host is only complete if later tasks would add nothing to it."""

from __future__ import annotations

from typing import Any

import pytest
from ansible_collections.plainkube.cluster.plugins.action._preflight_info import is_complete
from ansible_collections.plainkube.cluster.plugins.module_utils._components.records import users

ASKED: dict[str, Any] = {
    "host": {"etcd": False, "control_plane": False, "worker": True},
    "packages": [{"Debian": ["conntrack"], "RedHat": ["conntrack-tools"]}, {"Debian": ["ipset"]}],
    "artifacts": [{"name": "runc", "version": "1.4.3"}, {"name": "pause", "version": "3.10"}],
}
KNOWN: dict[str, Any] = {
    "os_family": "Debian",
    "installed_packages": ["conntrack", "ipset"],
    "installed_artifacts": ASKED["artifacts"],
    "existing_users": ["root", *(user["name"] for user in users())],
}


def test_a_host_needs_no_packages_of_other_distributions() -> None:
    assert is_complete(ASKED, KNOWN)


@pytest.mark.parametrize("fact", ["installed_packages", "installed_artifacts", "existing_users"])
def test_a_host_that_lacks_one_thing_is_not_complete(fact: str) -> None:
    assert not is_complete(ASKED, {**KNOWN, fact: KNOWN[fact][:-1]})


def test_a_host_outside_the_cluster_needs_no_users() -> None:
    assert is_complete({**ASKED, "host": dict.fromkeys(ASKED["host"], False)}, {**KNOWN, "existing_users": []})
