# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Expressions of rules: mistakes that would hide findings are refused, and any text gives only our own errors."""

from __future__ import annotations

import contextlib

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._extras.audit.audits import evaluate
from ansible_collections.plainkube.cluster.plugins.module_utils._extras.audit.errors import AuditError
from ansible_collections.plainkube.cluster.plugins.module_utils._extras.audit.rules import rules_of
from ansible_collections.plainkube.cluster.plugins.module_utils._extras.audit.subjects import Cluster
from audit_examples import NOW, whole
from hypothesis import example, given
from hypothesis import strategies as st
from jmespath.functions import Functions

RULE = {"id": "own", "title": "t", "why": "w", "fix": "f", "severity": "high", "kinds": ["Workload"]}


def rule(expression):
    return rules_of([], [{**RULE, "expression": expression, "settings": {"most": 2}}])


@pytest.mark.parametrize(
    ("expression", "words"),
    [
        ('containers[?image == "example.org/a:1"].name', "text needs single quotes, so write 'example.org/a:1'"),
        ('"Job" != kind', "write 'Job'"),
        ('containers[?contains(args, "debug")].name', "write 'debug'"),
        ('join(", ", containers[].name)', "write ', '"),
        ("containers[?securityContext.privileged == true].name", "write `true`"),
        ("!containers[?livenessProbe]", "write !(a.b)"),
        ("containers[?startswith(image, 'a')].name", "no function startswith()"),
        ("length(kind, kind)", "length() takes 1 argument, not 2"),
        ("facts.replicas > settings.mots", "uses settings.mots, but the rule has no such setting"),
        ('facts."replcias"', "facts.replcias is unknown"),
        ("facts.ready_endpoints == `0`", "only exists for Service"),
        ("(" * 5000, "nested too deeply"),
    ],
    ids=lambda value: value[:30],
)
def test_an_expression_that_cannot_do_what_it_seems_to_is_refused(expression, words):
    with pytest.raises(AuditError) as caught:
        rule(expression)
    assert words in str(caught.value)


@pytest.mark.parametrize(
    "expression",
    [
        "containers[].resources.limits | [?\"ephemeral-storage\" == '1Gi'] && 'found'",
        'metadata.labels."a/b" == pod.metadata.labels."a/b"',
        'kind == @."a-b"',
        "spec.replicas == null",
        "contains(metadata.name, '!a.b facts.none')",
        "facts.replicas > (settings.least || `1`)",
    ],
)
def test_what_only_looks_like_a_mistake_is_accepted(expression):
    assert rule(expression)["own"].expression == expression


def test_facts_are_found_however_they_are_written():
    assert rule('[facts."ready", facts.[nodes, zones][0], facts | restarts[0].pod]')["own"].facts == {
        "ready",
        "nodes",
        "zones",
        "restarts",
    }


NAMES = ["@", "kind", "containers", "name", "spec", "replicas", "facts", "settings", "most", "metadata", '"a b"']
LITERALS = ["'a'", "''", "`1`", "`0`", "`1e999`", "`null`", "`true`", '`[1, "a"]`', "`[]`", "`{}`", "`[[1], [2]]`"]
OPERATORS = [".", "|", "||", "&&", "==", "!=", "<", ">="]
ENDINGS = ["[]", "[*]", ".*", "[0]", "[-9]", "[::0]", "[1:]"]
SIGNS = [*"()[]{},:&!?*`'\"\\-1 ", "[?"]
GRAMMATICAL = st.recursive(
    st.sampled_from(NAMES + LITERALS),
    lambda inner: st.one_of(
        st.tuples(inner, st.sampled_from(OPERATORS), inner).map(" ".join),
        st.tuples(inner, st.sampled_from(ENDINGS)).map("".join),
        st.builds(str.format, st.sampled_from(["!({})", "&{}", "{}[?{}]", "[{}, {}]", "{{a: {}}}"]), inner, inner),
        st.builds(
            "{}({})".format,
            st.sampled_from(sorted(Functions.FUNCTION_TABLE)),
            st.lists(inner, min_size=1, max_size=2).map(", ".join),
        ),
    ),
    max_leaves=8,
)
JUMBLED = st.lists(st.sampled_from(NAMES + LITERALS + OPERATORS + ENDINGS + SIGNS)).map("".join)


@given(GRAMMATICAL | JUMBLED | st.text())
@example("kind > `1`")
@example("contains(kind, `1`)")
@example("containers[::0]")
@example("ceil(`1e999`)")
@example("merge(@, `1`)")
def test_any_expression_gives_a_result_or_our_own_error(expression):
    cluster = Cluster()
    cluster.add("Deployment", whole({"kind": "Deployment"}, "team"))
    with contextlib.suppress(AuditError):
        assert evaluate(cluster.subjects(), rule(expression), NOW).checked == {"own": 1}
