# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Admits Ingresses and routes, and keeps Traefik's redirects up to date. Each API server has a guard of its own.

The objects in the API say who owns a name. An admitted object is only stored a moment later, so the guard first notes
its names in a ConfigMap, the ledger. That write fails if another guard was faster, so only one of two requests wins.

A note is removed once a list has shown its object. That changes the ledger's epoch. So every admitted name is in the
ledger, or in each list that was begun in the present epoch, and such a list can be used again.
"""

from __future__ import annotations

import http.client
import json
import random
import threading
import time
import uuid
from typing import Any

from .._base.errors import PlainkubeError
from .._base.http_client import Session, Tls
from .._contract.ingress_instances import TRAEFIK
from .._kubernetes.metadata import CLASS_ANNOTATION, is_strict
from . import redirects
from .names import COLLECTIONS, GATEWAYS, Holder, Name, Object, Reader
from .owners import TRUSTED, Owners, refusal
from .precedence import Loss, losses

LEDGER = "/api/v1/namespaces/kube-system/configmaps/plainkube-ingress-guard"
CLASSES = "/apis/networking.k8s.io/v1/ingressclasses"
EPOCH = "epoch"
# An API server gives up a write after 34 s. The rest is for clocks that differ.
NOTE_SECONDS = 60
# So that one namespace cannot fill the ledger.
NOTE_BYTES = 256 * 1024
# Objects in trusted namespaces leave no note.
LIST_SECONDS = 10
REQUEST_SECONDS = 10
# The second one also comes while an API server fills its cache of a kind.
TRY_AGAIN = (http.client.CONFLICT, http.client.TOO_MANY_REQUESTS)
REFRESHED = "plainkube.io/redirects"


class Overtaken(PlainkubeError):
    """Other requests have come first, so this one must be repeated."""


class Guard:
    """settings: the configuration file of the role ingress_controller. All methods raise PlainkubeError."""

    def __init__(self, settings: Object, tls: Tls) -> None:
        self._settings = settings
        self._session = Session(settings["server"], tls.context)
        self._lock = threading.Lock()
        self._reader, self._owners = Reader("", [], []), Owners([], [], ())
        self._epoch: str | None = None
        self._listed_at = 0.0

    def review(self, request: Object) -> str:
        """Return why the request of an AdmissionReview is refused, or nothing."""
        until = time.monotonic() + REQUEST_SECONDS
        with self._lock:
            while time.monotonic() < until:
                try:
                    if problem := self._losing(request):
                        return problem
                    # What has just been deleted must not refuse anything.
                    return self._decide(request, is_fresh=False) and self._decide(request, is_fresh=True)
                except Overtaken:
                    time.sleep(random.uniform(0, 0.05))
        raise PlainkubeError("the API server is too busy")

    def _losing(self, request: Object) -> str:
        """Return why Traefik would not follow the order of paths that Kubernetes prescribes, or nothing."""
        if request["kind"]["kind"] != "Ingress" or self._settings["controller"] != TRAEFIK:
            return ""
        thing, before = request["object"], request.get("oldObject")
        name = _class_of(thing)
        if name not in [instance["class"] for instance in self._settings["instances"]]:
            return ""
        # An Ingress whose path already loses can still be changed. The audit reports it.
        before = before if before and _class_of(before) == name else None
        found, strict = (sorted(_losses(thing, mode) - _losses(before, mode)) for mode in (False, True))
        # A class that does not exist yet will be strict.
        if found != strict and (not (live := self._ask(f"{CLASSES}/{name}", missing=(404,))) or is_strict(live)):
            found = strict
        return f"Traefik would send requests to the wrong Service: {found[0]}." if found else ""

    def _decide(self, request: Object, is_fresh: bool) -> str:
        ledger = self._read(is_fresh)
        kind = request["kind"]["kind"]
        holder = self._reader.holder(kind, request["object"])
        if problem := self._owners.reservation_refusal(holder):
            return problem
        notes = _notes(ledger)
        admitted = Owners([noted for _time, noted in notes.values()], self._settings["reserved"], ())
        # An old list may have names that this namespace has given up since.
        stored = self._owners.first_against(holder) if is_fresh else next(self._owners.clashes(holder), None)
        if clash := stored or next(admitted.clashes(holder), None):
            return refusal(holder, clash)
        before = self._reader.holder(kind, request["oldObject"]).names if request.get("oldObject") else frozenset()
        if request.get("dryRun") or holder.names <= before:
            return ""
        note = json.dumps([time.time(), holder.namespace, holder.title, holder.uid, sorted(holder.names - before)])
        own = (ledger["data"][key] for key, (_time, noted) in notes.items() if noted.namespace == holder.namespace)
        if sum(map(len, [note, *own])) > NOTE_BYTES:
            return f"The namespace {holder.namespace} adds too many paths at once. Add fewer, or try again in a minute."
        self._ask(LEDGER, {**ledger, "data": {**ledger["data"], uuid.uuid4().hex: note}})
        return ""

    def _read(self, is_fresh: bool) -> Object:
        """Return the ledger, and have a list that goes with it. A fresh one also removes the notes that are done."""
        ledger: Object = {"data": {}, **self._ask(LEDGER)}
        epoch = ledger["data"].get(EPOCH, "")
        if not is_fresh and epoch == self._epoch and time.monotonic() - self._listed_at < LIST_SECONDS:
            return ledger
        now, begun = time.time(), time.monotonic()
        self._list()
        self._epoch, self._listed_at = epoch, begun
        stored = {holder.uid: holder.names for holder in self._owners.holders}
        notes = _notes(ledger)
        kept = {
            key: ledger["data"][key]
            for key, (noted_at, noted) in notes.items()
            if abs(now - noted_at) < NOTE_SECONDS and not noted.names <= stored.get(noted.uid, frozenset())
        }
        if is_fresh and len(kept) < len(notes):
            ledger = self._ask(LEDGER, {**ledger, "data": {**kept, EPOCH: uuid.uuid4().hex}})
            self._epoch = ledger["data"][EPOCH]
        return ledger

    def _list(self) -> None:
        settings = self._settings
        reader = Reader(settings["controller"], settings["instances"], self._items(GATEWAYS))
        holders = [reader.holder(kind, thing) for kind, path in COLLECTIONS.items() for thing in self._items(path)]
        trusted = {thing["metadata"]["name"] for thing in self._items(TRUSTED)}
        self._reader, self._owners = reader, Owners(holders, settings["reserved"], trusted)

    def settle(self) -> bool:
        """Remove the notes that are done, and write the redirects. Return whether to do so again soon."""
        settings = self._settings
        place = f"/api/v1/namespaces/{settings['namespace']}"
        redirecting = settings["instances"] if settings["redirect"] and settings["controller"] == TRAEFIK else []
        paths = [f"{place}/configmaps/{redirects.config_map(instance)}" for instance in redirecting]
        with self._lock:
            # Read first, so that an older list cannot overwrite a newer one. site.yml creates them after the guard.
            found = [self._ask(path, missing=(403, 404)) for path in paths]
            is_busy = bool(_notes(self._read(is_fresh=True))) or not all(found)
            for instance, path, live in zip(redirecting, paths, found):
                data = {redirects.KEY: redirects.configuration(instance, self._owners.holders)}
                if live and live.get("data") != data:
                    version = self._ask(path, {**live, "data": data})["metadata"]["resourceVersion"]
                    self._refresh(f"{place}/pods", instance["name"], version)
                    is_busy = True
        return is_busy

    def _refresh(self, pods: str, instance: str, version: str) -> None:
        """Change the pods of an instance. Their kubelets then update the files at once, and not within 90 s."""
        for pod in self._items(f"{pods}?labelSelector=app.kubernetes.io/instance%3D{instance}"):
            pod["metadata"].setdefault("annotations", {})[REFRESHED] = version
            self._ask(f"{pods}/{pod['metadata']['name']}", pod, missing=(404, 409))

    def _items(self, path: str) -> list[Any]:
        """Return the objects of a collection, and none if the API lacks their kind."""
        return list(self._ask(path, missing=(404,)).get("items") or ())

    def _ask(self, path: str, replacement: Object | None = None, missing: tuple[int, ...] = ()) -> dict[str, Any]:
        """Read or replace an object. missing: the statuses for which the answer is empty."""
        method, body = ("GET", None) if replacement is None else ("PUT", json.dumps(replacement).encode())
        try:
            response, _stream = self._session.start(method, path, body, REQUEST_SECONDS)
            text = response.read()
        except (OSError, http.client.HTTPException) as error:
            self._session.close()
            raise PlainkubeError(f"{method} {path}: {error}") from error
        if response.status in missing:
            return {}
        if response.status != http.client.OK:
            failure = Overtaken if response.status in TRY_AGAIN else PlainkubeError
            raise failure(f"{method} {path}: {response.status} {response.reason}")
        return dict(json.loads(text))


def _class_of(thing: Object) -> str:
    notes = thing["metadata"].get("annotations") or {}
    return str(thing["spec"].get("ingressClassName") or notes.get(CLASS_ANNOTATION, ""))


def _losses(thing: Object | None, strict: bool) -> set[Loss]:
    return set(losses(thing["metadata"].get("annotations") or {}, thing["spec"], strict)) if thing else set()


def _notes(ledger: Object) -> dict[str, tuple[float, Holder]]:
    """Return when each note was written, and its object."""
    notes = {key: json.loads(text) for key, text in ledger["data"].items() if key != EPOCH}
    return {
        key: (noted_at, Holder(namespace, title, uid, "", frozenset(Name(*name) for name in names)))
        for key, (noted_at, namespace, title, uid, names) in notes.items()
    }
