# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""With every option on, each guard does what its page says. The tests run in order."""

import json
import re
import secrets
import subprocess
import tarfile
from contextlib import suppress
from functools import partial
from http.client import HTTPConnection

import pytest
import watched
import yaml
from alert_metrics import missing_metrics
from ansible.parsing.vault import VaultLib, VaultSecret
from faults_lab import CHECKOUT, api_at, wait_for
from plainkube_lab.access import ssh_command
from procedures import OFFER, SOURCES, pod_spec, said

pytestmark = pytest.mark.long

KUBECTL = "kubectl --kubeconfig=/etc/kubernetes/admin.conf"
STOPPED = {"front": "plainkube-firewall.service", "beta": "plainkube-log-shipping.service"}
# As release 1.0.0 has left a host, two years after two colleagues were added, and with the site's own changes.
DRIFT = r"""set -e
sed -i 's/ no_pass_expiry//' /etc/pam.d/common-account
for name in colleague contractor; do
  id $name || useradd --create-home $name
  chage --lastday $(date -d '2 years ago' +%F) $name
done
printf 'AllowGroups contractor\nPort 22\nPort 2222\nMatch Address 192.0.2.7\nMaxAuthTries 99\n' \
  >/etc/ssh/sshd_config.d/50-site.conf
sysctl -w net.ipv4.conf.eth0.send_redirects=1
apt-get install --yes --no-install-recommends cron
echo colleague >/etc/cron.allow; chown root:root /etc/cron.allow
"""


def applied(lab, *things, user=""):
    listed = json.dumps({"apiVersion": "v1", "kind": "List", "items": things})
    return lab.ssh("alpha", f"{KUBECTL} --as={user} apply -f - 2>&1", listed, fatal=False)


def answer(host, path):
    connection = HTTPConnection("10.89.80.100", 80, timeout=10)
    with suppress(OSError):
        connection.request("GET", path, headers={"Host": host, "Connection": "close"})
        return connection.getresponse().read().decode()
    return ""


def logged_in(lab, user, command="true"):
    program, *words = ssh_command(lab.nodes["front"], command)
    return not subprocess.run([program, "-l", user, "-o", "ControlPath=none", *words], check=False).returncode


@pytest.fixture(scope="module")
def settings(tmp_path_factory):
    """Return the options of a run with a receiver whose token is a vault value."""
    folder, url = tmp_path_factory.mktemp("vault"), f"http://127.0.0.1:{watched.PORTS['receiver']}/"
    token = json.dumps(VaultLib().encrypt("the-token", VaultSecret(b"for this lab")).decode())
    (folder / "password").write_text("for this lab")
    (folder / "settings.yml").write_text(f"""
        kube_monitoring_heartbeat_url: {url}
        kube_monitoring_receivers:
          - name: on-call
            webhook_configs: [{{url: "{url}", http_config: {{authorization: {{credentials: !vault {token}}}}}}}]
        host_hardening_ssh_groups: [admin, colleague, root]
        edge_log_requests: "true"
        local_storage_reclaim_policy: Retain
    """)
    return "--vault-password-file", f"{folder}/password", "-e", f"@{folder}/settings.yml"


def test_controls_that_do_not_hold_fail_the_verification_and_are_repaired(lab, settings):
    lab.ssh("front", DRIFT, timeout=300)
    assert not logged_in(lab, "colleague")
    run = lab.site(extra={"verify_workload": False}, playbook="playbooks/verify_cluster.yml")
    assert run.code != 0
    for words in ("eth0/send_redirects is 1", "common-account", "cron.allow", "account colleague stops working"):
        assert words in said(run)

    watched.serve(lab, "receiver")
    assert "50-site.conf has MaxAuthTries 99 under Match" in said(lab.converge(*settings))
    assert logged_in(lab, "colleague", "echo | crontab -")
    assert not logged_in(lab, "contractor")
    assert lab.ssh("front", "sysctl -n net.ipv4.conf.eth0.send_redirects") == "0\n"
    assert "dport 2222" in lab.ssh("front", "nft list chain inet plainkube_firewall allowed")


@pytest.fixture(scope="module")
def stopped(lab):
    """Stop two units. Other tests use the minutes until their alerts fire."""
    for host, unit in STOPPED.items():
        lab.ssh(host, f"systemctl stop {unit}")


@pytest.mark.usefixtures("stopped")
def test_the_tenant_of_the_manual_serves_a_page_and_stays_off_the_control_plane(lab):
    first, second = map(
        yaml.safe_load, re.findall(r"(?s)```yaml\n(.*?)```", (CHECKOUT / "docs/tenants.md").read_text())[:2]
    )
    applied(
        lab,
        {"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": "shop-web"}},
        {"apiVersion": "scheduling.k8s.io/v1", "kind": "PriorityClass", "metadata": {"name": "urgent"}, "value": 9},
    )
    lab.converge(
        extra={"quota_document": {**second, "profiles": first["profiles"]}}, playbook="playbooks/apply_quotas.yml"
    )
    web = {"apiVersion": "v1", "metadata": {"namespace": "shop-web", "name": "web", "labels": {"app": "web"}}}
    pod = {**web, "kind": "Pod", "spec": pod_spec(api_at(lab, "alpha"))}
    deploy = partial(applied, lab, user="oidc:alice@example.org")
    critical = {**pod["spec"], "priorityClassName": "system-node-critical", "tolerations": [{"operator": "Exists"}]}
    assert "A tenant's pod cannot" in deploy({**pod, "spec": critical})
    path = {"path": "/", "pathType": "Prefix", "backend": {"service": {"name": "web", "port": {"number": 8080}}}}
    rules = [{"host": "shop.example.org", "http": {"paths": [path]}}]
    service = {**web, "kind": "Service", "spec": {"selector": {"app": "web"}, "ports": [{"port": 8080}]}}
    print(
        deploy(pod, service, {**web, "apiVersion": "networking.k8s.io/v1", "kind": "Ingress", "spec": {"rules": rules}})
    )
    wait_for("the tenant's page", lambda: answer("shop.example.org", "/hostname") == "web", 120)


def leaking(image, planted):
    """Return a Job that prints its Secret and fails, and a pod that prints what only its init container was given."""
    volumes = [{"name": "secret", "secret": {"secretName": "db"}}, {"name": "shared", "emptyDir": {}}]

    def container(name, script, *mounted):
        mounts = [{"name": volume, "mountPath": f"/{volume}"} for volume in mounted]
        return {"name": name, "image": image, "command": ["sh", "-c", script], "volumeMounts": mounts}

    job = {"restartPolicy": "Never", "containers": [container("job", "cat /secret/job; exit 1", "secret")]}
    pod = {
        "initContainers": [container("init", "cat /secret/init; cp /secret/init /shared", "secret", "shared")],
        "containers": [container("app", "echo login with $(cat /shared/init); exit 1", "shared")],
    }
    named = {"apiVersion": "v1", "metadata": {"name": "db"}}
    once = {"backoffLimit": 0, "template": {"spec": {**job, "volumes": volumes}}}
    yield {**named, "kind": "Secret", "stringData": planted}
    yield {**named, "kind": "Job", "apiVersion": "batch/v1", "spec": once}
    yield {**named, "kind": "Pod", "spec": {**pod, "volumes": volumes}}


def evidence(lab, folder, with_applications):
    words = f"evidence_folder={folder}" + " evidence_application_logs=true" * with_applications
    said(lab.converge("-e", words, playbook="playbooks/collect_evidence.yml"))
    with tarfile.open(*folder.iterdir()) as archive:
        return {one.name.partition("/")[2]: archive.extractfile(one).read().decode() for one in archive}


def test_planted_secrets_are_in_no_archive_that_promises_to_be_without_them(lab, tmp_path, monkeypatch):
    # Booleans must work without it.
    monkeypatch.setenv("ANSIBLE_CALLBACKS_ENABLED", "plainkube.cluster.summary")
    planted, link = {name: f"plum-{secrets.token_hex(4)}" for name in ("job", "init")}, secrets.token_hex(5)
    images = api_at(lab, "alpha").read_node("beta").status.images
    applied(lab, *leaking(next(name for one in images for name in one.names if "busybox" in name), planted))
    try:
        assert answer("shop.example.org", f"/reset/{link}?code={link}")
        lab.ssh("alpha", f"{KUBECTL} wait --for=condition=Failed --timeout=100s job/db")
        whole, without = (evidence(lab, tmp_path / str(asked), asked) for asked in (True, False))
    finally:
        lab.ssh("alpha", f"{KUBECTL} delete job,pod,secret db")
    assert [name for name, text in whole.items() if any(value in text for value in planted.values())] == []
    assert [name for name, text in without.items() if any(value in text for value in (*planted.values(), link))] == []
    assert {name.split("/")[1] for name, text in whole.items() if link in text} == {"beta", "front"}
    assert "login with <removed>" in "".join(whole.values())
    assert "job.0.log: left out: the Secrets of its pod" in whole["collector.log"]
    assert "Left out: " in whole["summary.txt"]


@pytest.mark.usefixtures("stopped")
def test_stopped_units_reach_the_receiver_with_its_token_and_are_started_again(lab, settings):
    def arrived(name):
        alerts = [alert for alert in watched.received(lab) if alert["labels"]["alertname"] == name]
        return {(one["labels"].get("node"), one["labels"].get("unit"), one["authorization"]) for one in alerts}

    expected = {(*place, "Bearer the-token") for place in STOPPED.items()}
    wait_for("both alerts", lambda: arrived("UnitDown") >= expected, 480, 10)
    assert (arrived("UnitDown"), arrived("PlainkubeHeartbeat")) == (expected, {(None, None, None)})
    assert arrived("LogsLost") | arrived("UnitsUnwatched") == set()
    assert [name for name in missing_metrics(partial(watched.get, lab)) if name.startswith(("Log", "Unit"))] == []

    lab.ssh("alpha", "sed -i 's/jump allowed/accept/' /etc/plainkube/firewall.nft; systemctl reload plainkube-firewall")
    quickly = {"verify_workload": False, "verify_deadline": 0}
    assert "firewall.nft was edited" in said(
        lab.site(*settings, extra=quickly, playbook="playbooks/verify_cluster.yml")
    )
    assert lab.converge(*settings).changed_themselves == {"alpha", *STOPPED}
    lab.converge(*settings, extra=quickly, playbook="playbooks/verify_cluster.yml")


def test_maintenance_silences_its_host(lab, settings):
    lab.ssh("front", OFFER + SOURCES.format("deb [trusted=yes] file:/srv/drill ./"))
    lab.each(["alpha", "beta", "store", "watch"], SOURCES.format(""))
    said(lab.converge(*settings, "-e", "maintain_reboot=never", playbook="playbooks/maintain_hosts.yml"))
    [command] = re.findall(r"(?m)^amtool .*", (CHECKOUT / "docs/monitoring.md").read_text())
    for text in lab.each(["store", "watch"], f"{command}; {command.partition(' add ')[0]} query").values():
        assert sorted(re.findall(r'node="(.*?)"', text)) == ["front", "worker-1"]
