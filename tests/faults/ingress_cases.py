# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The cases that both ingress controllers must pass. Clients use the shared address, and never retry."""

from __future__ import annotations

import hashlib
import select
from contextlib import ExitStack, closing, suppress
from http.client import HTTPConnection, HTTPException

import limits
from faults_lab import wait_for
from ingress_changes import NAME, change_everything, load
from ingress_cluster import NAMESPACE
from ingress_examples import ingress
from life import PAGES, pages_served
from procedures import NEW_LIBRARY, SOURCES, said

[ADDRESS] = PAGES["faults-ingress"]
HOLDER, NEXT = "alpha", "beta"


def ask(path, name=NAME, body=None, address=ADDRESS):
    """Return the status, the headers and the body of an answer."""
    with closing(HTTPConnection(address, timeout=10)) as connection:
        connection.request("POST" if body else "GET", path, body, {"Host": name})
        answer = connection.getresponse()
        return answer.status, answer.headers, answer.read().decode()


def posts(address):
    with suppress(OSError, HTTPException):
        return ask("/echo", body="posted", address=address)[2] == "posted"
    return False


def holds(lab, host):
    return f"{ADDRESS}/" in lab.ssh(host, "ip -o address")


def example(name, **options):
    given = {"namespace": NAMESPACE, "host": f"{name}.example.org", "service": "app", **options}
    return {"apiVersion": "networking.k8s.io/v1", "kind": "Ingress", **ingress(name, **given)}


def headless(name="headless"):
    spec = {"clusterIP": "None", "selector": {"app": "backend"}, "ports": [{"port": 80, "targetPort": 8080}]}
    return {"apiVersion": "v1", "kind": "Service", "metadata": {"name": name, "namespace": NAMESPACE}, "spec": spec}


class Cases:
    CONTROLLER = ""

    def test_a_second_run_changes_nothing_and_the_verification_passes(self, lab):
        assert lab.converge(extra={"plainkube_ingress": self.CONTROLLER}).changed == set()
        lab.converge(extra={"plainkube_ingress": self.CONTROLLER}, playbook="playbooks/verify_cluster.yml")

    def test_requests_and_streams_survive_new_routes_certificates_and_pods(self, lab, app, authority):
        wait_for("the usual holder", lambda: holds(lab, HOLDER), 60)
        targets = [f"http://{ADDRESS}", f"https://{ADDRESS}"]
        with load(targets, authority.file, "--gets=4", "--posts=4", "--slow-seconds=60") as clients:
            change_everything(app, clients, authority)
            figures = clients.stop()
        print({kind: counts["done"] for kind, counts in figures["kinds"].items()})
        assert (figures["failed"], figures["samples"]) == (0, [])
        assert [kind for kind, counts in figures["kinds"].items() if not counts["done"]] == []

    def test_a_large_upload_arrives(self, app):
        body = b"u" * 300_000_000
        assert ask("/upload", body=body)[2] == hashlib.sha256(body).hexdigest()

    def test_idle_clients_leave_room_for_others_and_never_reach_a_former_pod(self, app):
        def post(connection):
            connection.request("POST", "/echo", "idle", {"Host": NAME})
            assert connection.getresponse().read() == b"idle"

        with ExitStack() as stack:
            idle = [stack.enter_context(closing(HTTPConnection(ADDRESS, timeout=10))) for _ in range(800)]
            for connection in idle:
                post(connection)
            assert posts(ADDRESS)
            app.roll()
            for connection in idle:
                # As every pool does, it notices a connection that the server has closed.
                if select.select([connection.sock], [], [], 0)[0]:
                    connection.close()
                post(connection)

    def test_bad_ingresses_stop_no_other_one_and_a_rollout_loses_nothing(self, lab, app):
        faults = {
            "no-address": {"annotations": {"nginx.org/use-cluster-ip": "true"}},
            "no-variable": {"annotations": {"nginx.org/rewrite-target": "/$nothing"}},
            "no-service": {"service": "missing"},
            "no-secret": {"tls": [{"hosts": ["no-secret.example.org"], "secretName": "missing"}]},
            "long-name": {"host": ".".join(["a" * 62] * 4)},
            "twice": {},
        }
        usual = {"ingress_class": self.CONTROLLER, "service": "headless"}
        bad = [headless(), *(example(name, **usual | options) for name, options in faults.items())]
        bad[-1]["spec"]["rules"][0]["http"]["paths"] *= 2
        with pages_served(lab, "rollout", moves=2, works=posts):
            for thing in bad:
                app.api.apply(thing, "tests")
            app.add_route("later.example.org")
            wait_for("a later Ingress", lambda: app.statuses("later.example.org") == {200}, 30)
            app.roll_ingress()
        assert app.statuses(NAME) == app.statuses("later.example.org") == {200}
        app.remove_route("later.example.org")
        for thing in bad:
            app.api.delete(thing)

    def test_the_address_leaves_a_frozen_proxy(self, lab, app):
        wait_for("the usual holder", lambda: holds(lab, HOLDER), 60)
        lab.ssh(HOLDER, f"kill -STOP $(pidof {self.CONTROLLER})")
        try:
            took = wait_for("the move", lambda: holds(lab, NEXT), 30, pause=0.1)
            print(f"{self.CONTROLLER}: the address has moved after {took:.1f} s")
            assert (took <= limits.FROZEN_INGRESS, posts(ADDRESS)) == (True, True)
        finally:
            lab.ssh(HOLDER, f"kill -CONT $(pidof {self.CONTROLLER})")
        wait_for("its return", lambda: holds(lab, HOLDER), 60)

    def test_maintenance_of_the_holder_loses_nothing(self, lab, app):
        lab.each([*lab.nodes], SOURCES.format(""))
        lab.ssh(HOLDER, NEW_LIBRARY)
        extra = {"plainkube_ingress": self.CONTROLLER, "maintain_reboot": "never"}
        with pages_served(lab, "maintenance", moves=2, works=posts):
            run = lab.converge(extra=extra, playbook="playbooks/maintain_hosts.yml")
        assert f"{HOLDER}: drain" in said(run)
