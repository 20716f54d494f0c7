# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""One set of objects replaces another that needs the same host ports, as ingress controllers do."""

from __future__ import annotations

import json
import subprocess
import threading
from collections.abc import Iterator
from functools import partial
from http.client import HTTPConnection
from typing import Any

import pytest
from kubernetes import client
from lab_cluster import CHECKOUT, description, inventory, members
from web_requests import ask

PORT = 8765
IMAGE = "registry.k8s.io/e2e-test-images/agnhost:2.66.1"


class Clients:
    """Polls every node in the background several times a second, and records which pods respond."""

    def __init__(self) -> None:
        self.rounds: list[dict[str, str]] = []
        self._ended = threading.Event()
        self._thread = threading.Thread(target=self._ask)

    def __enter__(self) -> Clients:
        self._thread.start()
        return self

    def __exit__(self, *_error: object) -> None:
        self._ended.set()
        self._thread.join()

    def _ask(self) -> None:
        while not self._ended.wait(0.2):
            self.rounds.append(answers())


def answers() -> dict[str, str]:
    """Return which set's pod answers on each node, empty if none does."""
    found = {}
    for name in members("nodes"):
        status, text = ask(partial(HTTPConnection, description()[name]["address"], PORT, timeout=1), "/hostname")
        found[name] = text.split("-")[0] if status == 200 else ""
    return found


@pytest.fixture
def trusted(api: client.ApiClient, namespace: str) -> Iterator[str]:
    """Yield a namespace whose pods may use host ports."""
    labels = {"pod-security.kubernetes.io/enforce": "privileged"}
    client.CoreV1Api(api).patch_namespace(namespace, {"metadata": {"labels": labels}})
    yield namespace
    # IngressClasses are cluster-scoped, so they are not deleted with the namespace.
    for name in ("old", "new", "bad"):
        client.NetworkingV1Api(api).delete_collection_ingress_class(label_selector=f"plainkube.io/part-of={name}")


def site(namespace: str, name: str, replaces: str = "", command: str = "netexec") -> subprocess.CompletedProcess[str]:
    """Run a playbook that applies a set of objects: a DaemonSet on all nodes, and an IngressClass."""
    labels = {"app": name}
    container = {
        "name": "web",
        "image": IMAGE,
        "imagePullPolicy": "IfNotPresent",
        "args": [command, f"--http-port={PORT}"],
        "ports": [{"containerPort": PORT, "hostPort": PORT}],
        "readinessProbe": {"httpGet": {"path": "/hostname", "port": PORT}, "periodSeconds": 1},
    }
    pod = {"terminationGracePeriodSeconds": 2, "tolerations": [{"operator": "Exists"}], "containers": [container]}
    where = {"name": name, "namespace": namespace}
    template = {"metadata": {"labels": labels}, "spec": pod}
    definitions: list[dict[str, Any]] = [
        {
            "apiVersion": "apps/v1",
            "kind": "DaemonSet",
            "metadata": where,
            "spec": {"selector": {"matchLabels": labels}, "template": template},
        },
        {
            "apiVersion": "networking.k8s.io/v1",
            "kind": "IngressClass",
            "metadata": {"name": name},
            "spec": {"controller": f"example.org/{name}"},
        },
        {"apiVersion": "v1", "kind": "ServiceAccount", "metadata": where},
    ]
    task = {"name": name, "definitions": definitions, "replaces": replaces, "deadline": 120}
    kubeconfig = next(iter(description().values()))["kubeconfig"]
    play = {
        "hosts": "localhost",
        "gather_facts": False,
        "tasks": [{"plainkube.cluster._objects": {**task, "kubeconfig": kubeconfig}}],
    }
    playbook = CHECKOUT / ".cache" / f"{namespace}.yml"
    playbook.write_text(json.dumps([play]))
    try:
        return subprocess.run(
            ["ansible-playbook", "-i", str(inventory()), str(playbook)],
            cwd=CHECKOUT,
            capture_output=True,
            text=True,
            check=False,
        )
    finally:
        playbook.unlink()


@pytest.mark.skipif(len(members("nodes")) < 3, reason="node by node means little with fewer than three nodes")
@pytest.mark.long
def test_host_ports_change_over_node_by_node_and_back_if_a_pod_does_not_start(
    api: client.ApiClient, trusted: str
) -> None:
    networking = client.NetworkingV1Api(api)
    first = site(trusted, "old")
    assert (first.returncode, set(answers().values())) == (0, {"old"}), first.stdout
    backend = {"service": {"name": "web", "port": {"number": 80}}}
    ingress = {"metadata": {"name": "shop"}, "spec": {"ingressClassName": "old", "defaultBackend": backend}}
    networking.create_namespaced_ingress(trusted, ingress)

    refused = site(trusted, "new", replaces="old")
    assert (refused.returncode, set(answers().values())) == (2, {"old"})
    assert f"would no longer be served, because the IngressClass old would be removed: {trusted}/shop" in refused.stdout
    # With both the class field and the annotation, both controllers serve the Ingress.
    second_class = {"metadata": {"annotations": {"kubernetes.io/ingress.class": "new"}}}
    networking.patch_namespaced_ingress("shop", trusted, second_class)

    with Clients() as clients:
        changed = site(trusted, "new", replaces="old")
    assert (changed.returncode, set(answers().values())) == (0, {"new"}), changed.stdout
    assert all([*found.values()].count("") <= 1 for found in clients.rounds), clients.rounds
    assert any({"old", "new"} <= set(found.values()) for found in clients.rounds)

    with Clients() as clients:
        failed = site(trusted, "bad", replaces="new", command="no-such-command")
    assert (failed.returncode, set(answers().values())) == (2, {"new"}), failed.stdout
    # Ansible wraps the message.
    message = " ".join(failed.stdout.split())
    assert f"DaemonSet {trusted}/new runs on all nodes again" in message
    assert 'unknown command "no-such-command"' in message.replace("\\", "")
    assert all([*found.values()].count("") <= 1 for found in clients.rounds), clients.rounds
    # Nothing is left of the new set.
    assert {item.metadata.name for item in networking.list_ingress_class().items} >= {"new"}
    assert "bad" not in {item.metadata.name for item in networking.list_ingress_class().items}
    pods = client.CoreV1Api(api).list_namespaced_pod(trusted).items
    assert {pod.metadata.labels["app"] for pod in pods} == {"new"}
    assert all(pod.metadata.owner_references for pod in pods)
