# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Checks of audit rules that a JMESPath expression cannot express. Pure functions of a subject, settings and the time.

Each returns the parts that it finds, empty for a valid object. The text after " (" in a part may change from day to
day; the text before it identifies the part in a baseline, so it must not change.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass
from datetime import datetime, timedelta, timezone
from typing import Any

from ..._kubernetes.selectors import pods_of
from .reductions import WORKLOADS
from .rule_settings import AT_LEAST_ONE, COUNT, HOURS, MAPPING, PATHS, RBAC_WORDS, TEXTS, WORDS, Setting, some_of

Object = dict[str, Any]
Settings = Mapping[str, Any]
Function = Callable[[Object, Settings, datetime], "list[str]"]
BINDINGS = ("RoleBinding", "ClusterRoleBinding")


@dataclass(frozen=True)
class Predicate:
    """A check, the facts and settings that it needs, and the kinds that it can check (empty for all)."""

    function: Function
    facts: tuple[str, ...]
    meaning: str
    kinds: tuple[str, ...]
    settings: Mapping[str, Setting]


PREDICATES: dict[str, Predicate] = {}


def predicate(*facts: str, of: tuple[str, ...] = WORKLOADS, **settings: Setting) -> Callable[[Function], Function]:
    """Register a function under its name."""

    def note(function: Function) -> Function:
        meaning = (function.__doc__ or "").partition("\n")[0]
        PREDICATES[function.__name__] = Predicate(function, facts, meaning, of, settings)
        return function

    return note


# --- Restarts ---------------------------------------------------------------------------------------------------------


@predicate("restarts", window_hours=HOURS, restarts=AT_LEAST_ONE)
def restarts_often(subject: Object, settings: Settings, now: datetime) -> list[str]:
    """Containers whose pods together restarted at least settings.restarts times within settings.window_hours.

    The API has a count since the pod's creation, and the time of the last restart. So the number within the window is
    exact for younger pods, and estimated from the count's share for older ones.
    """
    window = timedelta(hours=settings["window_hours"])
    parts = []
    for container, entries in _by_container(subject["facts"]["restarts"]).items():
        lately = [entry for entry in entries if entry["last"] and now - _time(entry["last"]) <= window]
        estimate = sum(_within(entry, window, now) for entry in lately)
        if estimate < settings["restarts"]:
            continue
        last = max(lately, key=lambda entry: _time(entry["last"]))
        pods = "1 pod" if len(lately) == 1 else f"{len(lately)} pods"
        parts.append(
            f"{container} (about {round(estimate)} restarts in {settings['window_hours']} h in {pods}, "
            f"the last {_ago(last['last'], now)}: {last['reason']})"
        )
    return parts


def _within(entry: Object, window: timedelta, now: datetime) -> float:
    """Return how many of a container's restarts are in the window, estimated from its count and its pod's age."""
    age = now - _time(entry["since"])
    share = min(1.0, window / age) if age > timedelta(0) else 1.0
    # The last restart is known to be in the window.
    return max(1.0, float(entry["count"]) * share)


@predicate("restarts", window_hours=HOURS)
def oom_killed(subject: Object, settings: Settings, now: datetime) -> list[str]:
    """Containers that the kernel killed for lack of memory within settings.window_hours.

    The API only keeps the last termination of each container, and only that of its first process.
    """
    window = timedelta(hours=settings["window_hours"])
    parts = []
    for container, entries in _by_container(subject["facts"]["restarts"]).items():
        killed = [
            entry
            for entry in entries
            if entry["reason"] == "OOMKilled" and entry["last"] and now - _time(entry["last"]) <= window
        ]
        if killed:
            last = max(entry["last"] for entry in killed)
            pods = "1 pod" if len(killed) == 1 else f"{len(killed)} pods"
            parts.append(f"{container} (in {pods}, the last {_ago(last, now)})")
    return parts


def _by_container(restarts: Iterable[Object]) -> dict[str, list[Object]]:
    found: dict[str, list[Object]] = {}
    for entry in restarts:
        found.setdefault(entry["container"], []).append(entry)
    return dict(sorted(found.items()))


def _time(text: str) -> datetime:
    return datetime.strptime(text, "%Y-%m-%dT%H:%M:%SZ").replace(tzinfo=timezone.utc)


def _ago(text: str, now: datetime) -> str:
    minutes = max(0, round((now - _time(text)).total_seconds() / 60))
    return f"{minutes} min ago" if minutes < 120 else f"{round(minutes / 60)} h ago"


# --- Images and probes ------------------------------------------------------------------------------------------------


@predicate()
def image_tag_floating(subject: Object, settings: Settings, now: datetime) -> list[str]:
    """Images with the tag latest or without a tag; a digest counts as a tag, a registry's port does not."""
    return [
        f"{container['name']}: {container['image']}"
        for container in subject["containers"]
        if container["image"].endswith(":latest") or not re.search(r":[^/]+$", container["image"])
    ]


@predicate(paths=WORDS)
def probe_on_dependencies(subject: Object, settings: Settings, now: datetime) -> list[str]:
    """HTTP readiness or liveness probes on one of settings.paths, with any query."""
    parts = []
    for probe in ("readiness", "liveness"):
        for container in subject["containers"]:
            path = ((container.get(f"{probe}Probe") or {}).get("httpGet") or {}).get("path", "")
            if path.partition("?")[0] in settings["paths"]:
                parts.append(f"{container['name']}: {probe} {path}")
    return parts


@predicate()
def liveness_stricter(subject: Object, settings: Settings, now: datetime) -> list[str]:
    """Containers whose liveness probe fails sooner than their readiness probe, or has a shorter timeout."""
    parts = []
    for container in subject["containers"]:
        liveness, readiness = container.get("livenessProbe"), container.get("readinessProbe")
        if not liveness or not readiness:
            continue
        killed, taken_out = _patience(liveness), _patience(readiness)
        answer, same = liveness.get("timeoutSeconds", 1), readiness.get("timeoutSeconds", 1)
        if killed < taken_out:
            parts.append(f"{container['name']} (killed after {killed} s, out of service after {taken_out} s)")
        elif answer < same:
            parts.append(f"{container['name']} (liveness waits {answer} s for an answer, readiness {same} s)")
    return parts


def _patience(probe: Object) -> int:
    """Return the number of seconds after which a failing probe takes effect."""
    return int(probe.get("periodSeconds", 10)) * int(probe.get("failureThreshold", 3))


# --- Disruption -------------------------------------------------------------------------------------------------------


@predicate("covered", "workloads", of=("PodDisruptionBudget",))
def pdb_blocks(subject: Object, settings: Settings, now: datetime) -> list[str]:
    """PodDisruptionBudgets that never allow an eviction, by their values or by the number of replicas that they
    cover."""
    spec, covered = subject["spec"], subject["facts"]["covered"]
    unavailable, available = spec.get("maxUnavailable"), spec.get("minAvailable")
    if unavailable in (0, "0%"):
        return [f"maxUnavailable {unavailable}"]
    if available == "100%":
        return ["minAvailable 100%"]
    # Percentages are rounded up, so less than 100 % can already require all of a few replicas.
    if covered and available is not None and pods_of(available, covered) >= covered:
        return [f"minAvailable {available} (of {covered} replicas)"]
    return []


@predicate("exposed", "replicas")
def update_stops_service(subject: Object, settings: Settings, now: datetime) -> list[str]:
    """Workloads exposed outside the cluster whose update stops all replicas at once."""
    if not subject["facts"]["exposed"]:
        return []
    spec = subject["spec"]
    strategy = spec.get("strategy") or spec.get("updateStrategy") or {}
    if strategy.get("type") == "Recreate":
        return ["Recreate"]
    unavailable = (strategy.get("rollingUpdate") or {}).get("maxUnavailable")
    replicas = subject["facts"]["replicas"]
    if replicas is None:
        # A DaemonSet in a manifest: the number of its nodes is not known.
        return ["maxUnavailable 100%"] if unavailable == "100%" else []
    # A Deployment rounds a percentage down, so less than 100% always leaves a pod.
    counts = isinstance(unavailable, int) or subject["kind"] == "DaemonSet"
    if unavailable == "100%" or (counts and pods_of(unavailable or 0, replicas) >= max(replicas, 1)):
        return [f"maxUnavailable {unavailable} (of {replicas} replicas)"]
    return []


@predicate(of=(), revisions=COUNT, jobs=COUNT)
def history_without_end(subject: Object, settings: Settings, now: datetime) -> list[str]:
    """Controllers that keep more than settings.revisions revisions, and CronJobs that keep more than settings.jobs
    jobs."""
    limits = {
        "revisionHistoryLimit": settings["revisions"],
        "successfulJobsHistoryLimit": settings["jobs"],
        "failedJobsHistoryLimit": settings["jobs"],
    }
    spec = subject.get("spec") or {}
    return [f"{key} {spec[key]}" for key, limit in limits.items() if spec.get(key, 0) > limit]


@predicate(of=(), labels=WORDS)
def labels_missing(subject: Object, settings: Settings, now: datetime) -> list[str]:
    """Objects without one of the labels in settings.labels."""
    labels = subject["metadata"].get("labels") or {}
    return [label for label in settings["labels"] if label not in labels]


@predicate("exposed", images=WORDS)
def dashboard_exposed(subject: Object, settings: Settings, now: datetime) -> list[str]:
    """Workloads exposed outside the cluster whose image name contains one of settings.images."""
    names = [
        image for container in subject["containers"] for image in settings["images"] if image in container["image"]
    ]
    return list(subject["facts"]["exposed"]) if names else []


# --- Privileges of pods -----------------------------------------------------------------------------------------------


@predicate()
def runs_as_root(subject: Object, settings: Settings, now: datetime) -> list[str]:
    """Containers without runAsNonRoot and without a user other than 0; their settings override their pod's."""
    whole_pod = subject["pod"]["spec"].get("securityContext") or {}
    parts = []
    for container in subject["containers"]:
        context = {**whole_pod, **(container.get("securityContext") or {})}
        if not context.get("runAsNonRoot") and not context.get("runAsUser"):
            parts.append(container["name"])
    return parts


@predicate(allowed=WORDS)
def capabilities_added(subject: Object, settings: Settings, now: datetime) -> list[str]:
    """Containers with added capabilities that are not in settings.allowed."""
    parts = []
    for container in subject["containers"]:
        added = ((container.get("securityContext") or {}).get("capabilities") or {}).get("add") or []
        wrong = [name for name in added if name not in settings["allowed"]]
        if wrong:
            parts.append(f"{container['name']}: {' '.join(wrong)}")
    return parts


@predicate(allowed=WORDS, default=WORDS)
def capabilities_beyond_default(subject: Object, settings: Settings, now: datetime) -> list[str]:
    """Containers that add a capability which is neither in settings.allowed nor in settings.default."""
    # Baselines have the text of a finding, so it lists the default ones too.
    parts = capabilities_added(subject, settings, now)
    return [part for part in parts if not set(part.split()[1:]) <= set(settings["default"])]


@predicate(sockets=PATHS)
def runtime_socket(subject: Object, settings: Settings, now: datetime) -> list[str]:
    """Volumes with one of settings.sockets, or with a directory of the host that contains it."""
    parts = []
    for volume in subject["pod"]["spec"].get("volumes") or ():
        path = (volume.get("hostPath") or {}).get("path", "")
        if path and any(f"{socket}/".startswith(f"{path.rstrip('/')}/") for socket in settings["sockets"]):
            parts.append(f"{volume['name']}: {path}")
    return parts


@predicate(endings=WORDS)
def secret_in_manifest(subject: Object, settings: Settings, now: datetime) -> list[str]:
    """Environment variables with a literal value whose name ends in one of settings.endings, in any case.

    The value is never shown. Paths and references to other variables are not secrets.
    """
    return [
        f"{container['name']}: {variable['name']}"
        for container in subject["containers"]
        for variable in container.get("env") or ()
        if variable["name"].upper().endswith(tuple(ending.upper() for ending in settings["endings"]))
        and not variable.get("value", "").startswith(("/", "$("))
        and variable.get("value")
    ]


@predicate(privileges=some_of("escalation", "capabilities", "seccomp"))
def privileges_kept(subject: Object, settings: Settings, now: datetime) -> list[str]:
    """Containers that keep one of settings.privileges: escalation, capabilities, seccomp."""
    whole_pod = subject["pod"]["spec"].get("securityContext") or {}
    parts = []
    for container in subject["containers"]:
        own = container.get("securityContext") or {}
        profile = (own.get("seccompProfile") or whole_pod.get("seccompProfile") or {}).get("type", "Unconfined")
        kept = {
            "escalation": own.get("allowPrivilegeEscalation") is not False,
            "capabilities": "ALL" not in ((own.get("capabilities") or {}).get("drop") or ()),
            "seccomp": profile == "Unconfined",
        }
        found = [name for name in settings["privileges"] if kept.get(name)]
        if found:
            parts.append(f"{container['name']}: {', '.join(found)}")
    return parts


# --- RBAC -------------------------------------------------------------------------------------------------------------


@predicate("system", of=("Role", "ClusterRole", *BINDINGS), sensitive=RBAC_WORDS)
def rbac_wildcard(subject: Object, settings: Settings, now: datetime) -> list[str]:
    """Roles that allow something on all resources, or all verbs on one of settings.sensitive."""
    if subject["facts"]["system"]:
        return []
    parts = []
    for rule in subject.get("rules") or ():
        resources, verbs = rule.get("resources") or [], rule.get("verbs") or []
        sensitive = [name for name in resources if name in settings["sensitive"]]
        if "*" in resources:
            groups = " ".join(group or "core" for group in rule.get("apiGroups") or ())
            parts.append(f"{' '.join(verbs)} on all resources of {'all groups' if '*' in groups else groups}")
        elif "*" in verbs and sensitive:
            parts.append(f"all verbs on {' '.join(sensitive)}")
    return list(dict.fromkeys(parts))


@predicate("system", "granted", of=BINDINGS, subjects=TEXTS)
def rbac_cluster_admin(subject: Object, settings: Settings, now: datetime) -> list[str]:
    """Subjects bound to cluster-admin, or to a role with the same permissions, except for settings.subjects."""
    if subject["facts"]["system"]:
        return []
    reference = subject["roleRef"]
    everything = any(
        all("*" in (rule.get(part) or ()) for part in ("apiGroups", "resources", "verbs"))
        for rule in subject["facts"]["granted"]
    )
    if not everything and (reference["kind"], reference["name"]) != ("ClusterRole", "cluster-admin"):
        return []
    return [who for who in _bound(subject) if who not in settings["subjects"]]


@predicate("system", "granted", of=BINDINGS, groups=RBAC_WORDS, resources=RBAC_WORDS, verbs=RBAC_WORDS)
def rbac_grants(subject: Object, settings: Settings, now: datetime) -> list[str]:
    """Subjects of bindings whose role allows one of settings.verbs on one of settings.resources."""
    if subject["facts"]["system"]:
        return []
    resources = {*settings["resources"], "*", *(name.partition("/")[0] + "/*" for name in settings["resources"])}
    verbs, groups = {*settings["verbs"], "*"}, {*settings["groups"], "*"}
    for rule in subject["facts"]["granted"]:
        allowed = groups & set(rule.get("apiGroups") or ()) and resources & set(rule.get("resources") or ())
        # A permission for named objects is intended for these.
        if allowed and verbs & set(rule["verbs"]) and not rule.get("resourceNames"):
            return _bound(subject)
    return []


def _bound(binding: Object) -> list[str]:
    """Return the subjects of a binding as text."""
    found = []
    for who in binding.get("subjects") or ():
        name = f"{who['namespace']}/{who['name']}" if who.get("namespace") else who["name"]
        found.append(f"{who['kind']} {name}")
    return found


# --- The cluster ------------------------------------------------------------------------------------------------------


@predicate("api_versions", "deprecated_requests", of=(), gone=MAPPING)
def api_deprecated(subject: Object, settings: Settings, now: datetime) -> list[str]:
    """Objects whose manifest uses one of settings.gone, and requests that the API server counted as deprecated."""
    versions = subject["facts"]["api_versions"]
    gone = settings["gone"]
    # kubectl records the current manifest. managedFields may be older, and only count without such a record.
    used = [versions["applied"]] if versions["applied"] else versions["written"]
    parts = [f"{version}, instead: {gone[version]}" for version in used if version in gone]
    for request in subject["facts"].get("deprecated_requests") or ():
        group = f"{request['group']}/{request['version']}" if request["group"] else request["version"]
        parts.append(f"somebody asks for {request['resource']} of {group}, gone in {request['removed_release']}")
    return parts


# --- Exemptions -------------------------------------------------------------------------------------------------------


@predicate("exemptions", of=())
def exemption_expired(subject: Object, settings: Settings, now: datetime) -> list[str]:
    """Objects with an exemption whose last day has passed."""
    return [f"{entry['rule']} until {entry['until']}" for entry in subject["facts"]["exemptions"] if entry["over"]]


@predicate("exemptions", of=())
def exemption_not_valid(subject: Object, settings: Settings, now: datetime) -> list[str]:
    """Objects with an exemption that lacks its date or reason, or whose rule does not exist."""
    return [f"{entry['rule']}: {entry['fault']}" for entry in subject["facts"]["exemptions"] if entry["fault"]]
