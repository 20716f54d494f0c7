# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Gets a lab's packets through a firewall that drops forwarded packets by default, as Docker and ufw set it up.

netavark's own rules are not enough. They cover the addresses of nodes but not those of pods, and with nftables they are
in a table of their own, which cannot overrule another.
"""

from __future__ import annotations

import json
import shlex
from collections.abc import Iterator

from . import podman
from .model import LABEL, Lab
from .system import find_program, run, say

PROGRAMS = ("iptables", "ip6tables")


def notes(lab: Lab) -> Iterator[str]:
    """Yield what the lab will change in the firewall, and what the user may have to."""
    for program in _dropping(lab):
        yield f"the FORWARD policy of {program} is DROP: will accept the lab's packets until the lab is destroyed"
    for entry in json.loads(_output("nft", "--json", "list", "chains") or "{}").get("nftables", []):
        chain = entry.get("chain", {})
        name = " ".join(chain.get(key, "") for key in ("family", "table", "name"))
        of_iptables = name in ("ip filter FORWARD", "ip6 filter FORWARD")
        if (chain.get("hook"), chain.get("policy")) == ("forward", "drop") and not of_iptables:
            yield (
                f"the nftables chain {name} drops forwarded packets by default. The lab only works if it accepts "
                'those from the interfaces "podman*", and their replies'
            )


def allow(lab: Lab) -> None:
    """Accept packets from the lab's bridge, and their replies. The rules come last, so the user's own still apply."""
    for program in _dropping(lab):
        bridge = podman.bridge(lab)
        for match in (["-i", bridge], ["-o", bridge, "-m", "conntrack", "--ctstate", "RELATED,ESTABLISHED"]):
            rule = ["-A", "FORWARD", *match, "-m", "comment", "--comment", _comment(lab), "-j", "ACCEPT"]
            if rule not in _rules(program):
                say(f"{program} {shlex.join(rule)}")
                run([find_program(program) or program, "--wait", *rule])


def remove(lab: Lab) -> None:
    """Remove the lab's rules, whatever the policy is by now."""
    for program in PROGRAMS:
        for rule in _rules(program):
            if _comment(lab) in rule:
                run([find_program(program) or program, "--wait", "-D", *rule[1:]])


def _comment(lab: Lab) -> str:
    return f"{LABEL}={lab.name}"


def _dropping(lab: Lab) -> list[str]:
    programs = PROGRAMS if lab.subnet_ipv6 else PROGRAMS[:1]
    return [program for program in programs if ["-P", "FORWARD", "DROP"] in _rules(program)]


def _rules(program: str) -> list[list[str]]:
    return [line.replace('"', "").split() for line in _output(program, "--wait", "-S", "FORWARD").splitlines()]


def _output(program: str, *arguments: str) -> str:
    """Return what a program prints, or nothing on a machine without it or without its kind of firewall."""
    path = find_program(program)
    return run([path, *arguments], check=False).stdout if path else ""
