#!/usr/bin/python3
# Managed by plainkube.cluster, role edge.
# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Updates haproxy's backends with the ready endpoints of the cluster, through haproxy's socket and without a reload.

The servers of a backend are slots: each has an address or is empty (in maintenance). A new endpoint gets an empty slot.
An endpoint that terminates is drained, and its slot becomes empty when its last connection has ended. While the API
does not answer, the slots stay as they are.
"""

from __future__ import annotations

import argparse
import http.client
import json
import os
import sys
import threading
import time
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any

# Installed next to this program.
from api_watch import Api, apply_event, notify
from edge_servers import (
    INGRESS_LABEL,
    SERVICE_LABEL,
    Address,
    Change,
    ClusterAnswerError,
    Places,
    Slot,
    Target,
    closings,
    ingress_targets,
    make_changes,
    node_port_targets,
    pod_targets,
    read_slots,
    saved_state,
    shown,
    strangers,
)
from edge_socket import RefusedError, Socket, reload_fault

CONFIGURATION = "/etc/plainkube/edge/backends.json"
RETRY_SECONDS = 2.0
# Interval for comparing the slots, because haproxy may have restarted, and connections may have ended.
COMPARE_SECONDS = 2.0
# An unchanged message is repeated only after this time.
REPEAT_SECONDS = 600.0


class HAProxy(Socket):
    """haproxy's servers."""

    def slots(self) -> dict[str, list[Slot]]:
        return read_slots(self.ask("show servers state"), self.ask("show stat -1 4 -1"))

    def apply(self, about: str, changes: Sequence[Change]) -> list[str]:
        """Apply and log changes, and return haproxy's words about those that it has refused. Raises OSError."""
        faults = []
        for change in changes:
            try:
                self.change(change)
            except RefusedError as error:
                faults.append(str(error))
            else:
                if change.words:
                    say(f"{about}: {change.words}")
        return faults

    def change(self, change: Change) -> None:
        """Apply a change. Raises OSError, and RefusedError with haproxy's message if it refuses a command."""
        for command in change.commands:
            answer = self.ask(command)
            # If a command succeeds, haproxy prints nothing, except for a new address, which it confirms.
            if answer and " addr " not in command:
                raise RefusedError(f"haproxy answers to '{command}': {answer}")
            if answer and "changed from" not in answer and "no need to change" not in answer:
                raise RefusedError(f"haproxy answers to '{command}': {answer}")

    def save(self, path: str) -> None:
        """Save the state of all servers for haproxy's next start or reload."""
        text = self.ask("show servers state")
        if "# be_id" in text:
            write(path, saved_state(text))


# The API


class Collection:
    """All objects that a path of the API lists. items is None until it was read for the first time."""

    def __init__(self, path: str) -> None:
        self.path = path
        self.items: dict[str, dict[str, Any]] | None = None
        self.fault = ""
        # Selects the API server. It increases after each failure, so that the next server is tried.
        self.turn = 0

    def follow(self, api: Api, news: threading.Event) -> None:
        """Keep the objects up to date, forever. While the API does not answer, they stay as they are."""
        while True:
            try:
                self._once(api, news)
                self.fault = ""
            except (OSError, http.client.HTTPException, ValueError) as error:
                if not self.fault:
                    say(f"{error}; servers stay as they are, trying again every {RETRY_SECONDS:g} s")
                self.fault = str(error) or type(error).__name__
                self.turn += 1
                time.sleep(RETRY_SECONDS)

    def _once(self, api: Api, news: threading.Event) -> None:
        items, version = api.collection(self.path, self.turn)
        self._take(items, news)
        while True:
            for event in api.changes(self.path, version, self.turn):
                latest = apply_event(items, event)
                if latest is None:
                    return
                version = latest
                self._take(items, news)

    def _take(self, items: dict[str, dict[str, Any]], news: threading.Event) -> None:
        # A copy, because the main thread reads it at the same time.
        latest = dict(items)
        if self.fault:
            say(f"the API answers again for {self.path.rstrip('?&')}")
            self.fault = ""
        if latest != self.items:
            self.items = latest
            news.set()


class Backend:
    """A backend of haproxy, and the objects of the cluster that determine its servers."""

    def __init__(self, definition: Mapping[str, Any], collections: dict[str, Collection], places: Places) -> None:
        def collection(path: str) -> Collection:
            return collections.setdefault(path, Collection(path))

        self.name: str = definition["name"]
        self.definition = definition
        self.places = places
        self.services = self.slices = None
        self.nodes = None
        if definition["backends"] == "cluster_ingress":
            self.nodes = collection(f"/api/v1/nodes?labelSelector={INGRESS_LABEL}&")
        else:
            namespace, name = definition["namespace"], definition["service"]
            self.services = collection(f"/api/v1/namespaces/{namespace}/services?fieldSelector=metadata.name%3D{name}&")
            self.slices = collection(
                f"/apis/discovery.k8s.io/v1/namespaces/{namespace}/endpointslices?"
                f"labelSelector={SERVICE_LABEL}%3D{name}&"
            )

    def targets(self) -> dict[Address, Target] | None:
        """Return the desired servers, or None while the objects are unknown. Raises ClusterAnswerError."""
        parts = [part for part in (self.services, self.slices, self.nodes) if part]
        known = [part.items for part in parts]
        if any(items is None for items in known):
            return None
        nodes = (self.nodes.items if self.nodes else None) or {}
        if not (self.services and self.slices):
            return ingress_targets(nodes, self.definition["port"], self.places)
        service = (self.services.items or {}).get(self.definition["service"])
        if service is None:
            raise ClusterAnswerError("the Service no longer exists")
        find = node_port_targets if self.definition["reach"] == "nodes" else pod_targets
        return find(service, self.slices.items or {}, self.definition["port"], self.places)

    def strangers(self) -> list[str]:
        """Return the nodes and addresses that are ignored, because they do not match the inventory."""
        nodes, slices = ((part.items if part else None) or {} for part in (self.nodes, self.slices))
        return strangers(nodes, slices, self.definition.get("reach", ""), self.places)


class Keeper:
    """Keeps the servers of all backends up to date."""

    def __init__(self, configuration: Mapping[str, Any]) -> None:
        self.collections: dict[str, Collection] = {}
        places = Places(configuration["nodes"], configuration["pod_networks"])
        self.backends = [Backend(definition, self.collections, places) for definition in configuration["backends"]]
        self.haproxy = HAProxy(configuration["socket"])
        self.state_file: str = configuration["state_file"]
        self.status_file: str = configuration["status_file"]
        self.said: dict[str, tuple[str, float]] = {}
        self.status: dict[str, Any] = {}

    def reconcile(self) -> bool:
        """Update the slots of all backends. Return whether the desired servers of all backends were known.

        Raises OSError if haproxy does not answer.
        """
        complete, touched = True, False
        slots = self.haproxy.slots()
        # Also in backends whose servers come from the inventory.
        for name, own in slots.items():
            self.complain(f"closing {name}", "; ".join(self.haproxy.apply(name, closings(name, own))))
        for backend in self.backends:
            try:
                targets = backend.targets()
            except ClusterAnswerError as error:
                self.complain(backend.name, f"{error}; its servers stay as they are")
                continue
            if targets is None:
                complete = False
                continue
            changes, left_over = make_changes(backend.name, slots.get(backend.name, []), targets)
            faults = self.haproxy.apply(backend.name, changes)
            touched = touched or bool(changes)
            if left_over:
                left = ", ".join(shown(address) for address in left_over)
                faults.append(f"no slot is left for {left}: raise the number of slots of this service")
            if unknown := backend.strangers():
                faults.append(f"ignoring {', '.join(unknown)}, not in the inventory: run site.yml")
            self.complain(backend.name, "; ".join(faults))
        if touched:
            self.haproxy.save(self.state_file)
            slots = self.haproxy.slots()
        self.write_status({name: [slot for slot in own if slot.is_checked] for name, own in slots.items()})
        return complete

    def complain(self, about: str, words: str) -> None:
        """Log a problem. Log it again only if it changes, or after a while."""
        before, when = self.said.get(about, ("", 0.0))
        now = time.monotonic()
        if words and (words != before or now - when > REPEAT_SECONDS):
            say(f"{about}: {words}")
            when = now
        self.said[about] = (words, when)

    def write_status(self, slots: Mapping[str, Sequence[Slot]]) -> None:
        status = {
            "faults": sorted({part.fault for part in self.collections.values() if part.fault}),
            "backends": {
                backend.name: {
                    "servers": {
                        shown(slot.address): slot.state for slot in slots.get(backend.name, []) if slot.state != "maint"
                    },
                    "free_slots": sum(slot.state == "maint" for slot in slots.get(backend.name, [])),
                    "fault": self.said.get(backend.name, ("", 0.0))[0],
                }
                for backend in self.backends
            },
        }
        if status != self.status:
            write(self.status_file, json.dumps({"changed": int(time.time()), **status}, indent=2) + "\n", 0o644)
            self.status = status

    def run(self, api: Api) -> None:
        """Update the servers, forever."""
        news = threading.Event()
        for collection in self.collections.values():
            threading.Thread(target=collection.follow, args=(api, news), daemon=True).start()
        while True:
            try:
                news.clear()
                if self.reconcile():
                    notify("READY=1")
                self.complain("haproxy", "")
            except OSError as error:
                self.complain("haproxy", f"{error}; trying again every {COMPARE_SECONDS:g} s")
            notify("WATCHDOG=1")
            news.wait(COMPARE_SECONDS)


def say(words: str) -> None:
    print(words, flush=True)


def write(path: str, text: str, mode: int = 0o600) -> None:
    """Replace a file atomically."""
    temporary = path + ".new"
    descriptor = os.open(temporary, os.O_WRONLY | os.O_CREAT | os.O_TRUNC, mode)
    with os.fdopen(descriptor, "w", encoding="utf-8") as stream:
        os.fchmod(stream.fileno(), mode)
        stream.write(text)
        stream.flush()
        os.fsync(stream.fileno())
    Path(temporary).rename(path)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--configuration", default=CONFIGURATION, help="configuration file")
    parser.add_argument("--save", action="store_true", help="only save the state of haproxy's servers, for a reload")
    parser.add_argument("--ask", action="store_true", help="only check that haproxy runs with its current file")
    options = parser.parse_args()
    configuration = json.loads(Path(options.configuration).read_text(encoding="utf-8"))
    keeper = Keeper(configuration)
    if options.save:
        keeper.haproxy.save(keeper.state_file)
    elif options.ask:
        fault = reload_fault(keeper.haproxy, configuration["haproxy_file"])
        say(fault or "haproxy runs with its current configuration")
        sys.exit(1 if fault else 0)
    else:
        keeper.run(Api(configuration["servers"], *(configuration[name] for name in ("ca", "certificate", "key"))))


if __name__ == "__main__":
    main()
