# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""No host without etcd gets the account of etcd's backups by default."""

from __future__ import annotations

from types import SimpleNamespace

import pytest
from ansible_collections.plainkube.cluster.roles.local_volumes.hooks import one_copy, shared_account

GROUPS = {"etcd": ["store"], "control_plane": ["store", "api"], "workers": ["store", "worker"]}
S3 = {"plainkube_backup_repository": "s3:https://s3.example.org/etcd", "plainkube_backup_environment": {"KEY": "x"}}
URL = {"plainkube_backup_repository": "rest:https://me:secret@example.org/etcd"}
SFTP = {"plainkube_backup_repository": "sftp:me@example.org:/etcd"}


def refused(contract, own, groups=GROUPS):
    shared = {"plainkube_storage": True, **{f"plainkube_{kind}_group": kind for kind in groups}, **contract}
    names = set().union(*groups.values())
    faults = [
        *shared_account(SimpleNamespace(groups=groups), shared, dict.fromkeys(names, shared), dict.fromkeys(names, own))
    ]
    assert all(fault.host == "api, worker" and "secret" not in str(fault) for fault in faults)
    return [fault.variable.removeprefix("local_volumes_") for fault in faults]


@pytest.mark.parametrize(
    ("contract", "own", "wrong"),
    [
        (S3, {}, ["environment"]),
        (S3, {"local_volumes_repository": "s3:https://s3.example.org/volumes"}, ["environment"]),
        (S3, {"local_volumes_environment": {}}, []),
        (S3, {"local_volumes_repository": ""}, []),
        ({**S3, "plainkube_storage": False}, {}, []),
        (URL, {}, ["repository"]),
        (URL, {"local_volumes_repository": "rest:https://nodes:other@example.org/volumes"}, []),
        (SFTP, {"etcd_backup_sftp_key": "secret"}, ["sftp_key"]),
        (SFTP, {"etcd_backup_sftp_key": "secret", "local_volumes_sftp_key": "other"}, []),
        (SFTP, {"etcd_backup_environment": {"KEY": "secret"}}, ["environment"]),
        (SFTP, {"etcd_backup_repository": URL["plainkube_backup_repository"]}, ["repository"]),
        ({"plainkube_backup_repository": "/srv/backups"}, {}, []),
    ],
)
def test_each_kind_of_credential_is_kept_from_other_nodes(contract, own, wrong):
    assert refused(contract, own) == wrong


def test_a_cluster_of_etcd_hosts_needs_no_further_setting():
    assert refused(S3, {}, dict.fromkeys(GROUPS, ("a", "b", "c"))) == []


@pytest.mark.parametrize(
    ("contract", "own", "named"),
    [
        (S3, {}, []),
        ({}, {}, ["plainkube_backup_repository."]),
        (S3, {"local_volumes_repository": ""}, ["local_volumes_repository."]),
    ],
)
def test_volumes_without_backups_are_named(contract, own, named):
    assert [line.split()[-1] for line in one_copy({"plainkube_storage": True, **contract}, {"a": own})] == named
