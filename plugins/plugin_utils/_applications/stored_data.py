# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Finds the volume claims of objects that leave their application, and the Secrets that kept data may need."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterable, Sequence
from functools import cache
from typing import NamedTuple

from ...module_utils._kubernetes.api import RESOURCES, Object
from ...module_utils._kubernetes.kinds import list_kind
from .._api import objects
from .._api.objects import Key, key
from .._api.owners import claims_by_owner
from . import plan
from .cluster import Cluster

CLAIM, SECRET = "PersistentVolumeClaim", "Secret"
# Logins to the API and to registries. No data depends on them, and they must not outlive their purpose.
LOGINS = ("kubernetes.io/service-account-token", "kubernetes.io/dockerconfigjson", "kubernetes.io/dockercfg")


class Claims(NamedTuple):
    """own: those that only these objects have. shared: those that they use, but somebody else has too."""

    own: list[Object]
    shared: list[Object]


def uid(thing: Object) -> str:
    """Return the UID of a stored object."""
    return str(thing["metadata"]["uid"])


def is_data(thing: Object) -> bool:
    """Return whether an object is a claim, a volume or a Secret."""
    return thing["apiVersion"] == "v1" and thing["kind"] in (*plan.WITH_DATA, SECRET)


class StoredData:
    """The cluster's claims and Secrets at one moment. Each list is read when it is first needed."""

    def __init__(self, cluster: Cluster) -> None:
        self._cluster = cluster
        self._listed, self._metadata, self._live = cache(self._list), cache(self._list_metadata), cache(self._get)

    def claims_of(self, things: Sequence[Object], wanted: Collection[Key]) -> Claims:
        """Return the claims that stored objects are, own, mount, or have from a StatefulSet's templates."""
        uids, claims = set(map(uid, things)), self._lasting_claims() if things else []

        def belongs(thing: Object) -> bool:
            return uid(thing) in uids or not uids.isdisjoint(claims_by_owner([thing], self._owner))

        homes = _namespaces(things) & _namespaces(claims)
        workloads = [
            one for home in homes for kind in (*objects.WITH_PODS, "CronJob") for one in self._listed(kind, home)
        ]
        ours, theirs = list(filter(belongs, workloads)), [one for one in workloads if not belongs(one)]
        found = Claims([], [])
        for claim in claims:
            if belongs(claim) or any(_creates(one, claim) for one in ours):
                is_shared = key(claim) in wanted or any(_creates(one, claim) or _mounts(one, claim) for one in theirs)
                (found.shared if is_shared else found.own).append(claim)
            elif any(_mounts(one, claim) for one in ours):
                found.shared.append(claim)
        return found

    def reasons_to_keep(self, things: Sequence[Object], given_up: Collection[str] = ()) -> dict[Key, str]:
        """Return why some stored objects must not be deleted. given_up: the UIDs of those with delete_data."""
        claims = [one for one in self._metadata(CLAIM, "") if uid(one) not in given_up] if things else []
        owners, found = claims_by_owner(claims, self._owner), {}
        for thing in things:
            if uid(thing) not in given_up:
                found[key(thing)] = plan.reason_to_keep(thing, owners) or self._needed_secret(thing)
            elif not is_data(thing):
                found[key(thing)] = plan.reason_to_keep(thing, owners)
        return {name: reason for name, reason in found.items() if reason}

    def needs_backup(self, thing: Object) -> bool:
        """Return whether deleting a stored object deletes a Secret, a claim or a volume."""
        return is_data(thing) or bool(self._secrets_of(thing))

    def _needed_secret(self, thing: Object) -> str:
        """Nothing shows which key or password belongs to a volume, so any in its namespace may."""
        secrets = self._secrets_of(thing)
        if not secrets or not (data := self._data_in(key(thing)[2])):
            return ""
        for secret in secrets:
            if (self._cluster.live(secret) or {}).get("type") not in LOGINS:
                needed = "it" if key(secret) == key(thing) else f"its Secret {secret['metadata']['name']}"
                return f"the data in {data} may need {needed}"
        return ""

    def _secrets_of(self, thing: Object) -> list[Object]:
        """Return the Secrets that would be deleted with an object."""
        if key(thing)[:2] == ("", SECRET):
            return [thing]
        listed = self._metadata(SECRET, home) if (home := key(thing)[2]) else []
        return [one for one in listed if uid(thing) in claims_by_owner([one], self._owner)]

    def _data_in(self, namespace: str) -> str:
        for claim in self._lasting_claims():
            if key(claim)[2] == namespace:
                return f"the volume claim {claim['metadata']['name']}"
        for volume in self._listed("PersistentVolume", ""):
            spec, is_released = volume["spec"], volume["status"].get("phase") == "Released"
            if is_released and spec.get("claimRef", {}).get("namespace") == namespace:
                return f"the volume {volume['metadata']['name']}"
        return ""

    def _lasting_claims(self) -> list[Object]:
        """Return all claims but those of ephemeral volumes."""
        return [
            claim
            for claim in self._metadata(CLAIM, "")
            if not any(one["kind"] == "Pod" for one in claim["metadata"].get("ownerReferences") or ())
        ]

    def _owner(self, reference: Object, namespace: str) -> Object | None:
        return self._live(reference["apiVersion"], reference["kind"], namespace, reference["name"])

    def _get(self, version: str, kind: str, namespace: str, name: str) -> Object | None:
        metadata = {"namespace": namespace, "name": name}
        return self._cluster.live({"apiVersion": version, "kind": kind, "metadata": metadata})

    def _list(self, kind: str, namespace: str) -> list[Object]:
        return list(list_kind(self._cluster.api, kind, namespace))

    def _list_metadata(self, kind: str, namespace: str) -> list[Object]:
        listed = self._cluster.api.list_metadata(RESOURCES[kind].path(namespace))
        return [{"apiVersion": "v1", "kind": kind, "metadata": one["metadata"]} for one in listed]


def _namespaces(things: Iterable[Object]) -> set[str]:
    return {key(thing)[2] for thing in things}


def _creates(workload: Object, claim: Object) -> bool:
    templates = workload["spec"].get("volumeClaimTemplates") or ()
    prefixes = (re.escape(f"{one['metadata']['name']}-{workload['metadata']['name']}-") for one in templates)
    return key(workload)[2] == key(claim)[2] and any(re.fullmatch(rf"{one}\d+", key(claim)[3]) for one in prefixes)


def _mounts(workload: Object, claim: Object) -> bool:
    pod = workload["spec"].get("jobTemplate", workload)["spec"]["template"]["spec"]
    names = [volume.get("persistentVolumeClaim", {}).get("claimName") for volume in pod.get("volumes") or ()]
    return key(workload)[2] == key(claim)[2] and key(claim)[3] in names
