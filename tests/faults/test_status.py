# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The status tells the truth about real faults, and the timer renews a certificate. All runs use the built tarball.

The tests share one cluster, and the last ones leave it without a quorum.
"""

from __future__ import annotations

import json
import os
import subprocess
import sys
import sysconfig
import time
from base64 import b64encode
from concurrent.futures import ThreadPoolExecutor
from datetime import UTC, datetime, timedelta
from pathlib import Path

import pytest
from all_options import PLAYBOOKS
from certificates_past import Past
from faults_lab import CHECKOUT, FOLDER, Lab, fetch_kubernetes, program, take_over, wait_for
from plainkube_lab import podman
from plainkube_lab.access import installing, lab_cache, lab_folder
from playbook_files import reading_playbooks
from user_project import Project

INVENTORY = "faults-status"
OLD, NEW = "1.37.1", "1.37.3"
STATE = lab_folder(INVENTORY) / "state"
CERTIFICATE = "/etc/kubernetes/pki/front-proxy-client.crt"
UNIT = f"plainkube-run-{INVENTORY}"
PINGS = "- {hosts: all, gather_facts: false, tasks: [ping: {}, ping: {}, ping: {}]}"
SILENCING = """
- import_playbook: collections/ansible_collections/plainkube/cluster/playbooks/included/validate_inventory.yml
- hosts: beta
  gather_facts: false
  tasks:
    - import_role: {name: plainkube.cluster.cluster, tasks_from: _silence, public: true}
      vars: {__cluster_silence: maintenance}
    - command: sleep 90
"""


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    given = os.environ.get("LAB_INVENTORY")
    lab = Lab(FOLDER / "inventories" / INVENTORY)
    for version in (OLD, NEW):
        fetch_kubernetes(version)
    take_over(lab, kept=bool(given))
    project = Project(tmp_path_factory.mktemp("project"), lab)
    project.install(tmp_path_factory.mktemp("clone") / "clone")
    if not STATE.exists():
        run = project.play("site", "-e", f"plainkube_kubernetes_version={OLD}")
        assert run.code == 0
        assert "[backup_server, alerts, admin_networks, scheduler]" in run.output.partition("NEEDS ATTENTION")[2]
    project.wait_until_well()
    yield project
    if not given:
        lab.lab("destroy")


def test_a_healthy_cluster_is_read_in_the_time_of_six_pings(cluster):
    (cluster.folder / "pings.yml").write_text(PINGS)
    locks = cluster.lab.each([*cluster.lab.nodes], "cat /run/plainkube-run.json", fatal=False)
    rounds = [(cluster.play("pings.yml").seconds, cluster.status()) for _round in range(3)]
    state = rounds[-1][1]
    assert (state["well"], state["etcd"]["healthy"], state["nodes"]["ready"]) == (True, 3, ["alpha", "beta", "gamma"])
    assert len(state["addresses"]) == 6
    for address in state["addresses"]:
        assert f" {address['address']}/" in cluster.lab.ssh(*address["holders"], "ip address")
    assert state["certificates"]["complete"] and state["unfinished"]["complete"]
    assert cluster.lab.each([*cluster.lab.nodes], "cat /run/plainkube-run.json", fatal=False) == locks
    assert min(state["seconds"] for _pings, state in rounds) <= 2 * min(pings for pings, _state in rounds)


def test_a_failed_backup(cluster):
    key, backup = "/etc/plainkube/etcd-backup/client.key", "/usr/local/lib/plainkube/etcd-backup backup"
    cluster.lab.ssh("beta", f"mv {key} {key}.away; {backup}; mv {key}.away {key}")
    try:
        state = cluster.status()
    finally:
        cluster.lab.ssh("beta", backup)
    assert ([*state["about"]], state["backups"]["etcd"]["failing"]) == (["backups"], ["beta"])
    assert "backup_etcd" in state["about"]["backups"]["next"]


def shorten(lab, days):
    """Leave a certificate of beta only some days, and return it."""
    pem = Past(STATE, timedelta(days=days)).text(lab.ssh("beta", f"cat {CERTIFICATE}"))
    lab.send("beta", pem.encode(), CERTIFICATE)
    return pem


def test_expiring_certificates_of_a_host_and_of_an_ingress(cluster):
    lab = cluster.lab
    lab.ssh("beta", f"cp -p {CERTIFICATE} /run/kept.crt")
    secret = {"apiVersion": "v1", "kind": "Secret", "data": {"tls.crt": b64encode(shorten(lab, 2).encode()).decode()}}
    backend = {"service": {"name": "shop", "port": {"number": 80}}}
    rule = {"host": "shop.test", "http": {"paths": [{"path": "/", "pathType": "Prefix", "backend": backend}]}}
    spec = {"tls": [{"hosts": ["shop.test"], "secretName": "shop"}], "rules": [rule]}
    things = (secret, {"apiVersion": "networking.k8s.io/v1", "kind": "Ingress", "spec": spec})
    text = "\n".join(json.dumps({**thing, "metadata": {"name": "shop"}}) for thing in things)
    kubectl = "kubectl --kubeconfig /etc/kubernetes/admin.conf {} -f -"
    shorten(lab, 5)
    try:
        lab.ssh("alpha", kubectl.format("apply"), text)
        state = cluster.status()
    finally:
        lab.ssh("beta", f"cp -p /run/kept.crt {CERTIFICATE}")
        lab.ssh("alpha", kubectl.format("delete"), text, fatal=False)
    own, served = state["problems"]
    assert (own["hosts"], CERTIFICATE in own["problem"], "Secret default/shop" in served["problem"]) == (["beta"], 1, 1)
    assert state["certificates"]["next_expiry"]["days_left"] == 1


def make_controller(cluster, host):
    """Give a host Python, Ansible and the project, but no state directory. Return how its user admin runs plays."""
    lab, python = cluster.lab, Path(sys.base_prefix).resolve()
    packages = Path(sysconfig.get_path("purelib"))
    keys = [lab_cache() / "id_ed25519", lab_folder(INVENTORY) / "known_hosts"]
    (cluster.folder / "vault-password").write_text("of the test")
    secret = (STATE / "passphrase").read_text().strip()
    encrypt = [program("ansible-vault"), "encrypt_string", "--vault-password-file=vault-password", "--stdin-name"]
    vault = subprocess.run(
        [*encrypt, "plainkube_state_passphrase"],
        input=secret,
        cwd=cluster.folder,
        text=True,
        capture_output=True,
        check=True,
    ).stdout
    (cluster.folder / "inventory/group_vars/all/vault.yml").write_text(vault)
    cluster.environment["ANSIBLE_VAULT_PASSWORD_FILE"] = "vault-password"
    for source, names, target in (
        (python, ["."], "/opt/python"),
        (packages, ["."], f"/opt/python/{packages.relative_to(sys.prefix)}"),
        (cluster.folder, ["."], "/home/admin/my project"),
        (lab_cache(), [key.relative_to(lab_cache()) for key in keys], "/home/admin/.cache/plainkube/lab"),
    ):
        lab.ssh(host, f"mkdir -p '{target}'")
        pack = ["tar", "-C", source, "--exclude=plainkube_warnings*", "--exclude=*mypy*", "-c", *names]
        with subprocess.Popen(pack, stdout=subprocess.PIPE) as packing:
            unpack = ["podman", "exec", "-i", lab.nodes[host].container, "tar", "-C", target, "-x"]
            subprocess.run(unpack, stdin=packing.stdout, check=True)
    script = "#!/opt/python/bin/python3\nfrom ansible.cli.playbook import main\nmain()\n"
    lab.send(host, script.encode(), "/opt/python/bin/ansible-playbook")
    lab.ssh(host, "ln -sfn /srv/plainkube-mirror /home/admin/.cache/plainkube/mirror; chown -R admin /home/admin")
    lab.ssh(host, "chmod +x /opt/python/bin/ansible-playbook; chmod -R a+rX /opt/python")

    def play(playbook, words=""):
        command = f"/opt/python/bin/ansible-playbook -i inventory plainkube.cluster.{playbook} {words}"
        shell = f"cd ~/my*; LC_ALL=C.UTF-8 ANSIBLE_COLLECTIONS_PATH=collections {command}"
        said = lab.ssh(
            host, "su admin", f"{shell} --vault-password-file vault-password 2>&1 </dev/null; echo code $?", timeout=600
        )
        print(said, flush=True)
        return " ".join(said.split())

    return play


def test_the_timer_renews_a_certificate(cluster):
    """This machine need not run systemd, so alpha is the controller. It runs schedule_regular_run.yml."""
    lab, play = cluster.lab, make_controller(cluster, "alpha")
    assert "would change" in play("schedule_regular_run", "--check")
    try:
        assert play("schedule_regular_run").endswith("code 0")
        assert "Nothing changed" in play("schedule_regular_run")
        short, soon = shorten(lab, 5), f"{datetime.now(UTC) + timedelta(seconds=10):%Y-%m-%d %H:%M:%S} UTC"
        # Instead of waiting for Tuesday.
        lab.ssh("alpha", f"sed -i 's/^OnCalendar=.*/OnCalendar={soon}/' /etc/systemd/system/{UNIT}.timer")
        lab.ssh("alpha", f"systemctl daemon-reload; systemctl restart {UNIT}.timer")
        wait_for("a new certificate", lambda: lab.ssh("beta", f"cat {CERTIFICATE}") != short, 240)
        wait_for("the end", lambda: lab.ssh("alpha", f"systemctl is-active {UNIT}", fatal=False) == "inactive\n", 180)
    finally:
        journal = lab.ssh("alpha", "journalctl --output=cat -u 'plainkube-run-*'")
        print(journal)
    state = cluster.status()
    assert (state["well"], state["regular_run"]["state"]) == (True, "succeeded")
    assert "scheduler" not in state["production_lacks"]
    assert "[backup_server, alerts, admin_networks]" in journal

    # Without it, only root sees the state of a unit.
    lab.ssh("alpha", f"{installing('dbus')} && systemctl start dbus")
    lab.send("alpha", b"plainkube_api_port: many\n", "/home/admin/my project/inventory/group_vars/all/wrong.yml")
    lab.ssh("alpha", f"! systemctl start {UNIT}; rm /home/admin/my*/inventory/group_vars/all/wrong.yml")
    assert "the last regular run has failed" in play("status")
    assert cluster.status()["regular_run"]["state"] == "running"
    query = (
        "promtool query instant http://127.0.0.1:9090 '(plainkube_regular_run_due_timestamp_seconds - time()) < 11000'"
    )
    wait_for("the alert's deadline in Prometheus", lambda: 'cluster="faults-status"' in lab.ssh("gamma", query), 90)

    assert play("schedule_regular_run", "-e regular_run_timer=false").endswith("code 0")
    assert UNIT not in lab.ssh("alpha", "systemctl list-timers; ls /etc/systemd/system")
    assert "scheduler" in cluster.status()["production_lacks"]
    assert (
        "Nothing would change"
        in cluster.play("schedule_regular_run", *PLAYBOOKS["schedule_regular_run"].arguments.split()).output
    )


def test_a_silence_is_short_and_only_renewed_while_its_run_lives(cluster):
    def end():
        found = json.loads(cluster.lab.ssh("gamma", "amtool --alertmanager.url=http://127.0.0.1:9093 silence -o json"))
        return max((datetime.fromisoformat(one["endsAt"]).timestamp() for one in found or ()), default=0)

    (cluster.folder / "silencing.yml").write_text(SILENCING)
    with cluster.killed_afterwards("silencing.yml"):
        wait_for("a silence", end, 60)
        first = end()
        wait_for("its renewal", lambda: end() > first, 60)
    last = end()
    assert last <= time.time() + 240
    time.sleep(25)
    assert end() == last


def read_with_every_playbook(cluster):
    """Run all playbooks that only read, and return their runs."""

    def play(name):
        folder = cluster.folder / f"of-{name}"
        folder.mkdir(exist_ok=True)
        words = PLAYBOOKS[name].arguments if name in PLAYBOOKS else ""
        return name, cluster.play(
            name, *words.format(tmp=folder, state=STATE).replace("demo/demo", "default/kubernetes").split()
        )

    with ThreadPoolExecutor(5) as pool:
        runs = dict(pool.map(play, [path.stem for path in reading_playbooks(CHECKOUT)]))
    assert [name for name, run in runs.items() if run.seconds > 120 or "Traceback" in run.output] == []
    return runs


def test_a_frozen_host(cluster):
    """It is the first one, and Ansible has a connection to it."""
    healthy = cluster.status()["seconds"]
    podman.podman("pause", cluster.lab.nodes["alpha"].container)
    try:
        at_once, state = cluster.status(), cluster.status()
        runs = read_with_every_playbook(cluster)
    finally:
        podman.podman("unpause", cluster.lab.nodes["alpha"].container)
    assert (state["hosts"]["unknown"], state["etcd"]["healthy"]) == (["alpha"], 2)
    assert (state["etcd"]["leader"] in ("beta", "gamma"), state["nodes"]["ready"]) == (True, ["beta", "gamma"])
    assert max(at_once["seconds"], state["seconds"]) <= healthy + 10
    naming = ("explain_host", "explain_service", "list_certificates", "status", "verify_cluster")
    assert sorted(name for name, run in runs.items() if run.code) == [*naming]
    assert all("alpha" in runs[name].output and "gamma" in runs[name].output for name in naming)
    assert "sends alerts to their receivers" in runs["explain_host"].output


def test_an_interrupted_upgrade(cluster):
    cluster.wait_until_well()
    with cluster.killed_afterwards("upgrade_cluster", "-e", f"plainkube_kubernetes_version={NEW}") as upgrade:

        def has_begun():
            assert upgrade.poll() is None
            return NEW in str(cluster.lab.each(cluster.lab.members("etcd"), "readlink /usr/local/bin/kube-apiserver"))

        wait_for("the first new API server", has_begun, 600)
    state = cluster.status()
    assert [*state["versions"]["kubernetes"]] in ([OLD, NEW], [NEW, OLD])
    assert any(f"upgrade_cluster -e plainkube_kubernetes_version={NEW}" in one["next"] for one in state["problems"])


def test_two_hosts_off(cluster):
    for host in ("alpha", "beta"):
        cluster.lab.cut_power(host)
    state = cluster.status()
    runs = read_with_every_playbook(cluster)
    assert (state["hosts"]["unknown"], state["etcd"]["has_quorum"], state["nodes"]) == (["alpha", "beta"], False, None)
    assert "etcd_restore_from_member=gamma" in state["about"]["hosts"]["next"]
    assert "no quorum" in runs["verify_cluster"].output
    assert "plainkube:collector" in runs["list_certificates"].output
    assert [runs[name].code for name in ("collect_evidence", "describe_cluster", "explain_node")] == [0, 0, 0]
