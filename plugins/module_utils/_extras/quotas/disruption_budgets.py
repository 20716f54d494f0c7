# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A PodDisruptionBudget for each application of a tenant. Pure functions.

A single budget for a whole namespace would count all its pods together, so one pod that is never ready would prevent
every eviction. Pods with two budgets cannot be evicted at all, so no pod may get a second one.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass
from typing import Any

from ..._kubernetes.selectors import pods_of, selects

# Kinds whose pods a budget can count.
KINDS = ("Deployment", "StatefulSet")
# Pods with this label get no budget, because their application brings its own.
OWN_BUDGET_LABEL = "plainkube.io/own-disruption-budget"
# Pods of Jobs and DaemonSets often have their application's labels too, and a single one would disable the whole
# budget.
LEFT_OUT = (OWN_BUDGET_LABEL, "batch.kubernetes.io/job-name", "pod-template-generation")
LONGEST_NAME = 253


@dataclass(frozen=True)
class Application:
    """What budgets need to know about a Deployment or StatefulSet: size, selector and pod labels."""

    kind: str
    name: str
    replicas: int
    selector: Mapping[str, Any]
    labels: Mapping[str, str]

    @property
    def budget_name(self) -> str:
        """The name of its budget."""
        return f"tenant-{self.kind.lower()}-{self.name}"[:LONGEST_NAME].rstrip("-.")

    @property
    def breadth(self) -> tuple[int, str, str]:
        """Sort key: applications that select by few labels come first."""
        return sum(len(part or ()) for part in self.selector.values()), self.kind, self.name


def application_of(kind: str, thing: Mapping[str, Any]) -> Application:
    """Return the application for an object from the API."""
    spec = thing["spec"]
    labels = spec["template"].get("metadata", {}).get("labels") or {}
    return Application(kind, thing["metadata"]["name"], spec.get("replicas", 1), spec["selector"], labels)


def budgets(
    wanted: Mapping[str, Any], applications: Iterable[Application], others: Iterable[Mapping[str, Any] | None]
) -> Iterator[tuple[str, dict[str, Any]]]:
    """Yield name and spec of the budgets for one namespace.

    wanted: maxUnavailable or minAvailable. others: selectors of budgets that somebody else created. Applications with
    overlapping selectors, such as a canary and its stable release, share the budget of the one that selects most.
    """
    taken = list(others)
    covered: list[Application] = []
    left: list[Application] = []
    for application in sorted(applications, key=lambda entry: entry.breadth):
        has_one = OWN_BUDGET_LABEL in application.labels or _selected(application.labels, taken)
        (covered if has_one else left).append(application)
    for application in left:
        is_free = not _selected(application.labels, taken) and not any(
            selects(application.selector, other.labels) for other in covered
        )
        if is_free and _can_be_disrupted(wanted, application.replicas):
            taken.append(application.selector)
            covered += [other for other in left if selects(application.selector, other.labels)]
            expressions = [
                *(application.selector.get("matchExpressions") or ()),
                *({"key": label, "operator": "DoesNotExist"} for label in LEFT_OUT),
            ]
            yield (
                application.budget_name,
                {
                    **wanted,
                    "selector": {**application.selector, "matchExpressions": expressions},
                    # Otherwise, running pods that are not ready could prevent the drain of their node.
                    "unhealthyPodEvictionPolicy": "AlwaysAllow",
                },
            )


def _selected(labels: Mapping[str, str], selectors: Iterable[Mapping[str, Any] | None]) -> bool:
    return any(selects(selector, labels) for selector in selectors)


def _can_be_disrupted(wanted: Mapping[str, Any], replicas: int) -> bool:
    """Return whether minAvailable allows the eviction of a pod. If not, no node with such a pod could be drained."""
    least = pods_of(wanted.get("minAvailable", 0), replicas)
    return least < replicas or least == 0
