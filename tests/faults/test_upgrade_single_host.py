# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A cluster of one host goes through two minor releases. It has no other node for its pods, so it is not drained."""

from __future__ import annotations

from faults_lab import fetch_kubernetes, installed
from procedures import said, web_service

VERSIONS = ("1.35.11", "1.36.7", "1.37.3")
PLAYBOOK = "playbooks/upgrade_cluster.yml"


def test_one_host_takes_one_minor_release_at_a_time(single):
    for version in VERSIONS:
        fetch_kubernetes(version)
    first = single.converge(extra={"plainkube_kubernetes_version": VERSIONS[0]})
    url = web_service(single)
    skipping = single.site(extra={"plainkube_kubernetes_version": VERSIONS[2]}, playbook=PLAYBOOK)
    assert f"cannot skip a minor release. Upgrade to {VERSIONS[1]} first" in said(skipping)
    for version in VERSIONS[1:]:
        with single.asking(single.worker, "http", url, tries=1) as web:
            run = single.converge(
                extra={"plainkube_kubernetes_version": version, "upgrade_soak_seconds": 0}, playbook=PLAYBOOK
            )
            assert web()["failed"] == []
        print(f"{version}: {run.seconds / first.seconds:.1f} times the first installation")
        assert "Not drained" in said(run)
        assert installed(single) == {version}
    assert single.converge().changed_themselves == set()
