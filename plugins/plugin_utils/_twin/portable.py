# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Which objects of a cluster mean the same in another one, and which of their fields."""

from __future__ import annotations

import copy
import hashlib
import json
from collections.abc import Iterable, Sequence
from fnmatch import fnmatchcase

from ...module_utils._access import grants
from ...module_utils._checks.workload import PROOF_NAME, PROOF_NAMESPACE
from ...module_utils._kubernetes.api import Object, title
from ...module_utils._kubernetes.scratch_namespace import MARK
from .._api import objects
from .._api.objects import Key, key

# The label of what a refresh has written, with the object's digest, and the field manager that writes it.
COPY = objects.TWIN_COPY
MANAGER = "plainkube-twin"
# It has the held objects.
NAMESPACE = "plainkube-twin"
RECORD: Object = {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"namespace": "kube-system", "name": NAMESPACE}}

# Every cluster creates these for itself.
BUILT_IN = (
    "ConfigMap */kube-root-ca.crt",
    "ConfigMap kube-system/extension-apiserver-authentication",
    "ConfigMap kube-system/kube-apiserver-legacy-service-account-token-tracking",
    f"ConfigMap {PROOF_NAMESPACE}/{PROOF_NAME}",
    "Service default/kubernetes",
    "Endpoint* default/kubernetes",
    "PriorityClass system-*",
    # A volume was being moved.
    "ValidatingAdmissionPolicy* plainkube-volume-*",
    # Its namespace, its record and its policy.
    f"* {NAMESPACE}",
    title(RECORD),
)
DEFAULT_RIGHTS = "kubernetes.io/bootstrapping"
OWN_LABELS = {DEFAULT_RIGHTS, "kube-aggregator.kubernetes.io/automanaged", grants.LABEL}
MANAGED_BY = ("endpoints.kubernetes.io/managed-by", "endpointslice.kubernetes.io/managed-by")
CONTROLLERS = ("endpoint-controller", "endpointslice-controller.k8s.io", "endpointslicemirroring-controller.k8s.io")
TOKEN = "kubernetes.io/service-account-token"
FINISHED = ("complete", "completed", "succeeded")
END_TIMES = ("completionTime", "completionTimestamp", "finishedAt")
# Labels and annotations that controllers write.
LOCAL_NOTES = (
    COPY,
    "kubernetes.io/metadata.name",
    "kubernetes.io/service-account.uid",
    "kubernetes.io/legacy-token-",
    "deployment.kubernetes.io/",
    "deprecated.daemonset.template.generation",
    "pv.kubernetes.io/",
    "volume.kubernetes.io/",
    "volume.beta.kubernetes.io/storage-provisioner",
)


def selected(things: Sequence[Object], exclude: Sequence[str] = ()) -> dict[Key, Object]:
    """Return the objects that users and their operators have made, as they would be written to another cluster.

    exclude: patterns for titles. A namespace or a definition that is left out takes its objects with it.
    """
    accounts = {
        f"ServiceAccount {subject['namespace']}/{subject['name']}"
        for thing in things
        if DEFAULT_RIGHTS in labels(thing)
        for subject in thing.get("subjects") or ()
        if subject["kind"] == "ServiceAccount"
    }
    patterns = [*BUILT_IN, *exclude]
    left_out = [
        thing for thing in things if _is_local(thing) or title(thing) in accounts or matches(title(thing), patterns)
    ]
    gone = set(map(key, left_out))
    kinds = {defined_by(thing) for thing in left_out if thing["kind"] == "CustomResourceDefinition"}
    found = {
        key(thing): cleaned(thing)
        for thing in things
        if gone.isdisjoint([key(thing), namespace_of(thing)]) and key(thing)[:2] not in kinds
    }
    return _without_orphans({name: thing for name, thing in found.items() if not _is_default_account(thing)})


def matches(name: str, patterns: Iterable[str]) -> bool:
    """Return whether an object's title, such as "Secret shop/key", matches one of the patterns."""
    return any(fnmatchcase(name, pattern) for pattern in patterns)


def labels(thing: Object) -> dict[str, str]:
    """Return the labels of an object."""
    return thing["metadata"].get("labels") or {}


def digest(thing: Object) -> str:
    """Return a short text that stands for an object's kind, namespace and name."""
    return hashlib.sha256(json.dumps(key(thing)).encode()).hexdigest()[:16]


def namespace_of(thing: Object) -> Key:
    """Return the key of an object's namespace."""
    return "", "Namespace", "", key(thing)[2]


def defined_by(definition: Object) -> tuple[str, str]:
    """Return group and kind of a CustomResourceDefinition's objects, as their keys begin."""
    return definition["spec"]["group"], definition["spec"]["names"]["kind"]


def is_a(thing: Object, group: str, *kinds: str) -> bool:
    """Return whether an object has one of these kinds, and not a custom one with the same name."""
    return key(thing)[0] == group and thing["kind"] in kinds


def _is_local(thing: Object) -> bool:
    own = labels(thing)
    return bool(
        "deletionTimestamp" in thing["metadata"]
        or OWN_LABELS & set(own)
        or MARK.items() <= own.items()
        or any(own.get(name) in CONTROLLERS for name in MANAGED_BY)
        or (thing["metadata"].get("annotations") or {}).get("apf.kubernetes.io/autoupdate-spec") == "true"
        or (is_a(thing, "", "Secret") and thing.get("type") == "bootstrap.kubernetes.io/token")
        or objects.cluster_set(thing)
        or _is_claim_of_operator(thing)
    )


def _is_claim_of_operator(thing: Object) -> bool:
    """An operator would take an empty copy for a volume that it has filled. Without one, it starts or recovers."""
    references = thing["metadata"].get("ownerReferences") or ()
    return is_a(thing, "", "PersistentVolumeClaim") and any(owner.get("controller") for owner in references)


def _has_finished(thing: Object) -> bool:
    """Return whether this is a task that is over, such as a restore. Without its status, it would run again."""
    status = thing.get("status")
    return isinstance(status, dict) and (
        str(status.get("phase")).lower() in FINISHED or any(map(status.get, END_TIMES))
    )


def _is_default_account(thing: Object) -> bool:
    return title(thing).endswith("/default") and is_a(thing, "", "ServiceAccount") and is_bare(thing)


def is_bare(thing: Object) -> bool:
    """Return whether a cleaned object has nothing but its name."""
    return objects.only_has_to_exist(without_managers(thing))


def cleaned(thing: Object) -> Object:
    """Return an object without what its cluster has added: status, addresses, finalizers and the UIDs of owners."""
    given = thing["metadata"]
    metadata = {
        "name": given["name"],
        "namespace": given.get("namespace"),
        "managedFields": managers(thing),
        **{
            part: {name: text for name, text in (given.get(part) or {}).items() if not name.startswith(LOCAL_NOTES)}
            for part in ("labels", "annotations")
        },
    }
    # Everything else depends on these, so they cannot wait for an owner.
    if thing["kind"] not in objects.FIRST:
        metadata["ownerReferences"] = [_without(owner, "uid") for owner in given.get("ownerReferences") or ()]
    result = copy.deepcopy(_without(thing, "status", "metadata"))
    result["metadata"] = {name: value for name, value in metadata.items() if value}
    if _has_finished(thing):
        result["status"] = thing["status"]
    elif is_a(thing, "", "Service"):
        _drop_addresses(result)
    elif is_a(thing, "", "PersistentVolumeClaim") and not _was_set(result, "volumeName"):
        result["spec"].pop("volumeName", None)
    elif is_a(thing, "", "Namespace"):
        result.pop("spec", None)
    elif is_token(thing):
        result.pop("data", None)
    elif "aggregationRule" in thing:
        result.pop("rules", None)
    return result


def is_token(thing: Object) -> bool:
    """Return whether this is a Secret that each cluster fills with a token of its own."""
    return is_a(thing, "", "Secret") and thing.get("type") == TOKEN


def managers(thing: Object) -> list[Object]:
    """Return who manages which fields of an object, apart from its status and from refreshes."""
    entries = thing["metadata"].get("managedFields") or ()
    return [entry for entry in entries if entry.get("subresource") != "status" and entry.get("manager") != MANAGER]


def without_managers(thing: Object) -> Object:
    """Return an object without its managed fields, for comparisons."""
    return {**thing, "metadata": _without(thing["metadata"], "managedFields")}


def _without(mapping: Object, *names: str) -> Object:
    return {name: value for name, value in mapping.items() if name not in names}


def _was_set(thing: Object, field: str) -> bool:
    """Return whether a user has set a field. What the cluster has allocated has no manager, or its controllers."""
    users = [entry for entry in managers(thing) if entry.get("manager") != "kube-controller-manager"]
    return f'"f:{field}"' in json.dumps(users)


def _drop_addresses(service: Object) -> None:
    spec = service["spec"]
    if spec.get("clusterIP") != "None" and not (_was_set(service, "clusterIP") or _was_set(service, "clusterIPs")):
        spec.pop("clusterIP", None)
        spec.pop("clusterIPs", None)
    for place, field in [(spec, "healthCheckNodePort"), *((port, "nodePort") for port in spec.get("ports", ()))]:
        if not _was_set(service, field):
            place.pop(field, None)


def owners(thing: Object, among: dict[Key, Object]) -> list[Key]:
    """Return the keys of those owners of an object that are among these."""
    found = []
    for owner in thing["metadata"].get("ownerReferences") or ():
        group = owner["apiVersion"].rpartition("/")[0]
        places = [(group, owner["kind"], namespace, owner["name"]) for namespace in (key(thing)[2], "")]
        found += [place for place in places if place in among][:1]
    return found


def is_workload(thing: Object) -> bool:
    """Return whether a controller of Kubernetes creates pods for this object."""
    return (
        is_a(thing, "apps", "Deployment", "StatefulSet", "DaemonSet", "ReplicaSet")
        or is_a(thing, "batch", "CronJob")
        or is_a(thing, "", "ReplicationController")
    )


def _without_orphans(things: dict[Key, Object]) -> dict[Key, Object]:
    """Leave out what has no owner that is copied, or only a workload, which creates it again. Owners come first."""
    found: dict[Key, Object] = {}
    possible = {name: thing for name, thing in things.items() if not is_workload(thing)}
    while ready := {
        name: thing
        for name, thing in things.items()
        if name not in found
        and ("ownerReferences" not in thing["metadata"] or any(owner in found for owner in owners(thing, possible)))
    }:
        found |= ready
    usable = {name: thing for name, thing in possible.items() if name in found}
    for thing in found.values():
        if references := thing["metadata"].get("ownerReferences"):
            names = {(kind, name) for _group, kind, _namespace, name in owners(thing, usable)}
            references[:] = [owner for owner in references if (owner["kind"], owner["name"]) in names]
    return found
