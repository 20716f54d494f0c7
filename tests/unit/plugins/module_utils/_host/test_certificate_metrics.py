# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Prometheus metrics report the expiry of every certificate on a host."""

from __future__ import annotations

import re
from base64 import b64encode
from datetime import datetime, timedelta, timezone
from pathlib import Path

from ansible_collections.plainkube.cluster.plugins.module_utils._host import certificate_metrics
from ansible_collections.plainkube.cluster.plugins.module_utils._host.certificate_metrics import FILE, SERVED_FILE, main
from ansible_collections.plainkube.cluster.plugins.plugin_utils._pki import x509

NOW = datetime(2026, 12, 1, tzinfo=timezone.utc)


def test_each_certificate_has_the_ends_of_its_lifetime(tmp_path: Path) -> None:
    root, metrics = tmp_path / "root", tmp_path / "metrics"
    metrics.mkdir()
    sound, damaged = root / "etc/etcd/pki/server.crt", root / "etc/kubernetes/pki/kube-apiserver.crt"
    unrelated = sound.with_name("unrelated.crt")
    for path in (sound, damaged):
        path.parent.mkdir(parents=True)
    authority = x509.make_authority("a", "a", timedelta(days=30), 0, None, NOW)
    sound.write_text(x509.certificate_pem([authority.certificate]))
    unrelated.write_text(sound.read_text())
    arguments = ["east", str(metrics), "/etc/etcd/pki/server.crt", "/etc/kubernetes/pki/*.crt", "/etc/missing.crt"]
    assert main(arguments, str(root)) is None
    text = (metrics / FILE).read_text()
    assert str(unrelated) not in text
    ends = dict(re.findall(rf'^plainkube_certificate_(\w+){{cluster="east",path="{sound}"}} ([0-9]+)$', text, re.M))
    certificate = authority.certificate
    assert ends == {
        "not_before_timestamp_seconds": str(int(certificate.not_valid_before_utc.timestamp())),
        "not_after_timestamp_seconds": str(int(certificate.not_valid_after_utc.timestamp())),
    }
    # A corrupt file fails the unit, but the other certificates are still reported.
    damaged.write_text("nonsense")
    assert f"{damaged}: openssl cannot read a certificate" in (main(arguments, str(root)) or "")
    assert (metrics / FILE).read_text() == text


def test_those_of_the_ingress_stay_while_the_api_is_down(tmp_path, monkeypatch):
    pem = x509.certificate_pem([x509.make_authority("a", "a", timedelta(days=30), 0, None, NOW).certificate]).encode()

    def secret(namespace, name, content):
        data = {"tls.crt": b64encode(content).decode()}
        return {"metadata": {"namespace": namespace, "name": name}, "type": "kubernetes.io/tls", "data": data}

    tls = [{"secretName": name} for name in ("good", "nonsense", "missing")]
    answers = {
        "/apis/networking.k8s.io/v1/ingresses": {"items": [{"metadata": {"namespace": "shop"}, "spec": {"tls": tls}}]},
        "/api/v1/namespaces/shop/secrets/good": secret("shop", "good", pem),
        "/api/v1/namespaces/shop/secrets/nonsense": secret("shop", "nonsense", b"\xff"),
        "/api/v1/namespaces/plainkube-ingress/secrets": {"items": [secret("plainkube-ingress", "default", pem)]},
    }

    def refuse(_path):
        raise ConnectionRefusedError

    for get in (lambda path: answers.get(path, {}), refuse):
        monkeypatch.setattr(certificate_metrics, "from_api", get)
        assert main(["east", str(tmp_path), "ingress"], str(tmp_path)) is None
        found = re.findall(r'ingress_certificate_not_after.*secret="(.*)"', (tmp_path / SERVED_FILE).read_text())
        assert found == ["shop/good", "plainkube-ingress/default"]
