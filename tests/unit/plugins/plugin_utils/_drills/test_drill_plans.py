# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Experiments, what a drill refuses, and which faults and probes it plans."""

from __future__ import annotations

import json
import subprocess
from string import Template

import pytest
import yaml
from ansible_collections.plainkube.cluster.plugins.module_utils._base.errors import PlainkubeError
from ansible_collections.plainkube.cluster.plugins.module_utils._components.records import cleanups, records
from ansible_collections.plainkube.cluster.plugins.module_utils._drills import injection, packets
from ansible_collections.plainkube.cluster.plugins.plugin_utils._drills import chaos_toolkit, plan
from ansible_collections.plainkube.cluster.plugins.plugin_utils._drills.experiments import load, shipped
from ansible_collections.plainkube.cluster.plugins.plugin_utils._run.data_files import document

READY = {"conditions": [{"type": "Ready", "status": "True"}]}


def cluster(zones="abc", etcd=(0, 1, 2), control_plane=(0, 1, 2), **more):
    """Return a cluster with one host for each letter of zones: h0, h1 and so on."""
    hosts = [
        {"name": f"h{n}", "address": f"192.0.2.{n + 1}", "address_ipv6": "", "zone": zone.strip()}
        for n, zone in enumerate(zones)
    ]
    groups = {"etcd": [hosts[n] for n in etcd], "control_plane": [hosts[n] for n in control_plane]}
    facts = {
        "topology": {"all": hosts, "nodes": hosts, "edge": [], **groups},
        "etcd_endpoints": [f"https://{host['address']}:2379" for host in groups["etcd"]],
        "api_readiness_urls": [f"https://{host['address']}:6443/readyz" for host in groups["control_plane"]],
        "api_endpoint": "https://127.0.0.1:6443",
        "api_service_ip": "10.96.0.1",
        "dns_service_ip": "10.96.0.10",
        "dns_addresses": ["169.254.20.10"],
    }
    nodes = {f"h{n}": {"spec": {"podCIDRs": [f"10.244.{n}.0/24"]}, "status": READY} for n in range(len(zones))}
    ports = {"api": 6443, "client": 2379, "peer": 2380}
    return plan.Cluster(facts, "cluster.local", ports, [22], f"h{etcd[0]}", nodes, **more)


def refused(name, where, chosen=""):
    experiment = load(name)
    hit = plan.targets(experiment, where, chosen)
    return " ".join(plan.refusals(experiment, where, hit) + plan.input_refusals(experiment, where, 60))


def planned(name, where):
    experiment = load(name)
    return plan.make(experiment, where, plan.targets(experiment, where, ""), 60)


@pytest.mark.parametrize("name", shipped())
def test_three_hosts_take_every_drill_and_its_fault_shows_in_a_probe(name):
    where = cluster(registries=["registry.example.org"])
    assert refused(name, where) == ""
    made = planned(name, where)
    assert made["observer"] not in made["faults"] or len(made["faults"]) == 3
    assert set(made["experiment"]["hypothesis"]["fails"]) <= {probe["kind"] for probe in made["probes"]}


@pytest.mark.parametrize(
    ("name", "where", "chosen", "words"),
    [
        ("etcd-leader-killed", cluster("a", (0,), (0,)), "", "0 of 1 members"),
        ("etcd-member-cut-off", cluster("ab", (0, 1), (0, 1)), "", "1 of 2 members"),
        ("control-plane-host-stopped", cluster("abcd", (1, 2, 3), (0,)), "", "no API server is left"),
        ("zone-lost", cluster("aab"), "a", "Without h0, h1, etcd has 1 of 3 members"),
        ("zone-lost", cluster("aabc", (0, 2, 3), (0, 1)), "a", "no API server is left"),
        ("node-drained", cluster("a", (0,), (0,)), "", "No other node takes the pods"),
        ("registry-unreachable", cluster(), "", "Set drill_registries"),
        ("registry-unreachable", cluster(registries=["192.0.2.1:2380"]), "", "a port of the API, etcd or SSH"),
        ("registry-unreachable", cluster(registries=["a:b"]), "", "Registry 1 is not"),
        ("dns-down", cluster(urls=["https://me:secret@example.org"]), "", "Entry 1 of drill_urls"),
        ("dns-down", cluster(urls=["example.org"]), "", "Entry 1 of drill_urls"),
    ],
)
def test_refusals(name, where, chosen, words):
    assert words in refused(name, where, chosen)


def test_the_default_target_is_one_that_the_cluster_can_spare():
    assert list(planned("zone-lost", cluster("aab"))["faults"]) == ["h2"]
    where = cluster(load={"h1": 9, "h2": 5})
    where.nodes["h1"]["spec"]["unschedulable"] = True
    assert list(planned("node-drained", where)["faults"]) == ["h2"]
    assert "cordoned already" in refused("node-drained", where, "h1")


def test_a_wrong_target_and_a_cluster_without_zones_get_advice():
    with pytest.raises(PlainkubeError, match="set it to h1 or h2"):
        refused("etcd-member-cut-off", cluster(), "h0")
    with pytest.raises(PlainkubeError, match="Set plainkube_zone"):
        refused("zone-lost", cluster("   "))


def test_a_lost_zone_keeps_its_own_traffic_and_ssh():
    fault = planned("zone-lost", cluster("abca"))["faults"]["h3"]
    rules = [line.strip() for line in packets.table(fault["drop"], fault["ssh_ports"]).splitlines()]
    drop = rules.index("ip saddr { 10.244.1.0/24, 10.244.2.0/24, 192.0.2.2/32, 192.0.2.3/32 } drop")
    assert rules.index("tcp dport { 22 } accept") < rules.index("tcp sport { 22 } accept") < drop
    own = "10.244.0.0/24, 10.244.3.0/24"
    assert rules.count(f"ip daddr {{ {own} }} ip saddr != {{ {own}, 192.0.2.1/32, 192.0.2.4/32 }} drop") == 1


def test_an_empty_list_of_addresses_drops_nothing():
    assert "drop\n" not in packets.table([{"addresses": [], "port": 443}], [22])


def test_registries_come_from_mirrors_and_accounts():
    variables = {
        "container_runtime_registry_mirrors": {"quay.io": ["http://mirror.example.org/v2/quay"]},
        "container_runtime_registries": [{"name": "docker.io"}, {"name": "[2001:db8::1]:5000"}],
    }
    found = [plan.endpoint(name) for name in plan.registries_of(variables)]
    assert found == [("mirror.example.org", 80), ("registry-1.docker.io", 443), ("2001:db8::1", 5000)]


@pytest.mark.parametrize(
    ("change", "words"),
    [
        ({"titel": "a"}, r"line \d+: titel: unknown key. The known keys are title"),
        ({"action": {"hosts": "node", "seconds": 60, "stop": ["sshd"]}}, r"action.stop\[0\]: must be one of"),
        ({"action": {"hosts": "node", "seconds": 60}}, "action: must have exactly one of"),
        ({"action": {"hosts": "node", "seconds": "1m", "drain": True}}, "whole number of seconds from 10 to 900"),
        ({"abort": {"outage": {"nodes": 5}}}, "the probe nodes does not run"),
        ({"abort": {"outage": {"api": 5}}}, "must be one of urls"),
        ({"rollback": {}}, "rollback.recovery_seconds: missing"),
    ],
)
def test_a_users_file_gets_clear_errors(tmp_path, change, words):
    (tmp_path / "own.yml").write_text(yaml.safe_dump({**document("drills/dns-down.yml"), **change}))
    with pytest.raises(PlainkubeError, match=words):
        load(str(tmp_path / "own.yml"))


@pytest.mark.parametrize(
    ("name", "words"), [("", "No drill is named"), ("dns", "one of .*dns-down"), ("no.yml", "no.yml")]
)
def test_an_unknown_experiment(name, words):
    with pytest.raises(PlainkubeError, match=words):
        load(name)


def test_the_records_know_what_a_drill_stops_and_leaves():
    units = {unit["name"] for record in records().values() for unit in record.get("units", ())}
    stoppable = document("drills.schema.json")["$defs"]["units"]["items"]["enum"]
    assert {injection.UNIT, *(f"{name}.service" for name in stoppable)} <= units
    assert cleanups()["plainkube-drill"] == {"folders": [str(injection.DIRECTORY)], "tables": [packets.TABLE]}


@pytest.mark.parametrize("code", [0, 2])
def test_a_failed_drill_breaks_the_steady_state_of_chaos_toolkit(tmp_path, code):
    (tmp_path / "ansible-playbook").write_text(f'#!/bin/sh\nprintf "%s\\n" "$@"\nexit {code}\n')
    (tmp_path / "ansible-playbook").chmod(0o755)
    made = chaos_toolkit.exported(load("dns-down"), "dns-down", ["my $confirm"], str(tmp_path / "a b.failed"))

    def run(activity):
        words = [Template(word).safe_substitute(confirm="prod") for word in activity["provider"]["arguments"]]
        path = {"PATH": f"{tmp_path}:/usr/bin:/bin"}
        return subprocess.run(
            [activity["provider"]["path"], *words], env=path, capture_output=True, text=True, check=False
        )

    given = run(made["method"][0]).stdout.splitlines()
    assert (given[1], json.loads(given[3]), given[5]) == ("my $confirm", {"drill_name": "dns-down"}, "confirm=prod")
    probe = made["steady-state-hypothesis"]["probes"][0]
    assert run(probe).returncode == bool(code)
    run(made["rollbacks"][0])
    assert run(probe).returncode == 0
