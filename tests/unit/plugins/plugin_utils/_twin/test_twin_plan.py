# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Refusals of a twin that real servers cannot show in CI, and the words of a comparison."""

from __future__ import annotations

import pytest
from ansible_collections.plainkube.cluster.plugins.plugin_utils._api.objects import key
from ansible_collections.plainkube.cluster.plugins.plugin_utils._twin import plan, portable, record
from ansible_collections.plainkube.cluster.plugins.plugin_utils._twin.comparison import Description, differences
from ansible_collections.plainkube.cluster.plugins.plugin_utils._twin.record import Record


def cluster(name, *things, unreadable=(), **values):
    return Description(name, values, {key(thing): thing for thing in things}, {*unreadable}, [])


def thing(kind, **fields):
    return {"apiVersion": "v1", "kind": kind, "metadata": {"namespace": "shop", "name": "one"}, **fields}


def copied(thing):
    thing["metadata"] |= {"uid": "1", "labels": {portable.COPY: portable.digest(thing)}}
    return thing


@pytest.mark.parametrize(
    ("kubelets", "refused"), [([], False), (["v1.36.9", "v1.9.0"], False), (["v1.36.4", "v1.37.0"], True)]
)
def test_a_twin_is_not_older_than_its_backup(kubelets, refused):
    assert bool(list(plan.version_refusals(kubelets, "v1.36.4"))) == refused


def test_another_cluster_with_the_name_must_be_chosen():
    new, known = Record(record.HELD, "production", "new", "3f1e4578"), Record(record.HELD, "production", "old")
    [refusal] = plan.backup_refusals({"things": []}, new, known, "own", is_chosen=False)
    assert "twin_snapshot=3f1e4578" in refusal
    assert not list(plan.backup_refusals({"things": []}, new, known, "own", is_chosen=True))
    assert "of this very cluster" in next(plan.backup_refusals({"things": []}, new, known, "new", is_chosen=True))


def test_a_kind_that_cannot_be_read_is_neither_pruned_nor_a_difference():
    copy = copied(thing("Shade"))
    assert plan.plan({}, [copy]).unwanted == [copy]
    assert plan.plan({}, [copy], unknown=["Shade"]).unwanted == []
    assert differences(cluster("a", copy), cluster("b", unreadable=["Shade"])) == []


def test_excluding_a_namespace_of_the_cluster_does_not_delete_it():
    copies = [copied(thing("Namespace", metadata={"name": name})) for name in ("kube-system", "shop")]
    assert plan.plan({}, copies).unwanted == copies[1:]


def test_an_object_that_has_inherited_the_label_is_no_copy():
    service = copied(thing("Service", spec={}))
    assert plan.plan({}, [service, {**service, "kind": "Endpoints"}]).unwanted == [service]


def test_versions_and_settings_are_only_compared_where_both_are_known():
    one = cluster("a", nodes={"Version kernel": "6.1"}, all={"Version etcd": "3.6.5", "Setting plainkube_x": "1"})
    other = cluster("b", nodes={}, all={"Version etcd": "3.7.3", "Setting plainkube_y": "2"})
    assert differences(one, other, ["Setting *_y"]) == [
        "Setting plainkube_x: 1 in a, not set in b",
        "Version etcd: 3.6.5 in a, 3.7.3 in b",
    ]


def test_a_difference_shows_numbers_and_images_but_no_other_text():
    def pod(number):
        return thing("Template", replicas=number, containers=[{"image": f"web:{number}", "password": f"hush{number}"}])

    assert differences(cluster("a", pod(1)), cluster("b", pod(2))) == [
        'Template shop/one: containers[0].image is "web:1" in a, "web:2" in b; containers[0].password differs; '
        "replicas is 1 in a, 2 in b"
    ]
