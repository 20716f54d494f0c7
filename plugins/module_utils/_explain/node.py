# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Why a node is NotReady, or was last time: from the facts of node_io, the Node object and its events."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from datetime import datetime, timezone
from typing import Any, NamedTuple

from .._base.errors import printable, shortened
from .._base.plain_text import duration, paragraph
from .node_journal import STOPPED, Span

Data = Mapping[str, Any]

STATES = ("not-ready", "unknown", "at-risk", "ready")
KUBELET, RUNTIME, PROXY = "kubelet.service", "containerd.service", "plainkube-api-proxy.service"
# The first of these that a host has writes its CNI configuration.
NETWORKS = ("node-routes.service", "flanneld.service", "kube-router.service")
UNITS = (KUBELET, RUNTIME, PROXY, *NETWORKS)
CLIENT = "/var/lib/kubelet/pki/kubelet-client-current.pem"
CNI = "/etc/cni/net.d"
# The free share below which a disk is full, whatever the kubelet's thresholds are.
FULL = 0.01
PRESSURES = {
    "DiskPressure": ("it is short of disk space", "Free space under /var/lib/kubelet and /var/lib/containerd."),
    "MemoryPressure": ("it is short of memory", "Find what uses it with `ps aux --sort=-rss`, and limit those pods."),
    "PIDPressure": ("it is short of process IDs", "Find what uses them with `ps -eo nlwp,pid,comm --sort=-nlwp`."),
}
# What the health checks find on a node whose services all run.
FLAWS = {
    "node-follows": (
        "its kubelet has lost touch with the API",
        "Run site.yml, which restarts the kubelet. This follows a deleted Node, or an etcd that went back in time.",
    ),
    "pods-protected": ("NetworkPolicies are not enforced for its pods", "Run site.yml, which restarts kube-router."),
    "outside-names": (
        "its pods cannot resolve names outside the cluster",
        'See "Names are not resolved" in docs/troubleshooting.md.',
    ),
}
EMPTY_RUNTIME = 'Follow "containerd does not start" in docs/troubleshooting.md.'
LOGIN = "Its kubelet still reports, so the host is up: check SSH, sudo and `df -h`."
# The signs in the journal, causes before their effects. A unit's words depend on how it has ended.
PAST = {
    "disk": "a disk was full",
    "memory": "the host ran out of memory",
    "settings": "the kubelet rejected its settings",
    RUNTIME: "",
    KUBELET: "",
    PROXY: "",
    "certificate": "the kubelet's client certificate had expired",
    "refused": "the API rejected the kubelet's certificate",
    "api": "the kubelet could not reach the API",
    "runtime": "containerd did not answer the kubelet",
    "network": "the CNI configuration was missing or invalid",
}
# The kubelet logs these again and again while they last.
REPEATED = ("certificate", "refused", "api", "runtime", "network")
# In seconds: how long after its creation a new node may become Ready; how long a shutdown or a boot may take; how
# long before and after a change of the condition its cause may show in the journal.
JOINING, REBOOTING, BEFORE, AFTER = 600, 180, 30, 10


@dataclass(frozen=True)
class Verdict:
    """The explanation of one node. All its texts are printable.

    state: not-ready, unknown, at-risk (Ready, but with a fault) or ready. cause: a keyword for the present fault or, if
    ready, for that of last time; empty if none is known. sentence: the answer, which begins with the node's name.
    """

    state: str
    cause: str
    sentence: str
    evidence: tuple[str, ...] = ()
    advice: str = ""

    def lines(self) -> list[str]:
        """Return the sentence, and below it the evidence and the advice."""
        evidence = [line for one in self.evidence for line in paragraph(one, first="- ")]
        return [self.sentence, *evidence, *paragraph(self.advice, first="What to do: ")]


class Cause(NamedTuple):
    """words: the part of the sentence after "because"."""

    key: str
    words: str
    evidence: Sequence[str]
    advice: str


def verdict(
    name: str,
    facts: Data | None,
    node: Data | None,
    events: Sequence[Data] | None = None,
    host_problem: str = "",
    api_problem: str = "",
) -> Verdict:
    """Return why a node is NotReady, or was last time.

    facts: from node_io.facts(), None if the host did not answer. node: the Node, None if the API did not answer, and
    empty if the API has no such Node. events: core/v1 Events; those of other objects are ignored. host_problem,
    api_problem: why facts or node are missing, for the evidence.
    """
    gaps = [f"Not read on the host: {what}: {why}" for what, why in (facts or {}).get("unreadable", {}).items()]
    if not facts:
        gaps.append(f"The host does not answer Ansible: {shortened(host_problem) or 'no reason is known'}")
    if node is None or api_problem:
        gaps.append(f"The controller cannot read the API: {shortened(api_problem) or 'no reason is known'}")
    facts = facts or {}
    if node is None:
        node = facts.get("own_node", {}).get("node")
    conditions = {one["type"]: one for one in (node or {}).get("status", {}).get("conditions") or ()}
    ready = conditions.get("Ready", {})
    is_ready = ready.get("status") == "True"
    causes = [*_faults(facts), *_pressures(conditions), *_flaws(facts)]
    if node and is_ready and not causes:
        end = _seconds(ready["lastTransitionTime"])
        words, cause = _last_time(facts, node, _start(name, events or (), end), end)
        state, opening = "ready", f"is Ready{words}"
        if not facts or facts["unreadable"]:
            state = "unknown"
            opening = f"is Ready in the API, but its host could not be {'fully ' if facts else ''}checked{words}"
            cause = cause if facts else cause._replace(advice=LOGIN)
    else:
        cause = causes[0] if causes else _no_fault(facts, node, ready)
        if node is None:
            state, opening = "unknown", f"is in an unknown state: the API cannot be read, and {cause.words}"
        elif is_ready:
            state, opening = "at-risk", f"is still Ready, but {cause.words}"
        else:
            state = "not-ready"
            opening = f"is {'NotReady' if node else 'not registered'}{' because' if causes else ', and'} {cause.words}"
    said = [_condition(ready)] if ready and not is_ready else []
    evidence = [*cause.evidence, *said, *(f"Also: {other.words}" for other in causes[1:]), *gaps]
    return Verdict(state, cause.key, printable(f"{name} {opening}."), tuple(map(printable, evidence)), cause.advice)


def report(verdicts: Sequence[Verdict]) -> list[str]:
    """Return the lines for several nodes, the worst first. A healthy one among them only gets its sentence."""
    lines: list[str] = []
    for one in sorted(verdicts, key=lambda one: STATES.index(one.state)):
        lines += [one.sentence] if one.state == "ready" and len(verdicts) > 1 else [*one.lines(), ""]
    return lines if not lines or lines[-1] else lines[:-1]


def _faults(facts: Data) -> list[Cause]:
    """Return what is wrong on the host now, causes before their effects."""
    # A full disk explains a program that fails, but not one that somebody has stopped.
    states = [unit["state"] for unit in facts.get("units", {}).values()]
    fails = _recent(facts, "disk") or any(state.startswith(("activating", "failed")) for state in states)
    return [*_disks(facts), *_services(facts)] if fails else [*_services(facts), *_disks(facts)]


def _disks(facts: Data) -> Iterator[Cause]:
    for disk in facts.get("disks", ()):
        if any(free < FULL * size for free, size in (disk["bytes"], disk["inodes"])):
            advice = f"Free space there (`df -h {disk['path']}`, `df -i {disk['path']}`), or enlarge the disk."
            free = "{} of {} MiB and {} of {} inodes are free".format(
                *(n >> 20 for n in disk["bytes"]), *disk["inodes"]
            )
            yield Cause("disk", f"the disk of {disk['path']} is full", [free, *_recent(facts, "disk")], advice)


def _services(facts: Data) -> Iterator[Cause]:
    runtime = facts.get("runtime", {})
    yield from _unit(facts, RUNTIME, "crictl info", runtime.get("RuntimeReady", ""))
    yield from _unit(facts, KUBELET, "Its /healthz", facts.get("kubelet", ""))
    yield from _unit(facts, PROXY, "", "")
    yield from _access(facts)
    if "NetworkReady" in runtime or facts.get("cni") == []:
        writer = next((unit for unit in NETWORKS if unit in facts.get("units", {})), "")
        evidence = [f"{CNI} has {', '.join(facts['cni']) or 'no configuration'}"] if "cni" in facts else []
        evidence += [f"containerd: {runtime['NetworkReady']}"] if "NetworkReady" in runtime else []
        evidence += [f"{writer}, which writes it, is {facts['units'][writer]['state']}"] if writer else []
        advice = f"Run `systemctl restart {writer}`. If that does not help, read `journalctl -u {writer}`."
        words = f"its CNI configuration is {'invalid' if facts.get('cni') else 'missing'}"
        yield Cause(
            "network", words, evidence, advice if writer else "Install or repair your pod network: docs/network.md."
        )


def _unit(facts: Data, name: str, probe: str, problem: str) -> Iterator[Cause]:
    """Yield the fault of a unit, if it has one. problem: what its probe has found."""
    if "units" not in facts:
        return
    unit, short = facts["units"].get(name), _short(name)
    if not unit:
        yield Cause(name, f"{short} is not installed", [f"systemd does not know {name}"], "Run site.yml.")
        return
    state, logs = f"{name} is {unit['state']}", f"`journalctl -u {name} -n 50`"
    asked = [f"{probe}: {problem}"] if problem else []
    if unit["state"].startswith(("inactive", "deactivating")):
        yield Cause(name, f"{short} is stopped", [state, *_recent(facts, name)], f"Run `systemctl start {name}`.")
    elif unit["process"] in ("T", "t"):
        evidence = [f"{state}, but its process {unit['pid']} is suspended by a signal or a debugger", *asked]
        yield Cause(name, f"{short} is frozen", evidence, f"Run `kill -CONT {unit['pid']}`.")
    elif not unit["state"].startswith(("active", "reloading")):
        evidence = [state, *_recent(facts, name), *(_recent(facts, "settings") if name == KUBELET else [])]
        words = "has not finished starting" if unit["pid"] else "fails to run"
        if name == RUNTIME and (damage := _recent(facts, "database")):
            yield Cause(name, "containerd's database is damaged", [*evidence, *damage], EMPTY_RUNTIME)
        else:
            yield Cause(
                name, f"{short} {words}", evidence, f"Read {logs}. If a file was changed, site.yml restores it."
            )
    elif problem:
        waits = ", and its process waits for a disk or is frozen (state D)" if unit["process"] == "D" else ""
        advice = f"Read {logs}, then run `systemctl restart {name}`. Containers keep running."
        yield Cause(name, f"{short} runs but fails its health check", [state + waits, *asked], advice)


def _access(facts: Data) -> Iterator[Cause]:
    """Yield why the kubelet cannot use the API."""
    ends, status = facts.get("certificate"), facts.get("own_node", {}).get("status")
    answer = [f"The API answers {status} to this certificate"] if status in (401, 403) else []
    renew = "Run site.yml, so that the kubelet gets a new certificate."
    if ends and not ends["notBefore"] <= facts["now"] <= ends["notAfter"]:
        words = "has expired" if facts["now"] > ends["notAfter"] else "is not valid yet"
        valid = f"{CLIENT} is valid from {_moment(ends['notBefore'])} to {_moment(ends['notAfter'])}"
        evidence = [valid, f"The host's clock shows {_moment(facts['now'])}", *answer]
        yield Cause("certificate", f"the kubelet's client certificate {words}", evidence, f"Check the clock. {renew}")
    elif answer:
        yield Cause("refused", "the API rejects the kubelet's certificate", answer, renew)
    if facts.get("api"):
        servers = facts["api_servers"]
        evidence = [
            f"{url}/readyz: {said or 'ok'}" for url, said in {facts["api_url"]: facts["api"], **servers}.items()
        ]
        advice = (
            'Check routes and firewalls to the API servers, then "kubectl does not answer" in docs/troubleshooting.md.'
        )
        if not all(servers.values()):
            advice = f"An API server answers, but not through the local proxy: read `journalctl -u {PROXY} -n 50`."
        yield Cause("api", "the kubelet cannot reach the API", evidence, advice)
    if ends == {}:
        yield Cause("certificate", "the kubelet has no client certificate", [f"{CLIENT} does not exist"], renew)


def _flaws(facts: Data) -> Iterator[Cause]:
    """Yield what keeps a node from doing its work although its services run."""
    found = facts.get("flaws", {})
    yield from (Cause(name, words, [found[name]], advice) for name, (words, advice) in FLAWS.items() if name in found)
    if exhausted := _recent(facts, "addresses"):
        advice = "Reboot the host, which releases the addresses of former pods."
        yield Cause("addresses", "it has no free address for new pods", exhausted, advice)


def _pressures(conditions: Data) -> Iterator[Cause]:
    for kind, (words, advice) in PRESSURES.items():
        if conditions.get(kind, {}).get("status") == "True":
            yield Cause(kind, f"{words} and evicts pods", [_condition(conditions[kind])], advice)


def _no_fault(facts: Data, node: Data | None, ready: Data) -> Cause:
    """Return what can be said of a node that is not known to be Ready, and on whose host no fault was found."""
    if not facts:
        # A kubelet that reports False is alive, so the host is not down.
        advice = "Check on its console that the host is on and has a network, then SSH, sudo and `df -h`."
        advice = LOGIN if ready.get("status") == "False" else advice
        return Cause("", f"{'the cause is unknown: ' * (node is not None)}the host does not answer", [], advice)
    advice = "If it was just repaired, run this again in a minute. Otherwise read `journalctl -u kubelet -n 50`."
    return Cause("", "no check of the host finds a cause", _recent(facts, *PAST, "boot"), advice)


def _last_time(facts: Data, node: Data, start: float | None, end: float) -> tuple[str, Cause]:
    """Return the rest of the sentence about a node that has been Ready since the time end, and the cause before it."""
    if start is None and end - _seconds(node["metadata"]["creationTimestamp"]) < JOINING:
        return f"; it became Ready at {_moment(end)}, just after it joined", Cause("", "", [], "")
    spans = [span for span in _spans(facts) if span["first"] <= end]
    span, others = _culprit(spans, start, end)
    lasted = "" if start is None else f" for {duration(end - start)}"
    opening = f"; it was last NotReady{lasted} until {_moment(end)}"
    known = "No event tells when it began" if start is None else f"Event NodeNotReady at {_moment(start)}"
    if not span:
        evidence = [known, *(["The journal (7 days, 5000 lines of trouble) has no known sign then"] if facts else [])]
        advice = f"Read `journalctl --since @{(start or end) - REBOOTING:.0f} --until @{end:.0f}`."
        return f"{opening}, and the evidence does not show why", Cause("", "", evidence, advice)
    evidence = [*map(_span, [span, *others]), known]
    advice = f"For details, read `journalctl --since @{span['first'] - BEFORE:.0f} --until @{end:.0f}`."
    return f"{opening}, {'probably ' * (start is None)}because {_past(span)}", Cause(span["sign"], "", evidence, advice)


def _start(name: str, events: Sequence[Data], end: float) -> float | None:
    """Return when the outage that has ended at end began. None if its event has expired, or was never written."""
    times: dict[str, list[float]] = {"NodeNotReady": [], "NodeReady": []}
    for event in events:
        about = event["involvedObject"]
        if (about.get("kind"), about.get("name")) == ("Node", name) and event.get("reason") in times:
            times[event["reason"]] += [
                _seconds(event[key]) for key in ("firstTimestamp", "lastTimestamp") if event.get(key)
            ]
    start = max((time for time in times["NodeNotReady"] if time <= end), default=None)
    return None if start is None or any(start < time < end - AFTER for time in times["NodeReady"]) else start


def _culprit(spans: Sequence[Span], start: float | None, end: float) -> tuple[Span | None, list[Span]]:
    """Return the span that explains an outage, and the others that were in effect when it began."""
    at = end if start is None else start
    # Log lines come at intervals, but systemd says exactly when a unit was back.
    found = [
        span
        for span in spans
        if span["sign"] in PAST
        and span["first"] <= at + AFTER
        and span["last"] >= at - (AFTER if span["sign"] in UNITS and start is not None else BEFORE)
    ]
    found.sort(key=lambda span: _rank(span, start))
    boot = next((span for span in spans if span["sign"] == "boot" and span["last"] >= at - REBOOTING), None)
    if boot:
        # A shutdown stops every unit. Only what was wrong well before it can be the cause, with the boot as the repair.
        found = [*(span for span in found if span["first"] < boot["first"] - REBOOTING), boot]
    return (found[0], found[1:]) if found else (None, [])


def _rank(span: Span, start: float | None) -> tuple[bool, bool, bool, int]:
    """Return the sort key of a cause. A quick restart is more often chance, and a stop needs no other explanation."""
    quick = span["sign"] in UNITS and span["last"] - span["first"] < AFTER
    # It may be the end of an earlier outage.
    over = span["sign"] in REPEATED and start is not None and span["last"] < start
    return quick, over, span["words"] != STOPPED, list(PAST).index(span["sign"])


def _past(span: Span) -> str:
    if span["sign"] == "boot":
        return "the host was rebooted" if span["first"] < span["last"] else "the host went down and booted again"
    endings = {
        STOPPED: "was stopped",
        "exited": "exited",
        "Watchdog timeout": "hung until systemd killed it",
        "killed by the OOM killer": "was killed for lack of memory",
    }
    return PAST[span["sign"]] or f"{_short(span['sign'])} {endings.get(span['words'], 'crashed or was killed')}"


def _spans(facts: Data) -> list[Span]:
    return sorted([*facts.get("downtimes", ()), *facts.get("logged", ())], key=lambda span: span["first"])


def _recent(facts: Data, *signs: str) -> list[str]:
    """Return the journal's evidence of these signs that reaches into the last minutes."""
    found = {s["sign"]: s for s in _spans(facts) if s["sign"] in signs and s["last"] >= facts["now"] - REBOOTING}
    return [_span(span) for span in found.values()]


def _span(span: Span) -> str:
    what = f"{span['sign']} down" if span["sign"] in UNITS else "host" if span["sign"] == "boot" else "logged"
    lasted = f" for {duration(span['last'] - span['first'])}" if span["last"] - span["first"] >= 1 else ""
    return f"Journal, {_moment(span['first'])}{lasted}: {what}: {span['words']}"


def _condition(condition: Data) -> str:
    since = _moment(_seconds(condition["lastTransitionTime"]))
    return f"API: {condition['type']} is {condition['status']} since {since}: {shortened(condition.get('message', ''))}"


def _short(unit: str) -> str:
    return {KUBELET: "the kubelet", RUNTIME: "containerd", PROXY: "the local API proxy"}[unit]


def _seconds(timestamp: str) -> float:
    return datetime.fromisoformat(timestamp.replace("Z", "+00:00")).timestamp()


def _moment(seconds: float) -> str:
    return f"{datetime.fromtimestamp(seconds, timezone.utc):%Y-%m-%d %H:%M:%S} UTC"
