# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The terms and names of grants."""

from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._access import grants
from ansible_collections.plainkube.cluster.plugins.module_utils._contract.names import DNS_LABEL

TERMS = grants.Terms("alice@example.org", "view", ("search", "shop"), 8)


@pytest.mark.parametrize(
    ("change", "words"),
    [
        ({"person": ""}, "grant_access_person"),
        ({"person": "../alice"}, "grant_access_person"),
        ({"role": ""}, "grant_access_role"),
        ({"role": ".."}, "grant_access_role"),
        ({"namespaces": ()}, "Set either"),
        ({"namespaces": ("",)}, "is not the name of a namespace"),
        ({"namespaces": (grants.NAMESPACE,)}, "accounts of all other grants"),
        ({"hours": 0}, "from 1 to 168"),
        ({"hours": 169}, "from 1 to 168"),
    ],
)
def test_wrong_terms_are_named(change, words):
    [fault] = grants.term_faults(replace(TERMS, **change), False)
    assert words in fault


def test_namespaces_are_not_widened_to_the_whole_cluster():
    assert list(grants.term_faults(TERMS, False)) == []
    assert len(list(grants.term_faults(TERMS, True))) == 1


@pytest.mark.parametrize("person", ["A", "a.-", "a" * 49 + "@example.org", "a" * 128])
def test_every_person_gives_a_valid_name(person):
    assert DNS_LABEL.fullmatch(grants.name_for(person, "0123abcd"))


def test_an_account_describes_its_grant():
    grant = grants.Grant("alice-1", TERMS, "2030-01-01T00:00:00Z")
    assert grants.grant_of(grants.account(grant)) == grant
    assert [grant.is_called(name) for name in ("alice-1", "Alice@example.org", "alice")] == [True, True, False]
