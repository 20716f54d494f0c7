# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A cluster of the previous release with every option is updated, by a control node that has lost its state."""

import pytest
from faults_lab import fill_mirror, wait_for
from life import IMAGES
from updates import DEMO, PASSPHRASE, PREVIOUS, RESTARTED, built_by, keeps_secrets_containers_and_backups

OPTIONS = {
    "plainkube_api_names": ["k8s.example.org"],
    "plainkube_applications": [{"name": "demo", "manifests": [DEMO, "../../tests/faults/manifests/keeper.yml"]}],
    "plainkube_firewall": True,
    "plainkube_hardening": True,
    "plainkube_log_server": "syslog+tcp://10.89.87.13:6514",
    "plainkube_monitoring": True,
    "kube_monitoring_receivers": [],
    "plainkube_nfs_clients": True,
    "plainkube_state_passphrase": PASSPHRASE,
    "plainkube_storage": True,
}
OF_OPTIONS = {
    f"plainkube-{name}" for name in ("log-reader", "log-shipping", "metrics-proxy", "prometheus", "unit-metrics")
}
IN_THE_VOLUME, TEXT = "cd /var/lib/plainkube-volumes/pvc-* &&", "written by the previous release\n"


@pytest.fixture(scope="module")
def lab(tmp_path_factory):
    fill_mirror(*IMAGES)
    yield from built_by(PREVIOUS, tmp_path_factory, **OPTIONS)


def test_an_update_keeps_secrets_containers_backups_and_volumes(lab, web_service, tmp_path, monkeypatch):
    def on_all(command):
        return "".join(lab.each([*lab.nodes], command, fatal=False).values())

    wait_for("the volume", lambda: on_all(f"{IN_THE_VOLUME} printf '{TEXT}' | tee kept") == TEXT, 120)
    units, namespaces = keeps_secrets_containers_and_backups(PREVIOUS, lab, web_service, tmp_path, monkeypatch)
    assert on_all(f"{IN_THE_VOLUME} cat kept") == TEXT
    assert "demo/keeper: stored" in on_all("journalctl -u volume-backup@backup")
    # The changelog's step after the restore of an earlier backup.
    lab.converge()
    lab.converge(playbook="playbooks/verify_cluster.yml")
    assert (units, "demo" in namespaces) == (RESTARTED | OF_OPTIONS, False)
