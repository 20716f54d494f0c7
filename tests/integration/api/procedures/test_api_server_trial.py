# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The trial of an upgrade finds what an API server only refuses when it really starts."""

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._artifacts.versions import (
    newest_version,
    shipped_catalogue,
)
from ansible_collections.plainkube.cluster.plugins.module_utils._changes.command_trial import api_server_refusal
from api_servers import artifacts


@pytest.mark.parametrize(
    ("flag", "words"),
    [
        ("--enable-admission-plugins=NodeRestriction --runtime-config=api/beta=false --profiling=false", ""),
        ("--enable-admission-plugins=NodeRestriction,Gone", "Gone"),
        ("--runtime-config=scheduling.k8s.io/v1alpha2=true", "scheduling.k8s.io/v1alpha2 that has not been registered"),
    ],
)
def test_admission_plugins_and_apis_are_checked(flag, words):
    program = artifacts({"kube-apiserver": newest_version({}, shipped_catalogue())})["kube-apiserver"]
    said = api_server_refusal(str(program), f"[Service]\nExecStart=/usr/local/bin/kube-apiserver {flag}\n")
    assert (words in said, bool(said)) == (True, bool(words)), said
