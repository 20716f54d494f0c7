# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""list_certificates.yml and its module, against real TLS servers and a real API server on loopback."""

from __future__ import annotations

import base64
import json
import re
import shutil
import subprocess
import sys
from datetime import timedelta
from pathlib import Path

import pytest
from api_servers import CHECKOUT, ApiServer
from server_ports import free_port
from tls_servers import made, pem, proxy, serving, tls, with_key

pytestmark = pytest.mark.long

LOCAL = {"ansible_connection": "local", "ansible_python_interpreter": sys.executable, "ansible_become": False}


@pytest.fixture(scope="module")
def server(tmp_path_factory):
    """An API server of its own: the certificates of the shared one expire within a day."""
    started = ApiServer(
        tmp_path_factory.mktemp("api"), authority=made("API CA", 3100, 3650), lifetime=timedelta(days=3050)
    )
    yield started
    started.stop()


def run(folder, inventory, playbook, *more):
    (folder / "hosts.json").write_text(json.dumps(inventory))
    command = [Path(sys.executable).with_name("ansible-playbook"), "-i", folder / "hosts.json", playbook, *more]
    done = subprocess.run(command, cwd=CHECKOUT, capture_output=True, text=True, check=False, stdin=subprocess.DEVNULL)
    return done.returncode, done.stdout + done.stderr


def encoded(text):
    return base64.b64encode(text.encode()).decode()


def objects(namespace):
    client = {"url": "https://hook.test", "caBundle": encoded(pem(made("old hook", 40), made("new hook", 400, 500)))}
    # Without rules, the API server never calls it.
    hook = {"name": "a.hook.test", "clientConfig": client, "sideEffects": "None", "admissionReviewVersions": ["v1"]}
    yield {
        "apiVersion": "admissionregistration.k8s.io/v1",
        "kind": "ValidatingWebhookConfiguration",
        "metadata": {"name": namespace},
        "webhooks": [hook],
    }
    metadata = {"name": "shop", "namespace": namespace}
    data = {"tls.crt": encoded(pem(made("shop.test", 50))), "tls.key": encoded("key of the shop")}
    yield {"apiVersion": "v1", "kind": "Secret", "type": "kubernetes.io/tls", "metadata": metadata, "data": data}
    backend = {"service": {"name": "shop", "port": {"number": 80}}}
    spec = {"defaultBackend": backend, "tls": [{"secretName": "shop"}, {"secretName": "gone"}]}
    yield {"apiVersion": "networking.k8s.io/v1", "kind": "Ingress", "metadata": metadata, "spec": spec}


def test_a_registry_that_expires_in_ten_days_is_the_first_line(server, tmp_path):
    namespace = "default"
    for thing in objects(namespace):
        server.kubectl("create", "-f", "-", stdin=json.dumps(thing))
    authority, names, requests = made("company CA", 2000, 3000), [], []
    registry = with_key(tmp_path / "registry.pem", made("registry.test", 10, issuer=authority), authority)
    (tmp_path / "state/pki").mkdir(parents=True)
    (tmp_path / "state/pki/ca.crt").write_text(pem(made("cluster CA", 3000, 3650)))
    shutil.copy(server.kubeconfig, tmp_path / "state/admin.conf")
    with serving(tls(registry, names)) as port, serving(proxy(port, requests)) as relay:
        variables = {
            "plainkube_state_dir": str(tmp_path / "state"),
            "plainkube_http_proxy": f"http://me:proxy-password@127.0.0.1:{relay}",
            "container_runtime_registries": [{"name": "registry.test", "ca": pem(authority)}],
            "container_runtime_registry_mirrors": {"other.test": ["https://me:mirror-password@registry.test"]},
            # The files and ports of this machine are not the test's.
            "certificate_list_sources": ["state", "api", "third_parties"],
            "certificate_list_report_json": str(tmp_path / "list.json"),
            "certificate_list_report_metrics": str(tmp_path / "list.prom"),
        }
        lost = {"ansible_host": "127.0.0.1", "ansible_port": free_port()}
        hosts = {
            name: {"plainkube_address": f"192.0.2.{number}", **how}
            for number, (name, how) in enumerate({"a": lost, "b": LOCAL, "c": LOCAL}.items(), start=1)
        }
        groups = {group: {"hosts": hosts} for group in ("etcd", "control_plane", "workers")}
        inventory = {"all": {"vars": variables, "children": groups}}
        code, said = run(tmp_path, inventory, "playbooks/list_certificates.yml", "-v")
    assert code == 2, said
    table = said.partition("Show the certificates")[2]
    rows = re.findall(r"^ +(?:[\d-]{10}|-) +(\S+) (\w+) +(.*)", table, re.MULTILINE)
    rows = [" ".join(" ".join(row).split()) for row in rows]
    assert rows[0] == "10 EXPIRES registry.test registry mirror registry.test:443, from b"
    assert rows[1:4] == [
        f"40 ok old hook API: ValidatingWebhookConfiguration {namespace}",
        f"50 ok shop.test API: Secret {namespace}/shop",
        f"400 ok new hook API: ValidatingWebhookConfiguration {namespace}",
    ]
    assert "inventory: CA of registry registry.test" in table
    assert f"UNKNOWN - API: Secret {namespace}/gone: Ingress {namespace}/shop names it" in rows[-2]
    assert "UNKNOWN - host a: " in rows[-1]
    assert "Less than 14 days left: 1 certificate. Cannot be read: 2 places." in " ".join(table.split())
    assert (names, len(requests)) == (["registry.test"], 1)
    assert not re.search(r"changed=[1-9]", said)
    report, metrics = ((tmp_path / name).read_text() for name in ("list.json", "list.prom"))
    assert [line["subject"] for line in json.loads(report)["certificates"] if line["state"] == "expires"] == [
        "registry.test"
    ]
    assert 'plainkube_certificate_list_unknown{cluster="plainkube"} 2\n' in metrics
    for secret in ("proxy-password", "mirror-password", "PRIVATE KEY", encoded("key of the shop")):
        assert secret not in said + report + metrics


def test_a_port_that_serves_an_old_certificate_and_an_api_that_does_not_answer(server, tmp_path):
    old, new = (str(with_key(tmp_path / name, made(name, left))) for name, left in (("old", -2), ("new", 300)))
    kubeconfig = tmp_path / "admin.conf"
    kubeconfig.write_text(server.kubeconfig.read_text().replace(server.url, f"https://127.0.0.1:{free_port()}"))
    with serving(tls(Path(old))) as stale, serving(tls(Path(new))) as fresh:
        endpoints = [{"address": "127.0.0.1", "port": port, "files": [new]} for port in (stale, fresh)]
        report = {"certificates": "{{ found.certificates }}", "registered": [], "cluster_name": "x", "minimum_days": 14}
        tasks = [
            {"certificate_info": {"endpoints": endpoints, "kubeconfig": str(kubeconfig)}, "register": "found"},
            {"_step": {"do": "certificate_report", **report, "json": str(tmp_path / "list.json")}},
        ]
        play = {"hosts": "a", "gather_facts": False, "collections": ["plainkube.cluster"], "tasks": tasks}
        (tmp_path / "play.yml").write_text(json.dumps([play]))
        code, said = run(tmp_path, {"all": {"hosts": {"a": LOCAL}}}, tmp_path / "play.yml", "--check", "-vvv")
    assert code == 0, said
    words = " ".join(said.split())
    assert f"-1 EXPIRED old 127.0.0.1:{stale}, from a DIFFERS" in words
    assert f"127.0.0.1:{fresh}, from a DIFFERS" not in words
    assert "UNKNOWN - API: all objects: " in words
    assert "PRIVATE KEY" not in said
    assert not (tmp_path / "list.json").exists()
