# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What releases have stored in the API is still understood: Helm releases, grants, and the collection's records."""

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._access import grants, grants_io
from ansible_collections.plainkube.cluster.plugins.module_utils._lifecycle import workloads_io
from ansible_collections.plainkube.cluster.plugins.plugin_utils._twin import record
from api_servers import ApiServer
from application_runs import Site
from stored_samples import Samples, having


@pytest.fixture(scope="module", params=having("api-keys.json"))
def samples(request, tmp_path_factory):
    return Samples(request.param, tmp_path_factory.mktemp("samples"))


@pytest.fixture(scope="module")
def server(samples, tmp_path_factory, with_helm):
    started = ApiServer(tmp_path_factory.mktemp("api"))
    try:
        started.store(samples.json("api-keys.json"))
        yield started
    finally:
        started.stop()


def test_a_grant_keeps_its_terms_and_its_binding(server):
    found = grants_io.read(server.api())
    [grant], [binding] = found.grants.values(), found.bindings
    assert grant.terms == grants.Terms("alice@example.org", "view", ("shop",), 8)
    assert (grant.expires[:2], binding["metadata"]["namespace"], found.bindings_without(found.grants)) == (
        "20",
        "shop",
        [],
    )


def test_a_twin_is_still_held(server):
    expected = record.Record("held", "production", "uid-of-production", "0a1b2c3d", "2027-01-01T00:00:00Z")
    assert record.read(server.api()) == expected


def test_an_interruption_is_still_awaited(server):
    hosts, workloads = workloads_io.noted(server.api())
    assert (hosts, [(one.title, one.ready) for one in workloads]) == (["node1"], [("ReplicaSet shop/web", 1)])


def test_applications_stay_as_they_are_and_can_be_removed(server, samples):
    site, applications = (
        Site(server, samples.path / "applications", "shop"),
        samples.json("applications/applications.json"),
    )
    before = site.get("configmaps,secrets")
    assert not site.run(*applications).changed
    assert site.get("configmaps,secrets") == before
    assert site.run().changed
    assert site.names("configmaps") == []
