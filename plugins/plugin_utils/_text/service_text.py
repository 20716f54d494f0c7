# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What the module service_path_info has found, as text for a terminal."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

from ...module_utils._base.plain_text import at, columns, duration, number_of, paragraph
from ...module_utils._explain.proxy_rules import SOURCES, Verdict
from ...module_utils._explain.service_paths import Entry, View, pod_words, state_of

type Result = Mapping[str, Any]


def text(service: str, view: View, node: str, result: Result, whole: bool = True, enforced: bool = True) -> str:
    """Return a node's result as text. The view is empty if the API did not answer.

    whole: the full explanation instead of a summary. enforced: whether NetworkPolicies are enforced.
    """
    found = [_entry(way) for way in result["ways"]]
    if view:
        lines = _whole(view, node, found, result, enforced) if whole else _short(service, node, found, result)
    else:
        lines = (_whole_without_api if whole else _short_without_api)(service, node, found, result)
    return "\n".join(lines)


def _entry(way: Mapping[str, Any]) -> Entry:
    """Return an entry point from its form in JSON, where tuples have become lists."""
    fates = {
        source: Verdict(**{**fate, "endpoints": [tuple(end) for end in fate["endpoints"]]})
        for source, fate in way["fates"].items()
    }
    return Entry(**{**way, "fates": fates})


def reasons_for_nobody(view: View) -> list[str]:
    """Return why no endpoint is ready, empty if there is one."""
    if view["external_name"] or any(endpoint["ready"] for endpoint in view["endpoints"]):
        return []
    if not view["selector"]:
        return ["It has no selector, and its manually created EndpointSlices have no ready endpoints."]
    chosen = ",".join(f"{key}={value}" for key, value in sorted(view["selector"].items()))
    if not view["pods"]:
        return [f"No endpoint: its selector {chosen} matches no pod in namespace {view['namespace']}."]
    states = [f"{pod['name']} on {pod['node'] or 'no node yet'}: {pod['state']}" for pod in view["pods"]]
    ready = sum(pod["ready"] for pod in view["pods"])
    if ready:
        return [
            f"No endpoint, although {number_of(ready, 'pod')} with {chosen} are ready: does targetPort match their "
            "ports?"
        ]
    return [f"No endpoint is ready. Pods with {chosen}:", *states]


def route_words(route: Mapping[str, str] | None) -> str:
    """Return the route that a host uses for an address, as text."""
    if not route:
        return "route unknown"
    if route.get("fault"):
        return route["fault"]
    via = f"via {route['gateway']} " if route.get("gateway") else "directly "
    return f"{via}on {route.get('dev', '?')} (route {route.get('dst', '?')})"


def fate_words(fate: Verdict, endpoints: int) -> str:
    """Return what the rules do with a sender's packets, as text. endpoints: the number of endpoints in the API."""
    if not fate.endpoints and fate.verdict:
        # kube-proxy rejects packets if no endpoint is ready, and drops them if policy Local finds none on this host.
        elsewhere = fate.verdict == "dropped" and endpoints
        return f"{fate.verdict}: no endpoint on this host" if elsewhere else f"{fate.verdict}: no endpoint is ready"
    if not fate.endpoints:
        return "unknown" if fate.unknown else "not translated: kube-proxy has no rule for it"
    ends = fate.endpoints
    if len(ends) == 1:
        to = f"to {at(*ends[0])}"
    elif len(ends) == endpoints:
        to = f"to a random one of the {endpoints} endpoints"
    else:
        to = f"to a random one of {', '.join(at(*end) for end in ends)}"
    return to + (", with this host's address (masquerade)" if fate.masqueraded else ", with its own address")


def _head(view: View, node: str) -> list[str]:
    kind = "headless" if view["headless"] else view["type"]
    lines = [f"Service {view['namespace']}/{view['name']} ({kind}) on {node}"]
    if view["external_name"]:
        lines += paragraph(
            f"It is an alias: DNS returns the name {view['external_name']}. It has no kube-proxy rules and no "
            "endpoints."
        )
    elif view["headless"]:
        lines += paragraph("It has no address: DNS returns its endpoints, and kube-proxy has no rules for it.")
    return lines


def _entry_lines(entry: Entry, view: View) -> list[str]:
    endpoints = len(view["endpoints"]) if view else 0
    name = f" ({entry.port_name})" if entry.port_name else ""
    lines = [f"  {entry.title}{name}"]
    chains = list(dict.fromkeys(chain for fate in entry.fates.values() for chain in fate.chains))
    shown = [chain for chain in chains if not chain.startswith("endpoint-")]
    if shown:
        lines.append(f"    by {shown[0]}")
        lines += [f"    and {chain}" for chain in shown[1:]]
    lines += columns(
        ((f"from {SOURCES[source]}", fate_words(fate, endpoints)) for source, fate in entry.fates.items()), 4
    )
    some = next(iter(entry.fates.values()))
    if some.affinity_seconds:
        lines.append(f"    a client keeps its endpoint for {duration(some.affinity_seconds)} (session affinity)")
    if some.only_from:
        lines.append(f"    only from {', '.join(some.only_from)}; dropped from elsewhere")
    return lines


def _endpoint_lines(view: View, found: Sequence[Entry], result: Result) -> list[str]:
    used = {end[0] for entry in found for fate in entry.fates.values() for end in fate.endpoints}
    lines = []
    for endpoint in view["endpoints"]:
        ports = ",".join(str(port) for port in sorted(set(endpoint["ports"].values())))
        rules = "" if not found else ", in the rules" if endpoint["address"] in used else ", not in the rules"
        lines.append(f"  {endpoint['address']} port {ports or 'none'}: {state_of(endpoint)}{rules}")
        lines.append(f"    {pod_words(endpoint)}; {route_words(result['routes'].get(endpoint['address']))}")
    return lines


def _policy_lines(view: View, enforced: bool) -> list[str]:
    if not view["pods"]:
        return []
    if not view["policies"]:
        return ["Policies: no NetworkPolicy selects its pods; all traffic is allowed"]
    note = "" if enforced else " (not enforced, unless a pod network of your own enforces them)"
    lines = [f"Policies that select its pods{note}"]
    for policy in view["policies"]:
        for number, words in enumerate(policy["words"]):
            lines += paragraph(words, first=f"{policy['name']}: " if number == 0 else " " * (len(policy["name"]) + 2))
    return lines


def _name_lines(view: View, result: Result) -> list[str]:
    lines = []
    for answer in result["names"]:
        said = answer.get("fault") or ", ".join(answer["addresses"]) or answer["code"]
        if said == "NOERROR":
            said = f"{view['external_name']}, without an address" if view["external_name"] else "no address"
        lines.append(f"  {answer['name']} -> {said}")
        lines.append(f"    asked {answer['server']}")
    return ["Name", *lines] if lines else []


def _problem_lines(result: Result) -> list[str]:
    marks = {"differences": "! ", "unreadable": "? "}
    return [line for key, mark in marks.items() for words in result[key] for line in paragraph(words, first=mark)]


def _whole(view: View, node: str, found: Sequence[Entry], result: Result, enforced: bool) -> list[str]:
    lines = _head(view, node)
    if problems := _problem_lines(result):
        lines += ["", "Problems", *problems]
    if result["names"]:
        lines += ["", *_name_lines(view, result)]
    if found:
        lines += ["", "Entry points", *(line for entry in found for line in _entry_lines(entry, view))]
    nobody = [line for words in reasons_for_nobody(view) for line in paragraph(words)]
    if nobody or view["endpoints"]:
        lines += ["", "Endpoints", *nobody, *_endpoint_lines(view, found, result)]
    if policies := _policy_lines(view, enforced):
        lines += ["", *policies]
    return lines


def _short(service: str, node: str, found: Sequence[Entry], result: Result) -> list[str]:
    """Return one line if this node agrees with the API, otherwise the differences."""
    if problems := _problem_lines(result):
        return [f"{node} differs from the API for {service}", *problems]
    ends = {end[0] for entry in found for fate in entry.fates.values() for end in fate.endpoints}
    return [f"{node} agrees with the API: {number_of(len(found), 'entry point')}, {number_of(len(ends), 'endpoint')}"]


def _whole_without_api(service: str, node: str, found: Sequence[Entry], result: Result) -> list[str]:
    lines = [f"Service {service}, according to the rules of {node} only", "", "Problems", *_problem_lines(result)]
    if found:
        lines += ["", "Entry points", *(line for entry in found for line in _entry_lines(entry, {}))]
    elif result["has_rules"]:
        lines += ["", "kube-proxy has no chain for it on this host: it has no ready endpoints, or does not exist."]
    return lines


def _short_without_api(service: str, node: str, found: Sequence[Entry], result: Result) -> list[str]:
    ends = {end for entry in found for fate in entry.fates.values() for end in fate.endpoints}
    places = ", ".join(sorted(at(*end) for end in ends)) or "no endpoint"
    summary = f"{service} has {number_of(len(found), 'entry point')}, to {places}"
    return [f"{node}, according to its rules only: {summary}", *_problem_lines(result)]
