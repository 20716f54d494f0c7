# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What real TLS servers on loopback serve."""

from __future__ import annotations

import base64
import ssl

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._base.served import ServedError, served_certificates
from tls_servers import made, pem, proxy, serving, tls, with_key


@pytest.mark.parametrize("version", [ssl.TLSVersion.TLSv1_2, ssl.TLSVersion.TLSv1_3])
def test_the_expired_chain_of_a_server_that_demands_a_client_certificate(tmp_path, version):
    issuer = made("issuer", 5)
    leaf, names = made("leaf", -3, issuer=issuer), []
    with serving(tls(with_key(tmp_path / "pem", leaf, issuer), names, version)) as port:
        assert served_certificates("127.0.0.1", port, "shop.test") == [pem(leaf), pem(issuer)]
    assert names == ["shop.test"]


def test_a_proxy_gets_the_name_and_its_credentials(tmp_path):
    leaf, names, requests = made("leaf", 3), [], []
    with serving(tls(with_key(tmp_path / "pem", leaf), names)) as port, serving(proxy(port, requests)) as relay:
        assert served_certificates("shop.test", 443, proxy=f"http://me:a%40b@127.0.0.1:{relay}") == [pem(leaf)]
    assert names == ["shop.test"]
    assert requests[0].startswith("CONNECT shop.test:443 ")
    assert f"Proxy-Authorization: Basic {base64.b64encode(b'me:a@b').decode()}\r\n" in requests[0]


def test_a_refusal_of_the_proxy_does_not_show_its_password():
    refusing = serving(lambda client: (client.recv(4096), client.sendall(b"HTTP/1.1 407 Who\r\n\r\n")))
    with refusing as port, pytest.raises(ServedError) as raised:
        served_certificates("shop.test", 443, proxy=f"http://me:secret@127.0.0.1:{port}")
    assert str(raised.value) == f"shop.test:443: the proxy answered 407 Who (through the proxy 127.0.0.1:{port})"


@pytest.mark.parametrize(
    ("handle", "seconds", "reason"),
    [
        (lambda client: (client.recv(4096), client.sendall(b"HTTP/1.1 400 No\r\n\r\n")), 10, "handshake failed"),
        (lambda client: client.recv(4096), 10, "closed the connection"),
        (lambda client: (client.recv(4096), client.recv(1)), 0.1, "no answer within 0.1 s"),
    ],
)
def test_a_port_without_tls(handle, seconds, reason):
    with serving(handle) as port, pytest.raises(ServedError, match=reason):
        served_certificates("127.0.0.1", port, seconds=seconds)
