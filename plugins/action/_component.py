# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Action _component: compares a component's record with its host, and applies all changes together or rolls back."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager, nullcontext
from functools import partial, reduce
from typing import Any

from ansible import constants as C

from ..module_utils._artifacts.catalogue import resolve
from ..module_utils._base.errors import PlainkubeError
from ..module_utils._changes import optional_components
from ..module_utils._changes.component import Query, certificates_to_read_again
from ..module_utils._changes.guarded_transaction import guarded_switch
from ..module_utils._changes.host_facts import contents, gather
from ..module_utils._changes.messages import ChangeSet, Places, Preparation
from ..module_utils._changes.replaced_units import retire
from ..module_utils._changes.restarts import all_pass
from ..module_utils._changes.transaction import prepare, switch
from ..module_utils._components.records import records as all_records
from ..module_utils._components.states import LEAVING, optional
from ..module_utils._host.certificates_io import create_missing_keys
from ..module_utils._host.units import wanted_units
from ..plugin_utils._components import artifact_supply, component_removal, host_states
from ..plugin_utils._components.check_definitions import named_definitions
from ..plugin_utils._components.comparing import ARGUMENTS, UNCHANGED, Compared, Comparer, is_wanted
from ..plugin_utils._components.component_change import ComponentChange
from ..plugin_utils._components.confirmation import confirm
from ..plugin_utils._components.phase_work import Work
from ..plugin_utils._run import facts_cache, found_work
from ..plugin_utils._run.changing_action import ChangingAction
from ..plugin_utils._run.rendering import Renderer
from ..plugin_utils._run.rolling_locks import parallel_rolling_lock, rolling_lock
from ..plugin_utils._run.task_arguments import validated


class ActionModule(ChangingAction):
    """One component, or several that change together, on one host."""

    def answer(self, task_vars: dict[str, Any]) -> dict[str, Any]:
        """Return the result of the task."""
        self._task_vars = task_vars
        self._renderer = Renderer(self._templar, task_vars)
        self._host = str(task_vars.get("inventory_hostname", ""))
        self._arguments = given = validated(self._task.args, ARGUMENTS)
        if given["phase"]:
            work = Work(given["phase"], self._renderer, given["roles"], given["skip_idle"])
            self._arguments = validated(work.arguments(), ARGUMENTS)
        names = self._arguments["name"]
        wanted = [name for name in names if is_wanted(self._renderer, name, self._arguments["state"])]
        answer = self._install(wanted) if wanted else dict(UNCHANGED)
        removed = self._remove([name for name in names if name not in wanted]) if wanted != names else {}
        for key in removed.keys() - {"changed"}:
            answer[key] = [*answer.get(key, []), *removed[key]]
        return {**answer, "changed": answer["changed"] or removed.get("changed", False)}

    def _remove(self, names: list[str]) -> dict[str, Any]:
        """Remove those of these components that the host has, unless they are kept."""
        [found] = self.call(self._task_vars, partial(optional_components.find, component_removal.traces()))
        leaving = [name for name in names if host_states.when_off(self._renderer, name, found) == LEAVING]
        if not leaving:
            return {}
        required = [name for name in all_records() if name not in optional()]
        staying = {*found, *(name for name in required if host_states.is_wanted(self._renderer, name))} - {*leaving}
        # Also on a host that has left its groups, their programs share files with those that go.
        staying |= {name for name in required if all_records()[name]["hosts"] == "and_edge"}
        [there] = self._on_host(partial(optional_components.existing, component_removal.plan(leaving, staying)))
        if not self._task.check_mode:
            facts_cache.forget(self._host)
            self._on_host(partial(optional_components.remove, there, self.run_of(self._task_vars)["id"]))
        return component_removal.result(there, self._task.diff)

    def _install(self, names: list[str]) -> dict[str, Any]:
        """Bring these components to what their records say, in one transaction."""
        self._comparer = Comparer(self, self._task_vars)
        parts = list(self._comparer.compare_all(names, self._renderer, self._arguments["only"]))
        changed = [part.change for part in parts if part.change.changed]
        answer = {"changed": bool(changed), "changes": [one for change in changed for one in change.changes()]}
        if self._task.diff and changed:
            paths = [path for change in changed for path in change.readable_paths()]
            [texts] = self._on_host(partial(contents, paths)) if paths else [{}]
            answer["diff"] = [diff for change in changed for diff in change.diffs(texts)]
        planned = [plan.result() for part in parts for plan in part.change.plans]
        due = [part for part in parts if part.change.changed or part.change.pending]
        if self._task.check_mode or not due:
            return {**answer, "deferred": False, "units": planned}
        to_defer = self._arguments["defer"] if any(change.interrupts for change in changed) else []
        if to_defer and self._on_host(partial(all_pass, self._definitions(to_defer, self._renderer))) == [True]:
            return {"changed": False, "deferred": True, "changes": [], "units": []}
        facts_cache.forget(self._host)
        done = {unit["name"]: unit for unit in self._change(due)}
        # The smoke test covers a new host anyway, and the others do not depend on it yet.
        is_new = self._host in self._task_vars.get("cluster_preflight", {}).get("_new_hosts", ())
        if not is_new and any(unit["action"] == "restart" for unit in done.values()):
            found_work.note_restart()
        units = [done.get(unit["name"], unit) for unit in planned]
        return {**answer, "changed": any(one.took_effect(units) for one in changed), "deferred": False, "units": units}

    def _definitions(self, names: list[str], renderer: Renderer) -> dict[str, Any]:
        return named_definitions(None, names, self._templar, renderer.variables)

    def _change(self, parts: list[Compared]) -> list[dict[str, Any]]:
        """Prepare the change, apply it in this host's turn, and read the host again. Return what its units needed."""
        interrupts = {unit: reasons for part in parts for unit, reasons in part.change.interrupts.items()}
        needs = {at: found for at, part in enumerate(parts) if (found := self._preparation(part.change))}
        steps: list[partial[Any]] = [partial(prepare, found) for found in needs.values()]
        public_keys = {}
        # Certificates are signed on the controller. Installing new versions would make the turn longer.
        if any(found["keys"] or interrupts for found in needs.values()):
            public_keys, steps = dict(zip(needs, self._on_host(*steps), strict=True)), []
        requests = [self._request(part, public_keys.get(at, [])) for at, part in enumerate(parts)]
        guard_seconds = self._arguments["confirm_within"]
        if guard_seconds and len(requests) > 1:
            raise PlainkubeError("confirm_within only works with the components of one role")
        places, facts = parts[-1].places, parts[-1].facts
        own = reduce(Query.and_also, (part.own for part in parts))
        again: Places = {**places, "certificates": certificates_to_read_again(facts, places, own)}
        # An unfinished change may have to be rolled back, which is a restart too.
        takes_turn = interrupts or guard_seconds or any(part.change.unfinished for part in parts)
        with self._turn() if takes_turn else nullcontext():
            # Each call starts Python on the host, so the next component gets its facts from this one.
            steps += [
                partial(guarded_switch, requests[0], guard_seconds) if guard_seconds else partial(switch, *requests)
            ]
            steps += [partial(retire, [item for part in parts for item in part.change.replaced])]
            steps += [partial(create_missing_keys, again["certificates"]), partial(gather, again)]
            *_prepared, units, _retired, _created, read = self._on_host(*steps)
            if guard_seconds:
                call, component = partial(self.call, self._task_vars), requests[0]["component"]
                confirm(self._connection, call, component, requests[0]["run"], guard_seconds)
                read["unfinished"].remove(component)
        read["certificates"] = {**facts["certificates"], **read["certificates"]}
        facts_cache.keep(self._host, {"places": places, "facts": read})
        # The host only knows change times of files. The reasons that this run has planned are clearer.
        return [{**unit, "reasons": interrupts.get(unit["name"], unit["reasons"])} for unit in units]

    def _request(self, part: Compared, public_keys: list[dict[str, Any]]) -> ChangeSet:
        change = part.change
        checks = [name for unit in wanted_units(change.units) for name in unit.checks]
        least = max(all_records().get(name, {}).get("deadline", 0) for name in part.names)
        return {
            "component": change.component,
            "run": self.run_of(self._task_vars)["id"],
            # The guard may roll an earlier change back after the host was read. So the host compares all files again.
            "files": change.all_files if self._arguments["confirm_within"] else [item.item for item in change.files],
            "certificates": change.certificates.signed(public_keys),
            "attributes": change.certificates.attribute_changes(),
            "links": change.links,
            "units": change.units,
            "interrupts": change.interrupts,
            "definitions": self._definitions(checks, part.renderer),
            "deadline": max(least, self._arguments["deadline"]),
            "wait": self._arguments["wait"],
        }

    def _preparation(self, change: ComponentChange) -> Preparation | None:
        """Return the new versions and keys that the host needs next to those in use, or None."""
        artifacts = [
            resolve(self._comparer.catalogue, item["name"], item["version"], change.architecture)
            for item in change.items
        ]
        found = artifact_supply.supplies(
            artifact_supply.settings(self, {}, self._task_vars), change.artifacts, artifacts
        )
        wanted = [
            request
            for request, plan in zip(
                artifact_supply.requests(self, change.items, found, artifacts), change.artifacts, strict=True
            )
            if plan["install"] or plan["clean"]
        ]
        keys = change.certificates.missing_keys()
        return {"artifacts": wanted, "architecture": change.architecture, "keys": keys} if wanted or keys else None

    @contextmanager
    def _turn(self) -> Iterator[None]:
        lock = self._arguments["take_turns"]
        if not lock:
            yield
        elif self._arguments["at_once"] == "growing":
            hosts = len(self._task_vars.get("ansible_play_hosts", []))
            with parallel_rolling_lock(C.DEFAULT_LOCAL_TMP, lock, self._task._uuid, self._host, max(1, hosts // 4)):
                yield
        else:
            with rolling_lock(C.DEFAULT_LOCAL_TMP, lock, self._task._uuid, self._host):
                yield

    def _on_host(self, *calls: partial[Any]) -> list[Any]:
        return self.locked_call(self._task_vars, *calls)
