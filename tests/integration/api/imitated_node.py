# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A cluster on loopback: a real API server and real controllers, with stand-ins for the kubelet and for webhooks."""

from __future__ import annotations

import base64
import contextlib
import json
import ssl
import subprocess
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

from ansible_collections.plainkube.cluster.plugins.module_utils._kubernetes.api import RESOURCES
from api_servers import ApiServer

CONTROLLERS = ("deployment", "replicaset", "statefulset", "daemonset", "job", "endpointslice", "garbagecollector")
# Services have loopback addresses, so that the API server calls webhooks on this machine only.
ARGUMENTS = ["--service-cluster-ip-range=127.96.0.0/24", "--disable-admission-plugins=TaintNodesByCondition"]


class Node(contextlib.ExitStack):
    """Pods become ready, or complete if they are not restarted, unless their image has "fail" in its name.

    started: each pod that it has seen, in order.
    """

    def __init__(self, folder, arguments=(), controllers=()):
        super().__init__()
        self.server, self.started, self._ended = (
            ApiServer(folder, arguments=[*ARGUMENTS, *arguments]),
            {},
            threading.Event(),
        )
        self.callback(self.server.stop)
        self.api, labels = self.server.api(), {"kubernetes.io/os": "linux"}
        self.server.apply({"apiVersion": "v1", "kind": "Node", "metadata": {"name": "one", "labels": labels}})
        self.enter_context(self.server.controllers(*CONTROLLERS, *controllers))
        thread = threading.Thread(target=self._run, daemon=True)
        thread.start()
        self.callback(thread.join)
        self.callback(self._ended.set)

    def _run(self):
        while not self._ended.wait(0.2):
            for pod in self.api.list_metadata(RESOURCES["Pod"].path()):
                path = RESOURCES["Pod"].path(pod["metadata"]["namespace"], pod["metadata"]["name"])
                if "deletionTimestamp" in pod["metadata"]:
                    self.api.ask(
                        "delete", path, {"gracePeriodSeconds": 0, "preconditions": {"uid": pod["metadata"]["uid"]}}
                    )
                elif pod["metadata"]["uid"] not in self.started and (whole := self.api.get(path)):
                    self._start(whole, path)

    def node_for(self, pod):
        """Return the node on which a pod starts now, or nothing if it has to wait."""
        return "one"

    def _start(self, pod, path):
        if not (node := self.node_for(pod)):
            return
        self.started[pod["metadata"]["uid"]] = pod
        named, container = {"metadata": {"name": pod["metadata"]["name"]}}, pod["spec"]["containers"][0]
        self.api.ask("create", f"{path}/binding", {**named, "target": {"name": node}})
        status = {"phase": "Running", "conditions": [{"type": "Ready", "status": "True"}], "podIP": "192.0.2.1"}
        if pod["spec"]["restartPolicy"] != "Always":
            status = {"phase": "Failed" if "fail" in container["image"] else "Succeeded"}
        elif "fail" in container["image"]:
            state = {"waiting": {"reason": "ErrImagePull"}}
            status = {"phase": "Pending", "containerStatuses": [{"name": container["name"], "state": state}]}
        body = {"apiVersion": "v1", "kind": "Pod", **named, "status": status}
        self.api.ask("patch", f"{path}/status", body, fieldManager="kubelet", force="true")

    def pods(self, namespace):
        """Return the label app of each pod that has started in a namespace."""
        started = [pod["metadata"] for pod in list(self.started.values())]
        return [pod["labels"]["app"] for pod in started if pod["namespace"] == namespace]


class Webhook(contextlib.ExitStack):
    """Answers for the Service webhook of a namespace while it has a ready pod in the cluster of node.

    It adds the label seen to objects, and converts the field colour of v1 to color of v2.
    """

    def __init__(self, node, namespace, folder, address):
        super().__init__()
        self.node, self._namespace, certificate, key = node, namespace, folder / "webhook.crt", folder / "webhook.key"
        request = "openssl req -x509 -nodes -newkey ec -pkeyopt ec_paramgen_curve:P-256 -subj /CN=webhook -addext"
        name = f"subjectAltName=DNS:webhook.{namespace}.svc"
        subprocess.run([*request.split(), name, "-out", certificate, "-keyout", key], check=True, capture_output=True)
        context, answer = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER), self._answer
        context.load_cert_chain(certificate, key)

        class Handler(BaseHTTPRequestHandler):
            def do_POST(self):
                body = answer(json.loads(self.rfile.read(int(self.headers["Content-Length"]))))
                self.send_response_only(200 if body else 503)
                self.send_header("Content-Type", "application/json")
                self.send_header("Content-Length", str(len(body)))
                self.end_headers()
                self.wfile.write(body)

        server = self.enter_context(ThreadingHTTPServer((address, 0), Handler))
        server.socket = context.wrap_socket(server.socket, server_side=True)
        threading.Thread(target=server.serve_forever, daemon=True).start()
        self.callback(server.shutdown)
        spec = {"selector": {"app": "webhook"}, "clusterIP": address, "ports": [{"port": server.server_port}]}
        self.service = {"apiVersion": "v1", "kind": "Service", "metadata": {"name": "webhook"}, "spec": spec}
        self.client = {
            "service": {"namespace": namespace, "name": "webhook", "port": server.server_port},
            "caBundle": base64.b64encode(certificate.read_bytes()).decode(),
        }

    def configuration(self, group, resource):
        """Return what makes the API server call it for these objects of its namespace."""
        rule = {
            "apiGroups": [group],
            "apiVersions": ["v1"],
            "operations": ["CREATE", "UPDATE"],
            "resources": [resource],
        }
        webhook = {
            "name": "seen.example.org",
            "admissionReviewVersions": ["v1"],
            "sideEffects": "None",
            "clientConfig": self.client,
            "rules": [rule],
            "namespaceSelector": {"matchLabels": {"kubernetes.io/metadata.name": self._namespace}},
        }
        kind = {"apiVersion": "admissionregistration.k8s.io/v1", "kind": "MutatingWebhookConfiguration"}
        return {**kind, "metadata": {"name": self._namespace}, "webhooks": [webhook]}

    def _answer(self, review):
        running = {"labelSelector": "app=webhook", "fieldSelector": "status.phase=Running"}
        if not list(self.node.api.list_metadata(RESOURCES["Pod"].path(self._namespace), **running)):
            return b""
        request = review.pop("request")
        if "objects" in request:
            version = request["desiredAPIVersion"]
            field = "color" if version.endswith("v2") else "colour"
            converted = [
                {**one, "apiVersion": version, "spec": {field: next(iter(one["spec"].values()))}}
                for one in request["objects"]
            ]
            response = {"convertedObjects": converted, "result": {"status": "Success"}}
        else:
            labels = {**request["object"]["metadata"].get("labels", {}), "seen": "yes"}
            patch = json.dumps([{"op": "add", "path": "/metadata/labels", "value": labels}]).encode()
            response = {"allowed": True, "patchType": "JSONPatch", "patch": base64.b64encode(patch).decode()}
        return json.dumps({**review, "response": {"uid": request["uid"], **response}}).encode()
