# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Pebble, an ACME server, on the lab's gateway, and a client that verifies what the ingress serves."""

import json
import os
import shutil
import socket
import ssl
import subprocess
from contextlib import ExitStack, contextmanager
from types import SimpleNamespace
from urllib.request import urlopen

from etcd_faults import listens
from faults_lab import wait_for

API, MANAGEMENT, DNS = 14000, 15000, 18053


@contextmanager
def pebble(gateway, ingress, folder, seconds):
    """Yield its url and ca, and the root of its certificates, which last these seconds. All names lead to ingress."""
    assert shutil.which("pebble"), "This test needs Debian's package pebble."
    certificate, key = folder / "pebble.crt", folder / "pebble.key"
    request = ["openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-subj", "/CN=pebble", "-days", "1"]
    names = ["-addext", f"subjectAltName=IP:{gateway}"]
    subprocess.run([*request, *names, "-out", certificate, "-keyout", key], check=True, capture_output=True)
    settings = {"listenAddress": f"{gateway}:{API}", "managementListenAddress": f"{gateway}:{MANAGEMENT}"}
    settings |= {"certificate": str(certificate), "privateKey": str(key), "httpPort": 80, "tlsPort": 443}
    (folder / "pebble.json").write_text(json.dumps({"pebble": {**settings, "certificateValidityPeriod": seconds}}))
    resolver = ["pebble-challtestsrv", f"-dns01=127.0.0.1:{DNS}", f"-management=127.0.0.1:{DNS + 1}"]
    resolver += [f"-defaultIPv4={ingress}", "-defaultIPv6=", "-http01=", "-https01=", "-tlsalpn01="]
    server = ["pebble", f"-config={folder}/pebble.json", f"-dnsserver=127.0.0.1:{DNS}"]
    # Each renewal must pass a challenge again, now behind the redirect to HTTPS.
    variables = {**os.environ, "PEBBLE_VA_NOSLEEP": "1", "PEBBLE_WFE_NONCEREJECT": "0", "PEBBLE_AUTHZREUSE": "0"}
    with ExitStack() as running:
        log = running.enter_context((folder / "pebble.log").open("wb"))
        for command in (resolver, server):
            process = running.enter_context(subprocess.Popen(command, env=variables, stdout=log, stderr=log))
            running.callback(process.terminate)
        wait_for("Pebble", lambda: listens(gateway, MANAGEMENT), 30)
        trust = ssl.create_default_context(cafile=certificate)
        with urlopen(f"https://{gateway}:{MANAGEMENT}/roots/0", context=trust, timeout=10) as answer:
            root = answer.read().decode()
        yield SimpleNamespace(url=f"https://{gateway}:{API}/dir", ca=certificate.read_bytes(), root=root)


def served_serial(address, name, root):
    """Return the serial number of the valid certificate behind which the site answers, or else what has failed."""
    trust = ssl.create_default_context(cadata=root)
    trust.verify_flags &= ~ssl.VERIFY_X509_STRICT
    try:
        with (
            socket.create_connection((address, 443), 5) as plain,
            trust.wrap_socket(plain, server_hostname=name) as tls,
        ):
            serial = tls.getpeercert()["serialNumber"]
            tls.sendall(f"GET /hostname HTTP/1.0\r\nHost: {name}\r\n\r\n".encode())
            status = tls.recv(100).split()[1:2]
    except OSError as error:
        return f"failed: {error}"
    return serial if status == [b"200"] else f"failed: {status}"
