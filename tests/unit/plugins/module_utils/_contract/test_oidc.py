# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""OpenID providers: what the inventory must not contain."""

from __future__ import annotations

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._contract.oidc import (
    authenticators,
    provider_faults,
    subjects_by_role,
)

GOOD = {"issuer_url": "https://login.example.org/realms/staff", "audiences": ["kubernetes"]}
OTHER = {
    "issuer_url": "https://[2001:db8::1]:8443/",
    "audiences": [1],
    "username_prefix": "ci:",
    "groups_prefix": "ci:",
}


def block(label):
    return f"-----BEGIN {label}-----\nAAAA\n-----END {label}-----\n"


def faults(*providers):
    return [str(fault) for fault in provider_faults(providers, "cluster.local")]


@pytest.mark.parametrize(
    ("key", "value", "words"),
    [
        ("issuer_url", "http://login.example.org", "is not a URL with https://"),
        ("issuer_url", "https://login.example.org?realm=a", "is not a URL"),
        ("issuer_url", "https://login.example.org/#a", "is not a URL"),
        ("issuer_url", "https://login.example.org/%zz", "is not a URL"),
        ("issuer_url", "https://login.example.org:99999", "is not a URL"),
        ("issuer_url", "https://me:secret@login.example.org", "the value is not a URL"),
        ("issuer_url", "https://login.example.org/.well-known/openid-configuration", "is the discovery document"),
        ("issuer_url", "https://kubernetes.default.svc.cluster.local", "own service accounts"),
        ("audiences", [], "is empty"),
        ("audiences", ["a", ""], "no client ID"),
        ("ca", "files/ca.crt", "is not PEM text"),
        ("ca", block("CERTIFICATE"), "damaged"),
        ("ca", block("CERTIFICATE")[:35], "cut off"),
        ("ca", block("PRIVATE KEY"), "has no certificate"),
        ("username_claim", "", "is not the name of a claim"),
        ("username_prefix", "system:", "is reserved"),
        ("groups_prefix", "plainkube:oidc:", "is reserved"),
        ("required_claims", {"email_verified": True}, "whose value is text"),
        ("required_claims", {"": "a"}, "is not a name"),
        ("cluster_roles", {"a/b": ["a"]}, "is not the name of a ClusterRole"),
        ("cluster_roles", {"view": "developers"}, "is not a list of groups"),
    ],
)
def test_a_wrong_value_is_named(key, value, words):
    [fault] = faults({**GOOD, key: value})
    assert f"plainkube_oidc_providers[0].{key}" in fault
    assert words in fault


def test_roles_need_groups_that_a_token_can_have():
    assert "reserved" in faults({**GOOD, "groups_prefix": "", "cluster_roles": {"view": ["system:authenticated"]}})[0]
    assert "needs groups" in faults({**GOOD, "groups_claim": "", "cluster_roles": {"view": ["a"]}})[0]


def test_one_provider_cannot_pass_for_another():
    assert faults(GOOD, OTHER) == []
    assert "[1].issuer_url: is also that of" in faults(GOOD, GOOD)[0]
    for prefix in ("", "oidc:", "oidc:ci:"):
        [fault] = faults(GOOD, {**OTHER, "groups_prefix": prefix})
        assert "[1].groups_prefix" in fault
        assert faults(GOOD, {**OTHER, "groups_prefix": prefix, "groups_claim": ""}) == []


def test_a_role_has_the_groups_of_all_providers():
    providers = [{**GOOD, "cluster_roles": {"view": ["a"], "edit": []}}, {**OTHER, "cluster_roles": {"view": ["a"]}}]
    assert subjects_by_role(providers) == {"view": [["Group", "ci:a"], ["Group", "oidc:a"]]}


@pytest.mark.parametrize("key", ["cluster_roles", "user_cluster_roles"])
def test_a_doubled_prefix_is_refused(key):
    [fault] = faults({**GOOD, key: {"view": ["oidc:dev"]}})
    assert "would become oidc:oidc:dev. Leave out the prefix" in fault


def test_the_api_server_gets_text_and_no_empty_claim():
    [made] = authenticators([{**OTHER, "groups_claim": ""}])
    assert made["issuer"]["audiences"] == ["1"]
    assert made["claimMappings"] == {"username": {"claim": "sub", "prefix": "ci:"}}
