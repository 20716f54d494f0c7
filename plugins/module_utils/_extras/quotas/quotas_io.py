# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Reads tenants' objects from a cluster, and writes a plan for quotas in its order."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator, Sequence
from dataclasses import dataclass
from typing import Any

from ..._access.deployer_rights import ROLE_NAME
from ..._base.errors import PlainkubeError
from ..._base.file_nodes import FileFault
from ..._base.waiting import attempts
from ..._kubernetes.api import RESOURCES, Api, ApiError, Forbidden, Resource, Unreachable, problem_lines
from . import deployers, quota_checks, quota_order, quotas
from .disruption_budgets import KINDS, Application, application_of
from .quota_order import Chain, Write
from .quotas import Item, Live, Plan, State
from .tenants import FIELD_MANAGER, Document, Member, Object

# Objects have one or two kilobytes, so a thousand namespaces fit on one page.
PAGE = 1500
POD_PAGE = 500
# For so few namespaces, a request for each is cheaper than reading the pods of all.
FEW_NAMESPACES = 5
WORKLOADS = ("Deployment", "StatefulSet", "DaemonSet", "CronJob")
# A namespace that contains one of these, or a custom resource, is in use and is never deleted.
IN_USE = ("Pod", "PersistentVolumeClaim", *WORKLOADS, "Job", "Secret", "ConfigMap")
# Kubernetes puts it into every namespace.
AUTOMATIC = ("ConfigMap", "kube-root-ca.crt")
# A CustomResourceDefinition can have a megabyte.
DEFINITION_PAGE = 20
# Seconds between two checks of what Kubernetes has counted.
PAUSE_SECONDS = 0.3
# The number of objects that a message names.
NAMED = 5
# For these kinds, only one name is ours.
ONE_NAME = {"ServiceAccount": "default", **dict.fromkeys(deployers.KINDS, ROLE_NAME)}


def read_cluster(api: Api, document: Document) -> State:
    """Return the current state, with one list for each kind that the document or the cluster's tenants use.

    Raises PlainkubeError.
    """
    reader = quotas.Reader()
    state: State = {}

    def read(kind: str) -> list[Live]:
        query = {"fieldSelector": f"metadata.name={ONE_NAME[kind]}"} if kind in ONE_NAME else {}
        return [reader.live(kind, thing) for thing in api.list(RESOURCES[kind].path(), PAGE, **query)]

    def read_all(kinds: Sequence[str]) -> None:
        # One after the other, to limit memory.
        problems = []
        for answer in api.in_parallel(read, kinds, at_once=1):
            if isinstance(answer, ApiError):
                problems.append(answer)
            else:
                state.update({(live.kind, live.namespace, live.name): live for live in answer})
        if problems:
            # Without one permission, others are usually missing too: report all of them at once.
            look = Inspector(api)
            if all(isinstance(problem, Forbidden) for problem in problems):
                look.try_all(document)
            raise PlainkubeError(unreadable([*problems, *look.missing]))

    at_once = [*quotas.ALWAYS, *quotas.needed_extras(document)]
    read_all(at_once)
    namespaces = [live for live in state.values() if live.kind == "Namespace"]
    left = [kind for kind in quotas.needed_extras(document, namespaces) if kind not in at_once]
    if left:
        read_all(left)
    return state


def unreadable(problems: Sequence[ApiError]) -> str:
    """Return one message for everything that could not be read."""
    return "\n".join(["Cannot read the cluster:", *(f"- {line}" for line in problem_lines(problems))])


class Inspector:
    """Reads what is needed to decide on a plan. Missing permissions are collected until all are known."""

    def __init__(self, api: Api) -> None:
        self._api = api
        self.missing: list[Forbidden] = []

    def try_all(self, document: Document) -> None:
        """Check the permissions for everything that a plan may need to read."""
        for kind in ("Node", *(["PriorityClass"] if quotas.names_classes(document) else []), "Pod", *WORKLOADS):
            next(self._things(kind, 1), None)

    def nodes(self) -> list[quota_checks.Node]:
        """Return the nodes' capacity for tenants. Raises ApiError."""
        return [node for thing in self._things("Node", PAGE) if (node := quota_checks.node_of(thing))]

    def priority_classes(self) -> set[str]:
        """Return the names of all PriorityClasses. Raises ApiError."""
        return {thing["metadata"]["name"] for thing in self._things("PriorityClass", PAGE)}

    def applications(self, found: Iterable[Member]) -> dict[str, list[Application]]:
        """Return the applications that need disruption budgets for their profiles, by namespace. Raises ApiError."""
        namespaces = [member.namespace for member in found if member.profile.disruption_budget]
        applications: dict[str, list[Application]] = {}
        for kind in KINDS if namespaces else ():
            for thing in self._in_namespaces(kind, namespaces):
                applications.setdefault(thing["metadata"]["namespace"], []).append(application_of(kind, thing))
        return applications

    def services(self, found: Iterable[Member]) -> dict[str, list[Object]]:
        """Return the Services of the isolated namespaces. Raises ApiError."""
        services: dict[str, list[Object]] = {member.namespace: [] for member in found if member.isolated}
        for thing in self._in_namespaces("Service", list(services)):
            services[thing["metadata"]["namespace"]].append(thing)
        return services

    def pods(self, namespaces: Sequence[str]) -> quota_checks.PodUse:
        """Return the usage of the pods in these namespaces. Raises ApiError."""
        use = quota_checks.PodUse(namespaces)
        for pod in self._in_namespaces("Pod", namespaces) if namespaces else ():
            use.add(pod)
        return use

    def refusals(self, plan: Plan, state: State) -> list[dict[str, Any]]:
        """Return the workloads whose pods would be refused at their next rollout, with the reasons. Raises ApiError."""
        namespaces = quota_checks.namespaces_to_try(plan, state)
        rules = quota_checks.rules_after(plan, state, namespaces)
        found = []
        for kind in WORKLOADS if namespaces else ():
            for thing in self._in_namespaces(kind, namespaces):
                metadata = thing["metadata"]
                limits, specs = rules[metadata["namespace"]]
                reasons = quota_checks.refusals(quota_checks.template_of(kind, thing), limits, specs)
                if reasons:
                    names = {"namespace": metadata["namespace"], "name": metadata["name"]}
                    found.append({"kind": kind, **names, "reasons": reasons})
        return found

    def in_use(self, namespaces: Sequence[str]) -> list[str]:
        """Return one line for each of these namespaces that contains workloads or data. Raises ApiError."""
        found: dict[str, list[str]] = {}
        for kind, resource in self._kinds_in_use() if namespaces else ():
            for thing in self._in_namespaces(kind, namespaces, metadata_of=resource):
                if (kind, thing["metadata"]["name"]) != AUTOMATIC:
                    found.setdefault(thing["metadata"]["namespace"], []).append(f"{kind} {thing['metadata']['name']}")
        return [
            f"namespace {name} would be deleted, but is in use: {', '.join(things[:NAMED])}"
            + (f" and {len(things) - NAMED} more" if len(things) > NAMED else "")
            + ". If it is missing from the document by mistake, add it. Otherwise, delete these objects first, or "
            + "the namespace with kubectl."
            for name, things in sorted(found.items())
        ]

    def _kinds_in_use(self) -> list[tuple[str, Resource]]:
        kinds = [(kind, RESOURCES[kind]) for kind in IN_USE]
        for definition in self._things("CustomResourceDefinition", DEFINITION_PAGE):
            spec = definition["spec"]
            # Each version that is served has all objects. The stored one needs no conversion webhook.
            served = sorted((not each["storage"], each["name"]) for each in spec["versions"] if each["served"])
            conditions = (definition.get("status") or {}).get("conditions") or ()
            established = any(each["type"] == "Established" and each["status"] == "True" for each in conditions)
            if spec["scope"] == "Namespaced" and served and established:
                kinds.append(
                    (spec["names"]["kind"], Resource(f"{spec['group']}/{served[0][1]}", spec["names"]["plural"]))
                )
        return kinds

    def require_rights(self, document: Document) -> None:
        """Raise PlainkubeError with everything that could not be read, if anything."""
        if self.missing:
            self.try_all(document)
            raise PlainkubeError(unreadable(self.missing))

    def _things(
        self, kind: str, limit: int, namespace: str = "", metadata_of: Resource | None = None
    ) -> Iterator[Object]:
        """Yield the objects of a kind. metadata_of: the kind's resource, to read nothing but their metadata."""
        try:
            if metadata_of:
                yield from self._api.list_metadata(metadata_of.path(namespace), limit)
            else:
                yield from self._api.list(RESOURCES[kind].path(namespace), limit)
        except Forbidden as error:
            self.missing.append(error)

    def _in_namespaces(
        self, kind: str, namespaces: Sequence[str], metadata_of: Resource | None = None
    ) -> Iterator[Object]:
        wanted = set(namespaces)
        for place in namespaces if len(namespaces) <= FEW_NAMESPACES else ("",):
            for thing in self._things(kind, POD_PAGE, place, metadata_of):
                if thing["metadata"]["namespace"] in wanted:
                    yield thing


def class_faults(document: Document, known: Collection[str]) -> list[FileFault]:
    """Return faults for PriorityClasses of quotas that the cluster does not have."""
    return [
        FileFault(
            f"profiles.{profile.name}.quotas.{quota.name}.priority_classes",
            f"PriorityClass {name} does not exist, so the quota would never count any pods",
            f"The PriorityClasses are {', '.join(sorted(known))}.",
        )
        for profile in document.profiles.values()
        for quota in profile.quotas
        for name in quota.priority_classes
        if name not in known
    ]


@dataclass
class Outcome:
    """The result for an item: created, changed, unchanged, pruned, or refused with a reason."""

    word: str
    reason: str = ""
    after: Live | None = None
    problem: ApiError | None = None


class Writer:
    """Applies a plan, for real or as a server-side dry run, and records the result for each item."""

    def __init__(
        self, api: Api, state: State, tenants_with_budget: Iterable[str], force: bool, dry_run: bool, keep_after: bool
    ) -> None:
        self._api = api
        self._state = state
        self._budgeted = set(tenants_with_budget)
        self._force = force
        self._dry_run = dry_run
        self._keep_after = keep_after
        self._reader = quotas.Reader()
        self._held_up: set[str] = set()
        self._begun: set[int] = set()
        self._completed: set[int] = set()
        self.outcomes: dict[int, Outcome] = {}

    def run(self, plan: Plan) -> None:
        """Write all items. Errors become results."""
        for item in plan.items:
            if item.reason:
                self.outcomes[id(item)] = Outcome("refused", item.reason)
        for chains in quota_order.write_order(plan):
            answers = self._api.in_parallel(self._write_chain, chains)
            for chain, answer in zip(chains, answers):
                if isinstance(answer, ApiError):
                    self._give_up(chain, str(answer), answer)
            # Quotas that could not shrink leave no room for others to grow.
            for chain in chains:
                for write in chain:
                    if self._refused(write.item):
                        self._held_up |= self._budgeted & {write.item.tenant, quotas.label_of(write.item)}

    def _refused(self, item: Item) -> bool:
        outcome = self.outcomes.get(id(item))
        return outcome is not None and outcome.word == "refused"

    def _give_up(self, chain: Chain, reason: str, problem: ApiError | None = None) -> None:
        """Record that the rest of a chain was skipped."""
        for write in chain:
            if id(write.item) not in self._completed and not self._refused(write.item):
                self.outcomes[id(write.item)] = Outcome("refused", reason, problem=problem)
                problem = None

    def _write_chain(self, chain: Chain) -> None:
        for number, write in enumerate(chain):
            item = write.item
            if self._refused(item):
                self._give_up(chain[number:], f"skipped, because {item.title} was not written")
                return
            if item.tenant in self._held_up and quotas.grows(item):
                reason = f"skipped, because quotas of tenant {item.tenant} that had to shrink first were not written"
                self._give_up(chain[number:], reason)
                return
            try:
                outcome = self._write(write)
            except Unreachable:
                raise
            except ApiError as error:
                self._give_up(chain[number : number + 1], str(error), error)
                self._give_up(chain[number + 1 :], f"skipped, because {item.title} was not written")
                return
            if not write.completes:
                self._begun.add(id(item))
                continue
            if outcome.word == "unchanged" and id(item) in self._begun:
                outcome.word = "changed"
            self._completed.add(id(item))
            self.outcomes[id(item)] = outcome

    def _write(self, write: Write) -> Outcome:
        item = write.item
        if self._dry_run and not write.completes:
            return Outcome("changed")
        if self._dry_run and item.action == "replace":
            # The server cannot test a replacement while the old object exists, but it can test the stand-in.
            self._api.apply(quotas.stand_in(item), FIELD_MANAGER, self._force, self._dry_run, live={})
            return Outcome("changed")
        if write.of_stand_in:
            self._api.delete(quotas.stand_in(item))
            return Outcome("changed")
        if write.thing is None:
            self._api.delete(_identity(item), self._dry_run)
            return Outcome("pruned" if item.action == "prune" else "changed")
        is_new_there = item.kind != "Namespace" and ("Namespace", "", item.namespace) not in self._state
        if self._dry_run and is_new_there:
            # The server cannot test objects in a namespace that does not exist yet.
            return Outcome("created")
        force = self._force or quotas.has_drifted(item)
        body, word = self._api.apply(write.thing, FIELD_MANAGER, force, self._dry_run, live={})
        if item.action == "create":
            # Also if somebody else deleted it: it did not exist when the plan was made, or when check mode read it.
            return Outcome("created", after=self._reader.live(item.kind, body) if self._keep_after else None)
        after = self._reader.live(item.kind, body)
        if item.action == "release":
            return Outcome("pruned", after=after)
        if word == "changed" and item.live and _content(after) == _content(item.live):
            return Outcome("unchanged", after=after)
        return Outcome("changed", after=after)


def wait_until_counted(api: Api, plan: Plan, seconds: int) -> list[str]:
    """Wait until Kubernetes has counted the usage, because it ignores quotas until then. Returns those still
    ignored."""
    left = {(item.namespace, item.name) for item in plan.items if item.kind == "ResourceQuota"}
    for _last in attempts(seconds, PAUSE_SECONDS):
        found = {}
        for thing in api.list(RESOURCES["ResourceQuota"].path(), PAGE) if left else ():
            counted = (thing.get("status") or {}).get("hard") == thing["spec"].get("hard")
            found[thing["metadata"]["namespace"], thing["metadata"]["name"]] = counted
        # A quota that is gone, or was never written, needs no waiting.
        left = {key for key in left if not found.get(key, True)}
        if not left:
            break
    return [f"{namespace}/{name}" for namespace, name in sorted(left)]


def _content(live: Live) -> tuple[Any, ...]:
    return live.body, dict(live.labels), dict(live.annotations), live.owned


def _identity(item: Item) -> Object:
    metadata = {"name": item.name, **({"namespace": item.namespace} if item.namespace else {})}
    if item.live:
        metadata["uid"] = item.live.uid
    return {"apiVersion": RESOURCES[item.kind].api_version, "kind": item.kind, "metadata": metadata}
