# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Plans moves and restores of claims: from where, to which node, and what stands in the way. It changes nothing."""

from __future__ import annotations

import json
import re
from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from datetime import UTC, datetime
from typing import Any

from ...module_utils._base.errors import PlainkubeError
from ...module_utils._etcd_backup.stored import NEWEST, SNAPSHOT_ID, Stored, moment_text, parse_moment, stored_from
from ...module_utils._kubernetes.api import RESOURCES, Api, Object
from ...module_utils._kubernetes.kinds import list_kind
from ...module_utils._lifecycle import drain, drain_io
from ...module_utils._lifecycle.obstacles import is_ready
from ...module_utils._volumes import backups
from ...module_utils._volumes.claims import CLASS, Volume, former_nodes, notes_of, place_of, title, volumes_among
from . import switch
from .placement import WORKLOADS, Placement, claims_of

# Returns the backups of some claims in the repositories of some nodes, as repository.listed() does.
type Lister = Callable[[Collection[str], Collection[str]], list[dict[str, Any]]]
CLAIM = re.compile(r"[a-z0-9-]{1,63}/[a-z0-9.-]{1,253}")
SETTINGS = RESOURCES["ConfigMap"].path("plainkube-storage", "local-path-config")
# Their claims are ordinary ones. An operator may fill its own from the other replicas.
PLAIN_OWNERS = ("", "StatefulSet")


def require_names(claims: Iterable[str]) -> None:
    """Raise PlainkubeError unless each text can name a claim."""
    if wrong := [claim for claim in claims if not CLAIM.fullmatch(claim)]:
        raise PlainkubeError(f"{wrong[0]!r} does not name a claim. Write it as NAMESPACE/NAME.")


def read_volumes(api: Api) -> list[Volume]:
    """Return all claims of the class local that have a volume."""
    return volumes_among(api.list(switch.CLAIMS.path()), api.list(switch.VOLUMES.path()))


def how_to_discard(claim: str) -> str:
    """Return how to go on without a claim's data."""
    return f"To start it empty, add -e local_volumes_discard={claim}"


class Plan:
    """groups: the work for _volumes.yml. lines: the same for people. replaced: claims whose data a backup replaces.

    leaving: nodes that get no claim. lost: those of them that are off for good. things: workloads to come.
    """

    def __init__(
        self, api: Api, leaving: Collection[str] = (), lost: Collection[str] = (), things: Sequence[Object] = ()
    ) -> None:
        self.api, self.lost, self.now = api, lost, datetime.now(UTC)
        self.groups: list[dict[str, Any]] = []
        self.lines: list[str] = []
        self.refusals: list[str] = []
        self.replaced: list[str] = []
        self.nodes, self.journals = drain_io.read_nodes(api), switch.journals(api)
        self.claims = {title(claim): claim for claim in api.list(switch.CLAIMS.path())}
        self.objects = {volume["metadata"]["name"]: volume for volume in api.list(switch.VOLUMES.path())}
        self.decided = {claim: journal for claim, journal in self.journals.items() if "new" in journal}
        for journal in self.decided.values():
            metadata = {**journal["new"]["metadata"], "creationTimestamp": moment_text(self.now)}
            self.objects[metadata["name"]] = {**journal["new"], "metadata": metadata}
        self.volumes = {one.claim: one for one in volumes_among(self.claims.values(), self.objects.values())}
        self._referring: dict[str, list[Object]] = {}
        for volume in self.objects.values():
            if (reference := volume["spec"].get("claimRef")) and volume["spec"].get("storageClassName") == CLASS:
                self._referring.setdefault(f"{reference['namespace']}/{reference['name']}", []).append(volume)
        live = [thing for kind in ("Pod", *WORKLOADS) for thing in list_kind(api, kind)]
        self._pods: dict[str, list[Object]] = {}
        self._all_pods = [thing for thing in live if thing["kind"] == "Pod"]
        for pod in (pod for pod in self._all_pods if not drain.has_ended(pod)):
            for claim in claims_of(pod["spec"], pod["metadata"]["namespace"]):
                self._pods.setdefault(claim, []).append(pod)
        held = {claim: volume.node for claim, volume in self.volumes.items()}
        self.placement = Placement(self.nodes, held, [*live, *things], leaving)

    def on(self, nodes: Collection[str]) -> list[str]:
        """Return the lasting claims that are on these nodes, or that an interrupted run was taking away from them."""
        return sorted(
            {claim for claim, volume in self.volumes.items() if volume.node in nodes and volume.owner != "Pod"}
            | {claim for claim, journal in self.decided.items() if place_of(journal["old"])[0] in nodes}
        )

    def _answers(self, node: str) -> bool:
        return node in self.nodes and node not in self.lost

    def _unfinished(self, claims: Iterable[str]) -> list[str]:
        """Plan the end of the switches that are decided, and return the other claims."""
        for claim in (claim for claim in claims if claim in self.decided):
            journal = self.decided[claim]
            (node, path), to = place_of(journal["old"]), place_of(journal["new"])[0]
            former = {"node": node, "path": path, "volume_uid": journal["old"].get("metadata", {}).get("uid", "")}
            item = {"claim": claim, **former, "node": node if self._answers(node) else ""}
            self._append("finish", to, [item])
            self.lines.append(f"{claim}: finish the switch to {to}, which an earlier run has begun")
        return [claim for claim in claims if claim not in self.decided]

    def _append(self, work: str, to: str, items: list[dict[str, Any]], **more: Any) -> None:
        formers = sorted({item["node"] for item in items} - {""})
        self.groups.append({"work": work, "to": to, "items": items, "formers": formers, **more})

    def _item(self, claim: str, **more: Any) -> dict[str, Any]:
        volume = self.volumes.get(claim)
        node, path = (volume.node, volume.path) if volume and self._answers(volume.node) else ("", "")
        uid = self.objects[volume.name]["metadata"]["uid"] if volume and volume.node else ""
        return {
            "claim": claim,
            "node": node,
            "path": path,
            "volume_uid": uid,
            "backup": None,
            "repositories": [],
            **more,
        }

    def _parent(self) -> str:
        """Return the directory in which the provisioner creates volumes."""
        if not (settings := self.api.get(SETTINGS)):
            raise PlainkubeError("The cluster has no local storage. Set plainkube_storage: true, and run site.yml.")
        return str(json.loads(settings["data"]["config.json"])["nodePathMap"][0]["paths"][0]).rstrip("/")

    def _target(self, group: Sequence[str], to: str) -> str:
        names = " and ".join(group)
        if to and (obstacle := self.placement.obstacle(group, to)):
            self.refusals.append(f"{to} cannot take {names}: it {obstacle}.")
            return ""
        if not (to := to or self.placement.best(group)):
            reasons = "; ".join(f"{name} {self.placement.obstacle(group, name)}" for name in sorted(self.nodes)[:5])
            self.refusals.append(f"No node can take {names}: {reasons}. Add a node that can.")
        return to

    def _stops(self, items: Sequence[Mapping[str, Any]]) -> str:
        """Note why the pods of these claims cannot be stopped, and return the words for those that will be."""
        self.refusals += [
            f"{item['claim']} is on {item['node']}, which is not ready, so its pod may still run. Start that host. "
            f"If it is lost, run plainkube.cluster.remove_node -e host={item['node']} -e remove_node_lost=true"
            for item in items
            if item["node"] and not is_ready(self.nodes[item["node"]])
        ]
        pods = {title(pod): pod for item in items if item["node"] for pod in self._pods.get(item["claim"], ())}
        for name, pod in pods.items():
            if not drain.owner_of(pod):
                self.refusals.append(f"The pod {name} has no controller that would start it again. Delete it first.")
            elif said := drain_io.evict(self.api, pod, dry_run=True):
                self.refusals.append(f"The pod {name} cannot be evicted: {said}. Scale its workload to zero first.")
        return f". This stops {', '.join(pods)}" if pods else ""

    def move(self, claims: Sequence[str], to: str = "") -> None:
        """Plan to move claims, with all others that their pods mount."""
        claims = self._unfinished(claims)
        movable = {claim for claim, volume in self.volumes.items() if volume.node and claim not in self.decided}
        self.refusals += [
            f"{claim} is no claim with a volume of the class {CLASS}." for claim in claims if claim not in movable
        ]
        for group in self.placement.groups(set(claims) & movable, self.volumes):
            if not (target := self._target(group, to)):
                continue
            going = [claim for claim in group if claim in movable and self.volumes[claim].node != target]
            self.lines += [f"{claim}: it is on {target} already" for claim in group if claim not in going]
            # A killed run may have stopped its pods.
            if waiting := [claim for claim in group if claim in movable and claim in self.journals.keys() - set(going)]:
                self._append("admit", target, [{"claim": claim, "node": ""} for claim in waiting])
            for source in sorted({self.volumes[claim].node for claim in going}):
                self._move([claim for claim in going if self.volumes[claim].node == source], source, target)

    def _move(self, claims: Sequence[str], source: str, to: str) -> None:
        names, items = " and ".join(claims), [self._item(claim) for claim in claims]
        if not self._answers(source):
            self.refusals.append(
                f"{names}: {source} is gone. Run plainkube.cluster.restore_volume -e claim={','.join(claims)}"
            )
            return
        addresses = self.nodes[source]["status"].get("addresses", ())
        address = next((one["address"] for one in addresses if one["type"] == "InternalIP"), source)
        self.lines.append(f"{names}: move from {source} to {to}{self._stops(items)}")
        self._append("move", to, items, source=source, address=address, parent=self._parent())
        self.placement.assign(claims, to)

    def restore(
        self, claims: Sequence[str], lister: Lister, hosts: Collection[str], snapshot: str, to: str, again: bool
    ) -> None:
        """Plan to restore claims. hosts: further nodes with a repository. again: also if that was done before."""
        claims = self._unfinished(claims)
        known = (node for claim in claims for volume in self._referring.get(claim, ()) for node in former_nodes(volume))
        found, chosen = _by_name(lister({*self.nodes, *known, *hosts}, claims) if claims else []), {}
        for claim in claims:
            if not self._takes_backup(claim) or not (seal := self._choose(claim, found.get(claim, []), snapshot)):
                continue
            volume = self.volumes.get(claim)
            reserved = [one for one in self._referring.get(claim, ()) if not one["spec"]["claimRef"].get("uid")]
            present = self.objects.get(volume.name, {}) if volume else next(iter(reserved), {})
            is_done = notes_of(present).get(switch.RESTORED) == seal.id and self._answers(place_of(present)[0])
            if is_done and not (again and volume):
                self.lines.append(f"{claim}: the backup {seal.short_id} is restored already, on {place_of(present)[0]}")
            elif reserved and not volume:
                self.refusals.append(
                    f"The volume {present['metadata']['name']} is reserved for {claim}. Delete it first."
                )
            else:
                chosen[claim] = seal
        self._restore(chosen, to)

    def _takes_backup(self, claim: str) -> bool:
        spec = self.claims.get(claim, {}).get("spec", {"storageClassName": CLASS})
        is_free = spec.get("storageClassName") == CLASS and spec.get("volumeName") not in self.objects
        if not (is_free or claim in self.volumes):
            self.refusals.append(f"{claim} is no claim of the class {CLASS}, or waits for another volume.")
        return is_free or claim in self.volumes

    def _choose(self, claim: str, seals: list[Stored], wanted: str) -> Stored | None:
        """Return the backup to restore. After a deletion, the newest may be that of an empty successor."""
        volume, matching = self.volumes.get(claim), _matching(seals, wanted)
        lines = backups.by_claim(matching)
        if volume and volume.uid in lines:
            has_history = switch.RESTORED in notes_of(self.objects.get(volume.name, {})) or not self._answers(
                volume.node
            )
            lines = {volume.uid: lines[volume.uid]} if has_history else lines
        if len(lines) == 1:
            return next(iter(lines.values()))[-1]
        choices = "; ".join(backups.words(line[-1], self.now) for line in (lines or backups.by_claim(seals)).values())
        if lines:
            problem = f"Several claims have had the name {claim}. Choose a backup with -e snapshot=ID: {choices}."
        elif seals:
            problem = f"No backup of {claim} matches {wanted}. The newest: {choices}."
        else:
            problem = f"{claim} has no backup. If its node is removed, add -e local_volumes_former_hosts=HOST."
        self.refusals.append(" ".join([problem, *self._released(claim)]))
        return None

    def _released(self, claim: str) -> list[str]:
        return [
            f"The released volume {volume['metadata']['name']} on {node} still has files of {claim}: docs/storage.md."
            for volume in self._referring.get(claim, ())
            if volume.get("status", {}).get("phase") == "Released" and self._answers(node := place_of(volume)[0])
        ]

    def restore_newest(self, origins: Mapping[str, tuple[str, Sequence[str]]], lister: Lister) -> None:
        """Plan to restore claims without their data. origins: the UID of each, and the nodes that have had it."""
        claims = self._unfinished(list(origins))
        found = _by_name(lister({node for claim in claims for node in origins[claim][1]}, claims) if claims else [])
        chosen = {}
        for claim in claims:
            uid, nodes = origins[claim]
            if own := [seal for seal in found.get(claim, ()) if seal.tag("uid") == uid and seal.tag("node") in nodes]:
                chosen[claim] = own[-1]
            else:
                older = f" plainkube.cluster.restore_volume -e claim={claim} finds those of an earlier claim."
                self.refusals.append(f"{claim} has no backup.{older * (claim in found)} {how_to_discard(claim)}")
        self._restore(chosen, "")

    def empty(self, discard: Collection[str], lister: Lister, has_storage: bool) -> list[str]:
        """Plan to leave no claim on the leaving nodes. Return those to discard."""
        leaving, volumes = self.placement.leaving, (one for one in self.objects.values() if "status" in one)
        stranded = drain.stranded_claims(volumes, leaving, self.nodes, self._all_pods)
        claims = [claim for claim in self.on(leaving) if claim not in discard] if has_storage else []
        gone = {claim: one for claim in claims if (one := self.volumes.get(claim)) and one.node in self.lost}
        self.move([claim for claim in claims if claim not in gone])
        plain = {claim: (one.uid, one.nodes) for claim, one in gone.items() if one.owner in PLAIN_OWNERS}
        self.restore_newest(plain, lister)
        self.refusals += [
            f"{claim} belongs to a {gone[claim].owner}, whose operator may fill it from other replicas. "
            f"{how_to_discard(claim)}. Its backups stay, for plainkube.cluster.restore_volume."
            for claim in sorted(gone.keys() - plain)
        ]
        self.refusals += [
            f"{claim} has its data on {stranded[claim]}, and is not of the class {CLASS}. {how_to_discard(claim)}"
            for claim in sorted(stranded.keys() - {*claims, *discard})
        ]
        discarded = sorted(stranded.keys() & set(discard))
        self.lines += [f"{claim}: delete the claim, so that its pods start without its data" for claim in discarded]
        return discarded

    def _restore(self, chosen: Mapping[str, Stored], to: str) -> None:
        for group in self.placement.groups(chosen, {*self.volumes, *chosen}):
            own = [claim for claim in group if claim in chosen]
            mates = [self.volumes[claim] for claim in group if claim not in chosen]
            staying = {one.node for one in mates if self._answers(one.node) and one.node not in self.placement.leaving}
            if to and staying - {to}:
                self.refusals.append(f"{own[0]} must stay on {min(staying)}, where its pod has further volumes.")
            elif target := self._target(group, to or min(staying, default="")):
                self._append(
                    "restore", target, [self._restored(one, chosen[one], target) for one in own], parent=self._parent()
                )
                self.placement.assign(own, target)

    def _restored(self, claim: str, seal: Stored, to: str) -> dict[str, Any]:
        backup = {"id": seal.id, "time": moment_text(seal.time), "tags": list(seal.tags)}
        more = {
            "capacity": seal.tag("capacity"),
            "modes": seal.tag("modes").split("+"),
            "repositories": [seal.tag("node")],
        }
        item = self._item(
            claim, backup=backup, exists=claim in self.claims, words=backups.words(seal, self.now), **more
        )
        self.lines.append(f"{claim}: restore on {to} from the backup {item['words']}{self._stops([item])}")
        self.lines += self._released(claim) if claim not in self.volumes else []
        self.replaced += [claim] if item["node"] else []
        return item


def _by_name(listed: list[dict[str, Any]]) -> dict[str, list[Stored]]:
    found: dict[str, list[Stored]] = {}
    for seal in stored_from(listed):
        found.setdefault(seal.tag("claim"), []).append(seal)
    return found


def _matching(seals: list[Stored], wanted: str) -> list[Stored]:
    if wanted == NEWEST or SNAPSHOT_ID.fullmatch(wanted):
        return [seal for seal in seals if wanted == NEWEST or seal.id.startswith(wanted)]
    try:
        until = parse_moment(wanted)
    except ValueError:
        raise PlainkubeError(
            f"The backup {wanted!r} is not {NEWEST}, an ID, or a time such as 2026-11-21T17:05:00Z."
        ) from None
    return [seal for seal in seals if seal.time <= until]
