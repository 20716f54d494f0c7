# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Action _validate_contract: checks the inventory and fails once with all its faults."""

from __future__ import annotations

import contextlib
from collections.abc import Callable, Iterable, Iterator, Mapping
from datetime import UTC, datetime
from functools import cache, cached_property, partial
from pathlib import Path
from typing import Any

from ansible import context
from ansible.errors import AnsibleError
from ansible.module_utils.common.arg_spec import ArgumentSpecValidator
from ansible.plugins.action import ActionBase
from ansible.template import trust_as_template
from ansible.utils.vars import load_extra_vars

from ..module_utils._artifacts import pins
from ..module_utils._artifacts.catalogue import checksum_faults, with_checksums
from ..module_utils._artifacts.versions import shipped_catalogue, version_faults
from ..module_utils._base.errors import PlainkubeError
from ..module_utils._base.plain_text import number_of
from ..module_utils._components import hooks
from ..module_utils._components.records import ROLES, role_names
from ..module_utils._contract import foreign, placement
from ..module_utils._contract.booleans import with_booleans
from ..module_utils._contract.contract import HOST_VARIABLES, contract_faults, offered
from ..module_utils._contract.facts import derived_facts
from ..module_utils._contract.faults import INVENTORY, PREFIX, Fault
from ..module_utils._contract.groups import (
    GROUP_VARIABLES,
    Inventory,
    group_variables,
    members_of,
    play_groups,
    second_cluster_fault,
    zone_warnings,
)
from ..module_utils._contract.leaving import facts_without, hosts_in, leaving_faults, lost_faults, lost_in
from ..module_utils._contract.specification import role_input_faults, unknown_inputs
from ..module_utils._contract.topology import topology
from ..module_utils._record import sources
from ..plugin_utils._components import readers
from ..plugin_utils._components.artifact_supply import OF_CHECKSUMS
from ..plugin_utils._components.preloading import preload
from ..plugin_utils._components.read_inputs import ReadInputs
from ..plugin_utils._inputs import old_names, selection, tags, unrendered
from ..plugin_utils._inputs.meanings import meaning_faults, protected
from ..plugin_utils._inputs.role_inputs import specification_of
from ..plugin_utils._inputs.spellings import Spellings, variable_files
from ..plugin_utils._run import jobs
from ..plugin_utils._run.base_action import Faults
from ..plugin_utils._run.rendering import Renderer

ARGUMENTS = {
    "require_complete": {"type": "bool", "default": False},
    "certificates": {"type": "bool", "default": False},
}
# With these, hosts do not wait for each other, and run_once has no effect.
UNORDERED_STRATEGIES = ("free", "host_pinned")
UNKNOWN = "a value that only its role can render"
# Each host's values of the variables that are set, and the errors of those that cannot be rendered.
type Values = tuple[dict[str, dict[str, Any]], unrendered.Errors]

# This is the first task of most playbooks, and Ansible imports its plugin in the main process.
preload()


def refuse_strategy(strategy: str) -> None:
    """Raise AnsibleError if hosts would run tasks at their own pace."""
    if strategy.endswith(UNORDERED_STRATEGIES):
        raise AnsibleError(
            f"plainkube.cluster does not work with the strategy {strategy}: hosts must wait for each other. "
            "Run it with ANSIBLE_STRATEGY=linear in the environment, or set strategy: linear in your own play."
        )


class ActionModule(ActionBase):
    """Checks the variables of all hosts of the cluster without connecting to them."""

    TRANSFERS_FILES = False
    _requires_connection = False
    _supports_check_mode = True

    def run(self, tmp: None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        result: dict[str, Any] = super().run(tmp, task_vars)
        task_vars = task_vars or {}
        arguments = ArgumentSpecValidator(ARGUMENTS).validate(self._task.args)
        if arguments.error_messages:
            raise AnsibleError("validate_contract: " + "; ".join(arguments.error_messages))
        refuse_strategy(str(self._task.get_play().strategy))
        return {**result, **self._validate(task_vars, **arguments.validated_parameters), **jobs.handed_on(task_vars)}

    def _validate(self, task_vars: dict[str, Any], require_complete: bool, certificates: bool) -> dict[str, Any]:
        """Return the facts of the cluster and the warnings. Raises Faults."""
        specification = self._inputs("cluster")
        here, groups = task_vars["inventory_hostname"], task_vars["groups"]
        given_here = task_vars["hostvars"].raw_get(here)
        # Variables of the play and defaults of the role apply to all hosts, but hostvars contain neither.
        defaults = self._role_file("cluster", "defaults/main.yml")
        of_play = {name: task_vars[name] for name in task_vars if name.startswith(PREFIX) and name not in given_here}
        everywhere = {**defaults, **of_play}
        own = self._rendered(here, everywhere, given_here, specification, {})
        members = {
            name for variable in group_variables(own).values() for name in groups.get(str(own.get(variable)), ())
        }
        # The variables of other hosts may be in a vault that this run cannot open.
        members = members or set(task_vars["ansible_play_hosts_all"])
        given = {name: task_vars["hostvars"].raw_get(name) for name in task_vars["hostvars"] if name in members}
        set_here = [name for name in of_play if name not in defaults or _differ(of_play[name], defaults[name])]
        set_names = {host: _contract_names([*set_here, *given[host]]) for host in given}

        errors: dict[tuple[str, str], AnsibleError] = {}
        hosts = {name: self._rendered(name, everywhere, given[name], specification, errors) for name in given}
        playing = frozenset(task_vars["ansible_play_hosts_all"]) if require_complete else None

        catalogue, wrong_checksums = _catalogue(own, task_vars.get("ansible_inventory_sources") or ())
        beyond_hosts = {name for name in old_names.successors() if name in task_vars and name not in given_here}
        present = {host: beyond_hosts.union(variables) for host, variables in given.items()}
        faults = list(old_names.faults(present, own.get(old_names.FOREIGN)))
        faults += unrendered.of_contract(errors, hosts) + wrong_checksums
        faults_of = partial(
            contract_faults,
            specification,
            version_faults=lambda version, overrides: version_faults(version, overrides, catalogue),
        )
        faults += faults_of(Inventory(groups, hosts, set_names, playing))
        inventory = Inventory(groups, hosts, set_names)
        names = [name for role in self._roles() for name in self._inputs(role)]
        of_roles = self._values([*names, *foreign.KUBESPRAY], task_vars, hosts, given)
        input_faults, warnings = self._check_other_variables(task_vars, own, inventory, given, of_roles, certificates)
        faults += [*input_faults, *self._limit_faults(task_vars, members)]
        faults += self._misplaced(task_vars, own, inventory, given, of_roles)
        if faults:
            for warning in warnings:
                self._display.warning(warning)
            raise Faults(f"The inventory has {number_of(len(faults), 'error')}; nothing was changed.", faults)
        inside = members_of(inventory, own, "etcd", "control_plane", "workers")
        warnings += zone_warnings({name: hosts[name] for name in inside}, groups[str(own["plainkube_etcd_group"])])
        warnings += tags.warnings(task_vars["ansible_run_tags"], self._task.tags)
        # The host that runs this task may not belong to the cluster.
        member = min(groups[str(own["plainkube_control_plane_group"])])
        facts = self._facts(task_vars, inventory, member, faults_of)
        if task_vars.get("__cluster_uses_groups") and (fault := second_cluster_fault(groups, facts["_groups"])):
            raise Faults("This playbook runs several clusters; the second one was not changed.", [fault])
        # The variables of a host that this run removes go with it.
        staying = {name: given[name] for name in facts["topology"]["kinds"]}
        facts["_given"] = self._given(task_vars, inventory, staying, of_roles)
        facts["_skipped_phases"] = self._skipped_phases(task_vars)
        msg = f"The inventory and variables of cluster {own['plainkube_cluster_name']} are valid ({len(hosts)} hosts)."
        return {"changed": False, "warnings": warnings, **facts, "msg": msg}

    def _facts(
        self,
        task_vars: Mapping[str, Any],
        inventory: Inventory,
        member: str,
        faults_of: Callable[[Inventory], list[Fault]],
    ) -> dict[str, Any]:
        """Return the facts and groups of the cluster. They are without the hosts that leave or are lost."""
        facts = derived_facts(inventory.hosts[member], inventory.hosts, inventory.groups)
        if "__cluster_leaving" in task_vars:
            leaving = hosts_in(str(self._templar.template(task_vars["__cluster_leaving"])))
            if faults := leaving_faults(inventory, leaving, faults_of):
                raise Faults("The host cannot be removed; nothing was changed.", faults)
        elif leaving := lost_in(inventory, self._templar.template(task_vars.get("__cluster_lost", []))):
            if faults := lost_faults(inventory, leaving):
                raise Faults("Too many hosts are lost; nothing was changed.", faults)
        else:
            return {**facts, "_groups": play_groups(facts["topology"]["kinds"], inventory.groups)}
        return facts_without(inventory, leaving, facts)

    def _given(
        self, task_vars: Mapping[str, Any], inventory: Inventory, given: Mapping[str, dict[str, Any]], of_roles: Values
    ) -> dict[str, Any]:
        """Return what the sources set and what they omit, for the comparison with the cluster's record."""
        specification, every = self._of_all_roles
        defaults = {name: _in_one_line(every.get(name)) for name in protected(specification)}
        # A variable of the play that has the default value is not among the inventory's names.
        of_play = {*self._task.get_play().vars, *self._task.get_vars()}
        values, errors = of_roles
        inputs: dict[str, dict[str, Any]] = {}
        for host in given:
            contract = inventory.hosts[host]
            named = contract.keys() & {*of_play, *inventory.set_names[host]}
            inputs[host] = with_booleans(values[host], specification) | {name: contract[name] for name in named}
        # What refers to the variables of its role cannot be rendered here, but is set to something.
        for host, name in errors:
            if host in inputs:
                inputs[host][name] = UNKNOWN

        @cache
        def renderer(host: str) -> Renderer:
            return Renderer(self._templar, {**given[host], **values[host], **inventory.hosts[host]})

        def gives_default(host: str, name: str) -> bool:
            """Return whether the host has the template of the default itself, or a value that equals its result."""
            if _is_written_as(defaults[name], name, given[host], task_vars):
                return True
            try:
                return sources.is_same(inputs[host][name], renderer(host).template(defaults[name]))
            except AnsibleError:
                return False

        return sources.given(inventory, inputs, defaults, gives_default)

    @cached_property
    def _of_all_roles(self) -> tuple[dict[str, Any], dict[str, Any]]:
        """The specification and the default of each input, with those of the contract."""
        roles = role_names()
        specification = {name: option for role in roles for name, option in self._inputs(role).items()}
        return specification, {name: value for role in roles for name, value in self._defaults(role).items()}

    def _role_file(self, role: str, path: str) -> dict[str, Any]:
        """Return a YAML file of a role, which must not be changed: to copy it takes longer than all checks."""
        loaded: dict[str, Any] = self._loader.load_from_file(
            str(ROLES / role / path), unsafe=True, trusted_as_template=True
        )
        return loaded

    def _inputs(self, role: str) -> dict[str, Any]:
        return specification_of(role)

    def _roles(self) -> list[str]:
        """Return the roles that have their own inputs: all but "cluster", which has those of the contract."""
        return [role for role in role_names() if role != "cluster"]

    def _check_other_variables(
        self,
        task_vars: Mapping[str, Any],
        own: Mapping[str, Any],
        inventory: Inventory,
        given: Mapping[str, dict[str, Any]],
        of_roles: Values,
        certificates: bool,
    ) -> tuple[list[Fault], list[str]]:
        """Return faults and warnings about the variables that do not have the prefix of the contract."""
        hosts = inventory.hosts
        inputs = {role: self._inputs(role) for role in self._roles()}
        specification = {name: option for options in inputs.values() for name, option in options.items()}
        defaults = {name: value for role in inputs for name, value in self._defaults(role).items()}
        values, errors = of_roles
        # A role can render its own default, which deletion protection tells users to copy.
        errors = {
            (host, name): error
            for (host, name), error in errors.items()
            if name in specification and not _is_written_as(defaults.get(name), name, given[host], task_vars)
        }
        unread = unknown_inputs(inputs, {host: old_names.without_old(names) for host, names in given.items()})
        values = {host: with_booleans(found, specification) for host, found in values.items()}
        arguments = {**offered(inventory, hosts, own), "inputs": values, "now": datetime.now(UTC)}
        spellings = Spellings(lambda: self._variable_texts(task_vars))
        faults = [
            *meaning_faults(self._inputs("cluster"), hosts, spellings.place),
            *role_input_faults(specification, values),
            *meaning_faults(specification, values, spellings.place),
            *hooks.findings("inputs", **arguments),
        ]
        # These checks take a value that cannot be rendered for one that is not set.
        faults = [
            fault
            for fault in faults
            if not any(name in f"{fault.variable} {fault.problem}".split() for _host, name in errors)
        ]
        failing, warnings = self._unrendered(errors, {*specification, *task_vars}, task_vars, own)
        # Who answers a survey means our input.
        answered = load_extra_vars(self._loader) if jobs.is_job(task_vars) else ()
        unasked = {name: default for name, default in defaults.items() if name not in answered}
        present = {str(name) for some in given.values() for name in some}
        of_files = hooks.findings("certificates", loader=self._loader, **arguments) if certificates else ()
        return [*of_files, *failing, *faults], [
            *warnings,
            *hooks.findings("warnings", **arguments),
            *foreign.capital_warnings(present, self._inputs("cluster")),
            *foreign.group_warnings({name: own.get(name) for name in GROUP_VARIABLES.values()}, task_vars["groups"]),
            *foreign.kubespray_warnings(values, hosts, inventory.set_names),
            *foreign.installer_warnings(present, {*specification, *unread}),
            *foreign.mirror_warnings(unasked, values, hosts),
            *foreign.unread_warnings(unread, inputs, foreign.mirrors(defaults), self._inputs("cluster")),
        ]

    def _misplaced(
        self,
        task_vars: Mapping[str, Any],
        own: Mapping[str, Any],
        inventory: Inventory,
        given: Mapping[str, dict[str, Any]],
        of_roles: Values,
    ) -> Iterator[Fault]:
        """Return the faults of inputs that are set for other hosts than those that read them."""
        specification, defaults = self._of_all_roles
        inputs = {host: with_booleans(found, specification) for host, found in of_roles[0].items()}
        for host, name in of_roles[1]:
            inputs[host][name] = UNKNOWN
        values: dict[str, dict[str, Any]] = {}
        for host, found in inputs.items():
            contract = inventory.hosts[host]
            found |= {name: contract.get(name) for name in HOST_VARIABLES if name in inventory.set_names[host]}
            for name in found.keys() & specification.keys():
                default = defaults.get(name)
                is_copy = "{{" in str(default) and _is_written_as(default, name, given[host], task_vars)
                values.setdefault(name, {})[host] = None if is_copy or found[name] == default else found[name]

        @cache
        def of_all() -> Mapping[str, Any]:
            """Return the variables of the group all. Ansible gives them to its implicit host."""
            with contextlib.suppress(AnsibleError):
                return {} if "localhost" in given else dict(task_vars["hostvars"].raw_get("localhost"))
            return {}

        def is_general(host: str, name: str) -> bool:
            return name in of_all() and _is_written_as(of_all()[name], name, given[host], task_vars)

        names = (str(own.get(variable)) for variable in group_variables(own).values())
        kinds = topology(inventory.hosts, inventory.groups, *names)["kinds"]
        return placement.faults(values, kinds, readers.of, is_general)

    def _unrendered(
        self, errors: unrendered.Errors, known: set[str], task_vars: Mapping[str, Any], own: Mapping[str, Any]
    ) -> tuple[list[Fault], list[str]]:
        """Return faults and warnings about the inputs of roles that cannot be rendered."""
        is_read = ReadInputs(self._loader, self._templar, task_vars).is_read
        return unrendered.judged(errors, known, str(own.get("plainkube_state_dir")), is_read)

    def _variable_texts(self, task_vars: Mapping[str, Any]) -> Iterator[tuple[Path, str]]:
        """Yield the files with the inventory's variables, as far as this run can read them."""
        beside_playbooks = [Path(name).parent for name in context.CLIARGS.get("args") or ()]
        extra = [name[1:] for name in context.CLIARGS.get("extra_vars") or () if name.startswith("@")]
        for path in variable_files([*task_vars["ansible_inventory_sources"], *extra], beside_playbooks):
            with contextlib.suppress(AnsibleError):
                yield path, self._loader.get_text_file_contents(str(path.absolute()))

    def _skipped_phases(self, task_vars: Mapping[str, Any]) -> list[str]:
        """Return the phases of site.yml that --tags and --skip-tags leave out."""
        chosen = task_vars["ansible_run_tags"], task_vars["ansible_skip_tags"]
        # To load a playbook takes a second.
        is_whole = tags.selected(*chosen) == list(tags.PHASES)
        return [] if is_whole else tags.skipped_phases(selection.steps_of_run(self._loader, *chosen))

    def _limit_faults(self, task_vars: Mapping[str, Any], members: set[str]) -> Iterator[Fault]:
        """Yield a fault if --limit leaves only hosts of a shared inventory that are not in the cluster."""
        if task_vars.get("ansible_limit") and members.isdisjoint(task_vars["ansible_play_hosts_all"]):
            steps = selection.steps_of_run(self._loader, task_vars["ansible_run_tags"], task_vars["ansible_skip_tags"])
            if not selection.has_own_tasks(steps):
                yield Fault(INVENTORY, "--limit", "", "the run has no host of the cluster", "Add one to the limit.")

    def _defaults(self, role: str) -> dict[str, Any]:
        return self._role_file(role, "defaults/main.yml") or {}

    def _values(
        self,
        names: list[str],
        task_vars: Mapping[str, Any],
        hosts: Mapping[str, Mapping[str, Any]],
        given: Mapping[str, dict[str, Any]],
    ) -> Values:
        """Return each host's values of those variables that the inventory, the play or the command line sets.

        Also returns the errors of those that cannot be rendered, such as those that refer to variables of their role.
        """
        given_here = task_vars["hostvars"].raw_get(task_vars["inventory_hostname"])
        # The play's variables take precedence over the inventory.
        everywhere = {
            name: task_vars[name]
            for name in names
            if name in task_vars and (name not in given_here or _differ(task_vars[name], given_here[name]))
        }
        values: dict[str, dict[str, Any]] = {}
        errors = {}
        for host, contract in hosts.items():
            variables = {**given[host], **contract, **everywhere}
            templar = self._templar.copy_with_new_env(available_variables=variables)
            values[host] = {}
            for name in variables.keys() & names:
                try:
                    values[host][name] = templar.template(variables[name])
                except AnsibleError as error:
                    errors[host, name] = error
        return values, errors

    def _rendered(
        self,
        host: str,
        everywhere: dict[str, Any],
        given: dict[str, Any],
        specification: dict[str, Any],
        errors: dict[tuple[str, str], AnsibleError],
    ) -> dict[str, Any]:
        """Return a host's values of the contract. Values that cannot be rendered are left out and added to errors."""
        variables = {**everywhere, **given}
        renderer = Renderer(self._templar, variables)
        rendered = {}
        for name in specification:
            if name not in variables:
                continue
            try:
                rendered[name] = renderer.variable(name)
            except AnsibleError as error:
                parts = list(unrendered.failing_parts(name, variables[name], renderer.template))
                errors.update({(host, path): cause for path, cause in parts or [(name, error)]})
        return with_booleans(rendered, specification)


def _contract_names(names: Iterable[str]) -> list[str]:
    """Return those of the names that have the prefix of the contract. Removed ones get a fault of their own."""
    return old_names.without_old(name for name in names if name.startswith(PREFIX))


def _in_one_line(default: Any) -> Any:
    """Return a default as a message shows it. The line breaks of a template mean nothing."""
    return trust_as_template(" ".join(default.split())) if isinstance(default, str) and "\n" in default else default


def _is_written_as(default: Any, name: str, given: Mapping[str, Any], task_vars: Mapping[str, Any]) -> bool:
    """Return whether a host's variable is this default before either is rendered."""
    value = given.get(name, task_vars.get(name))
    # The comparison decrypts a value from a vault, whose password this run may not have.
    with contextlib.suppress(AnsibleError):
        return not (_differ(value, default) and _differ(value, _in_one_line(default)))
    return False


def _differ(one: Any, other: Any) -> bool:
    """Return whether two values differ. The same object is not compared, which would decrypt it if it is in a vault."""
    return one is not other and bool(one != other)


def _catalogue(own: Mapping[str, Any], inventory_sources: Iterable[str]) -> tuple[dict[str, Any], list[Fault]]:
    """Return the catalogue with the user's checksums, or without them if they have faults, and those faults."""
    catalogue, (given, kubernetes, overrides, file) = shipped_catalogue(), map(own.get, OF_CHECKSUMS)
    try:
        checksums = pins.of_inventory(given, kubernetes, overrides, file, inventory_sources)
    except PlainkubeError as error:
        return catalogue, [Fault(INVENTORY, "plainkube_checksums_file", "", str(error), "")]
    if not isinstance(checksums, Mapping):  # the contract reports the wrong type
        return catalogue, []
    faults = [
        Fault(INVENTORY, "plainkube_artifact_checksums", *words) for words in checksum_faults(catalogue, checksums)
    ]
    return catalogue if faults else with_checksums(catalogue, checksums), faults
