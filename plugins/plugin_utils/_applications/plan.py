# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""In which steps an application's objects are applied, when they are ready, and which may be pruned."""

from __future__ import annotations

import hashlib
import json
import re
from collections.abc import Iterable, Mapping, Sequence
from typing import Any

from ...module_utils._base.errors import PlainkubeError
from ...module_utils._kubernetes.api import VOLATILE, Object, Resource, title
from .._api import objects
from .fields import without_nulls

# The sets of applications begin with this, and those of the collection do not.
PREFIX = "app."
DIGEST = "plainkube.io/job-digest"
HOOK, WEIGHT, POLICY = "helm.sh/hook", "helm.sh/hook-weight", "helm.sh/resource-policy"
RELEASE = ("meta.helm.sh/release-namespace", "meta.helm.sh/release-name")
# For a rendered chart, each run is an installation or an upgrade.
# Hooks for tests, rollbacks and deletions never apply.
HOOKS = frozendict({"pre-install": -1, "pre-upgrade": -1, "post-install": 1, "post-upgrade": 1})
ADOPTED = f"{objects.TWIN_COPY}-adopted"
# An exported manifest has them.
OF_SERVER = (*VOLATILE, *objects.UNREAD)
# Refusals that end when the application's webhook runs, and when an object that has left it is deleted.
NO_WEBHOOK = re.compile("failed calling webhook|conversion webhook for")
TAKEN = re.compile("already (allocated|defined)")
BUILT_IN_GROUPS = (
    "admissionregistration",
    "apiregistration",
    "networking",
    "rbac.authorization",
    "scheduling",
    "storage",
)
WITH_DATA = ("PersistentVolume", "PersistentVolumeClaim")


def annotations_of(thing: Mapping[str, Any]) -> dict[str, Any]:
    """Return an object's annotations."""
    return thing["metadata"].get("annotations") or {}


def release_of(live: Object) -> str:
    """Return the namespace/name of the Helm release that a stored object names, or nothing."""
    names = [annotations_of(live).get(name, "") for name in RELEASE]
    return "/".join(names) if all(names) else ""


def served_version(group: str, kind: str, apis: Iterable[str]) -> str:
    """Return an apiVersion in which the API serves a kind, or nothing. A stable one is preferred."""
    found = [name.rpartition("/")[0] for name in apis if name.split("/")[::2] == [group, kind]]
    return min(found, key=lambda name: (len(name), name), default="")


def hook_events(thing: Object) -> set[str]:
    """Return the occasions on which Helm creates an object. An ordinary one has none."""
    return {event.strip() for event in str(annotations_of(thing).get(HOOK, "")).split(",")} - {""}


def is_temporary(hook: Object) -> bool:
    """Return whether Helm deletes a hook when it has run."""
    return "hook-succeeded" in str(annotations_of(hook).get(f"{HOOK}-delete-policy"))


def placed(thing: Object, resource: Resource | None, namespace: str) -> Object:
    """Return an object with a namespace if its kind has one, and else without. resource: None for an unknown kind."""
    metadata = {name: value for name, value in thing["metadata"].items() if name not in ("namespace", *OF_SERVER)}
    if resource is None or resource.namespaced:
        metadata["namespace"] = thing["metadata"].get("namespace") or namespace
    return {**thing, "metadata": metadata}


def steps(things: Iterable[Object], name: str) -> list[list[Object]]:
    """Return the labelled objects in steps, each of which must be ready before the next. Raises PlainkubeError."""
    listed = [_lasting(thing) if is_job(thing) else thing for thing in things]
    by_rank: dict[tuple[int, int], list[Object]] = {}
    for thing in objects.wanted(listed, PREFIX + name):
        if rank := _rank(thing):
            by_rank.setdefault(rank, []).append(thing)
    return [by_rank[rank] for rank in sorted(by_rank)]


def _rank(thing: Object) -> tuple[int, int] | None:
    """Return the place of an object's step, or None if it is left out."""
    if thing["kind"] in objects.FIRST:
        return -2, 0
    notes = annotations_of(thing)
    if HOOK not in notes:
        return 0, 0
    times = [HOOKS[event] for event in hook_events(thing) if event in HOOKS]
    try:
        return (min(times), int(notes.get(WEIGHT, 0))) if times else None
    except ValueError:
        raise PlainkubeError(f"{title(thing)}: its annotation {WEIGHT} is not a number") from None


def is_job(thing: Mapping[str, Any]) -> bool:
    """Return whether this is a Job of Kubernetes, and no custom kind with that name."""
    return objects.key(thing)[:2] == ("batch", "Job")


def is_built_in(thing: Object) -> bool:
    """Return whether this is one of the usual kinds of Kubernetes, whose schema no application changes."""
    group = objects.key(thing)[0]
    return "." not in group or group.removesuffix(".k8s.io") in BUILT_IN_GROUPS


def _lasting(job: Object) -> Object:
    """Return a Job that stays when it has finished, or each run would start it again, with the digest of its spec."""
    spec = {name: value for name, value in (job.get("spec") or {}).items() if name != "ttlSecondsAfterFinished"}
    digest = hashlib.sha256(json.dumps(spec, sort_keys=True).encode()).hexdigest()
    notes = {**annotations_of(job), DIGEST: digest}
    return {**job, "metadata": {**job["metadata"], "annotations": notes}, "spec": spec}


def _condition(job: Mapping[str, Any], kind: str) -> Mapping[str, Any]:
    conditions = job.get("status", {}).get("conditions") or ()
    return next((item for item in conditions if (item["type"], item["status"]) == (kind, "True")), {})


def must_run_again(wanted: Object, live: Object) -> bool:
    """Return whether one of our Jobs has failed or changed. A Job cannot be updated, only replaced."""
    digest = annotations_of(live).get(DIGEST)
    return bool(digest) and (digest != annotations_of(wanted)[DIGEST] or has_failed(live))


def has_failed(thing: Object) -> bool:
    """Return whether this is a Job that has failed."""
    return is_job(thing) and bool(_condition(thing, "Failed"))


def unfinished(job: Object) -> str:
    """Return why a Job is not done, empty if it is or if it is suspended. Raises PlainkubeError if it has failed."""
    if failure := _condition(job, "Failed"):
        reason = failure.get("message", "").rstrip(".")
        raise PlainkubeError(f"{title(job)} has failed: {reason}. To see why, run: {objects.describe_command(job)}")
    return "" if _condition(job, "Complete") or job["spec"].get("suspend") else "it has not completed"


def adopted(thing: Object) -> Object:
    """Return an object with the label that says that a twin's own inventory has applied it."""
    labels = {**thing["metadata"].get("labels", {}), ADOPTED: "true"}
    return {**thing, "metadata": {**thing["metadata"], "labels": labels}}


def is_inherited(thing: Object) -> bool:
    """Return whether a twin has copied an object, and its own inventory has never applied it."""
    return objects.TWIN_COPY in thing["metadata"]["labels"] and ADOPTED not in thing["metadata"]["labels"]


def is_labelled(thing: Object) -> bool:
    """Return whether a stored object was applied for an application that is no release."""
    label = str((thing["metadata"].get("labels") or {}).get(objects.PART_OF))
    return label.startswith(PREFIX) and objects.is_part_of(thing, label)


def unlabelled(live: Object) -> Object:
    """Return a stored object that no longer belongs to an application."""
    labels = {name: value for name, value in live["metadata"].get("labels", {}).items() if name != objects.PART_OF}
    return {**live, "metadata": {**live["metadata"], "labels": labels}}


def application_of(thing: Object) -> str:
    """Return the name of the application that has applied an object."""
    return str(thing["metadata"]["labels"][objects.PART_OF]).removeprefix(PREFIX)


def reason_to_keep(thing: Object, claims: Mapping[str, Object]) -> str:
    """Return why an object that is no longer wanted is not deleted, or nothing. claims: by their owners."""
    if thing["kind"] in (*WITH_DATA, *objects.SHARED):
        return "it may hold data"
    if annotations_of(thing).get(POLICY) == "keep":
        return f"it has the annotation {POLICY}"
    if claim := claims.get(thing["metadata"]["uid"]):
        return f"the volume claim {claim['metadata']['name']} would be deleted with it"
    return ""


def conflicts(wanted: Mapping[str, Sequence[Object]], live: Iterable[Object]) -> list[str]:
    """Return the objects that two applications have, or that belong to the cluster itself. wanted: by application."""
    owners = {objects.key(one): f"the cluster's own {name}" for one in live if (name := objects.cluster_set(one))}
    found = []
    for name, things in wanted.items():
        for thing in (thing for thing in things if thing["kind"] not in objects.SHARED):
            if (owner := owners.setdefault(objects.key(thing), name)) != name:
                found.append(f"{title(thing)} belongs to both {owner} and {name}. Remove it from {name}.")
    return found


def predecessors(refusal: str, leaving: Iterable[Object]) -> list[Object]:
    """Return the objects that are to be deleted, and have the port, address or host name that a refusal is about."""
    words = {word.strip(".:") for word in re.findall(r"[\w.:*-]+", refusal)} if TAKEN.search(refusal) else set()
    return [thing for thing in leaving if words & _occupied(thing)]


def competing_workloads(things: Iterable[Object], leaving: Iterable[Object]) -> list[Object]:
    """Return the workloads that are to be deleted, and have a volume claim or a host's port that these objects need."""
    needed = {one for thing in things for one in _exclusive(thing)}
    return [thing for thing in leaving if needed & _exclusive(thing)]


def _exclusive(thing: Object) -> set[str]:
    pod = without_nulls(thing).get("spec", {}).get("template", {}).get("spec", {}) if objects.has_pods(thing) else {}
    claims = [volume.get("persistentVolumeClaim", {}).get("claimName") for volume in pod.get("volumes", ())]
    ports = [port.get("hostPort") for container in pod.get("containers", ()) for port in container.get("ports", ())]
    # On the host's network, a pod need not declare its ports.
    return {str(one) for one in (*claims, *ports, pod.get("hostNetwork")) if one}


def _occupied(thing: Object) -> set[str]:
    spec = thing["spec"] if is_built_in(thing) and thing["kind"] in ("Service", "Ingress") else {}
    ports = [spec.get("healthCheckNodePort"), *(port.get("nodePort") for port in spec.get("ports", ()))]
    hosts = [rule.get("host") for rule in spec.get("rules", ())]
    return {str(value) for value in (*ports, *hosts, *spec.get("clusterIPs", ())) if value}
