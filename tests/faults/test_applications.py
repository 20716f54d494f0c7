# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""From empty hosts to an application from a Helm chart, with a volume and an address."""

from __future__ import annotations

import json
import subprocess
import threading
from contextlib import contextmanager
from http.client import HTTPConnection

import pytest
from faults_lab import api_at, wait_for

pytestmark = pytest.mark.usefixtures("with_helm")
INVENTORY = "faults-applications"
NEEDED_IMAGES = ("local-path-provisioner", "busybox")
ADDRESS, SECOND = "10.89.94.101", "10.89.94.102"
PASSWORD = "correct-horse-battery-staple"


def ask(address, path="/hostname", connection=None):
    connection = connection or HTTPConnection(address, 80, timeout=10)
    connection.request("GET", path)
    answer = connection.getresponse()
    assert answer.status == 200
    return answer.read().decode()


def answers(address):
    try:
        return bool(ask(address))
    except OSError:
        return False


def shop(lab, **values):
    """Return the inventory's application with other values."""
    [given] = lab.groups["_meta"]["hostvars"]["alpha"]["plainkube_applications"]
    return {"plainkube_applications": [{**given, "values": {**given["values"], **values}}]}


def web_pods(core):
    return [pod.metadata.name for pod in core.list_namespaced_pod("shop", label_selector="app=shop").items]


def service(name, **spec):
    ports = [{"port": 80, "targetPort": 8080}]
    return {
        "metadata": {"name": name},
        "spec": {"type": "LoadBalancer", "selector": {"app": "shop"}, "ports": ports, **spec},
    }


@contextmanager
def client_that_never_retries():
    done, results = threading.Event(), []

    def work():
        while not done.wait(0.02):
            results.append(answers(ADDRESS))

    thread = threading.Thread(target=work)
    thread.start()
    try:
        yield
    finally:
        done.set()
        thread.join()
    print(f"{results.count(False)} of {len(results)} requests failed")
    assert len(results) > 100
    assert all(results)


def test_the_first_run_ends_with_an_application_that_answers(lab):
    assert ask(ADDRESS).startswith("shop-")
    assert lab.converge().changed_themselves == set()


def test_data_survives_the_deletion_of_its_pods(lab):
    core = api_at(lab, "alpha")
    upload = ["curl", "--silent", "--fail", "--noproxy", "*", "--form", f"file=@{__file__}", f"http://{ADDRESS}/upload"]
    stored = json.loads(subprocess.run(upload, check=True, capture_output=True).stdout)["output"]
    before = set(web_pods(core))
    core.delete_collection_namespaced_pod("shop", label_selector="app=shop")
    wait_for("new pods", lambda: before.isdisjoint(web_pods(core)) and answers(ADDRESS), 90)
    seen = "for pid in $(pgrep -f '^/agnhost netexec'); do head -c 11 /proc/$pid/root" + stored + "; done; true"
    assert "# Copyright" in "".join(lab.each(["alpha", "beta"], seen).values())


def test_a_dry_run_shows_a_change_without_the_secret_and_rendering_refuses_a_random_password(lab):
    run = lab.converge("--check", "--diff", extra=shop(lab, password="another-secret", edition="9"))
    assert "edition: '9'" in run.output
    assert "(secret, changed)" in run.output
    assert [word for word in (PASSWORD, "another-secret") if word in run.output] == []
    [chart] = shop(lab, password="")["plainkube_applications"]
    refused = lab.site(extra={"plainkube_applications": [{**chart, "helm_release": False}]})
    assert refused.code
    assert "renders Secret shop differently each time" in refused.output


@pytest.mark.parametrize("reach", ["nodes", "pods"])
def test_a_rollout_loses_no_request(lab, reach):
    core = api_at(lab, "alpha")
    before = set(web_pods(core))
    with client_that_never_retries():
        lab.converge(extra={**shop(lab, edition=reach), "load_balancer_reach": reach})
        wait_for("the end of the old pods", lambda: before.isdisjoint(web_pods(core)), 60)
    assert len(lab.ssh("front", "ip route show proto 76").splitlines()) == (2 if reach == "pods" else 0)


def test_other_services_cut_no_connection_and_take_no_address(lab):
    core, lasting = api_at(lab, "alpha"), HTTPConnection(ADDRESS, 80, timeout=10)
    process = lab.ssh("front", "pgrep -f load-balancer/listeners.cfg")
    pod = ask(ADDRESS, connection=lasting)
    lasting.auto_open = 0
    wishes = {"thief": ADDRESS, "edge": "10.89.94.100"}
    for name, address in wishes.items():
        core.create_namespaced_service("shop", service(name, loadBalancerIP=address))
    core.create_namespaced_service("shop", service("second"))
    wait_for("the second Service", lambda: answers(SECOND), 20)
    core.patch_namespaced_service("second", "shop", {"spec": {"loadBalancerSourceRanges": ["192.0.2.0/24"]}})
    wait_for("the source range", lambda: not answers(SECOND), 20)
    for name in wishes:
        status = core.read_namespaced_service(name, "shop").status
        assert (status.load_balancer.ingress, status.conditions[0].reason) == (None, "Refused")
    for name in (*wishes, "second"):
        core.delete_namespaced_service(name, "shop")
    wait_for(
        "its end", lambda: "second" not in lab.ssh("front", "cat /var/lib/plainkube-load-balancer/listeners.json"), 20
    )
    assert ask(ADDRESS, connection=lasting) == pod
    assert lab.ssh("front", "pgrep -f load-balancer/listeners.cfg").split()[:2] == process.split()[:2]
    for address, port in ((ADDRESS, 22), ("10.89.94.21", 21000)):
        with pytest.raises(ConnectionRefusedError):
            HTTPConnection(address, port, timeout=5).connect()


def test_removing_the_chart_keeps_its_claim_and_removing_the_pool_leaves_nothing(lab):
    core = api_at(lab, "alpha")
    removed = {"plainkube_load_balancer_addresses": [], "load_balancer_reach": "nodes"}
    run = lab.converge(extra={**removed, "plainkube_applications": [{"name": "shop", "state": "absent"}]})
    assert "PersistentVolumeClaim shop/data is in no application, but stays" in run.output
    wait_for("the end of the pods", lambda: not core.list_namespaced_pod("shop").items, 60)
    assert core.list_namespaced_service("shop").items == []
    assert [secret.metadata.name for secret in core.list_namespaced_secret("shop").items] == ["shop"]
    assert core.read_namespaced_persistent_volume_claim("data", "shop").status.phase == "Bound"
    left = lab.ssh("front", "nft list tables; ip route show proto 76; ip address; ls /etc/plainkube")
    assert [word for word in ("load_balancer", "load-balancer", "10.244.", ADDRESS) if word in left] == []


def test_a_deleted_claim_s_directory_stays_until_its_days_are_over(lab):
    core = api_at(lab, "alpha")
    volume = core.read_namespaced_persistent_volume_claim("data", "shop").spec.volume_name
    removed = [{"name": "shop", "state": "absent", "delete_data": True}]
    lab.converge(extra={"plainkube_applications": removed, "plainkube_load_balancer_addresses": []})
    assert core.list_namespaced_secret("shop").items == []
    wait_for("the release", lambda: core.read_persistent_volume(volume).status.phase == "Released", 60)

    def is_there():
        return volume in "".join(lab.each(["alpha", "beta"], "ls /var/lib/plainkube-volumes; true").values())

    lab.ssh("alpha", "systemctl start plainkube-volume-expiry.service")
    assert core.read_persistent_volume(volume).spec.persistent_volume_reclaim_policy == "Retain"
    assert is_there()
    core.patch_persistent_volume_status(volume, {"status": {"lastPhaseTransitionTime": "2020-01-01T00:00:00Z"}})
    lab.ssh("alpha", "systemctl start plainkube-volume-expiry.service")
    wait_for("the end of its directory", lambda: not is_there(), 120)
