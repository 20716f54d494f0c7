# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The examples of the public plugins run as printed, in a plain play. Only addresses and IDs are those of the test."""

from __future__ import annotations

import base64
import json
import os
import re
import shutil
import subprocess
import sys
from pathlib import Path

import pytest
import yaml
from api_servers import ApiServer
from awx_server import TOKEN, Awx, serve
from etcd_servers import CACHE, V3_4, V3_5, V3_7, binaries, cluster
from old_cluster import old_cluster
from plugin_examples import examples
from quick_python import quick_python
from server_ports import free_port

pytestmark = pytest.mark.long
ROOT = Path(__file__).resolve().parents[2]
OVERLAYS = """
set -e
for place in etc home opt usr/local var; do
  mkdir -p $0/$place $0/.work/$place
  mount -t overlay overlay -o lowerdir=/$place,upperdir=$0/$place,workdir=$0/.work/$place /$place
done
mount -t tmpfs tmpfs /run
id etcd > /dev/null 2>&1 || useradd --system --no-log-init etcd
exec "$@"
"""
KUBECONFIG = "/home/operator/.plainkube/production/admin.conf"


class Machine:
    """This machine as the controller and the host alpha. What a play writes to the system goes to a folder."""

    def __init__(self, folder: Path) -> None:
        self.folder, self.site, self.environment = folder, {}, {}
        alpha = {"hosts": {"alpha": {"ansible_host": "192.0.2.11"}}}
        local = {"ansible_connection": "local", "ansible_python_interpreter": quick_python()}
        mirror = {"plainkube_artifact_source": "push", "plainkube_artifact_folder": str(CACHE / "mirror")}
        groups = dict.fromkeys(("etcd", "control_plane", "workers"), alpha)
        inventory = {"all": {"vars": {"plainkube_cluster_name": "lab", **local, **mirror}, "children": groups}}
        (folder / "hosts.json").write_text(json.dumps(inventory))

    def path(self, path: str) -> Path:
        """Return where a file of the system is, between two plays."""
        found = self.folder / "root" / path.lstrip("/")
        found.parent.mkdir(parents=True, exist_ok=True)
        return found

    def run(self, *plugins: str, part: slice = slice(None)) -> str:
        """Run the examples of these plugins in one play, which must succeed, and return its output."""
        tasks = [task for plugin in plugins for task in examples(plugin, self.site)[part]]
        (self.folder / "play.yml").write_text(json.dumps([{"hosts": "all", "gather_facts": False, "tasks": tasks}]))
        playbook = [Path(sys.executable).with_name("ansible-playbook"), "-i", "hosts.json", "play.yml"]
        settings = {"ANSIBLE_CONFIG": str(ROOT / "ansible.cfg"), "ANSIBLE_STDOUT_CALLBACK": "ansible.builtin.default"}
        done = subprocess.run(
            ["unshare", "--mount", "sh", "-c", OVERLAYS, self.folder / "root", *playbook],
            cwd=self.folder,
            env={**os.environ, **settings, **self.environment},
            stdin=subprocess.DEVNULL,
            capture_output=True,
            text=True,
            check=False,
        )
        assert done.returncode == 0, done.stdout + done.stderr
        return " ".join(done.stdout.split())


@pytest.fixture
def machine(tmp_path):
    return Machine(tmp_path)


@pytest.fixture
def etcd(machine):
    """Three members, with the files and programs that an etcd host has."""
    with cluster(V3_7, members=0, tls=True, start=False) as servers:
        for number in (1, 2, 3):
            member = servers.add(f"etcd-{number}")
            machine.site[f"https://192.0.2.1{number}:2379"] = member.endpoint
            machine.site[f"https://192.0.2.1{number}:2380"] = member.peer_url
        servers.initial_cluster = ",".join(f"{member.name}={member.peer_url}" for member in servers.members)
        servers.start()
        for name, path in zip(
            ("ca.crt", "health.crt", "health.key"), servers.pki.client_arguments().values(), strict=True
        ):
            shutil.copy(path, machine.path(f"/etc/etcd/pki/{name}"))
        for name in ("etcd", "etcdctl", "etcdutl"):
            machine.path(f"/usr/local/bin/{name}").symlink_to(binaries(V3_7) / name)
        yield servers


def test_keys_and_files(machine):
    template = machine.folder / "templates/etc/agent/agent.conf.j2"
    template.parent.mkdir(parents=True)
    template.write_text("name={{ inventory_hostname }}\n")
    machine.run("modules/authorities", "modules/certificates", "lookup/state_file", "modules/files")
    authority = machine.path("/home/operator/.plainkube/lab/pki/cluster.crt").read_text()
    assert machine.path("/etc/kubernetes/pki/ca.crt").read_text() == authority
    assert machine.path("/etc/etcd/pki/server.crt").exists()
    assert "name=alpha" in machine.path("/etc/agent/agent.conf").read_text()


def test_facts_and_hosts(machine):
    said = machine.run("test/ip_address", "lookup/facts", "modules/host_info")
    assert "msg: - 192.0.2.10 TASK" in said
    assert "address: 192.0.2.11" in said


def test_artifacts(machine):
    binaries(V3_7)
    machine.path("/home/operator/mirror").symlink_to(CACHE / "mirror")
    machine.run("modules/artifacts")
    assert {"etcd", "containerd"} <= {path.name for path in machine.path("/opt/plainkube").iterdir()}


def test_the_api(machine):
    (machine.folder / "api").mkdir()
    server = ApiServer(machine.folder / "api")
    try:
        shutil.copy(server.kubeconfig, machine.path(KUBECONFIG))
        machine.environment["KUBECONFIG"] = str(server.kubeconfig)
        user = json.loads(server.kubeconfig.read_text())["users"][0]["user"]
        client = b"".join(base64.b64decode(user[f"client-{part}-data"]) for part in ("certificate", "key"))
        machine.path("/var/lib/kubelet/pki/kubelet-client-current.pem").write_bytes(client)
        shutil.copy(server.folder / "ca.crt", machine.path("/etc/kubernetes/pki/ca.crt"))
        shutil.copy(server.folder / "server.crt", machine.path("/etc/kubernetes/pki/apiserver.crt"))
        machine.site["https://127.0.0.1:6443"] = server.url
        machine.site["192.0.2.11, port: 6443"] = f"127.0.0.1, port: {server.url.rpartition(':')[2]}"
        node = {"apiVersion": "v1", "kind": "Node", "metadata": {"name": "alpha"}}
        server.apply(node)
        server.set_status(node, {"conditions": [{"type": "Ready", "status": "True"}]})
        server.kubectl("create", "service", "clusterip", "kube-dns", "--tcp=53", "--namespace=kube-system")
        server.kubectl("create", "deployment", "shop", "--image=registry.example.org/shop:1.0")
        server.make_namespaces(["shop-front"])
        server.kubectl("create", "ingress", "shop", "--rule=shop.test/=shop:80", "--class=nginx", "-n", "shop-front")
        document = examples("modules/quota")[1]["plainkube.cluster.quota"]["tenants"]
        (machine.folder / "tenants.yml").write_text(yaml.safe_dump(document))
        shutil.copy(ROOT / "docs/examples/demo.yml", machine.folder / "rendered.yaml")

        machine.run("modules/health", "modules/certificate_info", "modules/service_info", "modules/service_path_info")
        with server.controllers("resourcequota"):
            machine.run("modules/quota", "modules/quota_info")
        machine.run("modules/workload_audit", "modules/ingress_audit", "modules/guard_rails")

        assert "compute" in server.kubectl("get", "resourcequotas", "--namespace=shop-web")
        assert "plainkube" in server.kubectl("get", "validatingadmissionpolicies")
        reports = {"audit.html", "audit.xml", "audit.sarif", "ingresses.html", "ingresses.json"}
        assert reports <= {path.name for path in machine.folder.iterdir()}
    finally:
        server.stop()


def test_the_members_of_etcd(machine, etcd):
    machine.site["inventory_hostname"] = "'etcd-1'"
    machine.path("/var/lib/etcd").symlink_to(etcd.member(0).data_dir)
    machine.run("modules/etcd_info", "modules/etcd_defragment", "modules/etcd_version_gate")
    lost = etcd.member(2)
    lost.stop()
    lost.wipe()
    machine.run("modules/etcd_member", part=slice(2))
    lost.flags["initial-cluster-state"] = "existing"
    lost.start(wait=False)
    machine.run("modules/etcd_member", part=slice(2, None))
    lost.wait_healthy()
    assert not lost.status().get("isLearner")


def test_snapshots_and_a_restore(machine, etcd):
    etcd.put("/registry/configmaps/default/settings", "kept")
    machine.site["7d8f1c5b6a2e3f40"] = f"{int(etcd.member(0).status()['header']['cluster_id']):x}"
    machine.run("modules/etcd_snapshot")
    snapshot = max(machine.path("/var/backups/etcd").glob("*.db"))
    for name in re.findall(r"etcd-\w+-\d+\.db", json.dumps(examples("modules/etcd_snapshot_info"))):
        machine.site[name] = snapshot.name
    machine.site["/etcd.db"] = f"/{snapshot.name}"
    etcd.stop()
    shutil.copytree(etcd.member(0).data_dir, machine.path("/var/lib/etcd"))
    machine.run("modules/etcd_snapshot_info", "modules/etcd_restore", "modules/etcd_restore_info")
    assert machine.path("/var/backups/etcd/before-restore.db").exists()


@pytest.mark.old_etcd
def test_a_migration(machine):
    with old_cluster(V3_4, V3_5, members=1) as old:
        old.put("/registry/pods/default/web", "{}")
        (member,) = old.servers.members
        service = old.services[member.name]
        machine.site |= {"http://127.0.0.1:2379": member.endpoint, "alpha": member.name}
        machine.site |= {"/var/lib/etcd": str(member.data_dir), "/opt/etcd/3.5.35": str(binaries(V3_5))}
        for unit, start in (("etcd2", "start-old"), ("etcd", "start-new")):
            machine.site[f"[systemctl, stop, {unit}]"] = json.dumps(service.command("stop"))
            machine.site[f"[systemctl, start, {unit}]"] = json.dumps(service.command(start))
        machine.site |= {f"[systemctl, {verb}, kube-apiserver]": "[/bin/true]" for verb in ("stop", "start")}
        machine.run("modules/etcd_migrate")
        assert "/registry/pods/default/web" in old.new_keys()


def test_a_survey(machine):
    awx, port = Awx({"playbooks/audit_workloads.yml"}), free_port()
    awx.create("projects", {"name": "Clusters", "organization": 1})
    awx.create("inventories", {"name": "Production", "organization": 1})
    machine.environment |= {"CONTROLLER_HOST": f"http://127.0.0.1:{port}", "CONTROLLER_OAUTH_TOKEN": TOKEN}
    # Not the log in which tests/run.py looks for deprecations: awx.awx has some.
    machine.environment["ANSIBLE_LOG_PATH"] = os.devnull
    server = serve(awx, port)
    try:
        machine.run("lookup/survey")
    finally:
        server.shutdown()
    (survey,) = awx.surveys.values()
    assert [question["variable"] for question in survey["spec"]] == [
        "workload_audit_fail_on",
        "workload_audit_namespaces",
    ]
