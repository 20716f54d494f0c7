# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Which applications of a namespace get a disruption budget."""

from __future__ import annotations

from dataclasses import replace
from typing import Any

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._extras.quotas.disruption_budgets import (
    OWN_BUDGET_LABEL,
    Application,
    budgets,
)

ONE = {"maxUnavailable": 1}


def application(name: str, replicas: int = 2, selects: str = "", **labels: str) -> Application:
    """Return a Deployment whose pods carry app: name and these labels; selects names the labels that it selects by."""
    carried = {"app": name, **labels}
    by = {label: carried[label] for label in selects.split() or ["app"]}
    return Application("Deployment", name, replicas, {"matchLabels": by}, carried)


def names(wanted: dict[str, Any], *applications: Application, others: Any = ()) -> list[str]:
    return [name.removeprefix("tenant-deployment-") for name, _spec in budgets(wanted, applications, others)]


def test_each_application_has_a_budget_of_its_own() -> None:
    assert names(ONE, application("web"), application("db")) == ["db", "web"]


def test_applications_with_a_budget_of_somebody_else_get_none() -> None:
    web = application("web")
    labelled = replace(application("db"), labels={"app": "db", OWN_BUDGET_LABEL: "true"})
    assert names(ONE, web, labelled, others=[{"matchLabels": {"app": "web"}}]) == []
    assert names(ONE, web, others=[{}]) == []
    assert names(ONE, web, others=[None, {"matchLabels": {"app": "other"}}]) == ["web"]


def test_no_pod_is_selected_by_two_budgets() -> None:
    stable = application("stable", part="web", track="stable", selects="part")
    canary = application("canary", part="web", track="canary", selects="part track")
    assert names(ONE, canary, stable) == ["stable"]
    # The second budget would select the first application's pods, but not the other way round.
    assert names(ONE, application("a", team="x"), application("b", team="x", selects="team")) == ["a"]


@pytest.mark.parametrize(
    ("least", "replicas", "has_one"),
    [(1, 1, False), (1, 2, True), (0, 0, True), ("50%", 1, False), ("50%", 2, True), ("100%", 9, False)],
)
def test_a_budget_that_lets_no_pod_go_is_not_made(least: int | str, replicas: int, has_one: bool) -> None:
    assert names({"minAvailable": least}, application("web", replicas)) == (["web"] if has_one else [])


def test_a_name_is_never_too_long() -> None:
    assert len(application("a" * 252).budget_name) == 253
    assert not application("a" * 234 + "." + "b" * 5).budget_name.endswith(".")
