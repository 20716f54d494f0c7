# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Which pods and tokens a rotation names, and how it counts Secrets."""

from __future__ import annotations

import base64
import json

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._etcd.secret_keys import counted
from ansible_collections.plainkube.cluster.plugins.module_utils._lifecycle import dependents, presented_keys

EARLY, BOTH_CAS, LATE = (f"2026-01-01T0{hour}:00:00Z" for hour in (1, 2, 3))
TOKEN = [{"projected": {"sources": [{"serviceAccountToken": {}}]}}]
ACCOUNT = {"kind": "ServiceAccount", "name": "robot"}


def pod(started=EARLY, volumes=TOKEN, phase="Running"):
    return {
        "metadata": {"namespace": "shop", "name": "one"},
        "spec": {"serviceAccountName": "robot", "volumes": volumes},
        "status": {"phase": phase, "containerStatuses": [{"state": {"running": {"startedAt": started}}}]},
    }


def is_named(one, subject, **metadata):
    accounts = dependents.with_rights([{"metadata": {"namespace": "shop", **metadata}, "subjects": [subject]}])
    return dependents.early_readers([one], accounts, BOTH_CAS) == [one]


@pytest.mark.parametrize(
    ("kind", "name", "named"),
    [
        ("ServiceAccount", "robot", True),
        ("ServiceAccount", "other", False),
        ("User", "system:serviceaccount:shop:robot", True),
        ("Group", "system:serviceaccounts:shop", True),
        ("Group", "system:serviceaccounts:bank", False),
        ("Group", "system:authenticated", True),
    ],
)
def test_a_pod_is_named_if_its_account_has_rights(kind, name, named):
    assert is_named(pod(), {"kind": kind, "name": name}) is named


def test_a_pod_that_cannot_depend_on_the_old_ca_is_not_named():
    assert not any(is_named(one, ACCOUNT) for one in (pod(LATE), pod(volumes=[]), pod(phase="Succeeded")))
    assert not is_named(pod(), {"kind": "Group", "name": "system:authenticated"}, labels={dependents.BUILT_IN: "x"})


def token(key):
    return base64.urlsafe_b64encode(json.dumps({"kid": key}).encode()).decode().rstrip("=") + ".e30.c2ln"


def test_a_token_in_a_secret_is_named_without_its_value():
    secrets = [
        {"metadata": {"namespace": "ci", "name": key}, "data": {"token": base64.b64encode(token(key).encode())}}
        for key in ("old", "new")
    ]
    assert dependents.lasting_tokens([*secrets, {"metadata": {}}], ["old"]) == [
        "Secret ci/old has a token that will be refused. Create it again, and hand the new token out."
    ]


def test_a_pod_is_stale_until_its_files_have_both_cas_and_a_new_token(tmp_path):
    for uid, volume, files in (
        ("fresh", "kube-api-access-a", {"ca.crt": "OLD NEW", "token": token("new")}),
        ("one-ca", "kube-api-access-a", {"ca.crt": "OLD", "token": token("new")}),
        ("own-token", "vault", {"jwt": token("old")}),
        ("other-files", "settings", {"ca.crt": "ANOTHER", "text": "a.b"}),
    ):
        folder = tmp_path / uid / "volumes/kubernetes.io~projected" / volume / "..data"
        folder.mkdir(parents=True)
        for name, text in files.items():
            (folder / name).write_text(text)
    assert presented_keys.stale_pods(["OLD", "NEW"], ["old"], str(tmp_path)) == ["one-ca", "own-token"]


def test_secrets_are_counted_by_the_name_of_their_key():
    values = [b"k8s:enc:secretbox:v1:key1:\xff:", b"k8s:enc:secretbox:v1:key12:", b"k8s:enc:kms:v2:a:", b"k8s\0plain"]
    assert counted(values) == {"key1": 1, "key12": 1, "other": 2}
