# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Which hosts read an input, according to the components' records and the plays."""

from __future__ import annotations

import functools
import re
from collections.abc import Iterable, Mapping
from typing import Any

from ...module_utils._base.own_yaml import load_yaml
from ...module_utils._components.records import ROLES, role_names
from ...module_utils._contract.contract import HOST_VARIABLES
from ...module_utils._contract.placement import EVERY_HOST, Readers
from .._inputs.answers import role_of
from .._inputs.role_inputs import specification_of
from .._inputs.selection import PLAYBOOKS
from .phases import phases
from .records import of_all_roles

# The keys of a record that one control-plane host applies for the whole cluster.
OF_CLUSTER = ("objects", "rights")
KIND = re.compile(r"_plainkube_(\w+)")
TEMPLATE = re.compile(r"[\w/.@-]+\.j2")


def of(name: str) -> Readers:
    """Return the readers of an input. They must agree, unless a record or a mark gives each its own value."""
    if name in HOST_VARIABLES:
        return Readers(frozenset({HOST_VARIABLES[name]}), agree=False)
    role = role_of(name, role_names()) or ""
    of_cluster, of_hosts = _in_records(role)
    kinds = [kind for kind, words in of_hosts.items() if name in words]
    marks = specification_of(role)[name]["marks"]
    if "per_cluster" in marks:
        agree = True
    elif "per_host" in marks:
        agree = False
    elif name in of_cluster:
        return Readers(frozenset({"control_plane"}), agree=True)
    else:
        agree = not kinds
    # What no record names is read by tasks, on the hosts of the role's first component or else on those of its plays.
    return Readers(frozenset(kinds or list(of_hosts)[:1] or _in_plays().get(role) or [EVERY_HOST]), agree)


@functools.cache
def _in_records(name: str) -> tuple[set[str], dict[str, set[str]]]:
    """Return the words in a role's API objects, and those in what it has on each kind of host."""
    of_cluster: set[str] = set()
    of_hosts: dict[str, set[str]] = {}
    for role in (role for role in of_all_roles() if role.directory.name == name):
        variables = {**role.defaults, **role.derived}
        for record in role.records.values():
            if "files" in record or "units" in record:
                own = [record[key] for key in record if key not in OF_CLUSTER]
                of_hosts.setdefault(record["hosts"], set()).update(_words(name, own, variables))
                of_cluster |= _words(name, [record.get(key) for key in OF_CLUSTER], variables)
            elif "objects" in record:
                of_cluster |= _words(name, record, variables)
    return of_cluster, of_hosts


def _words(role: str, data: object, variables: Mapping[str, Any]) -> set[str]:
    """Return the words in some data, in the templates that it names, and in the values of the variables among them."""
    found: set[str] = set()
    texts = [str(data)]
    while texts:
        text = texts.pop()
        new = {*re.findall(r"\w+", text), *TEMPLATE.findall(text)} - found
        found |= new
        files = [ROLES / role / "templates" / word for word in new if word.endswith(".j2")]
        texts += [path.read_text(encoding="utf-8") for path in files if path.is_file()]
        texts += [str(variables[word]) for word in new if word in variables]
    return found


@functools.cache
def _in_plays() -> dict[str, frozenset[str]]:
    """Return the kinds of hosts on which the phases and playbooks run each role."""
    found: dict[str, frozenset[str]] = {}
    for hook in (hook for phase in phases().values() for hook in phase.hooks if hook.hosts):
        found[hook.role] = found.get(hook.role, frozenset()).union([hook.hosts.removeprefix("first_")])
    for path in PLAYBOOKS.rglob("*.yml"):
        for play in load_yaml(path.read_bytes()):
            for role in re.findall(r"'name': 'plainkube\.cluster\.(\w+)'", str(play.get("tasks"))):
                found[role] = found.get(role, frozenset()).union(_kinds(play["hosts"]))
    return found


def _kinds(pattern: str) -> Iterable[str]:
    """Return the kinds of hosts in the pattern of a play. Any control-plane host can become the first."""
    if "cluster_groups" in pattern:
        return [EVERY_HOST]
    return {kind.removeprefix("first_") for kind in KIND.findall(pattern)} - {"next", "leaving"}
