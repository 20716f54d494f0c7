# Managed by plainkube.cluster, role load_balancer.
# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What edge hosts and nodes do alike for Services of the type LoadBalancer: watch them, and write their status."""

from __future__ import annotations

import http.client
import json
import socket
import subprocess
import threading
import time
from abc import ABC, abstractmethod
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from typing import Any

# All are installed next to this file.
from address_holds import namespaces, updated
from api_watch import Api, Objects, notify
from edge_backends import COMPARE_SECONDS, Collection, say
from service_addresses import TIME_FORMAT, Grant, Service, grants, in_use, name_of, ours, status_for
from service_limits import common_limits

SERVICES = "/api/v1/services?fieldSelector=spec.type%3DLoadBalancer&"
SLICES = "/apis/discovery.k8s.io/v1/endpointslices?"
HOLDS = "/api/v1/namespaces/kube-system/configmaps/plainkube-load-balancer"
API_SECONDS = 5


class AllNamespaces(Api):
    """Collections keep objects by their names, which repeat in other namespaces. So it wraps each under its UID."""

    def collection(self, path: str, turn: int = 0) -> tuple[Objects, str]:
        """Return the wrapped objects at a path, and the version for a watch."""
        with self.get(path, 30, turn) as response:
            answer = json.load(response)
        return {item["metadata"]["uid"]: _wrapped(item) for item in answer["items"]}, answer["metadata"][
            "resourceVersion"
        ]

    def changes(self, path: str, version: str, turn: int = 0) -> Iterator[dict[str, Any]]:
        """Yield the watch events with wrapped objects."""
        return ({**event, "object": _wrapped(event["object"])} for event in super().changes(path, version, turn))


def _wrapped(item: Mapping[str, Any]) -> dict[str, Any]:
    metadata = item.get("metadata", {})
    return {"metadata": {"name": metadata.get("uid"), "resourceVersion": metadata.get("resourceVersion")}, "item": item}


def items_of(collection: Collection) -> list[Any]:
    return [wrapped["item"] for wrapped in (collection.items or {}).values()]


def run(argv: Sequence[str], text: str = "") -> str:
    """Return what a program prints. Raises OSError."""
    done = subprocess.run(argv, input=text, capture_output=True, text=True, check=False)
    if done.returncode:
        raise OSError(f"{' '.join(argv)}: {' '.join(done.stderr.split())}")
    return done.stdout


def is_here(address: str) -> bool:
    """Return whether this host has an address."""
    with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as probe:
        try:
            probe.connect((address, 9))
        except OSError:
            return False
        return bool(probe.getsockname()[0] == address)


class Follower(ABC):
    """Keeps a host and the Services' addresses up to date. While the API does not answer, everything stays as it is."""

    ip_mode: str
    manager: str

    def __init__(self, given: Mapping[str, Any]) -> None:
        self.given = given
        self.api = AllNamespaces(given["servers"], given["ca"], given["certificate"], given["key"])
        self.services, self.slices = Collection(SERVICES), Collection(SLICES)
        self.watched = [self.services, self.slices]
        # The versions of Services that a change of ours has replaced.
        self.outdated: set[str] = set()
        # The addresses in use, with their namespaces, when the holds were last written.
        self.noted: dict[str, str] | None = None
        self.faults: list[str] = []

    @abstractmethod
    def serve(self, services: Sequence[Service]) -> list[str]:
        """Make this host ready for the clients of these Services, and return what has failed. Raises OSError."""

    def limits(self, service: Service) -> list[str]:
        """Return what this way of forwarding cannot do for a Service that has an address."""
        return []

    def reconcile(self) -> None:
        """Bring everything in line with the cluster. Raises OSError."""
        services = ours(items_of(self.services))
        faults = self.serve(services)
        # One host writes, so that no address is given twice.
        if is_here(self.given["shared_address"]):
            faults += self.give_addresses(services)
        else:
            self.noted = None
        for fault in faults:
            if fault not in self.faults:
                say(fault)
        self.faults = faults

    def give_addresses(self, services: Sequence[Service]) -> Iterator[str]:
        """Write the status of Services. Yields what has failed."""
        self.outdated &= {service["metadata"]["resourceVersion"] for service in services}
        # The watch has not shown our last change yet, so its address still seems free.
        if self.outdated:
            return
        now = time.strftime(TIME_FORMAT, time.gmtime())
        try:
            granted = self._grants(services, now)
        except (OSError, http.client.HTTPException) as error:
            yield f"no Service gets an address until it is known which are held: {error}"
            return
        slices = self.slices_by_service()
        for service in services:
            grant = granted[name_of(service)]
            if grant.address:
                limits = [*common_limits(service, slices.get(name_of(service), {})), *self.limits(service)]
                grant = replace(grant, limits=tuple(limits))
            try:
                self._write_status(service, grant, now)
            except (OSError, http.client.HTTPException) as error:
                yield f"{name_of(service)}: cannot set its address: {error}"

    def _grants(self, services: Sequence[Service], now: str) -> dict[str, Grant]:
        """Return what each Service gets, once the cluster has a note of it. Raises OSError, HTTPException."""
        about = (services, self.given["pool"], self.given["reserved"], now, self.ip_mode)
        used, granted = in_use(*about), grants(*about)
        # Holds only matter if an address comes or goes, so most rounds need no request.
        if used == self.noted and all(grant.address in used for grant in granted.values() if grant.address):
            return granted
        self.noted = None
        with self.api.get(HOLDS, API_SECONDS, self.services.turn) as response:
            stored = json.load(response)
        before = stored.get("data", {})
        entries = updated(before, used, now, self.given["hold_hours"])
        granted = grants(*about, namespaces(entries))
        entries.update({grant.address: name.partition("/")[0] for name, grant in granted.items() if grant.address})
        if entries != before:
            version = stored["metadata"]["resourceVersion"]
            patch = {"metadata": {"resourceVersion": version}, "data": {**dict.fromkeys(before), **entries}}
            self.api.get(f"{HOLDS}?fieldManager={self.manager}", API_SECONDS, self.services.turn, patch).close()
        self.noted = {address: entry for address, entry in entries.items() if " " not in entry}
        return granted

    def _write_status(self, service: Service, grant: Grant, now: str) -> None:
        if status := status_for(service, grant, now, self.ip_mode):
            version = service["metadata"]["resourceVersion"]
            path = "/api/v1/namespaces/{namespace}/services/{name}/status".format_map(service["metadata"])
            patch = {"metadata": {"resourceVersion": version}, "status": status}
            with self.api.get(
                f"{path}?fieldManager={self.manager}", API_SECONDS, self.services.turn, patch
            ) as response:
                if json.load(response)["metadata"]["resourceVersion"] != version:
                    self.outdated.add(version)
            say(f"{name_of(service)} has {grant.address or 'no address'}. {grant.message}".rstrip())

    def slices_by_service(self) -> dict[str, Objects]:
        """Return the IPv4 EndpointSlices of each Service."""
        found: dict[str, Objects] = {}
        for piece in items_of(self.slices):
            metadata = piece["metadata"]
            service = (metadata.get("labels") or {}).get("kubernetes.io/service-name")
            if piece["addressType"] == "IPv4":
                found.setdefault(f"{metadata['namespace']}/{service}", {})[metadata["name"]] = piece
        return found

    def follow(self) -> None:
        """Reconcile after each change in the cluster, and every few seconds, forever."""
        news = threading.Event()
        for collection in self.watched:
            threading.Thread(target=collection.follow, args=(self.api, news), daemon=True).start()
        while True:
            news.clear()
            try:
                if all(collection.items is not None for collection in self.watched):
                    self.reconcile()
                    notify("READY=1")
            except OSError as error:
                if self.faults != [str(error)]:
                    say(f"{error}; trying again every {COMPARE_SECONDS:g} s")
                self.faults = [str(error)]
            notify("WATCHDOG=1")
            news.wait(COMPARE_SECONDS)
