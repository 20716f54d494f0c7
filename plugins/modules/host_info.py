#!/usr/bin/python
# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: host_info
short_description: List what runs on a host of the cluster, and what it is for
description:
  - Reads units, listening ports, interfaces, routes, packet filter rules, mounts and the expiry dates of certificates,
    and returns the purpose of each. Lists what is unknown separately.
  - Compares the listening ports with those that the host should have, and returns which hosts must be able to reach
    them. Firewalls must accept these.
  - Lists what could not be read in RV(unreadable), and does not fail because of it.
version_added: 0.3.0
author: Plainkube contributors (@plainkube)
attributes:
  check_mode:
    support: full
    description: Does the same.
  diff_mode:
    support: none
    description: Nothing changes.
options:
  name:
    description: The host's name in the inventory.
    type: str
    required: true
  address:
    description: The host's address in the cluster.
    type: str
    required: true
  cluster:
    description:
      - The variable C(cluster_traffic) of the role C(cluster). Without it, everything of the cluster is unknown.
    type: dict
    default: {}
  expected:
    description:
      - What the host should have. Leave it out, because it follows from O(cluster).
    type: dict
    default: {}
    version_added: 1.0.0
"""

EXAMPLES = r"""
- name: Load the cluster's variables
  ansible.builtin.import_role: {name: plainkube.cluster.cluster, public: true}

- name: Describe the host
  plainkube.cluster.host_info:
    name: "{{ inventory_hostname }}"
    address: "{{ plainkube_address }}"
    cluster: "{{ cluster_traffic }}"
  register: host
"""

RETURN = r"""
host:
  description: Everything that was found, each with C(what_for).
  returned: always
  type: dict
  contains:
    units: {description: The cluster's units., type: list}
    ports: {description: "What listens on the host, and for whom, and what should listen but does not.", type: list}
    interfaces: {description: Interfaces., type: list}
    routes: {description: Routes., type: list}
    routing_rules: {description: Rules that select a routing table., type: list}
    tables: {description: Tables of the packet filter with the reasons for their number of rules., type: list}
    firewall:
      description:
        - What the host firewall has C(allowed), who was C(dropped) at which port during the last day, and the number
          of C(dropped_packets) since it was loaded. Empty without the firewall.
      type: dict
      version_added: 1.0.0
    mounts: {description: Mounts by purpose., type: list}
    certificates: {description: Certificates with the days until they expire and C(not_valid_yet)., type: list}
wrong:
  description: Problems.
  returned: always
  type: list
  elements: str
unknown:
  description: Things on the host that the collection does not know.
  returned: always
  type: list
  elements: str
unreadable:
  description: What could not be read, and why.
  returned: always
  type: list
  elements: str
text:
  description: The description as text, which the controller writes.
  returned: always
  type: str
"""

import glob
import time
from collections.abc import Iterable, Mapping, Sequence
from functools import partial
from pathlib import Path
from typing import Any, Callable

from ansible.module_utils.basic import AnsibleModule

from ..module_utils._base.errors import PlainkubeError
from ..module_utils._base.reading import ReadError, run, run_json
from ..module_utils._explain import firewall_view, host_views, proxy_rules
from ..module_utils._host import units_io
from ..module_utils._host.lifetimes import lifetime
from ..module_utils._host.listening import listeners
from ..module_utils._reset import reset

OLD_TABLES = "/proc/net/ip_tables_names"


def units(known: Mapping[str, str], idle: Sequence[str]) -> dict[str, dict[str, Any]]:
    """Return the cluster's units on this host. known: units and their purposes. idle: those that need not run."""
    return {
        name: {
            "state": unit.active if unit.active == unit.sub or unit.running else f"{unit.active} ({unit.sub})",
            "what_for": known[name],
            "well": unit.running or (name in idle and unit.active != "failed"),
            "since": unit.started.realtime / 1e6 if unit.running and unit.started else 0.0,
        }
        for name, unit in units_io.show([*known]).items()
        if unit.load == "loaded" and (unit.running or unit.unit_file.startswith("enabled"))
    }


def other_services(known: Mapping[str, str]) -> list[str]:
    """Return the running services that are not the cluster's."""
    listed = run(["systemctl", "list-units", "--type=service", "--state=running", "--plain", "--no-legend"])
    names = [line.split()[0] for line in listed.splitlines() if line.strip()]
    return [name for name in names if name not in known]


def filter_tables() -> list[host_views.FilterTable]:
    """Return the nftables tables, including those of iptables, without the contents of sets."""
    parts: dict[tuple[str, str], list[dict[str, Any]]] = {}
    for entry in (run_json(["nft", "-j", "-t", "list", "ruleset"]) or {}).get("nftables", ()):
        (kind, value), *_others = entry.items()
        if kind == "table":
            parts.setdefault((value["family"], value["name"]), [])
        elif "table" in value:
            parts.setdefault((value["family"], value["table"]), []).append(entry)
    found = []
    for (family, name), entries in parts.items():
        table = proxy_rules.Table({"nftables": entries})
        chains = [host_views.Chain(chain, [target_of(rule) for rule in rules]) for chain, rules in table.chains.items()]
        counts = proxy_rules.count(table) if name == "kube-proxy" else None
        found.append(host_views.FilterTable(family, name, chains, counts))
    return found


def firewall(tables: Iterable[host_views.FilterTable]) -> dict[str, Any]:
    """Return what the host firewall allows and has dropped, or nothing if it is not among the tables."""
    if firewall_view.TABLE not in {(table.family, table.name) for table in tables}:
        return {}
    entries = run_json(["nft", "-j", "list", "table", *firewall_view.TABLE])["nftables"]
    return firewall_view.view(entries, run(["nft", "list", "chain", *firewall_view.TABLE, "allowed"]))


def target_of(rule: dict[str, Any]) -> str:
    """Return the chain that a rule jumps to, or else @ and the interface that it matches, or else nothing."""
    targets = (
        value for statement in rule.get("expr", ()) for kind, value in statement.items() if kind in ("jump", "goto")
    )
    matches = (statement["match"] for statement in rule.get("expr", ()) if "match" in statement)
    interfaces = (
        f"@{match['right']}"
        for match in matches
        if isinstance(match["left"], dict) and match["left"].get("meta", {}).get("key") in ("iifname", "oifname")
    )
    return next((str(value["target"]) for value in targets), next(interfaces, ""))


def certificates(patterns: Iterable[str]) -> dict[str, dict[str, int]]:
    """Return both ends of the validity of each certificate on this host. Raises ReadError."""
    paths = sorted({path for pattern in patterns for path in glob.glob(pattern)})  # noqa: PTH207
    try:
        return {path: lifetime(path) for path in paths}
    except ValueError as error:
        raise ReadError(str(error)) from None


def mounts() -> list[str]:
    return reset.mount_points(Path("/proc/self/mountinfo").read_text(encoding="utf-8", errors="replace"))


def old_tables() -> list[str]:
    """Return the tables of legacy iptables that are in use, which nft does not show."""
    try:
        return Path(OLD_TABLES).read_text(encoding="ascii").split()
    except OSError:
        return []


def routes_of(family: str) -> list[dict[str, Any]]:
    return run_json(["ip", family, "-j", "route", "show", "table", "all"]) or []


def gather(families: Sequence[str], expected: Mapping[str, Any]) -> host_views.Facts:
    """Read everything from the host. What is unreadable is left out and reported.

    families: options of ip(8) for routes. expected: the result of host_ports.expected_on.
    """
    unreadable: list[str] = []

    def tried(what: str, read: Callable[[], Any], otherwise: Any) -> Any:
        try:
            return read()
        except (PlainkubeError, OSError) as error:
            unreadable.append(f"{what}: {error}")
            return otherwise

    tables = tried("packet filter", filter_tables, [])
    return host_views.Facts(
        now=time.time(),
        units=tried("units", partial(units, expected.get("units", {}), expected.get("idle", [])), {}),
        other_services=tried("services", partial(other_services, expected.get("units", {})), []),
        listeners=[
            {"protocol": protocol, **listener} for protocol in ("tcp", "udp") for listener in listeners(None, protocol)
        ],
        links=tried("interfaces", lambda: run_json(["ip", "-j", "-d", "address", "show"]) or [], []),
        routes=[route for family in families for route in tried("routes", partial(routes_of, family), [])],
        rules=tried("routing rules", lambda: run_json(["ip", "-j", "rule", "show"]) or [], []),
        tables=tables,
        firewall=tried("firewall", partial(firewall, tables), {}),
        mounts=tried("mounts", mounts, []),
        certificates=tried("certificates", partial(certificates, expected.get("certificates", {})), {}),
        old_tables=old_tables(),
        unreadable=unreadable,
    )


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "name": {"type": "str", "required": True},
            "address": {"type": "str", "required": True},
            "cluster": {"type": "dict", "default": {}},
            "expected": {"type": "dict", "default": {}},
        },
        supports_check_mode=True,
    )
    options = module.params
    dual_stack = any(":" in network for network in options["cluster"].get("pod_cidrs", ()))
    facts = gather(("-4", "-6") if dual_stack else ("-4",), options["expected"])
    answer = host_views.explain(facts, options["expected"], options["cluster"], options["name"], options["address"])
    lists = {key: answer.pop(key) for key in ("wrong", "unknown", "unreadable")}
    module.exit_json(changed=False, host=answer, **lists)


if __name__ == "__main__":
    main()
