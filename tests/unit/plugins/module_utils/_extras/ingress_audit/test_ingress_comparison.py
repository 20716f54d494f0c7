# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Routing is compared for all Ingresses in ingress-nginx's own documentation and tests, and for large clusters."""

from __future__ import annotations

import sys
from typing import Any

from ansible_collections.plainkube.cluster.plugins.module_utils._extras.ingress_audit import ingresses
from ansible_collections.plainkube.cluster.plugins.module_utils._extras.ingress_audit.routes import IngressNginx
from ansible_collections.plainkube.cluster.plugins.module_utils._extras.ingress_audit.shared_hosts import site_of
from ingress_examples import ANNOTATIONS, NOW, found, looked_at
from ingress_nginx_examples import documented, generated

DOCUMENTED = list(documented())


def test_ingress_nginx_answers_as_its_own_tests_say() -> None:
    given = ingresses.check_context(found(*(thing for thing, _gets in DOCUMENTED)), ANNOTATIONS, NOW)
    model = IngressNginx([site_of(ingress, given) for ingress in given.ingresses if not ingress.is_canary])
    asked = {
        (thing["metadata"]["name"], path): model.answer(thing["spec"]["rules"][0]["host"], path)
        for thing, gets in DOCUMENTED
        for path in gets
    }
    assert len(asked) > 20
    assert [key for key, answer in asked.items() if not answer or answer.owner != ("team", key[0])] == []


def test_documented_ingresses_whose_requests_others_answer() -> None:
    assert len(DOCUMENTED) >= 200
    audit, _rows = looked_at(found(*(thing for thing, _gets in DOCUMENTED)))
    moved = {item.name for item in audit.findings if item.rule == "answered-by-another"}
    with_prefix = {
        thing["metadata"]["name"]
        for thing, _gets in DOCUMENTED
        for path in thing["spec"].get("rules", [{}])[0].get("http", {}).get("paths", [])
        if path["pathType"] == "Exact"
    }
    # Routing only changes for exact paths that lose to prefixes, and between Ingresses that match all hosts.
    everywhere = {
        thing["metadata"]["name"] for thing, _gets in DOCUMENTED if not thing["spec"].get("rules", [{}])[0].get("host")
    }
    assert moved - everywhere <= with_prefix
    assert len(moved) == 5


def calls(count: int) -> int:
    """Return the number of function calls needed to audit this many Ingresses."""
    things, called = found(*generated(count)), 0

    def note(_frame: Any, event: str, _argument: Any) -> None:
        nonlocal called
        called += event in ("call", "c_call")

    before = sys.getprofile()
    sys.setprofile(note)
    try:
        looked_at(things)
    finally:
        sys.setprofile(before)
    return called


def test_twice_as_many_ingresses_take_twice_as_much_work() -> None:
    """Linear scaling means that 5,000 Ingresses take seconds; make bench-ingress-audit measures it."""
    assert calls(200) < 2.2 * calls(100)
