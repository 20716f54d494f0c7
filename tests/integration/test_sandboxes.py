# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""How much damage each service could do if compromised, as rated by systemd-analyze security."""

from __future__ import annotations

import re
import subprocess
from ast import literal_eval
from pathlib import Path

from ansible_collections.plainkube.cluster.plugins.plugin_utils._text.sandbox import sandbox

ROLES = Path(__file__).resolve().parents[2] / "roles"
# systemd-analyze security: 0 is locked down, 10 is unprotected. Update the score here if you loosen a sandbox.
EXPOSURES = {
    "certificate-metrics": 2.2,
    "containerd": 9.6,
    "edge-backends": 2.0,
    "etcd": 1.2,
    "etcd-backup": 2.1,
    "flanneld": 2.2,
    "kube-apiserver": 1.4,
    "kube-controller-manager": 1.2,
    "kube-proxy": 9.2,
    "kube-router": 2.2,
    "kube-scheduler": 1.2,
    "kubelet": 9.6,
    "node-dns": 1.6,
    "node-dns-address": 4.3,
    "node-routes": 2.2,
    "packet-rules": 4.4,
    "plainkube-address-check": 2.0,
    "plainkube-alertmanager": 1.7,
    "plainkube-api-proxy": 2.8,
    "plainkube-base-hardening": 9.6,
    "plainkube-etcd-proxy": 2.8,
    "plainkube-etcd-reserve": 2.1,
    "plainkube-etcd-watch": 2.4,
    "plainkube-blackbox-exporter": 1.7,
    "plainkube-edge": 2.8,
    "plainkube-edge-address": 8.9,
    "plainkube-edge-check": 2.0,
    "plainkube-firewall": 2.0,
    "plainkube-ingress-guard": 1.2,
    "plainkube-load-balancer": 2.7,
    "plainkube-log-reader": 1.6,
    "plainkube-log-shipping": 1.9,
    "plainkube-metrics-proxy": 2.5,
    "plainkube-name-servers": 2.0,
    "plainkube-node-exporter": 2.2,
    "plainkube-node-pool": 2.2,
    "plainkube-pod-targets": 2.0,
    "plainkube-prometheus": 1.7,
    "plainkube-service-addresses": 2.2,
    "plainkube-shared-addresses": 8.9,
    "plainkube-source-ranges": 2.2,
    "plainkube-undo": 1.9,
    "plainkube-unit-metrics": 1.7,
    "plainkube-volume-expiry": 2.0,
    "plainkube-volume-sizes": 2.8,
    "pod-routes": 2.0,
    # It restores files with all their owners, modes and attributes.
    "volume-backup": 3.1,
    "volume-backup-first": 2.0,
}
# Scores vary slightly between systemd releases.
TOLERANCE = 0.2


def test_no_sandbox_is_looser_than_it_was(tmp_path: Path) -> None:
    paths = []
    for template in sorted(ROLES.glob("*/templates/etc/systemd/system/*.service.j2")):
        # Template variables are only names and numbers; no sandbox setting depends on them.
        text = re.sub(r"(?s){%.*?%}\n?", "", template.read_text(encoding="utf-8"))
        text = re.sub(
            r"{{ (\{[^}]*\}) \| plainkube.cluster._compute\('sandbox'\) }}",
            lambda call: sandbox(literal_eval(call[1])),
            text,
        )
        paths.append(tmp_path / template.stem)
        paths[-1].write_text(re.sub(r"{{.*?}}", "1", text), encoding="utf-8")
    command = ["systemd-analyze", "security", "--offline=true", "--no-pager", *map(str, paths)]
    judged = subprocess.run(command, capture_output=True, text=True, check=False)
    levels = re.findall(r"Overall exposure level for ([a-z-]+)\S*: ([0-9.]+)", judged.stdout)
    found = {name: float(level) for name, level in levels}
    assert found.keys() == EXPOSURES.keys(), judged.stderr
    assert {name: level for name, level in found.items() if level > EXPOSURES[name] + TOLERANCE} == {}
