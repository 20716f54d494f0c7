# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Health checks by name, which test a component in the way that its clients use it.

A definition is a dict: `type` is one of KINDS, and the other keys depend on it. Every definition may have `unit` (its
journal explains a failure), `hint` (what to do about a failure) and `timeout` (seconds for one attempt). `_pods` has
the `namespace` and the selectors of the pods that a check needs, whose last warning then explains a failure. To add a
type, write a function from a definition to a Result, and add a line to KINDS.

Large modules of the standard library are imported where they are used: most calls need none of them.
"""

from __future__ import annotations

import contextlib
import shlex
import threading
import time
from dataclasses import dataclass, replace
from functools import partial
from pathlib import Path
from typing import Any, Callable
from urllib.parse import urlsplit

from .._base import commands, http_client
from .._base.errors import PlainkubeError, shortened
from .._base.text_files import text_of
from .._host import sysctls, undo
from .dns import attempt_dns, attempt_dns_chain, attempt_outside_names
from .etcd import (
    ETCD_EXPECTATIONS,
    attempt_etcd_agreement,
    attempt_etcd_backup,
    attempt_etcd_leads,
    attempt_etcd_links,
    attempt_etcd_members,
    attempt_etcd_metrics,
    attempt_etcd_older_member,
    attempt_etcd_rollback,
)
from .network import attempt_proxy_rules, attempt_unfragmented, inside_network_of
from .nodes import attempt_node_follows, attempt_pods_protected, stuck_agents
from .protection import attempt_firewall, attempt_log_server, attempt_logins
from .results import Definition, Result, attempt_seconds, reason_of

FIRST_PAUSE = 0.1
LONGEST_PAUSE = 1.0
# A server counts as useless only after this number of attempts with the same result.
CERTAIN_AFTER = 3


class CheckError(PlainkubeError):
    """A check is unknown or its definition has faults."""


@dataclass(frozen=True)
class Kind:
    """A type of check: its function, and the required and optional keys of its definition."""

    attempt: Callable[[Definition], Result]
    required: frozenset[str]
    optional: frozenset[str] = frozenset()


COMMON_KEYS = frozenset({"type", "unit", "hint", "timeout", "_pods"})
TLS_KEYS = frozenset({"ca", "certificate", "key", "server_name"})
LOOPBACK = ("127.0.0.1", "localhost", "::1")


# --- HTTP -------------------------------------------------------------------------------------------------------------


def get(url: str, definition: Definition) -> tuple[int, str]:
    """Return status and body of a GET request, or of a POST request if the definition has a body.

    ca, certificate and key of the definition are used for TLS. With insecure, a server on this host may have any
    certificate. host replaces the Host header of the URL. Raises OSError, ValueError.
    """
    elsewhere = urlsplit(url).hostname not in (*LOOPBACK, definition.get("own_address"))
    if definition.get("insecure") and url.startswith("https:") and elsewhere:
        raise ValueError("insecure is only allowed for servers on this host")
    tls = http_client.Tls(**{key: definition[key] for key in (*TLS_KEYS, "insecure") if definition.get(key)})
    return http_client.ask(url, attempt_seconds(definition), tls, definition.get("body"), definition.get("host"))


def attempt_http(definition: Definition) -> Result:
    """Check that url answers with the expected status (by default 200), and that the body contains a text.

    While the file `unless` exists, the server is stopped on purpose, and the file says why.
    """
    if definition.get("unless") and Path(definition["unless"]).exists():
        why = Path(definition["unless"]).read_text(encoding="utf-8").strip()
        return Result(True, why, why, applicable=False)
    status = int(definition.get("status") or 200)
    contains = definition.get("contains") or ""
    expected = f"{definition['url']} answers {status}" + (f" with '{contains}'" if contains else "")
    try:
        got, body = get(definition["url"], definition)
    except (OSError, ValueError) as error:
        return Result(False, reason_of(error), expected)
    return Result(got == status and contains in body, f"{got}: {shortened(body)}", expected)


def serves_nobody(url: str, definition: Definition) -> str:
    """Return why a server is of no use to any client, or an empty string. One that does not answer may just be busy."""
    import ssl

    reason = ""
    for look in range(CERTAIN_AFTER):
        if look:
            time.sleep(LONGEST_PAUSE)
        try:
            status, body = get(url, definition)
        except (ssl.SSLCertVerificationError, ConnectionRefusedError) as error:
            reason = reason_of(error)
        except (OSError, ValueError):
            return ""
        else:
            if status == int(definition.get("status") or 200):
                return ""
            reason = f"{status}: {shortened(body)}"
    return reason


def attempt_http_any(definition: Definition) -> Result:
    """Check that at least one of urls answers as expected. An empty list passes.

    The check also passes if the server at own serves no clients: then no other server has to replace it.
    """
    urls = [str(url) for url in definition["urls"]]
    results = {url: attempt_http({**definition, "url": url}) for url in urls}
    ok = not urls or any(result.ok for result in results.values())
    seen = "; ".join(f"{url} {result.seen}" for url, result in results.items()) or "there are no others"
    useless = "" if ok or not definition.get("own") else serves_nobody(str(definition["own"]), definition)
    if useless:
        ok, seen = True, f"{seen}; but {definition['own']} serves no clients that could lose it: {useless}"
    return Result(ok, seen, f"at least one of {', '.join(urls) or 'no URLs'} is healthy")


def attempt_http_all(definition: Definition) -> Result:
    """Check that all requests (url, status and optionally host) are answered as expected, with any certificate."""
    results: dict[str, Result] = {}

    def ask(request: Definition) -> None:
        results[request["url"]] = attempt_http({**definition, **request, "insecure": True})

    in_parallel([partial(ask, request) for request in definition["requests"]])
    failed = {url: result for url, result in results.items() if not result.ok}
    seen = "; ".join(f"{url} {result.seen}" for url, result in failed.items())
    expected = "; ".join(result.expected for result in (failed or results).values())
    return Result(not failed, seen or f"{len(results)} answers as expected", expected or "there is nothing to check")


def attempt_not_applicable(definition: Definition) -> Result:
    """Report that there is nothing to check, with the reason."""
    why = str(definition["why"])
    return Result(True, why, why, applicable=False)


# --- Processes, ports, files, commands --------------------------------------------------------------------------------


def attempt_unit(definition: Definition) -> Result:
    """Check that the systemd unit `name` is active."""
    from .._host.units import UnitError, explain_down, full_name
    from .._host.units_io import show

    name = full_name(definition["name"])
    expected = f"{name} is active"
    try:
        unit = show([name])[name]
    except UnitError as error:
        return Result(False, str(error), expected)
    if unit.load == "not-found" and (former := definition.get("former")):
        first, *others = [former] if isinstance(former, str) else former
        return attempt_unit({"name": first, "former": others})
    return Result(unit.running, str(unit) if unit.running else explain_down(unit), expected)


def attempt_tcp(definition: Definition) -> Result:
    """Check that host accepts a connection on port."""
    import socket

    host, port = str(definition["host"]), int(definition["port"])
    expected = f"{host} accepts connections on port {port}"
    try:
        socket.create_connection((host, port), attempt_seconds(definition)).close()
    except OSError as error:
        return Result(False, reason_of(error), expected)
    return Result(True, "connected", expected)


def attempt_file(definition: Definition) -> Result:
    """Check that path exists."""
    there = Path(definition["path"]).exists()
    return Result(there, "it exists" if there else "it does not exist", f"{definition['path']} exists")


def attempt_changes_finished(_definition: Definition) -> Result:
    """Check that no change of a component is waiting to be finished or rolled back."""
    names = undo.unfinished()
    back = " ".join(shlex.quote(f"{undo.FOLDER}/{name}") for name in names if not undo.converted(name))
    advice = "run site.yml, which finishes the change or rolls it back"
    if back:
        advice += f". Otherwise the next boot rolls it back. To keep the present files instead: rm -r {back}"
    seen = f"unfinished: {'; '.join(names)}" if names else "all are finished"
    return Result(not names, seen, "no change of a component is unfinished", advice=advice)


def attempt_sysctls(_definition: Definition) -> Result:
    """Check that the kernel has the values that the role host requires."""
    wanted = sysctls.parse(text_of(sysctls.OUR_FILE))
    wrong = sysctls.ineffective(wanted)
    others = [f"{', '.join(lines)} from {path}" for path, lines in sysctls.contradictions(wanted).items()]
    advice = f"remove {' and '.join(others)}, then run site.yml" if others else "run site.yml, which sets them again"
    expected = f"the kernel has the values in {sysctls.OUR_FILE}"
    return Result(not wrong, "; ".join(wrong) or f"{len(wanted)} values as expected", expected, advice=advice)


def attempt_command(definition: Definition) -> Result:
    """Check that the command argv succeeds and prints a text."""
    argv = [str(word) for word in definition["argv"]]
    contains = definition.get("contains") or ""
    expected = f"'{' '.join(argv)}' succeeds" + (f" and prints '{contains}'" if contains else "")
    try:
        done = commands.run(argv, attempt_seconds(definition))
    except commands.CannotRun as error:
        return Result(False, str(error), expected)
    return Result(not done.rc and contains in done.text, f"exit code {done.rc}: {shortened(done.text)}", expected)


# --- Nodes ------------------------------------------------------------------------------------------------------------


def unready_nodes(nodes: list[Any], names: list[str]) -> dict[str, str]:
    """Return the named nodes that are not ready, with the reason. nodes: items of a NodeList."""
    faults = dict.fromkeys(names, "is not registered")
    for node in nodes:
        name = node["metadata"]["name"]
        if name not in faults:
            continue
        ready: dict[str, Any] = next(
            (c for c in node.get("status", {}).get("conditions", []) if c["type"] == "Ready"), {}
        )
        if ready.get("status") == "True":
            del faults[name]
        else:
            faults[name] = f"is not ready: {ready.get('message') or ready.get('reason') or 'no reason given'}"
    return faults


def attempt_nodes_ready(definition: Definition) -> Result:
    """Check that all named nodes are ready according to the API server at url."""
    import json

    names = [str(definition["name"])] if "name" in definition else [str(name) for name in definition["names"]]
    expected = f"{definition['url']} reports as ready: {', '.join(names)}"
    path = f"/api/v1/nodes/{names[0]}" if "name" in definition else "/api/v1/nodes"
    try:
        status, body = get(str(definition["url"]).rstrip("/") + path, definition)
        if status == 404:
            return Result(False, f"{names[0]} is not registered", expected)
        if status != 200:
            return Result(False, f"{status}: {shortened(body)}", expected)
        answer = json.loads(body)
        faults = unready_nodes(answer.get("items", [answer]), names)
    except (OSError, ValueError, KeyError, TypeError) as error:
        return Result(False, reason_of(error), expected)
    seen = [f"{name} {fault}" for name, fault in faults.items()]
    seen += stuck_agents(get, definition) if faults and "name" in definition else []
    return Result(not faults, "; ".join(seen) or "all of them", expected)


def attempt_node_reports(definition: Definition) -> Result:
    """Check that the running process of `unit` has renewed its node's Lease. A Node stays Ready for a while without."""
    import json
    from datetime import datetime

    from .._host.units_io import show

    name, unit = str(definition["name"]), str(definition["unit"])
    expected = f"{unit} has reported to {definition['url']} since its start"
    path = f"/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases/{name}"
    try:
        status, body = get(str(definition["url"]).rstrip("/") + path, definition)
        if status != 200:
            return Result(False, f"{status}: {shortened(body)}", expected)
        # The kubelet writes this time by the clock of its own host.
        text = json.loads(body)["spec"]["renewTime"]
        renewed = datetime.fromisoformat(text.replace("Z", "+00:00")).timestamp()
    except (OSError, ValueError, KeyError, TypeError) as error:
        return Result(False, reason_of(error), expected)
    started = show([unit])[unit].started
    ok = started is not None and renewed * 1_000_000 >= started.realtime
    return Result(ok, f"the node last reported to the API at {text}", expected)


# --- All types, and how a set of checks is run ------------------------------------------------------------------------

KINDS: dict[str, Kind] = {
    "http": Kind(
        attempt_http, frozenset({"url"}), TLS_KEYS | {"status", "contains", "insecure", "host", "source", "unless"}
    ),
    "http_any": Kind(attempt_http_any, frozenset({"urls"}), TLS_KEYS | {"status", "contains", "own"}),
    "not_applicable": Kind(attempt_not_applicable, frozenset({"why"})),
    "unfragmented": Kind(attempt_unfragmented, frozenset({"source", "host"}), frozenset({"bytes"})),
    "proxy_rules": Kind(attempt_proxy_rules, frozenset(), frozenset({"family"})),
    "http_all": Kind(attempt_http_all, frozenset({"requests"}), frozenset({"own_address"})),
    "unit": Kind(attempt_unit, frozenset({"name"}), frozenset({"former"})),
    "tcp": Kind(attempt_tcp, frozenset({"host", "port"}), frozenset({"source"})),
    "command": Kind(attempt_command, frozenset({"argv"}), frozenset({"contains"})),
    "file": Kind(attempt_file, frozenset({"path"})),
    "changes_finished": Kind(attempt_changes_finished, frozenset()),
    "sysctls": Kind(attempt_sysctls, frozenset()),
    "_firewall": Kind(attempt_firewall, frozenset()),
    "_logins": Kind(attempt_logins, frozenset()),
    "_log_server": Kind(attempt_log_server, frozenset({"url"}), TLS_KEYS | {"server_name"}),
    "dns": Kind(
        attempt_dns,
        frozenset({"server", "name"}),
        frozenset({"record", "port", "expect", "source", "name_in", "_search"}),
    ),
    "dns_chain": Kind(
        attempt_dns_chain,
        frozenset({"server", "behind", "name", "expect"}),
        frozenset({"port", "behind_port", "outside"}),
    ),
    "_outside_names": Kind(attempt_outside_names, frozenset({"server", "upstreams"}), frozenset({"port"})),
    "etcd_members": Kind(attempt_etcd_members, frozenset({"endpoints"}), TLS_KEYS | {"expect_healthy", "own"}),
    "etcd_rollback": Kind(attempt_etcd_rollback, frozenset({"endpoints", "own"}), TLS_KEYS),
    "etcd_older_member": Kind(attempt_etcd_older_member, frozenset({"endpoints", "version"}), TLS_KEYS),
    "etcd_leads": Kind(attempt_etcd_leads, frozenset({"endpoint"}), TLS_KEYS),
    "etcd_agreement": Kind(attempt_etcd_agreement, frozenset({"endpoints"}), TLS_KEYS),
    "etcd_links": Kind(attempt_etcd_links, frozenset({"endpoints"}), TLS_KEYS),
    "etcd_backup": Kind(attempt_etcd_backup, frozenset({"calendar", "hours"})),
    "etcd_figures": Kind(attempt_etcd_metrics, frozenset({"endpoint", "member"}), frozenset({"seconds"})),
    "node_ready": Kind(attempt_nodes_ready, frozenset({"url", "name"}), TLS_KEYS),
    "node_reports": Kind(attempt_node_reports, frozenset({"url", "name", "unit"}), TLS_KEYS),
    "nodes_ready": Kind(attempt_nodes_ready, frozenset({"url", "names"}), TLS_KEYS),
    "_node_follows": Kind(partial(attempt_node_follows, get), frozenset({"url", "name", "address"}), TLS_KEYS),
    "_pods_protected": Kind(partial(attempt_pods_protected, get), frozenset({"url", "name"}), TLS_KEYS),
}


def pick(definitions: dict[str, Any], names: list[str]) -> dict[str, Any]:
    """Return the named definitions without duplicates. Raises CheckError for unknown names."""
    unknown = sorted(set(names) - set(definitions))
    if unknown:
        known = ", ".join(sorted(definitions)) or "none"
        raise CheckError(f"Unknown check '{', '.join(unknown)}'. Defined checks: {known}.")
    return {name: definitions[name] for name in names}


def faults_of(definitions: dict[str, Any]) -> list[str]:
    """Return the faults of the definitions, one line for each."""
    faults = []
    for name, definition in definitions.items():
        if not isinstance(definition, dict) or definition.get("type") not in KINDS:
            found = definition.get("type") if isinstance(definition, dict) else definition
            faults.append(f"check {name}: unknown type '{found}' (known: {', '.join(KINDS)})")
            continue
        kind = KINDS[definition["type"]]
        missing = kind.required - set(definition)
        unknown = set(definition) - kind.required - kind.optional - COMMON_KEYS
        if missing:
            faults.append(f"check {name} of type {definition['type']}: missing {', '.join(sorted(missing))}")
        if unknown:
            known = ", ".join(sorted(key for key in kind.required | kind.optional | COMMON_KEYS if key[0] != "_"))
            faults.append(
                f"check {name} of type {definition['type']}: unknown {', '.join(sorted(unknown))} (known: {known})"
            )
        options = definition.get("expect_healthy", "all")
        if options not in ETCD_EXPECTATIONS:
            faults.append(f"check {name}: expect_healthy '{options}' is not one of {', '.join(ETCD_EXPECTATIONS)}")
        elif options == "others_safe" and definition.get("own") not in (definition.get("endpoints") or []):
            faults.append(
                f"check {name}: own '{definition.get('own')}' is not one of its endpoints: set it to that of this host"
            )
    return faults


def require_valid(definitions: dict[str, Any]) -> None:
    """Raise CheckError with all faults of the definitions, if there are any."""
    faults = faults_of(definitions)
    if faults:
        raise CheckError("\n".join(faults))


def in_parallel(tasks: list[Callable[[], None]]) -> None:
    """Run all tasks in parallel and return when all have ended."""
    threads = [threading.Thread(target=task, daemon=True) for task in tasks]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()


def attempt(definition: Definition) -> Result:
    """Run a check once, and if `source` is set, in the network namespace of this host's pod with that address."""
    source = str(definition.get("source") or "")
    try:
        with inside_network_of(source) if source else contextlib.nullcontext():
            result = KINDS[definition["type"]].attempt(definition)
        return replace(result, expected=f"from the pod {source}, {result.expected}") if source else result
    except Exception as error:
        # Whatever a server or the network does to a check is a failed attempt with a reason, and must not end the run.
        return Result(False, f"the check itself failed: {reason_of(error)}", f"check of type {definition['type']}")


def pauses() -> Any:
    """Yield the seconds to wait between attempts. Each is about a fifth of the wait so far, which bounds the delay."""
    pause = FIRST_PAUSE
    while True:
        yield pause
        pause = min(pause * 1.2, LONGEST_PAUSE)


def wait_for(definitions: dict[str, Any], deadline: float) -> dict[str, Result]:
    """Run all checks in parallel, each until it passes or the deadline (in seconds) is over. 0 means one attempt.

    Return the last results.
    """
    end = time.monotonic() + deadline
    results: dict[str, Result] = {}

    def poll(name: str, definition: Definition) -> None:
        for pause in pauses():
            results[name] = attempt(definition)
            if results[name].ok or time.monotonic() + pause > end:
                return
            time.sleep(pause)

    in_parallel([partial(poll, name, definition) for name, definition in definitions.items()])
    return {name: results[name] for name in definitions}


def failure_text(name: str, definition: Definition, result: Result) -> str:
    """Return the message about a failed check: what was expected, what was seen, what to do."""
    lines = [f"{name}: expected that {result.expected}", f"  seen: {result.seen}"]
    advice, unit = result.advice or definition.get("hint"), journal_unit(definition)
    if not advice and unit:
        advice = f"find the cause with journalctl -u {unit} on this host, fix it, and run this again"
    if advice:
        lines.append(f"  what to do: {advice}")
    return "\n".join(lines)


def journal_unit(definition: Definition) -> str:
    """Return the unit whose journal explains a failure, or an empty string."""
    return str(definition.get("unit") or (definition["name"] if definition["type"] == "unit" else ""))
