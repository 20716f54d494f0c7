# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Snippets and redirects are judged by their arguments."""

from __future__ import annotations

import pytest
from ingress_examples import found, ingress, parts_of, rules_found
from snippet_examples import SNIPPETS


@pytest.mark.parametrize("name", SNIPPETS)
def test_protection_is_lost_where_traefik_serves_what_nginx_denies(name: str) -> None:
    text, status, words = SNIPPETS[name]
    cluster = found(ingress(nginx={"server-snippet": text}))
    assert words in parts_of("snippet", cluster, allow_snippets=True)[0]
    assert bool(parts_of("protection-lost", cluster, allow_snippets=True)) == (status == 200)
    assert parts_of("protection-lost", cluster) == []


def test_a_difference_that_exposes_nothing_is_only_described_and_shows_no_value() -> None:
    cluster = found(ingress(nginx={"configuration-snippet": "proxy_set_header X-Key 'hunter2';"}))
    (part,) = parts_of("snippet", cluster, allow_snippets=True)
    assert "single quotes" in part
    assert "hunter2" not in part
    assert parts_of("protection-lost", cluster, allow_snippets=True) == []


@pytest.mark.parametrize("text", ["if {" * 5000, "}}} ;; location", 'return "', "if; rewrite; location {}"])
def test_a_broken_snippet_does_not_stop_the_audit(text: str) -> None:
    assert parts_of("snippet", found(ingress(nginx={"server-snippet": text})), allow_snippets=True)


@pytest.mark.parametrize("name", ["permanent-redirect", "temporal-redirect"])
@pytest.mark.parametrize(
    ("end", "rule"),
    [("/$1", "differs"), ("/${1}st", "differs"), ("/$1st", "changed"), ("/$1$is_args", "changed")],
)
def test_a_redirect_can_use_the_groups_of_its_path(name: str, end: str, rule: str) -> None:
    notes = {"use-regex": "true", name: f"https://new.example.org{end}"}
    thing = ingress(nginx=notes, path="/old/(.*)", path_type="ImplementationSpecific")
    assert rules_found(found(thing)) - {"redirects-fewer-requests"} == {f"annotation-{rule}"}
