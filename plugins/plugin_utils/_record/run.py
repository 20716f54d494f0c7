# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Comparing a run with the cluster's record: the inputs from a task's variables, and the verdict as its result."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import asdict, replace
from typing import Any

from ansible.utils.display import Display

from ...module_utils._base.errors import printable
from ...module_utils._contract.facts import with_missing_hosts
from ...module_utils._record import comparison, founding
from ...module_utils._record.comparison import Seen, Verdict, wanted_by
from ...module_utils._record.options import PROTECTION
from ...module_utils._record.record import DamagedRecord, RecordedHost, host_of, parse
from ...module_utils._record.record_io import KEPT_SETTINGS, RECORD
from .._pki.cluster_identity import node_name, other_cluster, read_host
from .._pki.state_directory import StateDirectory
from .._run.base_action import Faults
from .._run.collection import release
from .._run.rendering import Rendered
from . import state_copy

display = Display()
type Facts = Mapping[str, Any]
FORGOTTEN = "Is a file of variables missing, such as one for -e @FILE?"
GIVING_UP = "If not, add the lines below to the inventory. You can delete them after one complete run of site.yml."


class Run:
    """A run with what its hosts show."""

    def __init__(self, variables: Rendered, facts: Mapping[str, Facts | None], left_out: Sequence[Facts]) -> None:
        """facts: of the run's hosts, as preflight has them. left_out: the results of the hosts outside --limit."""
        self.variables, self.cluster_facts = variables, variables["cluster_facts"]
        self.directory = StateDirectory(variables["plainkube_state_dir"])
        self.inventory = list(variables["ansible_inventory_sources"])
        self.wanted = wanted_by(self.cluster_facts, variables["plainkube_cluster_name"], release())
        every = {**{result["host"]: result["facts"] for result in left_out}, **facts}
        self.seen = {
            name: self._seen(name, own, name in facts) for name in self.wanted.hosts if (own := every.get(name))
        }

    def _seen(self, name: str, facts: Facts, in_run: bool) -> Seen:
        """Return what a host shows. Raises PlainkubeError if a newer release has written its record."""
        host, shown = read_host(name, facts["identity"]), facts["_cluster"]
        # Without preflight, nobody has looked at the data.
        data = facts.get("etcd_data", {"database": False, "own_unit": True})
        try:
            record = parse(shown["record"], f"{RECORD} on {name}") if shown["record"] else None
        except DamagedRecord:
            record = None
        return Seen(
            facts["machine_id"],
            has_ca=bool(host.authorities),
            has_joined="cluster" in host.authorities,
            other_cluster=other_cluster(self.directory, self.wanted.cluster, host),
            node_name=node_name(host),
            has_etcd=data["database"] or (data["own_unit"] and bool(host.authorities)),
            record=record,
            damaged=bool(shown["record"]) and record is None,
            options=shown["options"],
            nodes={node: host_of(about) for node, about in shown["nodes"].items()},
            members=shown["members"],
            in_run=in_run,
        )

    def compare(self) -> dict[str, Any]:
        """Show the warnings, and return what later tasks need. Raises Faults."""
        copy = state_copy.read(self.directory)
        verdict = comparison.compare(self.wanted, self.seen, copy)
        _refuse_or_announce(verdict, self.wanted.protection)
        keepers = [name for name in self.seen if self.wanted.hosts[name].keeps_record]
        outdated = [name for name in keepers if self.seen[name].record != verdict.record]
        has_copy = copy == replace(verdict.record, inventory=tuple(self.inventory))
        return {
            "text": verdict.record.text(),
            "outdated": outdated,
            # The task that gives the record to a host also gives it to the state directory.
            "write_to": outdated or ([] if has_copy else keepers[:1]),
            "omits": bool(verdict.omitted),
            "founding": founding.is_founding(self.wanted, self.seen),
            "facts": self._with_peers(verdict.missing),
        }

    def _with_peers(self, missing: Mapping[str, RecordedHost]) -> dict[str, Any]:
        """Return the cluster's facts with these hosts in their lists. Empty if no host is missing."""
        # A Node has no address before its kubelet has reported one.
        hosts = [{"name": name, **asdict(host)} for name, host in missing.items() if host.address]
        return with_missing_hosts(self.cluster_facts, self.variables, hosts) if hosts else {}


def _refuse_or_announce(verdict: Verdict, protection: bool) -> None:
    if verdict.faults:
        raise Faults("The inventory does not match the cluster; nothing was changed.", verdict.faults)
    if verdict.omitted and protection:
        raise Faults(
            f"Deletion protection has stopped this run; nothing was changed. {FORGOTTEN} {GIVING_UP}",
            verdict.omitted.values(),
        )
    undo = (
        f"{FORGOTTEN} To get everything back, run site.yml with it. Each host keeps its former settings, passwords and "
        f"keys in {KEPT_SETTINGS}. To stop such runs, remove `{PROTECTION}: false`."
    )
    for warning in [*verdict.omitted.values(), *([undo] if verdict.omitted else []), *verdict.warnings]:
        display.warning(printable(warning))
