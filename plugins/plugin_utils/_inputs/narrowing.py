# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Which variables each playbook reads, and what to write in place of one that it does not read."""

from __future__ import annotations

import functools
import re
from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from difflib import get_close_matches
from fnmatch import fnmatchcase
from typing import Any

from ...module_utils._components.records import ROLES, role_names
from ...module_utils._contract.faults import PREFIX
from .._run.data_files import document

LIMIT = "--limit"
# The playbooks that have inputs but no role, by the prefix of these inputs.
WITHOUT_ROLE = frozendict(etcd_migrate_="migrate_etcd", defragment_="defragment_etcd", mirror_="fill_mirror")
SIMILARITY = 0.8


@dataclass(frozen=True)
class Playbook:
    """An entry of plugins/data/narrowing.yml, which explains the fields."""

    name: str
    harmful: bool
    reads: Sequence[str] = ()
    hosts: Sequence[str] | None = None
    instead: str = ""

    @property
    def text(self) -> str:
        """The content of its file."""
        return (ROLES.with_name("playbooks") / f"{self.name}.yml").read_text(encoding="utf-8")

    @property
    def advice(self) -> str:
        """How to make it work on fewer hosts."""
        if self.hosts is None:
            return ""
        if not self.hosts:
            return f"It works on the whole cluster: no variable and no {LIMIT} chooses its hosts. {self.instead}"
        return f"To choose hosts, use {LIMIT if self.hosts[0] == LIMIT else f'-e {self.hosts[0]}=NAME'}."


@functools.cache
def _declared() -> dict[str, Any]:
    return document("narrowing.yml")


@functools.cache
def playbooks() -> dict[str, Playbook]:
    """Return the declarations of all playbooks."""
    kinds = ("harmful", "harmless")
    return {name: Playbook(name, kind == "harmful", **one) for kind in kinds for name, one in _declared()[kind].items()}


@functools.cache
def inputs() -> dict[str, str]:
    """Return the name of each input with its prefix. To parse the specifications would delay every run."""
    found: dict[str, str] = {}
    for role in role_names():
        prefix = PREFIX if role == "cluster" else f"{role}_"
        text = (ROLES / role / "meta/argument_specs.yml").read_text(encoding="utf-8")
        found |= dict.fromkeys(re.findall(rf"(?m)^ {{6}}({prefix}\w+):", text), prefix)
    # What a run derives can be replaced too, such as cluster_admin_kubeconfig.
    derived = (ROLES / "cluster/vars/main.yml").read_text(encoding="utf-8")
    found |= dict.fromkeys(re.findall(r"(?m)^(cluster_\w+):", derived), "")
    for prefix, playbook in WITHOUT_ROLE.items():
        found |= dict.fromkeys(re.findall(rf"(?<![\w./]){prefix}\w+", playbooks()[playbook].text), prefix)
    return found


def matches(name: str, patterns: Iterable[str]) -> bool:
    """Return whether a name fits one of these patterns."""
    return any(fnmatchcase(name, pattern) for pattern in patterns)


def is_read(name: str, playbook: Playbook | None = None, run: Iterable[Playbook] = ()) -> bool:
    """Return whether a playbook accepts a variable, or without one, whether all do. run: all playbooks of its run."""
    # A host for one playbook does not spare the other hosts in the next.
    if any(name in (one.hosts or ()) for one in playbooks().values()):
        return name in ((playbook and playbook.hosts) or ())
    if matches(name, _declared()["everywhere"]):
        return True
    if any(matches(name, one.reads) for one in playbooks().values()):
        return any(name in one.reads or name in own_inputs(one) for one in run)
    return name in inputs()


def own_inputs(playbook: Playbook) -> list[str]:
    """Return the inputs of a playbook that are not settings of the cluster."""
    return sorted(name for name in inputs() if matches(name, playbook.reads))


def nearest(name: str, playbook: Playbook) -> str:
    """Return the input of a playbook that a name resembles, with or without its prefix, or an empty string."""
    spellings = _spellings(playbook.name)
    found = get_close_matches(name.lower().replace("-", "_"), spellings, 1, SIMILARITY)
    return spellings[found[0]] if found else ""


@functools.cache
def _spellings(playbook: str) -> dict[str, str]:
    own = own_inputs(playbooks()[playbook])
    known = [name for name in inputs() if is_read(name)] + own
    # A single word, such as version, may stand for any setting.
    endings = {ending: name for name in known if "_" in (ending := name.removeprefix(inputs()[name])) or name in own}
    return endings | {name: name for name in known}
