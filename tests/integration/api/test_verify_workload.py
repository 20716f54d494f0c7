# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The smoke test workload from an attacker's point of view: what it exposes, and how long it lives."""

from __future__ import annotations

import json
import socket
import subprocess
import time
import urllib.error
import urllib.request
from collections.abc import Callable, Iterator

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._artifacts.versions import component_versions
from ansible_collections.plainkube.cluster.plugins.module_utils._checks import workload
from ansible_collections.plainkube.cluster.plugins.module_utils._kubernetes.api import RESOURCES
from api_servers import ApiServer, artifacts, extract
from module_runs import Answer, run_module
from server_ports import free_port

PATIENCE = 120
NAMESPACE = "plainkube-verify"
KINDS = ("Service", "DaemonSet", "Ingress", "Job")


def until(condition: Callable[[], object], what: str) -> None:
    end = time.monotonic() + PATIENCE
    while not condition():
        assert time.monotonic() < end, what
        time.sleep(0.1)


def ask(port: int, path: str) -> str:
    try:
        with urllib.request.urlopen(f"http://127.0.0.1:{port}{path}", timeout=10) as answer:
            return str(answer.read().decode())
    except urllib.error.HTTPError as error:
        return str(error.read().decode())


@pytest.fixture(scope="module")
def port(api_server: ApiServer, tmp_path_factory: pytest.TempPathFactory) -> Iterator[int]:
    """The port of the workload's web server, run locally with the same arguments as in its pods."""
    version = component_versions(api_server.version)["agnhost"]
    folder = tmp_path_factory.mktemp("agnhost")
    program = extract(artifacts({"agnhost": version})["agnhost"], "agnhost", folder)
    chosen = free_port()
    (container,) = workload.pod_spec("image")["containers"]
    arguments = [argument.replace(str(workload.PORT), str(chosen)) for argument in container["args"]]
    with (folder / "log").open("wb") as log, subprocess.Popen([program, *arguments], stdout=log, stderr=log) as server:
        try:
            with socket.socket() as probe:
                until(lambda: probe.connect_ex(("127.0.0.1", chosen)) == 0, "agnhost does not listen")
            yield chosen
        finally:
            server.kill()


@pytest.mark.parametrize(
    "path",
    ["/hostname", "/shell?cmd=id", "/dial?host=127.0.0.1&port=1&request=hostname&protocol=http", "/exit", "/clientip"],
)
def test_whoever_reaches_the_workload_learns_its_name_and_no_more(port: int, path: str) -> None:
    assert ask(port, path) == socket.gethostname()


def start(server: ApiServer, **more: object) -> Answer:
    arguments = {"kubeconfig": str(server.kubeconfig), "image": "image", "deadline": PATIENCE}
    classes = [{"class": "public", "namespaces": [], "hosts": [{"name": "a"}]}]
    return run_module("_verify_workload", {**arguments, "ingress": classes, **more})


def left(server: ApiServer) -> list[str]:
    """Return the kinds of the workload's remaining objects."""
    return [kind for kind in KINDS if list(server.api().list(RESOURCES[kind].path(NAMESPACE)))]


@pytest.fixture(scope="module")
def controlled(api_server: ApiServer, tmp_path_factory: pytest.TempPathFactory) -> Iterator[ApiServer]:
    """The API server with the controllers that clean up expired objects."""
    program = artifacts({"kube-controller-manager": api_server.version})["kube-controller-manager"]
    program.chmod(program.stat().st_mode | 0o111)
    folder = tmp_path_factory.mktemp("controllers")
    names = ("job", "ttl-after-finished", "garbage-collector", "namespace")
    command = [
        program,
        f"--kubeconfig={api_server.kubeconfig}",
        f"--controllers={','.join(f'{name}-controller' for name in names)}",
        "--leader-elect=false",
        f"--secure-port={free_port()}",
        "--bind-address=127.0.0.1",
        f"--cert-dir={folder}",
    ]
    with (folder / "log").open("wb") as log, subprocess.Popen(command, stdout=log, stderr=log) as process:
        try:
            yield api_server
            run_module("_verify_workload", {"kubeconfig": str(api_server.kubeconfig), "state": "absent"})
            until(lambda: not api_server.api().get(RESOURCES["Namespace"].path(name=NAMESPACE)), "it stays")
        finally:
            process.kill()


def test_a_workload_goes_by_itself_when_its_run_was_killed(controlled: ApiServer) -> None:
    answer = start(controlled, lifetime=10)
    assert answer.code == 0, answer.message
    # No cleanup step runs.
    until(lambda: not left(controlled), f"its time is over, and there are still {left(controlled)}")


def test_the_next_run_removes_what_a_killed_one_left(controlled: ApiServer) -> None:
    path = RESOURCES["Namespace"].path(name=NAMESPACE)
    assert start(controlled).code == 0
    first = controlled.api().get(path)
    assert first and left(controlled) == [*KINDS]
    # Simulate a workload from an older release, which exposed a shell and had no expiry Job.
    controlled.kubectl("-n", NAMESPACE, "delete", "job", "expiry", "--cascade=orphan")
    assert start(controlled).code == 0
    second = controlled.api().get(path)
    assert second and second["metadata"]["uid"] != first["metadata"]["uid"]


def test_an_older_run_gives_way_to_a_newer_one(controlled: ApiServer) -> None:
    older, newer = start(controlled), start(controlled)
    of_older = {"kubeconfig": str(controlled.kubeconfig), "uid": older.result["uid"]}
    proven = run_module("_verify_workload", {**of_older, "state": "proven"})
    assert f"namespace {NAMESPACE} was deleted during the smoke test, probably by a newer run" in proven.message
    assert run_module("_verify_workload", {**of_older, "state": "absent"}).code == 0
    found = controlled.api().get(RESOURCES["Namespace"].path(name=NAMESPACE))
    assert found and found["metadata"]["uid"] == newer.result["uid"] and "deletionTimestamp" not in found["metadata"]
    assert left(controlled) == [*KINDS]
    run_module("_verify_workload", {**of_older, "uid": newer.result["uid"], "state": "absent"})
    until(lambda: not left(controlled), "the newer run cannot remove its own workload")


def test_after_a_recent_test_only_a_new_node_and_one_other_get_pods(controlled: ApiServer) -> None:
    def node(name):
        return {"apiVersion": "v1", "kind": "Node", "metadata": {"name": name}}

    note = RESOURCES["ConfigMap"].path(workload.PROOF_NAMESPACE, workload.PROOF_NAME)
    # There are no kubelets here, so a test only passes if it waits for no node's pods.
    passing = {"kubeconfig": str(controlled.kubeconfig), "nodes": ["none"], "state": "proven"}
    try:
        controlled.apply(node("a"), node("b"))
        assert start(controlled, nodes=["none"]).code == 0
        assert run_module("_verify_workload", passing).code == 0
        assert start(controlled, maximum_age_hours=24).result["proven"]
        first = controlled.api().get(note)["data"]
        controlled.apply(node("c"))
        until(lambda: not controlled.api().get(RESOURCES["Namespace"].path(name=NAMESPACE)), "it stays")
        waiting = start(controlled, maximum_age_hours=24, deadline=2).message
        assert [name for name in "abc" if f"{name}: no pod probe yet" in waiting] == ["a", "c"]
        assert run_module("_verify_workload", {**passing, "partial": True}).code == 0
        second = controlled.api().get(note)["data"]
        assert (second["nodes"], second["provenAt"]) == ("3", first["provenAt"])
    finally:
        controlled.kubectl("delete", "nodes", "a", "b", "c", "--ignore-not-found")


def blocks_deletion(server: ApiServer) -> bool:
    """Return whether the namespace controller has noticed an API that is down, and keeps an empty namespace."""
    name = f"probe-{time.monotonic_ns()}"
    server.kubectl("create", "namespace", name)
    server.kubectl("delete", "namespace", name, "--wait=false")

    def found() -> dict | None:
        return server.api().get(RESOURCES["Namespace"].path(name=name))

    until(lambda: not (now := found()) or now["status"].get("conditions"), "the controller does nothing")
    return "DiscoveryFailed" in json.dumps(found())


def test_an_aggregated_api_that_is_down_does_not_stop_later_runs(controlled: ApiServer) -> None:
    service = {"namespace": "default", "name": "missing"}
    spec = {"group": "down.test", "version": "v1", "groupPriorityMinimum": 1, "versionPriority": 1, "service": service}
    down = {"apiVersion": "apiregistration.k8s.io/v1", "kind": "APIService", "metadata": {"name": "v1.down.test"}}
    controlled.kubectl("create", "--filename=-", stdin=json.dumps({**down, "spec": spec}))
    try:
        until(lambda: blocks_deletion(controlled), "the API is not missed")
        older, newer = start(controlled, namespace="stuck"), start(controlled, namespace="stuck")
        assert (older.result["namespace"], newer.result["namespace"]) == ("stuck", "stuck-next-1"), newer.message
        later = {"kubeconfig": str(controlled.kubeconfig), "namespace": "stuck", "uid": older.result["uid"]}
        assert "probably by a newer run" in run_module("_verify_workload", {**later, "state": "proven"}).message
        proven = run_module("_verify_workload", {**later, "uid": newer.result["uid"], "state": "proven"})
        assert proven.result["proven"], proven.message
        assert "Terminating" in controlled.kubectl("get", "namespace", "stuck-next-1")
    finally:
        controlled.kubectl("delete", "apiservice", "v1.down.test")


def prove(server: ApiServer, namespace: str) -> Answer:
    arguments = {"kubeconfig": str(server.kubeconfig), "namespace": namespace, "state": "proven"}
    # There are no kubelets here, so do not wait for the pods of any node.
    return run_module("_verify_workload", {**arguments, "nodes": ["none"]})


def test_a_workload_that_was_removed_during_the_test_is_reported(api_server: ApiServer, namespace: str) -> None:
    message = prove(api_server, namespace).message
    assert f"namespace {namespace}: the Service probe was removed during the smoke test" in message


def test_a_kubelet_that_does_not_answer_is_named(api_server: ApiServer, namespace: str) -> None:
    (service,) = (thing for thing in workload.objects(namespace, "image", 0, [], []) if thing["kind"] == "Service")
    metadata = {"name": "probe", "namespace": namespace, "labels": {workload.NAME_LABEL: workload.NAME}}
    spec = {"nodeName": "silent", "containers": [{"name": "probe", "image": "image"}]}
    status = {
        "addresses": [{"type": "InternalIP", "address": "127.0.0.1"}],
        "daemonEndpoints": {"kubeletEndpoint": {"Port": free_port()}},
    }
    node = {"apiVersion": "v1", "kind": "Node", "metadata": {"name": "silent"}, "status": status}
    api_server.apply(service, {"apiVersion": "v1", "kind": "Pod", "metadata": metadata, "spec": spec})
    api_server.kubectl("create", "--filename=-", stdin=json.dumps(node))
    try:
        message = prove(api_server, namespace).message
    finally:
        api_server.kubectl("delete", "node", "silent")
    assert "kubectl logs and exec fail for the pod on silent (500 Internal Server Error): check its kubelet" in message


def test_a_namespace_of_somebody_else_is_never_removed(api_server: ApiServer, namespace: str) -> None:
    answer = start(api_server, namespace=namespace)
    assert "was not created for this test" in answer.message
    found = api_server.api().get(RESOURCES["Namespace"].path(name=namespace))
    assert found and "deletionTimestamp" not in found["metadata"]


def test_a_deleted_namespace_without_the_label_is_waited_for(api_server: ApiServer) -> None:
    """The first release did not label one of its namespaces, and its backups can bring that one back."""
    name = "of-the-first-release"
    metadata = {"name": name, "finalizers": ["example.org/held"]}
    api_server.apply({"apiVersion": "v1", "kind": "Namespace", "metadata": metadata})
    api_server.kubectl("delete", "namespace", name, "--wait=false")
    answer = start(api_server, namespace=name, deadline=1)
    assert f"namespace {name} of an earlier run is still being removed" in answer.message
