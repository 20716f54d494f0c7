#!/usr/bin/python
# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Module _verify_workload: runs the smoke test workload."""

from __future__ import annotations

DOCUMENTATION = r"""
module: _verify_workload
short_description: "[INTERNAL] Run, check and remove the smoke test workload"
description:
  - Runs two small web servers on every node, one of them behind a Service, the other one on a host port. Waits until
    all are ready, reads logs and runs a command in each pod of the Service. Then removes everything.
  - With O(network_policies), also runs a server, an allowed client and another client on up to two nodes, in a second
    namespace. First, all of them must reach each other. Then policies deny everything except the allowed clients and
    DNS. Reports the pair of pods and the policy for each connection that should have succeeded or failed.
  - The web servers only return their names, because anybody can reach them in the meantime. If the run is killed, the
    API server removes them after half an hour, or the next run does.
  - A cluster has one smoke test at a time. If another run starts one, the older run fails and says so.
  - Runs where the API can be reached, by default on the controller. M(plainkube.cluster.health) checks the pods from
    the hosts.
author:
  - Plainkube contributors (@plainkube)
version_added: 0.1.0
attributes:
  check_mode:
    support: full
    description: Creates and removes nothing.
  diff_mode:
    support: none
    description: Nothing changes permanently.
requirements:
  - kubernetes (Python)
options:
  kubeconfig:
    description: Kubeconfig of a user who can create namespaces.
    type: path
    required: true
  namespace:
    description:
      - Namespace of the workload. It is deleted at the end.
      - The module refuses an existing namespace that it did not create.
      - The namespace for O(network_policies) has the same name with C(-policy) at its end.
      - While an aggregated API such as metrics-server is down, Kubernetes cannot finish deleting namespaces. The next
        ones then get names that end in C(-next-1) and so on.
    type: str
    default: plainkube-verify
  uid:
    description:
      - With O(state=proven) and O(state=absent), the RV(uid) that O(state=running) has returned.
      - A newer run replaces the workload with its own. With this option, the older run leaves the new one alone.
    type: str
    default: ""
    version_added: 1.0.0
  image:
    description: Image of the workload. Required for O(state=running).
    type: str
  host_port:
    description: Host port of the second web server on every node, or V(0) for none.
    type: int
    default: 0
  ingress:
    description:
      - Instances of the ingress controller, as in C(cluster_facts.ingress_instances). An Ingress for the Service is
        created for each instance that serves all namespaces.
    type: list
    elements: dict
    default: []
  dual_stack:
    description: Whether pods and the Service must also have IPv6 addresses.
    type: bool
    default: false
  network_policies:
    description: Whether to check that NetworkPolicies are enforced, on one node and between two.
    type: bool
    default: false
  domain:
    description: DNS domain of the cluster.
    type: str
    default: cluster.local
  nodes:
    description: Names of the nodes to test. By default, all nodes of the cluster, also those that are down.
    type: list
    elements: str
    default: []
  partial:
    description: With O(state=proven), the RV(partial) that O(state=running) has returned.
    type: bool
    default: false
    version_added: 2.0.0
  deadline:
    description: Maximum duration of each step in seconds.
    type: int
    default: 120
  lifetime:
    description: Seconds after which the workload removes itself. Must be longer than all steps together.
    type: int
    default: 1800
  maximum_age_hours:
    description:
      - With O(state=running), nothing is created if the last successful test of this cluster is more recent than this.
      - The test is repeated earlier if nodes or versions have changed, or if a node has rebooted or was not ready.
      - If nodes were only added, only these and one other get pods.
    type: int
    default: 0
  state:
    description:
      - V(running) creates the workload and waits until both pods are ready on each node, unless a recent test is still
        valid.
      - V(proven) reads the logs of all pods of the Service, runs a command in each that connects to the Service, and
        checks NetworkPolicies. Then it removes the workload, and records the successful test in the ConfigMap
        C(plainkube-proof) in the namespace C(kube-system).
      - V(absent) removes the workload. The API server completes this in the background.
    type: str
    choices: [running, proven, absent]
    default: running
"""

EXAMPLES = r"""
- name: Start a pod on every node
  plainkube.cluster._verify_workload:
    kubeconfig: /home/operator/.plainkube/production/admin.conf
    image: registry.k8s.io/e2e-test-images/agnhost:2.63.0
  delegate_to: localhost
  vars: {ansible_become: false}
"""

RETURN = r"""
uid:
  description: UID of the workload's namespace. Empty if none was created.
  returned: if the kubeconfig can be read, except in check mode
  type: str
  version_added: 1.0.0
namespace:
  description: Name of the workload's namespace.
  returned: if the kubeconfig can be read, except in check mode
  type: str
  version_added: 1.0.0
proven:
  description: Whether the cluster has passed the test, now or recently. Then nothing of the workload is left.
  returned: state is running or proven
  type: bool
pods:
  description: The workload's pods.
  returned: state is running or proven
  type: list
  elements: dict
  contains:
    name: {description: Name of the pod., type: str}
    node: {description: Node on which it runs., type: str}
    ip: {description: Its address., type: str}
    ipv6: {description: "Its IPv6 address, empty if it has none.", type: str}
    kind: {description: "V(probe), which is behind the Service, or V(probe-neighbour).", type: str}
nodes:
  description: The nodes that have pods, as for O(nodes).
  returned: if the workload was started
  type: list
  elements: str
  version_added: 2.0.0
partial:
  description: Whether these are only the new nodes and one other.
  returned: if the workload was started
  type: bool
  version_added: 2.0.0
node_port:
  description: Node port of the Service.
  returned: state is running or proven
  type: int
service_ip:
  description: Address of the Service.
  returned: state is running or proven
  type: str
service_ipv6:
  description: Its IPv6 address, empty if it has none.
  returned: state is running or proven
  type: str
"""

import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from datetime import datetime, timezone
from typing import Any

from ansible.module_utils.basic import AnsibleModule, missing_required_lib

from ..module_utils._base.errors import PlainkubeError
from ..module_utils._checks import workload
from ..module_utils._checks.policy_check import PolicyCheck
from ..module_utils._kubernetes.api import HAS_KUBERNETES, RESOURCES, Api, Forbidden
from ..module_utils._kubernetes.pod_access import NoAccess, PodAccess, ignore_environment
from ..module_utils._kubernetes.pod_warnings import last_warning
from ..module_utils._kubernetes.scratch_namespace import FIELD_MANAGER, LIFETIME_SECONDS, ScratchNamespace

PAUSE_SECONDS = 0.3
CONNECT_SECONDS = 5
NOTHING: dict[str, Any] = {"pods": [], "service_ip": "", "service_ipv6": "", "node_port": 0}


class Workload:
    """The workload in one cluster's API."""

    def __init__(self, options: dict[str, Any]) -> None:
        self.api = Api({"kubeconfig": options["kubeconfig"]})
        self.scratch = ScratchNamespace(self.api, options["namespace"])
        self.policy_scratch = ScratchNamespace(self.api, f"{options['namespace']}-policy")
        self.uid: str = options["uid"]
        self.dual_stack = options["dual_stack"]
        self.wanted = options["nodes"]
        self.is_partial: bool = options["partial"]
        self.deadline = time.monotonic() + options["deadline"]
        self.options = options

    @property
    def namespace(self) -> str:
        """The name of the workload's namespace."""
        return self.scratch.name

    def is_replaced(self) -> bool:
        """Return whether somebody has deleted the namespace of this run. Another one may have its name now."""
        return bool(self.uid) and self.scratch.uid() != self.uid

    def give_way(self) -> None:
        """Raise PlainkubeError if the workload no longer belongs to this run."""
        if self.is_replaced():
            raise PlainkubeError(
                f"namespace {self.namespace} was deleted during the smoke test, probably by a newer run. "
                "Wait until that run has ended, then start this one again if it is still needed."
            )

    def wait(self, what: str) -> None:
        """Pause before the next attempt. Raises PlainkubeError after the deadline, or if waiting cannot help."""
        self.give_way()
        if time.monotonic() > self.deadline:
            cause = last_warning(self.api, self.api.list(RESOURCES["Pod"].path(self.namespace)))
            raise PlainkubeError(
                f"namespace {self.namespace}: {what}.{cause} For details: kubectl -n {self.namespace} describe pods"
            )
        time.sleep(PAUSE_SECONDS)

    def remove(self) -> None:
        """Delete everything, unless it belongs to a newer run. The API server completes this in the background."""
        if not self.is_replaced():
            self.scratch.remove()
            self.policy_scratch.remove()

    def policies(self) -> PolicyCheck:
        """Return the check of NetworkPolicies."""
        return PolicyCheck(self.options["kubeconfig"], self.policy_scratch, self.nodes(), self.options["deadline"])

    def create(self) -> None:
        """Create the objects, after removing those of an interrupted run."""
        options = self.options
        while left := self.scratch.vacate():
            self.wait("; ".join(left))
        image, host_port = options["image"], options["host_port"]
        self.uid = self.scratch.make(image, options["lifetime"], workload.namespace_labels(host_port))
        classes = workload.ingress_classes(options["ingress"])
        things = workload.objects(self.namespace, image, host_port, classes, self.wanted)
        while True:
            try:
                self.scratch.fill(things)
                break
            except Forbidden as error:
                # Some API servers may not know the new namespace yet.
                self.wait(f"objects are refused: {error}")
        if options["network_policies"]:
            self.policies().start(image)

    def node_objects(self) -> list[dict[str, Any]]:
        """Return all nodes."""
        return list(self.api.list(RESOURCES["Node"].path()))

    def nodes(self) -> list[str]:
        """Return the names of the nodes to test."""
        return self._wanted_of(self.node_objects())

    def _wanted_of(self, nodes: list[dict[str, Any]]) -> list[str]:
        names = [node["metadata"]["name"] for node in nodes]
        return [name for name in names if not self.wanted or name in self.wanted]

    def _note(self) -> dict[str, str]:
        found = self.api.get(RESOURCES["ConfigMap"].path(workload.PROOF_NAMESPACE, workload.PROOF_NAME))
        return dict((found or {}).get("data") or {})

    def choose_nodes(self) -> bool:
        """Leave out the nodes that the last smoke test still covers. Return whether there is anything to test."""
        nodes = self.node_objects()
        every, digest = self._wanted_of(nodes), workload.cluster_digest(nodes)
        hours, now = self.options["maximum_age_hours"], datetime.now(timezone.utc)
        chosen = workload.to_test(self._note(), digest, every, hours, now)
        if {*chosen} != {*every}:
            self.wanted, self.is_partial = chosen, True
        return bool(chosen) or not every

    def note_proof(self) -> None:
        """Record the successful smoke test in the cluster. One of some nodes does not postpone the next of all."""
        nodes = self.node_objects()
        data = workload.proof(workload.cluster_digest(nodes), len(nodes), datetime.now(timezone.utc))
        if self.is_partial:
            data["provenAt"] = self._note().get("provenAt", "")
        body = {
            "apiVersion": "v1",
            "kind": "ConfigMap",
            "metadata": {
                "name": workload.PROOF_NAME,
                "namespace": workload.PROOF_NAMESPACE,
                "labels": {"app.kubernetes.io/managed-by": "plainkube"},
            },
            "data": data,
        }
        # Forced, because its fields belong to another manager if release 0.3.0 has written it.
        self.api.apply(body, FIELD_MANAGER, force=True)

    def pods(self) -> list[dict[str, Any]]:
        """Return the workload's pods, reduced to what the checks need."""
        found = []
        kinds = f"{workload.NAME_LABEL} in ({workload.NAME},{workload.NEIGHBOUR})"
        for pod in self.api.list(RESOURCES["Pod"].path(self.namespace), labelSelector=kinds):
            metadata, status = pod["metadata"], pod["status"]
            conditions = {item["type"]: item["status"] for item in status.get("conditions", ())}
            waiting = [item["state"].get("waiting", {}).get("reason") for item in status.get("containerStatuses", ())]
            found.append(
                {
                    "name": metadata["name"],
                    "kind": metadata["labels"][workload.NAME_LABEL],
                    "node": pod["spec"].get("nodeName"),
                    "ip": status.get("podIP"),
                    "ipv6": workload.ipv6_of([entry["ip"] for entry in status.get("podIPs", ())]),
                    "ready": conditions.get("Ready") == "True" and "deletionTimestamp" not in metadata,
                    "state": ", ".join(filter(None, waiting)) or status.get("phase"),
                }
            )
        return sorted(found, key=lambda pod: str(pod["name"]))

    def wait_until_running(self) -> list[dict[str, Any]]:
        """Wait until every node has its pods ready, and return them."""
        while True:
            pods = self.pods()
            missing = workload.missing_pods(self.nodes(), pods, self.dual_stack)
            if not missing:
                return pods
            self.wait("some pods are not ready: " + "; ".join(missing))

    def service(self) -> dict[str, Any]:
        """Return the Service's addresses and node port. Raises PlainkubeError if the IPv6 address is missing."""
        found = self.api.get(RESOURCES["Service"].path(self.namespace, workload.NAME))
        if found is None:
            raise PlainkubeError(
                f"namespace {self.namespace}: the Service {workload.NAME} was removed during the smoke test, by "
                "another run or because the test took too long. Run this again"
            )
        spec = found["spec"]
        ipv6 = workload.ipv6_of(spec.get("clusterIPs", ()))
        if self.dual_stack and not ipv6:
            raise PlainkubeError(
                f"namespace {self.namespace}: the Service {workload.NAME} did not get an IPv6 address. "
                "Check --service-cluster-ip-range of kube-apiserver on all control-plane hosts"
            )
        return {"service_ip": spec["clusterIP"], "service_ipv6": ipv6, "node_port": spec["ports"][0]["nodePort"]}

    def prove(self, pods: list[dict[str, Any]]) -> None:
        """Check pods and NetworkPolicies, which both mostly means waiting, at the same time. Raises PlainkubeError."""
        checks: list[tuple[Callable[[Any], object], Any]] = [(self.prove_pods, pods)]
        if self.options["network_policies"]:
            checks.append((self.policies().check, self.options["domain"]))
        with ThreadPoolExecutor(len(checks)) as pool:
            running = [pool.submit(check, about) for check, about in checks]
        for ended in running:
            ended.result()

    def prove_pods(self, pods: list[dict[str, Any]]) -> None:
        """Read the log of each pod of the Service, and run a command in each. Raises PlainkubeError."""
        access = PodAccess(self.options["kubeconfig"], self.namespace)
        # By its name, so that the pod's own resolv.conf counts.
        target = f"{workload.NAME}:{workload.SERVICE_PORT}"
        faults = []
        for pod in pods:
            if pod["kind"] != workload.NAME:
                continue
            try:
                if not access.log(pod["name"]):
                    faults.append(f"the log of the pod on {pod['node']} is empty: check containerd on this node")
                connected, printed = access.connect(pod["name"], target, CONNECT_SECONDS)
                if not connected:
                    faults.append(
                        f"the pod on {pod['node']} cannot connect to the Service {target} "
                        f"({printed.strip() or 'no answer'}): check DNS and kube-proxy on this node"
                    )
            except NoAccess as error:
                faults.append(
                    f"kubectl logs and exec fail for the pod on {pod['node']} ({error}): check its kubelet, and that "
                    "no firewall stands between it and control-plane hosts"
                )
        if faults:
            raise PlainkubeError(f"namespace {self.namespace}: {'; '.join(faults)}")


def act(run: Workload) -> dict[str, Any]:
    """Bring the workload into its state, and return the module's result. Raises PlainkubeError."""
    state = run.options["state"]
    run.scratch.find()
    if state == "absent":
        run.remove()
        return {}
    if state == "running":
        # Always remove what an interrupted run has left.
        run.remove()
        if not run.choose_nodes():
            return {"proven": True, **NOTHING}
        run.create()
    run.give_way()
    answer = {"proven": state == "proven", "pods": run.wait_until_running(), **run.service()}
    answer.update(nodes=run.wanted, partial=run.is_partial)
    if state == "proven":
        run.prove(answer["pods"])
        run.note_proof()
        run.remove()
    return answer


def result_of(options: dict[str, Any]) -> dict[str, Any]:
    """Return the module's result, even if the test fails: the task that cleans up needs the UID."""
    run = Workload(options)
    try:
        return {**act(run), "uid": run.uid, "namespace": run.namespace}
    except PlainkubeError as error:
        return {"failed": True, "msg": str(error), "uid": run.uid, "namespace": run.namespace}


def main(make_module: type[AnsibleModule] = AnsibleModule) -> None:
    """Run the module. On the controller, its action calls this with a substitute for AnsibleModule."""
    module = make_module(
        argument_spec={
            "kubeconfig": {"type": "path", "required": True},
            "namespace": {"type": "str", "default": "plainkube-verify"},
            "uid": {"type": "str", "default": ""},
            "image": {"type": "str"},
            "host_port": {"type": "int", "default": 0},
            "ingress": {"type": "list", "elements": "dict", "default": []},
            "dual_stack": {"type": "bool", "default": False},
            "network_policies": {"type": "bool", "default": False},
            "domain": {"type": "str", "default": "cluster.local"},
            "nodes": {"type": "list", "elements": "str", "default": []},
            "partial": {"type": "bool", "default": False},
            "deadline": {"type": "int", "default": 120},
            "lifetime": {"type": "int", "default": LIFETIME_SECONDS},
            "maximum_age_hours": {"type": "int", "default": 0},
            "state": {"type": "str", "choices": ["running", "proven", "absent"], "default": "running"},
        },
        required_if=[("state", "running", ["image"])],
        supports_check_mode=True,
    )
    if not HAS_KUBERNETES:
        module.fail_json(msg=missing_required_lib("kubernetes"))
    if module.check_mode:
        module.exit_json(changed=False, proven=False, **NOTHING)
    ignore_environment()
    try:
        answer = result_of(module.params)
    except PlainkubeError as error:
        module.fail_json(msg=str(error))
    if answer.get("failed"):
        module.fail_json(**answer)
    # The workload is removed at the end of the test, so nothing has changed.
    module.exit_json(changed=False, **answer)


if __name__ == "__main__":
    main()
