# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Which hosts a drill hits with what, who probes what meanwhile, and what stands in its way. Pure functions."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any
from urllib.parse import urlsplit

from ...module_utils._contract.registries import SERVERS
from ...module_utils._drills.drill_host import CA, OF_UNITS, DrillError
from ...module_utils._lifecycle import drain
from ...module_utils._lifecycle.obstacles import Object
from .._expiry.sources import kubelet_port
from .experiments import Experiment

SECONDS = range(10, 901)
PROBE_SECONDS = 2
# These always run: a fault needs all members and servers, whatever an experiment says.
ALWAYS = ("etcd-members", "api-servers")
ETCD_CLIENT = {
    "ca": "/etc/kubernetes/pki/etcd-ca.crt",
    "certificate": "/etc/kubernetes/pki/apiserver-etcd-client.crt",
    "key": "/etc/kubernetes/pki/apiserver-etcd-client.key",
}
API_UNITS = {"kube-apiserver", "plainkube-etcd-proxy"}
TRAFFIC = frozendict(
    {
        "cluster": "the other hosts and their pods",
        "etcd-peers": "the other etcd members",
        "dns": "cluster DNS",
        "registries": "the registries",
    }
)


@dataclass(frozen=True)
class Cluster:
    """What a plan depends on. facts: cluster_facts. ports: of api, etcd's client and peer. ssh_ports: of all hosts."""

    facts: Mapping[str, Any]
    domain: str
    ports: Mapping[str, int]
    ssh_ports: Sequence[int]
    leader: str
    nodes: Mapping[str, Object]
    urls: Sequence[str] = ()
    registries: Sequence[str] = ()
    # The number of pods that a drain would evict, by node.
    load: Mapping[str, int] = field(default_factory=dict)

    def hosts(self, group: str) -> list[str]:
        """Return the names of the hosts in a group of the topology."""
        return [host["name"] for host in self.facts["topology"][group]]


def targets(experiment: Experiment, cluster: Cluster, chosen: str) -> list[str]:
    """Return the hosts that get the fault. chosen: the user's host or zone, if any. Raises DrillError."""
    kind, zones = experiment["action"]["hosts"], dict[str, list[str]]()
    for host in cluster.facts["topology"]["all"]:
        if host["zone"]:
            zones.setdefault(host["zone"], []).append(host["name"])
    single = {
        "control-plane-host": cluster.hosts("control_plane"),
        "etcd-leader": [name for name in cluster.hosts("etcd") if name == cluster.leader],
        "etcd-follower": [name for name in cluster.hosts("etcd") if name != cluster.leader],
        "node": sorted(cluster.hosts("nodes"), key=lambda name: -cluster.load.get(name, 0)),
    }
    several = {"zone": dict(sorted(zones.items())), "all-nodes": {"all": cluster.hosts("nodes")}}
    choices = several[kind] if kind in several else {name: [name] for name in single[kind]}
    if not choices:
        advice = "Set plainkube_zone for its hosts, and run site.yml." if kind == "zone" else "Choose another drill."
        raise DrillError(f"This drill needs a host of the kind {kind}, and the cluster has none. {advice}")
    if chosen and chosen not in choices:
        raise DrillError(f"This drill cannot hit {chosen}. Remove drill_target, or set it to {' or '.join(choices)}.")
    if chosen:
        return choices[chosen]
    spared = (hosts for hosts in choices.values() if not refusals(experiment, cluster, hosts))
    return next(spared, next(iter(choices.values())))


def refusals(experiment: Experiment, cluster: Cluster, hit: Sequence[str]) -> list[str]:
    """Return why the cluster cannot take the fault on these hosts."""
    action, names, found = experiment["action"], ", ".join(hit), []
    units, drop = [unit for kind in OF_UNITS for unit in action.get(kind, ())], action.get("drop")
    members = cluster.hosts("etcd")
    left = len(set(members) - set(hit))
    if ("etcd" in units or drop in ("cluster", "etcd-peers")) and 2 * left <= len(members):
        found.append(
            f"Without {names}, etcd has {left} of {len(members)} members and loses its quorum. A drill needs a "
            "majority of the members on other hosts."
        )
    if (API_UNITS.intersection(units) or drop == "cluster") and set(cluster.hosts("control_plane")) <= set(hit):
        found.append(f"Without {names}, no API server is left. A drill needs a control-plane host that it spares.")
    if "drain" in action:
        if not any(drain.takes_pods(node) for name, node in cluster.nodes.items() if name not in hit):
            found.append(f"No other node takes the pods of {names}. Add a worker, or uncordon one.")
        cordoned = [name for name in hit if cluster.nodes.get(name, {}).get("spec", {}).get("unschedulable")]
        found += [f"The node {name} is cordoned already. Uncordon it, or set drill_target." for name in cordoned]
    return found


def input_refusals(experiment: Experiment, cluster: Cluster, seconds: int) -> list[str]:
    """Return what is wrong with the duration, the URLs and the registries."""
    found = []
    if seconds not in SECONDS:
        found.append(f"drill_seconds must be from {SECONDS[0]} to {SECONDS[-1]}, not {seconds}.")
    for number, url in enumerate(cluster.urls, 1):
        if "://" not in url or not endpoint(url):
            found.append(f"Entry {number} of drill_urls is not an http or https URL without a user name. Correct it.")
    if experiment["hypothesis"]["fails"] == ["urls"] and not cluster.urls:
        found.append("This drill expects a URL to fail, and there is none. Set drill_urls.")
    if experiment["action"].get("drop") != "registries" and "registries" not in experiment["steady_state"]:
        return found
    if not cluster.registries:
        found.append("The inventory names no registry or mirror that nodes reach directly. Set drill_registries.")
    for number, registry in enumerate(cluster.registries, 1):
        if not (place := endpoint(registry)):
            found.append(f"Registry {number} is not HOST, HOST:PORT or a URL without a user. Correct drill_registries.")
        elif place[1] in (*cluster.ports.values(), *cluster.ssh_ports):
            found.append(f"The registry {registry} has a port of the API, etcd or SSH. Correct drill_registries.")
    return found


def registries_of(variables: Mapping[str, Any]) -> list[str]:
    """Return the mirrors and registries that the inventory gives a host."""
    mirrors = [url for urls in (variables.get("container_runtime_registry_mirrors") or {}).values() for url in urls]
    names = [entry["name"] for entry in variables.get("container_runtime_registries") or ()]
    return [*mirrors, *(SERVERS.get(name, name) for name in names)]


def endpoint(text: str) -> tuple[str, int] | None:
    """Return the host and port of a URL or of HOST[:PORT], or None if it is neither."""
    try:
        parts = urlsplit(text if "://" in text else f"https://{text}")
        port = parts.port or {"http": 80, "https": 443}.get(parts.scheme)
    except ValueError:
        return None
    sound = parts.scheme in ("http", "https") and "@" not in parts.netloc and text.isprintable() and " " not in text
    return (parts.hostname, port) if sound and parts.hostname and port else None


def injection_for(experiment: Experiment, cluster: Cluster, hit: Sequence[str], host: str) -> dict[str, Any]:
    """Return the fault of one host, as injection.begin() takes it."""
    action = experiment["action"]
    if "drain" in action:
        return {"uncordon": host, "api": cluster.facts["api_endpoint"]} if host in cluster.nodes else {}
    if "drop" in action:
        return {"drop": _drops(action["drop"], cluster, hit), "ssh_ports": list(cluster.ssh_ports)}
    return {kind: [f"{unit}.service" for unit in action[kind]] for kind in OF_UNITS if kind in action}


def _drops(traffic: str, cluster: Cluster, hit: Sequence[str]) -> list[dict[str, Any]]:
    if traffic == "etcd-peers":
        return [{"port": cluster.ports["peer"]}]
    if traffic == "dns":
        return [{"addresses": [cluster.facts["dns_service_ip"]], "port": 53}]
    if traffic == "registries":
        return [{"name": name, "port": port} for name, port in _registries(cluster)]
    hosts = [*cluster.facts["topology"]["all"], *cluster.facts["topology"]["edge"]]
    pods = {name: node["spec"].get("podCIDRs", []) for name, node in cluster.nodes.items()}
    inside: list[str] = []
    outside: list[str] = []
    for host in hosts:
        own = filter(None, [host["address"], host["address_ipv6"], *pods.get(host["name"], ())])
        (inside if host["name"] in hit else outside).extend(own)
    # The second is for networks that translate the source of packets on their way to a pod.
    return [
        {"addresses": outside},
        {"addresses": [cidr for name in hit for cidr in pods.get(name, ())], "only_from": inside},
    ]


def _registries(cluster: Cluster) -> list[tuple[str, int]]:
    return sorted(set(filter(None, map(endpoint, cluster.registries))))


def probes(experiment: Experiment, cluster: Cluster, hit: Sequence[str], observer: str) -> Iterator[dict[str, Any]]:
    """Yield the probes, each with its name, its kind in the experiment, its interval and its check."""
    facts, api = cluster.facts, cluster.facts["api_endpoint"]
    dns = {"type": "dns", "name": f"kubernetes.default.svc.{cluster.domain}", "expect": facts["api_service_ip"]}
    members = zip(cluster.hosts("etcd"), facts["etcd_endpoints"], strict=True)
    servers = zip(cluster.hosts("control_plane"), facts["api_readiness_urls"], strict=True)
    kinds: dict[str, dict[str, dict[str, Any]]] = {
        # A query can hold a token, so it is not part of the name.
        "urls": {
            f"URL {number}: {url.partition('?')[0]}": {"type": "http", "url": url}
            for number, url in enumerate(cluster.urls, 1)
        },
        "api-writes": {"API writes": {"type": "write", "url": api, "host": observer}},
        "dns": {"DNS of pods": {**dns, "server": facts["dns_addresses"][0]}},
        "cluster-dns": {"Service of cluster DNS": {**dns, "server": facts["dns_service_ip"]}},
        "registries": {
            f"registry {name}:{port}": {"type": "tcp", "host": name, "port": port}
            for name, port in _registries(cluster)
        },
        "kubelets": {
            f"kubelet {host['name']}": {"type": "tcp", "host": host["address"], "port": kubelet_port()}
            for host in facts["topology"]["nodes"]
            if host["name"] in hit
        },
        "nodes": {f"node {name}": {"type": "node", "url": api, "name": name} for name in hit if name in cluster.nodes},
        "api-servers": {f"API server {name}": {"type": "http", "url": url, "ca": CA} for name, url in servers},
        "etcd-members": {
            f"etcd member {name}": {"type": "http", "url": f"{url}/health", **ETCD_CLIENT} for name, url in members
        },
    }
    for kind, checks in kinds.items():
        every = 2 if kind in (*ALWAYS, "kubelets", "nodes") else 1
        for name, check in checks.items() if kind in (*experiment["steady_state"], *ALWAYS) else ():
            yield {"name": name, "kind": kind, "every": every, "check": {**check, "timeout": PROBE_SECONDS}}


def make(experiment: Experiment, cluster: Cluster, hit: Sequence[str], seconds: int) -> dict[str, Any]:
    """Return the plan of a drill that nothing stands in the way of."""
    # Only control-plane hosts reach every API server and etcd member.
    observer = min(cluster.hosts("control_plane"), key=lambda name: name in hit)
    action, names, recovery = experiment["action"], ", ".join(hit), experiment["rollback"]["recovery_seconds"]
    if "drain" in action:
        words = f"drain {names}", "uncordon"
    elif "drop" in action:
        words = f"cut {names} off from {TRAFFIC[action['drop']]}", "let the packets pass"
    else:
        verb = next(kind for kind in OF_UNITS if kind in action)
        back = "let the units go on" if verb == "freeze" else "start the units"
        words = f"{verb} {', '.join(action[verb])} on {names}", back
    return {
        "experiment": dict(experiment),
        "seconds": seconds,
        "observer": observer,
        "faults": {host: found for host in hit if (found := injection_for(experiment, cluster, hit, host))},
        "probes": list(probes(experiment, cluster, hit, observer)),
        "action": f"{words[0]} for {seconds} s",
        "rollback": f"{words[1]}, by a timer on each host; the cluster must be healthy {recovery} s later",
    }


def description(plan: Mapping[str, Any]) -> dict[str, str]:
    """Return the parts of a plan in words, by their headings."""
    experiment, running = plan["experiment"], {probe["kind"] for probe in plan["probes"]}
    limits = [
        f"{kind} fails for more than {n} s" for kind, n in experiment["abort"]["outage"].items() if kind in running
    ]
    return {
        "Hypothesis": experiment["hypothesis"]["statement"],
        "Steady state": f"probed from {plan['observer']}: {', '.join(probe['name'] for probe in plan['probes'])}",
        "Action": plan["action"],
        "Abort": f"if {', or '.join([*limits, 'the probes are lost'])}",
        "Rollback": plan["rollback"],
    }
