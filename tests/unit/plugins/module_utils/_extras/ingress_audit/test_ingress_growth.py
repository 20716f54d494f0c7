# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The work of the audit grows about linearly with each list: of Ingresses, hosts, paths and addresses."""

from __future__ import annotations

import cProfile
from ipaddress import ip_address

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._extras.ingress_audit.objects import Certificate
from ingress_examples import found, ingress, looked_at
from traefik_objects import rendered

# What a prefix gets as its neighbour, so that Traefik would answer differently.
NEIGHBOURS = {"an Exact path loses": {"path_type": "Exact"}, "a wildcard wins": {"host": "*.example.org"}}
TLS = [{"hosts": ["shop.example.org"], "secretName": "tls"}]


def audited(cluster, **options):
    """Return how many functions the audit calls, and its rows. Unlike its time, that is the same on a busy machine."""
    with cProfile.Profile() as profile:
        _audit, rows = looked_at(cluster, **options)
    return sum(entry.callcount for entry in profile.getstats()), rows


def calls_for(pairs, neighbour):
    things = [ingress(f"a{number}", path=f"/app-{number}", service="a") for number in range(pairs)]
    things += [ingress(f"b{number}", path=f"/app-{number}/login", service="b", **neighbour) for number in range(pairs)]
    calls, rows = audited(found(*things))
    assert sum("-first-1" in row["diff"] for row in rows) == pairs
    return calls


@pytest.mark.parametrize("case", NEIGHBOURS)
def test_ten_times_the_size_is_at_most_fifteen_times_the_work(case):
    assert calls_for(100, NEIGHBOURS[case]) <= 15 * calls_for(10, NEIGHBOURS[case])


def addresses(count, first="198.18.0.0"):
    return ",".join(str(ip_address(first) + 4099 * number) for number in range(count))


def joined(things):
    """Return one Ingress with the rules of all."""
    things[0]["spec"]["rules"] = [rule for thing in things for rule in thing["spec"]["rules"]]
    return things[0]


def paths(count, **options):
    pairs = [(f"/app-{number}", "Prefix", "a") for number in range(count)]
    pairs += [(f"/app-{number}/login", "Exact", "b") for number in range(count)]
    return joined([ingress(path=path, path_type=kind, service=service, **options) for path, kind, service in pairs])


def hosts(count, **options):
    names = [f"h{number}.example.org" for number in range(count)]
    things = [ingress(host=name, path="/a/", tls=[{"hosts": names, "secretName": "tls"}], **options) for name in names]
    things += [ingress(host=name, path="/a/b", path_type="Exact", service="b") for name in names]
    return found(joined(things), certificates={("team", "tls"): Certificate(tuple(f"x{name}" for name in names))})


def neighbours(count, **options):
    return [ingress(f"a{number}", path=f"/app-{number}", **options) for number in range(count)]


LISTS = {
    "denied and allowed addresses": lambda count: found(
        ingress(
            nginx={"denylist-source-range": addresses(count), "allowlist-source-range": addresses(count, "10.0.0.0")}
        )
    ),
    "paths": lambda count: found(paths(count)),
    "paths of our class": lambda count: found(
        paths(count, ingress_class="traefik"), classes={"traefik": rendered()["IngressClass traefik"]}
    ),
    "hosts": hosts,
    "hosts with a redirect": lambda count: hosts(count, nginx={"app-root": "/a"}),
    "one path": lambda count: found(*(ingress(f"a{number}", service=f"s{number}") for number in range(count))),
    "copies": lambda count: found(*(ingress(f"a{number}") for number in range(count))),
    "client certificates": lambda count: found(*neighbours(count, nginx={"auth-tls-secret": "team/ca"})),
    "cookies": lambda count: found(*neighbours(count, nginx={"affinity": "cookie"})),
    "redirects": lambda count: found(*neighbours(count, nginx={"app-root": "/a"})),
    "certificates": lambda count: found(*neighbours(count, tls=TLS), *neighbours(count, namespace="other")),
}


@pytest.mark.parametrize("destination", ["traefik", "nginx"])
@pytest.mark.parametrize("case", LISTS)
def test_each_list_costs_no_more_than_its_length(case, destination):
    few, many = (audited(LISTS[case](count), destination=destination)[0] for count in (15, 150))
    assert many <= 12 * few


def test_a_denylist_of_3000_costs_at_most_three_times_one_of_300():
    (few, [short]), (many, [long]) = (
        audited(found(ingress(nginx={"denylist-source-range": addresses(count), "enable-cors": "true"})))
        for count in (300, 3000)
    )
    assert many <= 3 * few
    # The list of all other addresses fits neither into an argument nor into an annotation.
    assert ["allowlist-source-range" in row["corrections"][0] for row in (short, long)] == [True, False]
    assert "protection-lost" in long["findings"]
