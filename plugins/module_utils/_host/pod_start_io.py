# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The last CNI plugin of a pod: it keeps the containers from starting until the pod's NetworkPolicies are enforced.

kube-router learns a pod's address from its status, where the kubelet only writes it after the containers have started.
So this program writes it there, and waits for kube-router's rules. Pods that no policy concerns do not wait.
"""

from __future__ import annotations

import http.client
import json
import os
import sys
import time
from collections.abc import Mapping, Sequence
from typing import Any

from .._base.errors import PlainkubeError
from .._base.http_client import Session, Tls
from . import pod_start
from .pod_start import Object

ADMISSION_POLICY = "plainkube-pod-addresses"
STATIC_UID = "kubernetes.io/config.mirror"
REQUEST_SECONDS = 10
# After this time, policies and labels are read again. A pod that no policy restricts waits no longer.
ROUND_SECONDS = 5
# Other nodes do not report when they know a new pod. They get as long again as this one took, and at least this time.
OTHER_NODES_SECONDS = 1
# The CNI error "try again later".
TRY_AGAIN = 11


class NotYet(PlainkubeError):
    """The pod must not start now."""


class PodGone(PlainkubeError):
    """The pod is no longer wanted, so waiting is pointless."""


class Start:
    """The start of one pod. It reads as kube-router and writes as the kubelet, which may only change its own pods."""

    def __init__(self, settings: Mapping[str, Any], arguments: Mapping[str, str]) -> None:
        """Take the plugin's configuration, and what the runtime says about the pod."""
        self._reader, self._writer = (
            Session(settings["server"], Tls(settings["ca"], *settings[who]).context) for who in ("reader", "writer")
        )
        self._seconds = settings["seconds"]
        self._addresses = [item["address"].partition("/")[0] for item in settings["prevResult"]["ips"]]
        self._namespace = f"/api/v1/namespaces/{arguments['K8S_POD_NAMESPACE']}"
        self._pod = f"{self._namespace}/pods/{arguments['K8S_POD_NAME']}"
        self._uid = arguments["K8S_POD_UID"]
        self._published = 0.0

    def wait(self) -> None:
        """Return when the pod may start. Raises NotYet after the time limit, and PodGone."""
        begin = time.monotonic()
        while True:
            try:
                return self._round()
            except NotYet:
                if time.monotonic() - begin > self._seconds:
                    raise
            _pause(begin)

    def _round(self) -> None:
        policies = self._read("/apis/networking.k8s.io/v1/networkpolicies")["items"]
        if not policies:
            return
        pod = self._read(self._pod)
        # The API has a static pod under another UID.
        if self._uid not in (pod["metadata"]["uid"], pod["metadata"].get("annotations", {}).get(STATIC_UID)):
            raise PodGone("another pod has replaced it")
        names = pod_start.restricting(policies, pod)
        admitted = pod_start.is_admitted(policies, pod, self._read(self._namespace))
        if not (names or admitted):
            return
        if pod["metadata"].get("deletionTimestamp"):
            raise PodGone("it is being deleted")
        self._publish(pod, must_stay=bool(names))
        begin = time.monotonic()
        self._published = self._published or begin
        while not self._is_enforced(pod, names):
            if time.monotonic() - begin > ROUND_SECONDS:
                if not names:
                    return
                raise NotYet(
                    f"kube-router does not enforce {', '.join(names)} for it yet. "
                    "On this node, look at journalctl -u kube-router"
                )
            _pause(self._published)
        if admitted:
            time.sleep(min(max(OTHER_NODES_SECONDS, time.monotonic() - self._published), ROUND_SECONDS))

    def _publish(self, pod: Object, must_stay: bool) -> None:
        """Write the addresses to the pod's status, and prove that the kubelet's next report cannot remove them."""
        wanted = pod_start.with_addresses(pod, self._addresses)
        if wanted is None:
            raise NotYet("its kubelet has not reported on it yet. On this node, look at journalctl -u kubelet")
        status, stored = _ask(self._writer, "PUT", f"{self._pod}/status", wanted)
        if status != http.client.OK:
            raise NotYet(f"cannot write its address to the API: {stored.get('message')}")
        if must_stay:
            status, answer = _ask(self._writer, "PUT", f"{self._pod}/status?dryRun=All", {**stored, "status": {}})
            if status == http.client.OK:
                raise NotYet(f"the ValidatingAdmissionPolicy {ADMISSION_POLICY} is not in effect. Run site.yml")
            if ADMISSION_POLICY not in answer.get("message", ""):
                raise NotYet(f"cannot check its status in the API: {answer.get('message')}")

    def _is_enforced(self, pod: Object, names: Sequence[str]) -> bool:
        # Most pods do not get here, and should not wait for the import.
        from .._base import commands

        def saved(address: str) -> str:
            program = "ip6tables-save" if ":" in address else "iptables-save"
            return commands.output([program, "-t", "filter"], NotYet, REQUEST_SECONDS)

        return all(pod_start.is_enforced(saved(address), pod, address, names) for address in self._addresses)

    def _read(self, path: str) -> Object:
        status, answer = _ask(self._reader, "GET", path)
        if status == http.client.NOT_FOUND:
            raise PodGone(str(answer.get("message")))
        if status != http.client.OK:
            raise NotYet(f"cannot read from the API: {answer.get('message')}")
        return answer


def _ask(session: Session, method: str, path: str, body: Object | None = None) -> tuple[int, Object]:
    try:
        response, _stream = session.start(method, path, json.dumps(body).encode() if body else None, REQUEST_SECONDS)
        return response.status, json.load(response)
    except (OSError, ValueError, http.client.HTTPException) as error:
        session.close()
        raise NotYet(f"the API does not answer, so its policies are unknown: {error}") from None


def _pause(begin: float) -> None:
    """Sleep briefly at first, and longer later: after a reboot, all pods of a node wait at the same time."""
    time.sleep(min(1, 0.1 + (time.monotonic() - begin) / 5))


def main() -> int:
    """Answer the CNI command ADD with the result of the previous plugins, or with an error for the pod's events."""
    settings = json.load(sys.stdin)
    arguments = dict(pair.partition("=")[::2] for pair in os.environ.get("CNI_ARGS", "").split(";"))
    try:
        Start(settings, arguments).wait()
    except PlainkubeError as error:
        message = f"the pod waits for its NetworkPolicies: {error}"
        print(json.dumps({"cniVersion": settings["cniVersion"], "code": TRY_AGAIN, "msg": message}))
        return 1
    print(json.dumps(settings["prevResult"]))
    return 0
