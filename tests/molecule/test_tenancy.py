# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Enforcement of a tenant's quota when pods are created."""

from __future__ import annotations

import json
import subprocess
import uuid
from pathlib import Path

import pytest
from kubernetes import client
from lab_cluster import CHECKOUT, inventory, wait_for_service_account


def test_a_quota_refuses_the_pod_that_is_too_many(api: client.ApiClient, tmp_path: Path) -> None:
    core, team = client.CoreV1Api(api), f"team-{uuid.uuid4().hex[:8]}"
    document = tmp_path / "tenants.yml"
    tenant = {"profile": "small", "create_namespaces": True, "namespaces": [team]}
    profile = {"quotas": {"few": {"hard": {"pods": 1}}}}
    document.write_text(json.dumps({"tenants": {team: tenant}, "profiles": {"small": profile}}))
    command = [
        "ansible-playbook",
        "-i",
        str(inventory()),
        "playbooks/apply_quotas.yml",
        "-e",
        f"quota_file={document}",
    ]
    done = subprocess.run(command, cwd=CHECKOUT, capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stdout + done.stderr

    def make_pod(name: str) -> None:
        container = {"name": "web", "image": "registry.k8s.io/e2e-test-images/agnhost:2.66.1"}
        core.create_namespaced_pod(team, {"metadata": {"name": name}, "spec": {"containers": [container]}})

    try:
        wait_for_service_account(core, team)
        make_pod("first")
        with pytest.raises(client.ApiException) as refused:
            make_pod("second")
        assert refused.value.status == 403
        assert "exceeded quota" in refused.value.body
    finally:
        core.delete_namespace(team)
