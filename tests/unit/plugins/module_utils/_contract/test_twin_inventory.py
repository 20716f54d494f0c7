# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The rules for the inventory of a twin."""

from __future__ import annotations

import pytest
from sound_inventory import faults_of

TWIN = {"plainkube_twin_of": "production", "plainkube_twin_repository": "/srv/b", "plainkube_twin_password": "hush"}
OWN = {"plainkube_backup_password": "correct horse battery"}


def test_a_twin_may_have_a_repository_of_its_own():
    assert faults_of({**TWIN, **OWN, "plainkube_backup_repository": "/srv/twin"}) == []


@pytest.mark.parametrize(
    ("shared", "groups", "words"),
    [
        ({"plainkube_cluster_name": "production"}, {}, "is the name of this cluster"),
        ({**OWN, "plainkube_backup_repository": "/srv/b/"}, {}, "to which a twin never writes"),
        ({"plainkube_twin_password": ""}, {}, "Set it to plainkube_backup_password of production"),
        ({"plainkube_twin_repository": ""}, {}, "Set it to plainkube_backup_repository of production"),
        ({"plainkube_twin_repository": "rest:https://me:hush@host/b"}, {}, "contains a password"),
        ({"plainkube_twin_password": ["hush"]}, {}, "not shown"),
        ({}, {"control_plane": ["d"]}, "also an etcd member"),
    ],
)
def test_a_wrong_twin_is_one_fault_without_its_password(shared, groups, words):
    [fault] = faults_of({**TWIN, **shared}, groups=groups)
    assert words in str(fault)
    assert "hush" not in str(fault)
