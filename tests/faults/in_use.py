# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Things in use that the safeguards would cut, and clients outside the cluster that use them."""

import json
import re
import threading
import time
from contextlib import contextmanager

import urllib3
from faults_lab import api_at, wait_for
from kubernetes import utils

HOST_NAME, LISTENER, HOST_PORT = "shared.example.org", 9100, 8099
LINE = re.compile(r"(?m)^- For all hosts, set (\w+): (.*)")


def objects(name, image, node, **port):
    """Return a namespace with a pod that answers with its name, below its own path of the shared host name."""
    metadata = {"name": name, "namespace": name, "labels": {"app": name}}
    container = {"name": "web", "image": image, "args": ["serve-hostname"], "ports": [{"containerPort": 9376, **port}]}
    path = {"path": f"/{name}", "pathType": "Prefix", "backend": {"service": {"name": name, "port": {"number": 80}}}}
    level = {"pod-security.kubernetes.io/enforce": "privileged"}
    specs = {
        ("v1", "Pod"): {"nodeName": node, "containers": [container]},
        ("v1", "Service"): {"selector": {"app": name}, "ports": [{"port": 80, "targetPort": 9376}]},
        ("networking.k8s.io/v1", "Ingress"): {"rules": [{"host": HOST_NAME, "http": {"paths": [path]}}]},
    }
    yield {"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": name, "labels": level}}
    for (version, kind), spec in specs.items():
        yield {"apiVersion": version, "kind": kind, "metadata": metadata, "spec": spec}


def answers(url, words):
    """Ask over a new connection: an open one cannot follow a shared address."""
    try:
        answer = urllib3.request(
            "GET", url, headers={"Host": HOST_NAME, "Connection": "close"}, timeout=10, retries=False
        )
    except urllib3.exceptions.HTTPError as error:
        print(time.strftime("%T"), url, error)
        return False
    return words in answer.data.decode()


def create(lab, ingress):
    """Start a listener, a host port, and two namespaces on one host name. Return the answer of each by its URL."""
    api, address = api_at(lab, lab.worker), lab.nodes[lab.worker].address
    [image, *_] = (name for one in api.list_node().items[0].status.images for name in one.names if "agnhost" in name)
    for name, port in (("one", {"hostPort": HOST_PORT}), ("two", {})):
        for thing in objects(name, image, lab.worker, **port):
            if thing["kind"] == "Pod":
                wait_for("its account", lambda at=name: bool(api.list_namespaced_service_account(at).items), 30)
            utils.create_from_dict(api.api_client, thing)
    lab.ssh(lab.worker, f"systemd-run python3 -m http.server {LISTENER} --directory /usr/share/doc")
    urls = {f"http://{address}:{LISTENER}": "Directory", f"http://{address}:{HOST_PORT}": "one"}
    urls |= {f"http://{ingress}/{name}": name for name in ("one", "two")}
    wait_for("all answers", lambda: all(answers(*pair) for pair in urls.items()), 120)
    return urls


def lines_in(output):
    """Return the inputs that a refusal asks for."""
    return {name: json.loads(value) for name, value in LINE.findall(output)}


@contextmanager
def no_request_is_lost(urls):
    ended, results = threading.Event(), []

    def ask():
        for _round in range(10_000):
            results.extend((url, answers(url, words)) for url, words in urls.items())
            if ended.wait(0.2):
                return

    thread = threading.Thread(target=ask)
    thread.start()
    try:
        yield
    finally:
        ended.set()
        thread.join()
    print(f"{len(results)} requests from outside")
    lost = [url for url, answered in results if not answered]
    assert lost == [], lost
