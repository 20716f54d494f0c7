# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The list of certificates of a running cluster."""

from __future__ import annotations

import json
import subprocess
from pathlib import Path

import pytest
from lab_cluster import CHECKOUT, inventory, members


@pytest.mark.long
def test_a_healthy_cluster_passes_and_its_ports_serve_their_files(tmp_path: Path) -> None:
    report = tmp_path / "certificates.json"
    command = ["ansible-playbook", "-i", str(inventory()), "playbooks/list_certificates.yml"]
    # Other tests make objects with short-lived certificates, or without their Secrets.
    variables = {"certificate_list_report_json": str(report), "certificate_list_ignore": ["Secret *"]}
    done = subprocess.run(
        [*command, "-e", json.dumps(variables)], cwd=CHECKOUT, capture_output=True, text=True, check=False
    )
    assert done.returncode == 0, done.stdout + done.stderr
    places = [place for line in json.loads(report.read_text())["certificates"] for place in line["places"]]
    assert [place for place in places if place["differs"]] == []
    for group, what in (("etcd", "(etcd peers)"), ("control_plane", "(kube-apiserver)"), ("nodes", "current.pem")):
        assert {place["host"] for place in places if place["place"].endswith(what)} == set(members(group))
    assert "admin.conf" in [place["place"] for place in places]
