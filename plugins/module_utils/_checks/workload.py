# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The smoke test workload: two small web servers on every node, one of them behind a Service. Pure functions.

The second one, the neighbour, tests connections from a pod on the same node and through a host port.
"""

from __future__ import annotations

import hashlib
import json
from collections.abc import Iterable, Mapping, Sequence
from datetime import datetime, timedelta, timezone
from typing import Any

from .._base.plain_text import at, number_of

NAME = "probe"
NEIGHBOUR = "probe-neighbour"
NAME_LABEL = "app.kubernetes.io/name"
PORT = 8080
SERVICE_PORT = 80
# Each host connects to at most this number of others. Otherwise the checks would grow with the square of the nodes.
OTHERS_AT_MOST = 8
# This name needs no DNS record: requests go to the addresses of the ingress hosts.
INGRESS_HOST = "probe.verify.plainkube.internal"

# The last successful test is recorded in the cluster. To read it:
# kubectl -n kube-system get configmap plainkube-proof -o yaml
PROOF_NAME = "plainkube-proof"
PROOF_NAMESPACE = "kube-system"
TIME_FORMAT = "%Y-%m-%dT%H:%M:%SZ"


def pod_spec(image: str) -> dict[str, Any]:
    """Return the spec of a pod that serves its name on PORT, and that runs on every node and in every namespace.

    For a while everybody can reach it through Ingresses and host ports, so it must not do anything else.
    """
    container = {
        "name": NAME,
        "image": image,
        "imagePullPolicy": "IfNotPresent",
        "args": ["serve-hostname", f"--port={PORT}"],
        "ports": [{"containerPort": PORT}],
        # A readiness probe would go on each second, and on a slow host take the pod out of its Service again.
        "startupProbe": {
            "httpGet": {"path": "/hostname", "port": PORT},
            "periodSeconds": 1,
            "timeoutSeconds": 10,
            "failureThreshold": 3600,
        },
        "resources": {"requests": {"cpu": "10m", "memory": "16Mi"}, "limits": {"memory": "64Mi"}},
        "securityContext": {
            "allowPrivilegeEscalation": False,
            "capabilities": {"drop": ["ALL"]},
            "readOnlyRootFilesystem": True,
            "runAsNonRoot": True,
            "runAsUser": 65532,
            "seccompProfile": {"type": "RuntimeDefault"},
        },
    }
    return {
        "automountServiceAccountToken": False,
        "enableServiceLinks": False,
        # The pod has nothing to save, and the run waits for its end.
        "terminationGracePeriodSeconds": 1,
        "tolerations": [{"operator": "Exists"}],
        "containers": [container],
    }


def namespace_labels(host_port: int) -> dict[str, str]:
    """Return the labels of the workload's namespace, which set its permissions."""
    # The baseline level of Pod Security forbids host ports.
    level = {"pod-security.kubernetes.io/enforce": "privileged"} if host_port else {}
    return {**level, "plainkube.io/ingress": "trusted"}


def objects(
    namespace: str, image: str, host_port: int = 0, classes: Sequence[str] = (), nodes: Sequence[str] = ()
) -> list[dict[str, Any]]:
    """Return the Kubernetes objects of the workload.

    host_port: the host port of the neighbours, 0 for none; classes: the IngressClasses through which to reach it;
    nodes: the only nodes for its pods. A pod on a node that is down would keep the namespace from being removed.
    """
    labels = {NAME_LABEL: NAME, "app.kubernetes.io/managed-by": "plainkube"}
    neighbour = pod_spec(image)
    if host_port:
        neighbour["containers"][0]["ports"] = [{"containerPort": PORT, "hostPort": host_port}]
    return [
        {
            "apiVersion": "v1",
            "kind": "Service",
            "metadata": {"name": NAME, "namespace": namespace, "labels": labels},
            "spec": {
                "type": "NodePort",
                # One address for each family that the cluster has.
                "ipFamilyPolicy": "PreferDualStack",
                "selector": labels,
                "ports": [{"port": SERVICE_PORT, "targetPort": PORT}],
            },
        },
        *(_ingress(namespace, name, labels) for name in classes),
        _daemonset(namespace, labels, {**pod_spec(image), **_only_on(nodes)}),
        _daemonset(namespace, {**labels, NAME_LABEL: NEIGHBOUR}, {**neighbour, **_only_on(nodes)}),
    ]


def _only_on(nodes: Sequence[str]) -> dict[str, Any]:
    """Return the part of a pod spec that keeps its pods away from all other nodes."""
    if not nodes:
        return {}
    names = {"key": "kubernetes.io/hostname", "operator": "In", "values": sorted(nodes)}
    terms = {"nodeSelectorTerms": [{"matchExpressions": [names]}]}
    return {"affinity": {"nodeAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": terms}}}


def _daemonset(namespace: str, labels: Mapping[str, str], pod: Mapping[str, Any]) -> dict[str, Any]:
    return {
        "apiVersion": "apps/v1",
        "kind": "DaemonSet",
        "metadata": {"name": labels[NAME_LABEL], "namespace": namespace, "labels": labels},
        "spec": {
            "selector": {"matchLabels": labels},
            "template": {"metadata": {"labels": labels}, "spec": pod},
        },
    }


def _ingress(namespace: str, class_name: str, labels: Mapping[str, str]) -> dict[str, Any]:
    backend = {"service": {"name": NAME, "port": {"number": SERVICE_PORT}}}
    paths = [{"path": "/", "pathType": "Prefix", "backend": backend}]
    return {
        "apiVersion": "networking.k8s.io/v1",
        "kind": "Ingress",
        "metadata": {"name": f"{NAME}-{class_name}", "namespace": namespace, "labels": labels},
        "spec": {"ingressClassName": class_name, "rules": [{"host": INGRESS_HOST, "http": {"paths": paths}}]},
    }


def cluster_digest(nodes: list[dict[str, Any]]) -> str:
    """Return a line for each node, with a digest of what a smoke test depends on: its boot, software and addresses.

    nodes: items of a NodeList, as plain data.
    """
    return "".join(sorted(f"{node['metadata']['name']} {_digest(node)}\n" for node in nodes))


def _digest(node: dict[str, Any]) -> str:
    facts = [
        node["metadata"]["uid"],
        node["spec"].get("podCIDR"),
        node["status"].get("addresses"),
        [node["status"]["nodeInfo"].get(key) for key in ("bootID", "kubeletVersion", "containerRuntimeVersion")],
        # The time when a node became ready: a node that was not ready has to be tested again.
        [c["lastTransitionTime"] for c in node["status"].get("conditions", []) if c["type"] == "Ready"],
    ]
    return hashlib.sha256(json.dumps(facts, sort_keys=True).encode()).hexdigest()[:16]


def proof(digest: str, nodes: int, now: datetime) -> dict[str, str]:
    """Return the data of the ConfigMap that records a successful smoke test."""
    return {"provenAt": now.astimezone(timezone.utc).strftime(TIME_FORMAT), "nodes": str(nodes), "cluster": digest}


def to_test(note: Mapping[str, str], digest: str, wanted: Sequence[str], hours: int, now: datetime) -> list[str]:
    """Return those of the wanted nodes that a smoke test needs, given the note of the last one.

    If a recent test has passed, and nodes were only added since, these are the new nodes and one other, for the ways
    between nodes. Any other change can affect all of them: a node that has rebooted or left may have served the others.
    """
    try:
        age = now - datetime.strptime(note.get("provenAt", ""), TIME_FORMAT).replace(tzinfo=timezone.utc)
    except ValueError:
        return list(wanted)
    tested, present = ({*text.splitlines()} for text in (note.get("cluster", ""), digest))
    if not (timedelta(0) <= age < timedelta(hours=hours) and tested <= present):
        return list(wanted)
    names = {line.split()[0] for line in present - tested}
    new = [name for name in wanted if name in names]
    return new and [*new, *[name for name in wanted if name not in names][:1]]


def ipv6_of(addresses: Sequence[str]) -> str:
    """Return the first IPv6 address, or an empty string."""
    return next((address for address in addresses if ":" in address), "")


def missing_pods(nodes: list[str], pods: list[dict[str, Any]], dual_stack: bool = False) -> list[str]:
    """Return a line for each missing or unready pod, with its node and state. There should be two on each node.

    With dual_stack, pods also need an IPv6 address.
    """
    by_place = {(pod["node"], pod["kind"]): pod for pod in pods}
    lines = []
    for node in sorted(nodes):
        for kind in (NAME, NEIGHBOUR):
            pod = by_place.get((node, kind))
            if pod is None:
                lines.append(f"{node}: no pod {kind} yet")
            elif not pod["ready"]:
                lines.append(f"{node}: pod {pod['name']} is {pod['state']}")
            elif dual_stack and not pod["ipv6"]:
                lines.append(f"{node}: pod {pod['name']} has no IPv6 address")
    return lines


# --- Checks -----------------------------------------------------------------------------------------------------------

SEE_ROUTES = "packets do not arrive: see plainkube.cluster.explain_host, ip route and docs/network.md"
SEE_SERVICE = (
    "see plainkube.cluster.explain_service -e service={namespace}/probe while it runs, or nft list table ip kube-proxy"
)
SEE_NAMES = "see kubectl -n kube-system logs deployment/coredns, and with a node-local DNS cache journalctl -u node-dns"
ONE_NODE = "there is only one node"


def others_to_ask(host: str, names: Iterable[str]) -> list[str]:
    """Return the hosts that a host connects to: all others, or a sample that covers all hosts equally often."""
    ring = sorted({*names, host})
    place = ring.index(host)
    others = ring[place + 1 :] + ring[:place]
    count = min(len(others), OTHERS_AT_MOST)
    return sorted(others[number * len(others) // count] for number in range(count))


def workload_checks(running: Mapping[str, Any], view: Mapping[str, Any]) -> dict[str, Any]:
    """Return the checks of one host, as definitions for the health module.

    running: the result of verify_workload: pods (name, node, ip, ipv6, kind), service_ip, service_ipv6, node_port.
    view: node (of this host), nodes (name, address, address_ipv6), left_out (names of unreachable ones), service_name,
    dns_ip, pod_dns (the pods' name server), namespace, host_port, outside (a list of address:port), ingress (instances
    with class, namespaces, hosts, http_port), dual_stack.
    """
    checks = _checks_of_family(running, view)
    checks["service-name"] = _name_check(running["service_ip"], "A", view)
    checks["proxy-rules"] = {"type": "proxy_rules", "unit": "kube-proxy.service"}
    own = next((pod for pod in running["pods"] if (pod["node"], pod["kind"]) == (view["node"], NAME)), None)
    if own:
        checks.update(_checks_by_name(own["ip"], running["service_ip"], view))
    checks.update(_ingress_checks(view))
    if view["dual_stack"]:
        same = _checks_of_family(
            {
                **running,
                "pods": [{**pod, "ip": pod["ipv6"]} for pod in running["pods"]],
                "service_ip": running["service_ipv6"],
            },
            {**view, "nodes": [{**node, "address": node["address_ipv6"]} for node in view["nodes"]]},
        )
        checks.update({f"{name}-ipv6": check for name, check in same.items() if check["type"] != "not_applicable"})
        checks["service-name-ipv6"] = _name_check(running["service_ipv6"], "AAAA", view)
        checks["proxy-rules-ipv6"] = {**checks["proxy-rules"], "family": "ip6"}
    return checks


def _checks_of_family(running: Mapping[str, Any], view: Mapping[str, Any]) -> dict[str, Any]:
    """Return the checks that connect to addresses, for the address family in running."""
    pods = {(pod["node"], pod["kind"]): pod for pod in running["pods"]}
    names = [node["name"] for node in view["nodes"] if (node["name"], NAME) in pods]
    addresses = {node["name"]: node["address"] for node in view["nodes"]}
    others = others_to_ask(view["node"], names)
    service = at(running["service_ip"], SERVICE_PORT)
    see_service = SEE_SERVICE.format(namespace=view["namespace"])
    checks: dict[str, Any] = {}
    for name in sorted({*others, view["node"]} & {*names}):
        pod = pods[(name, NAME)]
        checks[f"pod-on-{name}"] = _answers(at(pod["ip"], PORT), pod["name"], SEE_ROUTES)
        checks[f"node-port-on-{name}"] = {
            **_answers(
                at(addresses[name], running["node_port"]),
                NAME,
                f"check kube-proxy on {name}, and firewalls in front of it",
            ),
            "unit": "kube-proxy.service",
        }
        if view["host_port"]:
            checks[f"host-port-on-{name}"] = _answers(
                at(addresses[name], view["host_port"]),
                pods[(name, NEIGHBOUR)]["name"],
                f"check the CNI plugin portmap on {name} (nft list table ip cni_hostport), and firewalls before it",
            )
    if not view["host_port"]:
        checks["host-port"] = _not_applicable("verify_host_port is 0")
    checks["service"] = {**_answers(service, NAME, see_service), "unit": "kube-proxy.service"}
    own = pods.get((view["node"], NAME))
    if own:
        checks.update(_checks_from_pod(own, pods, others, service, see_service))
    return checks


def _name_check(expect: str, record: str, view: Mapping[str, Any]) -> dict[str, Any]:
    return {
        "type": "dns",
        "server": view["dns_ip"],
        "name": view["service_name"],
        "record": record,
        "expect": expect,
        "hint": f"cluster DNS does not resolve this Service: {SEE_NAMES}",
        "_pods": {"namespace": "kube-system", "labelSelector": "k8s-app=kube-dns"},
    }


def _checks_by_name(own_ip: str, service_ip: str, view: Mapping[str, Any]) -> dict[str, Any]:
    """Return the checks that this node's pod can resolve a Service and reach servers outside the cluster."""
    checks = {
        "pod-to-service-by-name": {
            **_name_check(service_ip, "A", {**view, "dns_ip": view["pod_dns"]}),
            "source": own_ip,
            "_search": True,
            "timeout": 5,
        }
    }
    for target in view["outside"]:
        host, _separator, port = target.rpartition(":")
        checks[f"pod-to-outside-{target}"] = {
            "type": "tcp",
            "source": own_ip,
            "host": host.strip("[]"),
            "port": int(port),
            "timeout": 5,
            "hint": "check the masquerading of pod traffic (nft list table ip plainkube_pods), routes and firewalls",
        }
    if not view["outside"]:
        checks["pod-to-outside"] = _not_applicable("verify_outside is empty")
    return checks


def _answers(place: str, contains: str, hint: str) -> dict[str, Any]:
    return {"type": "http", "url": f"http://{place}/hostname", "contains": contains, "hint": hint}


def _from_pod(own_ip: str, place: str, contains: str, hint: str) -> dict[str, Any]:
    """Return the check that this node's pod reaches a server. The host connects from the pod's network namespace."""
    return {**_answers(place, contains, hint), "source": own_ip, "timeout": 5}


def _not_applicable(why: str) -> dict[str, Any]:
    return {"type": "not_applicable", "why": why}


def _checks_from_pod(
    own: Mapping[str, Any],
    pods: Mapping[tuple[str, str], Mapping[str, Any]],
    others: Sequence[str],
    service: str,
    see_service: str,
) -> dict[str, Any]:
    """Return the checks that this node's pod reaches other pods and the Service."""
    neighbour = pods[(own["node"], NEIGHBOUR)]
    see_bridge = "check the bridge of this host's pods: ip link, sysctl net.bridge"
    checks = {
        "pod-to-pod-same-host": _from_pod(own["ip"], at(neighbour["ip"], PORT), neighbour["name"], see_bridge),
        "pod-to-service": _from_pod(own["ip"], service, NAME, see_service),
    }
    for name in others:
        pod = pods[(name, NAME)]
        checks[f"pod-to-pod-on-{name}"] = _from_pod(own["ip"], at(pod["ip"], PORT), pod["name"], SEE_ROUTES)
        checks[f"mtu-to-{name}"] = {
            "type": "unfragmented",
            "source": own["ip"],
            "host": pod["ip"],
            "hint": "the network does not carry the pods' MTU, or ICMP is dropped: see plainkube_pod_mtu, ip link",
        }
    if not others:
        checks["pod-to-pod-other-host"] = checks["mtu"] = _not_applicable(ONE_NODE)
    return checks


def ingress_classes(instances: Sequence[Mapping[str, Any]]) -> list[str]:
    """Return the IngressClasses to test: those of instances that serve all namespaces."""
    return [instance["class"] for instance in instances if not instance["namespaces"] and instance["hosts"]]


def _ingress_checks(view: Mapping[str, Any]) -> dict[str, Any]:
    classes = ingress_classes(view["ingress"])
    hosts = {host["name"] for instance in view["ingress"] for host in instance["hosts"]} - {*view["left_out"]}
    if len(hosts) > OTHERS_AT_MOST:
        hosts &= {view["node"], *others_to_ask(view["node"], hosts)}
    checks = {
        f"ingress-{instance['class']}-on-{host['name']}": {
            **_answers(
                f"{host['address']}:{instance['http_port']}",
                NAME,
                f"the ingress on {host['name']} does not reach Service {view['namespace']}/probe: docs/ingress.md",
            ),
            "host": INGRESS_HOST,
        }
        for instance in view["ingress"]
        if instance["class"] in classes
        for host in instance["hosts"]
        if host["name"] in hosts
    }
    reason = "no host of its instances has answered" if classes else "no ingress controller serves all namespaces"
    return checks or {"ingress": _not_applicable(reason)}


def summary(host: str, results: Sequence[Mapping[str, Any]]) -> list[str]:
    """Return the results of a host as text: the number of passed checks, kube-proxy's rules, and skipped checks."""
    passed = [result for result in results if result["state"] == "passed"]
    lines = [f"{host}: {number_of(len(passed), 'check')} of the smoke test passed"]
    lines += [f"{result['name']}: {result['seen']}" for result in passed if result["name"].startswith("proxy-rules")]
    lines += [
        f"{result['name']}: not applicable, {result['seen']}"
        for result in results
        if result["state"] == "not applicable"
    ]
    return lines
