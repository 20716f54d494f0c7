# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Finding the cluster's chains and rules in the output of iptables-save."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass

OUR_CHAIN = re.compile(r"(?:KUBE|CNI)-[A-Z0-9-]+")
# The chains of kube-router's firewall, and the sets that its rules use.
POLICY_CHAIN = re.compile(r"KUBE-(?:ROUTER|POD-FW|NWPLCY)-[A-Z0-9-]+")
POLICY_SET = re.compile(r"(?:inet6:)?(?:KUBE-(?:SRC|DST)-[A-Z0-9]+|kube-router-local-pods)")
# Rules that kube-router adds to the host's own chains if it is the pod network.
KUBE_ROUTER_RULE = re.compile(r' -[io] kube-bridge |--comment "allow outbound node port traffic on node interface ')
# Built-in chains of iptables.
BUILT_IN_CHAINS = {"PREROUTING", "INPUT", "FORWARD", "OUTPUT", "POSTROUTING"}


@dataclass(frozen=True)
class Table:
    """A table of iptables-save.

    chains: with their policies; own: our chains; rules: those in other chains; own_rules: our rules among them.
    """

    name: str
    chains: Mapping[str, str]
    own: Sequence[str]
    rules: Sequence[str]
    own_rules: Sequence[str]

    @property
    def clearing(self) -> list[str]:
        """The input lines for iptables-restore --noflush that remove our chains and rules."""
        if not self.own and not self.own_rules:
            return []
        return [
            f"*{self.name}",
            *(f":{name} - [0:0]" for name in self.own),
            *("-D" + row[2:] for row in self.own_rules),
            *(f"-X {name}" for name in self.own),
            "COMMIT",
        ]


def read_tables(saved: str, ours: re.Pattern[str], our_rule: re.Pattern[str] | None = None) -> list[Table]:
    """Return the tables in the output of iptables-save. The patterns match our chains and our rules in other chains."""
    tables = []
    for name, block in re.findall(r"^\*(\S+)\n(.*?)^COMMIT$", saved, re.MULTILINE | re.DOTALL):
        rows = block.splitlines()
        chains = {row[1:].split()[0]: row.split()[1] for row in rows if row.startswith(":")}
        own = [chain for chain in chains if ours.fullmatch(chain)]
        rules = [row for row in rows if row.startswith("-A ") and row.split()[1] not in own]
        jump = re.compile(rf"-[jg] {ours.pattern}(\s|$)")
        own_rules = [row for row in rules if jump.search(row) or (our_rule and our_rule.search(row))]
        tables.append(Table(name, chains, own, rules, own_rules))
    return tables


def plan_iptables(saved: str) -> tuple[list[str], str]:
    """Return the tables that contain only our rules, and the input for iptables-restore --noflush for the others.

    saved: the output of iptables-save.
    """
    whole, lines = [], []
    for table in read_tables(saved, OUR_CHAIN, KUBE_ROUTER_RULE):
        foreign = [name for name in table.chains if name not in table.own and name not in BUILT_IN_CHAINS]
        if not foreign and table.rules == table.own_rules and set(table.chains.values()) <= {"ACCEPT", "-"}:
            whole.append(table.name)
        else:
            lines += table.clearing
    return whole, "".join(line + "\n" for line in lines)


def policy_chains(saved: str) -> list[str]:
    """Return the chains of kube-router's firewall in the output of iptables-save."""
    return [name for table in read_tables(saved, POLICY_CHAIN) for name in table.own]


def clear_policies(saved: str) -> str:
    """Return the input for iptables-restore --noflush that removes kube-router's firewall."""
    lines = [line for table in read_tables(saved, POLICY_CHAIN) for line in table.clearing]
    return "".join(line + "\n" for line in lines)


def policy_sets(names: Sequence[str]) -> list[str]:
    """Return the IP sets that the rules of kube-router's firewall use."""
    return [name for name in names if POLICY_SET.fullmatch(name)]
