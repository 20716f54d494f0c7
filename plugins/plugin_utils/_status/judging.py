# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""From the reports of hosts to the state of the cluster. What no host has told is None."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from datetime import UTC, datetime
from typing import Any

from ...module_utils._base.plain_text import duration
from ...module_utils._etcd_members.split import way_out
from ...module_utils._host.certificates import moment
from ...module_utils._lifecycle import releases
from ...module_utils._volumes.claims import Volume, states
from .._expiry import listing
from .._text.host_groups import by_cause, host_list

type Data = dict[str, Any]
RUN = "run plainkube.cluster."
# By the reason that a drain has noted on a Node.
PROCEDURES = frozendict(maintenance="maintain_hosts", upgrade="upgrade_cluster", removal="remove_node")
ALARMS = frozendict(NOSPACE=f"{RUN}defragment_etcd", CORRUPT='see "Members hold different data" in docs/etcd.md')
# These checks do not depend on a quorum, and their problems have a subject of their own.
OWN_SUBJECTS = frozendict({"etcd-backup": "backups", "changes-finished": "unfinished"})


@dataclass
class Cluster:
    """What is known. reports: of the hosts in the run. timer: the state of the regular run's unit on the controller.

    volume_hours: how old the backup of a volume may be, 0 if volumes have none.
    """

    topology: Mapping[str, Any]
    reports: Mapping[str, Data]
    now: datetime
    minimum_days: int = 14
    ignored_places: Sequence[str] = ()
    timer: str = ""
    expects_regular_run: bool = True
    volume_hours: int = 0
    problems: list[Data] = field(default_factory=list)

    def names(self, kind: str) -> list[str]:
        return [host["name"] for host in self.topology[kind]]

    def told(self, part: str) -> Data:
        """Return this part of each report that has it."""
        return {host: report[part] for host, report in self.reports.items() if part in report}

    def add(self, subject: str, problem: str, advice: str, hosts: Iterable[str] = ()) -> None:
        self.problems.append({"subject": subject, "problem": problem, "next": advice, "hosts": sorted(hosts)})

    def unknown(self, subject: str, what: str) -> None:
        """Add a problem, unless an earlier one explains why this is unknown."""
        if not self.problems:
            self.add(subject, f"{what} is unknown", f"{RUN}status without --limit")

    def ready_servers(self) -> list[str]:
        told = self.told("checks")
        return [host for host in self.names("control_plane") if host in told and not _fails(told[host])]


def _fails(checks: Data) -> bool:
    return "kube-apiserver" in checks["failed"]


def _grouped(values: Mapping[str, Any]) -> dict[Any, list[str]]:
    """Return the hosts that have each value, without empty values."""
    groups: dict[Any, list[str]] = {}
    for host, value in sorted(values.items()):
        if value:
            groups.setdefault(value, []).append(host)
    return groups


def _hosts(cluster: Cluster) -> Data:
    silent, errors = cluster.told("silent"), cluster.told("error")
    if silent:
        advice = f"start what is down. For lost hosts, run {way_out(cluster.names('etcd'), [*silent])}"
        is_whole = any(view["healthy"] == view["voters"] for view in cluster.told("etcd").values())
        if is_whole and silent.keys() & cluster.names("etcd"):
            advice = "all members of etcd are running, so check the way to these hosts, and their SSH servers"
        cluster.add("hosts", f"no answer: {silent[min(silent)]}", advice, silent)
    if errors:
        cluster.add("hosts", f"cannot be read: {errors[min(errors)]}", f"{RUN}site --check", errors)
    return {
        "answering": sorted(cluster.reports.keys() - {*silent, *errors}),
        "unknown": sorted({*silent, *errors}),
        "not_asked": sorted(cluster.topology["kinds"].keys() - cluster.reports.keys()),
    }


def _etcd(cluster: Cluster) -> Data | None:
    views = cluster.told("etcd")
    if not views:
        asked = [host for host, unread in cluster.told("unread").items() if "etcd" in unread]
        if asked:
            cluster.add("etcd", "no member of etcd answers", "see journalctl -u etcd there", asked)
        cluster.unknown("etcd", "the quorum")
        return None
    # A host that is cut off sees less than the others.
    best = max(views.values(), key=lambda view: view["healthy"])
    if not best["healthy"] and len(cluster.names("etcd")) - len(views) >= best["quorum"]:
        advice = "start the other members. They may also have a quorum that this controller cannot reach"
        cluster.add("quorum", "no quorum here, so the API does not work", advice, views)
    elif not best["healthy"]:
        cluster.add("quorum", "no quorum, so the API does not work", "see journalctl -u etcd there", views)
    for alarm in best["alarms"]:
        cluster.add("etcd", f"etcd refuses writes, with the alarm {alarm}", ALARMS.get(alarm, "see docs/etcd.md"))
    return {**best, "has_quorum": best["healthy"] > 0}


def _from_api(cluster: Cluster, part: str) -> Any:
    """Return a part as the first API server that works has told it. Others answer from an old cache."""
    has_quorum = not any(problem["subject"] == "quorum" for problem in cluster.problems)
    told = cluster.told(part)
    return next((told[host] for host in cluster.ready_servers() if host in told and has_quorum), None)


def _api(cluster: Cluster) -> Data:
    servers, ready = cluster.names("control_plane"), cluster.ready_servers()
    unknown = [host for host in servers if host not in cluster.told("checks")]
    return {
        "ready": ready,
        "not_ready": [host for host in servers if host not in (*ready, *unknown)],
        "unknown": unknown,
    }


def _nodes(cluster: Cluster) -> Data | None:
    if (nodes := _from_api(cluster, "nodes")) is None:
        return None
    faults = {name: nodes[name]["fault"] if name in nodes else "is not registered" for name in cluster.names("nodes")}
    faults |= {name: node["fault"] for name, node in nodes.items()}
    silent = cluster.told("silent").keys()
    if unready := [name for name, fault in faults.items() if fault and name not in silent]:
        cluster.add("nodes", f"the Node {faults[unready[0]]}", f"{RUN}explain_node -e host={unready[0]}", unready)
    return {
        "ready": sorted(name for name, fault in faults.items() if not fault and name not in silent),
        "not_ready": sorted(name for name, fault in faults.items() if fault),
        # A Node stays Ready for a while after its host has gone.
        "unknown": sorted(name for name, fault in faults.items() if not fault and name in silent),
        "cordoned": sorted(name for name, node in nodes.items() if node["cordoned"]),
    }


def _versions(cluster: Cluster) -> Data:
    told, members = cluster.told("versions"), cluster.names("etcd")
    nodes = {host: told[host] for host in cluster.names("nodes") if host in told}
    found = {
        "kubernetes": {host: facts["versions"]["kubernetes"] for host, facts in nodes.items()},
        "kubelet": {host: facts["kubernetes_version"] for host, facts in nodes.items()},
        "etcd": {host: facts["versions"]["etcd"] for host, facts in told.items() if host in members},
        "containerd": {host: facts["versions"]["containerd"] for host, facts in nodes.items()},
    }
    return {name: _grouped(versions) for name, versions in found.items()}


def _addresses(cluster: Cluster) -> list[Data]:
    kinds, held = cluster.told("addresses"), cluster.told("held")
    is_whole = cluster.reports.keys() >= cluster.topology["kinds"].keys()
    found = []
    for address, kind in {address: kind for own in kinds.values() for address, kind in own.items()}.items():
        holders = sorted(host for host in held if address in held[host])
        is_known = holders or (is_whole and all(host in held for host in kinds if address in kinds[host]))
        found.append({"address": address, "kind": kind, "holders": holders if is_known else None})
    advice = 'see "Troubleshooting" in docs/shared-addresses.md'
    if unheld := [one["address"] for one in found if one["holders"] == []]:
        cluster.add("addresses", f"no host holds {host_list(unheld)}", f"{RUN}site")
    if doubled := [one for one in found if len(one["holders"] or ()) > 1]:
        cluster.add("addresses", f"several hosts hold {doubled[0]['address']}", advice, doubled[0]["holders"])
    return found


def _backups(cluster: Cluster) -> Data:
    """Return each kind of backup: the age of the newest one in seconds, and the hosts on which they fail.

    The row of the screen has all kinds in this mapping.
    """
    ages = [age for age in cluster.told("backup_age").values() if age is not None]
    failing = sorted(host for host, checks in cluster.told("checks").items() if "etcd-backup" in checks["failed"])
    etcd = {"age": round(min(ages)) if ages else None, "failing": failing}
    return {"etcd": etcd, **({"volumes": _volume_backups(cluster)} if cluster.volume_hours else {})}


def _volume_backups(cluster: Cluster) -> Data:
    """The age is that of the claim that has waited longest."""
    if (claims := _from_api(cluster, "claims")) is None:
        return {"age": None, "failing": []}
    reports, volumes = cluster.told("volume_backups"), [Volume(**claim) for claim in claims]
    found = states(volumes, reports, cluster.now.timestamp(), cluster.volume_hours)
    silent = set(cluster.names("nodes")) - reports.keys()
    faulty = [one for one in found if one.fault and one.node not in silent]
    failing = sorted({one.node for one in faulty} - {""})
    if faulty:
        more = f" (and {len(faulty) - 1} more claims)" if faulty[1:] else ""
        cluster.add("backups", f"{faulty[0].claim}{more}: {faulty[0].fault}", f"{RUN}backup_volumes", failing)
    ages = [one.age for one in found if one.age is not None]
    if any(one.node in silent for one in found):
        return {"age": None, "failing": failing}
    return {"age": round(max(ages, default=0)), "failing": failing, "claims": len(found), "backed_up": len(ages)}


def _certificates(cluster: Cluster) -> Data:
    served = _from_api(cluster, "served_certificates")
    entries = [*(entry for own in cluster.told("certificates").values() for entry in own), *(served or ())]
    used = [entry for entry in entries if not listing.is_unused(entry)]
    lines = listing.lines_of(used, cluster.now, cluster.minimum_days, cluster.ignored_places)
    failing = [line for line in lines if line["state"] in listing.FAILING]
    # site.yml does not renew those of Ingresses.
    for is_served in (False, True):
        if own := [line for line in failing if (line["places"][0]["source"] == "api") == is_served]:
            first, place = own[0], own[0]["places"][0]["place"]
            words = {
                listing.EXPIRES: f"expires at {first.get('not_after')}",
                listing.EXPIRED: "has expired",
                listing.FUTURE: "is not valid yet",
            }.get(first["state"], f"cannot be read: {first['problem']}")
            more = f", and {len(own) - 1} more certificates need attention" if own[1:] else ""
            advice = f"{'get a new one from its issuer' if is_served else RUN + 'site'}. "
            hosts = {one["host"] for one in first["places"] if one["host"]}
            cluster.add("certificates", f"{place} {words}{more}", f"{advice}list_certificates lists all", hosts)
    heeded = (line for line in lines if line["state"] not in (listing.IGNORED, listing.UNKNOWN))
    soonest = next(({**line, "places": line["places"][:1]} for line in heeded), None)
    return {
        "next_expiry": soonest,
        "complete": served is not None and len(cluster.told("certificates")) == len(cluster.topology["kinds"]),
    }


def _regular_run(cluster: Cluster) -> Data | None:
    notes, now = cluster.told("regular_run"), cluster.now.timestamp()
    if not notes:
        return None
    # A host that was down has missed a run.
    note = max(notes.values(), key=lambda one: (one.get("began", 0), one.get("succeeded", 0)))
    is_open = note.get("began", 0) > note.get("succeeded", 0)
    if cluster.timer == "failed" or (is_open and now > note["due"]):
        state = "failed"
    elif not note:
        state = "none"
    else:
        state = "running" if is_open else "overdue" if now > note["due"] else "succeeded"
    if state == "failed" and cluster.expects_regular_run:
        advice = "read its output (journalctl -u 'plainkube-run-*' on its controller), fix that, and start it again"
        cluster.add("regular_run", "the last regular run has failed", advice)
    elif state == "overdue" and cluster.expects_regular_run:
        problem = f"there was no regular run for {duration(now - note['succeeded'])}"
        cluster.add("regular_run", problem, f"{RUN}schedule_regular_run, or check your own scheduler")
    times = {key: moment(datetime.fromtimestamp(value, UTC)) if value else None for key, value in note.items()}
    return {"state": state, **times}


def _upgrade(cluster: Cluster) -> None:
    told, servers = cluster.told("versions"), cluster.names("control_plane")
    running = [
        releases.release_of({**facts, "asked": {"control_plane": host in servers}}) for host, facts in told.items()
    ]
    versions = {version for one in running for version in (one.control_plane, one.node) if version}
    noted = {facts["_patch_upgrade"] for facts in told.values()} - {""}
    if releases.is_paused(running, noted) or noted - versions:
        target = releases.newest(versions | noted)
        advice = f"{RUN}upgrade_cluster -e plainkube_kubernetes_version={target}"
        cluster.add("unfinished", f"the upgrade to Kubernetes {target} is not finished", advice)
    elif len(versions) > 1:
        cluster.add("unfinished", "the hosts run different versions of Kubernetes", f"{RUN}site")


def _unfinished(cluster: Cluster) -> Data:
    """Return whether everything that can be unfinished was seen. What is unfinished is a problem."""
    _upgrade(cluster)
    for advice, hosts in _grouped(cluster.told("open_restore")).items():
        cluster.add("unfinished", "a restore of etcd is not finished", advice, hosts)
    if stage := max(cluster.told("rotation").values(), default=(0, ""))[1]:
        cluster.add("unfinished", f"a key rotation is in its stage {stage}", f"{RUN}rotate_keys")
    nodes = _from_api(cluster, "nodes")
    for reason, hosts in _grouped({name: node["drained_for"] for name, node in (nodes or {}).items()}).items():
        advice = f"unless that run still goes on, {RUN}{PROCEDURES.get(reason, 'site')} again"
        cluster.add("unfinished", f"cordoned for {reason}", advice, hosts)
    if claims := _from_api(cluster, "switching_claims"):
        advice = f"unless that run still goes on, {RUN}move_volume or restore_volume again"
        cluster.add("unfinished", f"the move or restore of {host_list(claims)} is not finished", advice)
    is_whole = len(cluster.told("checks")) == len(cluster.topology["kinds"])
    return {"complete": is_whole and nodes is not None and bool(cluster.told("rotation"))}


def _checks(cluster: Cluster) -> None:
    """Add one problem for each check that fails anywhere, unless another problem says the same."""
    failed: dict[str, dict[str, Data]] = {}
    for host, checks in sorted(cluster.told("checks").items()):
        for name, found in checks["failed"].items():
            failed.setdefault(name, {})[host] = found
    subjects = {problem["subject"] for problem in cluster.problems}
    if "nodes" in subjects:
        failed.pop("node", None)
    if "quorum" in subjects and (effects := {name: failed.pop(name) for name in [*failed] if name not in OWN_SUBJECTS}):
        hosts = {host for found in effects.values() for host in found}
        cluster.add("checks", f"these checks fail: {', '.join(effects)}", "bring the quorum back first", hosts)
    for name, found in failed.items():
        host, first = next(iter(found.items()))
        problem = first["seen"] if name in OWN_SUBJECTS else f"the check {name} fails: {first['seen']}"
        advice = first["next"] or f"{RUN}verify_cluster --limit {host}, which shows the journal"
        cluster.add(OWN_SUBJECTS.get(name, "checks"), problem, advice, found)


def _unread(cluster: Cluster) -> None:
    """Add the parts that cannot be read, if nothing else is wrong: any other problem is likely to be the cause."""
    unread = {host: next(iter(parts.items()), None) for host, parts in cluster.told("unread").items()}
    for (part, reason), hosts in ({} if cluster.problems else _grouped(unread)).items():
        cluster.add("hosts", f"{part.replace('_', ' ')} cannot be read: {reason}", f"{RUN}verify_cluster", hosts)
    if _from_api(cluster, "nodes") is None:
        cluster.unknown("nodes", "the state of the nodes")


# In the order in which their problems are shown, and in which they depend on each other.
PARTS: Mapping[str, Callable[[Cluster], Any]] = frozendict(
    hosts=_hosts,
    etcd=_etcd,
    api=_api,
    nodes=_nodes,
    versions=_versions,
    addresses=_addresses,
    unfinished=_unfinished,
    backups=_backups,
    certificates=_certificates,
    regular_run=_regular_run,
)


def state_of(cluster: Cluster) -> Data:
    """Return the state as the JSON report has it."""
    parts = {name: judge(cluster) for name, judge in PARTS.items()}
    _checks(cluster)
    _unread(cluster)
    warnings = [warning for checks in cluster.told("checks").values() for warning in checks["warnings"]]
    return {
        "time": moment(cluster.now),
        "well": not cluster.problems,
        **parts,
        "problems": cluster.problems,
        "warnings": by_cause(warnings, cluster.reports),
    }
