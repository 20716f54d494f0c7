# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Which log servers and inputs the validation accepts."""

from __future__ import annotations

from datetime import UTC, datetime

import pytest
from ansible.parsing.dataloader import DataLoader
from ansible_collections.plainkube.cluster.plugins.module_utils._contract.log_server import log_server_faults
from ansible_collections.plainkube.cluster.plugins.plugin_utils._pki.server_certificates import log_shipping_faults
from tls_servers import made, with_key

TLS = "gelf+tls://logs.example.org:12201"


def faults(url, **inputs):
    given = {f"log_shipping_{name}": value for name, value in inputs.items()}
    return list(map(str, log_server_faults({"a": given, "b": given}, {"plainkube_log_server": url})))


@pytest.mark.parametrize("url", ["", TLS, "syslog+tcp://192.0.2.1:514", "gelf+tcp://[2001:db8::1]:1"])
def test_good_urls(url):
    assert faults(url) == []


@pytest.mark.parametrize(
    "url",
    [
        *("logs:514", "gelf://logs:1", "syslog+udp://logs:514", "gelf+tcp://logs", "gelf+tcp://logs:0"),
        *("gelf+tcp://logs:65536", 'gelf+tcp://a"b:1', "gelf+tcp://192.0.2.300:1", "gelf+tcp://[:::]:1"),
        *("gelf+tcp://me:secret@logs:1", f"{TLS}/gelf", f"{TLS}\n"),
    ],
)
def test_a_bad_url_is_refused_once_and_not_shown(url):
    [fault] = faults(url)
    assert fault.startswith("inventory: plainkube_log_server: is not the URL of a log server. Write")


def test_inputs_must_fit_the_url():
    assert "log_shipping_audit: needs TLS" in faults("syslog+tcp://logs:514", audit=True)[0]
    assert "set log_shipping_server_name" in faults("gelf+tls://192.0.2.1:1")[0]
    assert "is set without log_shipping_certificate_key" in faults(TLS, certificate="/a")[0]
    assert faults("gelf+tls://192.0.2.1:1", audit=True, server_name="logs") == faults("", audit=True) == []


def test_files_are_read_before_any_change(tmp_path):
    one, other = (str(with_key(tmp_path / name, made(name, 30))) for name in ("one", "other"))

    def wrong(ca, key):
        given = {"log_shipping_ca": ca, "log_shipping_certificate": one, "log_shipping_certificate_key": key}
        return [fault.variable for fault in log_shipping_faults({"a": given, "b": {}}, datetime.now(UTC), DataLoader())]

    assert wrong(other, one) == []
    assert wrong(f"{tmp_path}/missing", other) == ["log_shipping_ca", "log_shipping_certificate_key"]
