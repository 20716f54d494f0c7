# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Checking -e before a run connects to a host. Ansible ignores what it cannot use, and the run goes on without it.

That is refused if a playbook would then destroy or interrupt more than was asked. Anything else is a guess, and warns.
"""

from __future__ import annotations

import contextlib
import functools
import re
from collections.abc import Collection, Iterator, Mapping, Sequence
from pathlib import Path
from typing import Any, NamedTuple

from ansible import context
from ansible.errors import AnsibleError
from ansible.parsing.splitter import parse_kv
from ansible.utils.vars import load_extra_vars

from ...module_utils._components.records import ROLES, role_names
from ...module_utils._contract.faults import PREFIX
from ...module_utils._contract.groups import MONITORING, group_variables
from ...module_utils._old_names.variables import new_name
from . import narrowing, near_misses, selection, uses
from .narrowing import Playbook, Run, Verdict
from .near_misses import Inputs
from .role_inputs import RoleInputs
from .spellings import variable_files

# Where Ansible puts the words of -e that are not name=value.
LEFT_OVER = "_raw_params"
# The playbooks that have inputs but no role, by the prefix of these inputs.
WITHOUT_ROLE = frozendict(etcd_migrate_="migrate_etcd", defragment_="defragment_etcd")
WIDENS = "so it would not limit what the run destroys or interrupts"

type Runs = Sequence[tuple[Playbook, Run]]


class Finding(NamedTuple):
    """A mistake in -e. It shows no value: that may be a secret."""

    message: str
    refuses: bool = False


@functools.cache
def inputs_by_prefix() -> dict[str, set[str]]:
    """Return the names of all inputs. To parse the specifications would delay every run."""
    found = {}
    for role in role_names():
        prefix = PREFIX if role == "cluster" else f"{role}_"
        text = (ROLES / role / "meta/argument_specs.yml").read_text(encoding="utf-8")
        found[prefix] = set(re.findall(rf"(?m)^ {{6}}({prefix}\w+):", text))
    for prefix, playbook in WITHOUT_ROLE.items():
        found[prefix] = set(re.findall(rf"(?<![\w./]){prefix}\w+", _text_of(playbook)))
    return found


def is_suspect(name: str, playbooks: Collection[Playbook], own: Inputs) -> bool:
    """Return whether a name may be a mistake in a run of these playbooks. own: their inputs."""
    if any(new_name(name) in (playbook.hosts or ()) for playbook in playbooks):
        return False
    inputs = inputs_by_prefix()
    return any(narrowing.resembles(name, one, inputs) for one in playbooks) or bool(near_misses.hint(name, own, inputs))


def name_finding(name: str, value: Any, runs: Runs, own: Inputs, validates: bool) -> Finding | None:
    """Return what is wrong with a variable that nothing reads. validates: whether the run validates the inventory."""
    inputs = inputs_by_prefix()
    playbook, verdict = _worst(name, value, runs)
    if verdict.proven:
        return Finding(f"{playbook}.yml does not read {name}, {WIDENS}. {verdict.advice}", True)
    # The validation reports every unknown variable that begins like an input.
    if validates and not near_misses.is_input(name, inputs) and _has_prefix_of_role(name):
        return None
    if advice := verdict.advice or near_misses.hint(name, own, inputs):
        return Finding(f"This playbook ignores {name}. {advice} Ignore this if other software reads it.")
    return None


def dropped_words(option: str) -> tuple[list[str], list[str]]:
    """Return the names that an option -e sets, and the words that Ansible drops from it."""
    pairs = {} if option.startswith(("@", "[", "{")) else parse_kv(option)
    words = pairs.pop(LEFT_OVER, "").split()
    return list(pairs), words


def dropped_finding(names: Sequence[str], words: Sequence[str], runs: Runs) -> Finding:
    """Return what follows from the words that Ansible drops from an option that sets these names."""
    # After a value, an ordinary word is more likely the rest of a text.
    alone = [word for word in words if not names or "_" in word]
    for word in alone:
        for playbook, _run in runs:
            if playbook.inputs.get(new_name(word)) not in (None, [False, True]):
                return Finding(f"-e has a name without a value. Write it as -e {word}=VALUE.", True)
            if not names and playbook.harmful and _is_file(word):
                return Finding("An -e names a file, which Ansible would ignore. Write it as -e @FILE.", True)
        for name, value in ((word, True), ("hosts", word)):
            if (verdict := _worst(name, value, runs)[1]).proven:
                return Finding(f"Ansible drops a word of -e that has no value, {WIDENS}. {verdict.advice}", True)
    if meant := [name for word in alone for name in near_misses.meant(word, inputs_by_prefix())]:
        return Finding(f"Ansible drops a name in -e that has no value. Write it as -e {meant[0]}=VALUE.")
    if not names:
        return Finding("An -e is neither name=value, nor JSON, nor @FILE, so Ansible ignores it.")
    example = f"""-e '{{"{names[-1]}": "a b"}}'"""
    return Finding(
        f"The -e that sets {', '.join(names)} has further words after a space, which Ansible drops. "
        f"Separate the items of a list with commas alone, and write a text with spaces as {example}.",
        # The rest of a list of exceptions, or of a time.
        any(playbook.inputs.get(new_name(name)) == "any" for name in names for playbook, _run in runs),
    )


def findings(loader: Any, templar: Any, variables: Mapping[str, Any]) -> list[Finding]:
    """Return the mistakes in the extra variables of this run."""
    options = [str(option) for option in context.CLIARGS.get("extra_vars") or ()]
    given = {str(name): value for name, value in load_extra_vars(loader).items()}
    dropped = [(names, words) for names, words in map(dropped_words, options) if words]
    # To load the playbook takes a second, and a dynamic inventory may take longer.
    every = narrowing.playbooks().values()
    suspects = [name for name in given if any(is_suspect(name, [one], {}) for one in every)]
    suspects += [name for name in given if name not in suspects and is_suspect(name, [], inputs_by_prefix())]
    if not (suspects or dropped):
        return []
    steps = selection.steps_of_run(loader, variables["ansible_run_tags"], variables["ansible_skip_tags"])
    playbooks = _playbooks_of(steps)
    own = _inputs_of(steps, playbooks)
    suspects = [name for name in suspects if is_suspect(name, playbooks, own)]
    if not (suspects or dropped):
        return []
    hosts = _variables_of_hosts(loader, variables)
    plays = list({id(step.play): step.play for step in steps}.values())
    of_user = [play.get_ds() for play in plays if not selection.playbook_of(play)]
    read = uses.names_read([given, hosts, of_user, [play.vars for play in plays], list(_beside_playbooks(loader))])
    runs = _runs(playbooks, given, hosts, templar, variables)
    validates = any(step.selected and step.action == selection.VALIDATION for step in steps)
    found = [dropped_finding(names, words, runs) for names, words in dropped]
    for name in (name for name in suspects if name not in read):
        if finding := name_finding(name, _rendered(templar, given[name]), runs, own, validates):
            # The user's roles and templates may read any name.
            unsure = finding.refuses and uses.reads_other_files(of_user)
            found.append(Finding(f"{finding.message} Ignore this if your own tasks read it.") if unsure else finding)
    return found


def default_of(name: str, roles: RoleInputs) -> Any:
    """Return the default of an input, or None if it has no plain one."""
    for prefix, playbook in WITHOUT_ROLE.items():
        if name.startswith(prefix) and (found := re.search(rf"{name} \| default\(([^,)]+)", _text_of(playbook))):
            return found[1]
    return (roles.option(name) or {}).get("default")


def _is_file(word: str) -> bool:
    try:
        return Path(word).expanduser().is_file()
    except OSError, RuntimeError:
        return False


def _text_of(playbook: str) -> str:
    return (selection.PLAYBOOKS / f"{playbook}.yml").read_text(encoding="utf-8")


def _has_prefix_of_role(name: str) -> bool:
    roles = tuple(prefix for prefix in inputs_by_prefix() if prefix not in WITHOUT_ROLE)
    return name.startswith(roles) or name.lower().replace("-", "_").startswith(PREFIX)


def _worst(name: str, value: Any, runs: Runs) -> tuple[str, Verdict]:
    """Return the playbook in which a variable does most harm, and the verdict."""
    verdicts = [(one.name, narrowing.verdict(name, value, one, inputs_by_prefix(), run)) for one, run in runs]
    return max(verdicts, key=lambda pair: pair[1], default=("", Verdict()))


def _playbooks_of(steps: Sequence[selection.Step]) -> list[Playbook]:
    """Return our playbooks that have work in this run, except those that are a part of another."""
    plays = {id(step.play): step.play for step in steps if step.selected and step.action not in selection.PREPARATIONS}
    names = sorted({selection.playbook_of(play) for play in plays.values()}.intersection(narrowing.playbooks()))
    parts = {part for name in names for part in re.findall(r"import_playbook: (\w+)\.yml", _text_of(name))}
    return [narrowing.playbooks()[name] for name in names if name not in parts]


def _inputs_of(steps: Sequence[selection.Step], playbooks: Sequence[Playbook]) -> Inputs:
    prefixes = {PREFIX, *(f"{step.role}_" for step in steps)}
    prefixes |= {prefix for prefix, name in WITHOUT_ROLE.items() if any(one.name == name for one in playbooks)}
    return {prefix: names for prefix, names in inputs_by_prefix().items() if prefix in prefixes}


def _variables_of_hosts(loader: Any, variables: Mapping[str, Any]) -> dict[str, Mapping[str, Any]]:
    """Return the variables of each host, not rendered. Those of other hosts may be in a vault that stays closed."""
    load = selection.host_variables(loader, variables)
    found: dict[str, Mapping[str, Any]] = {name: {} for name in variables["groups"]["all"]}
    for name in found:
        with contextlib.suppress(AnsibleError):
            found[name] = {key: value for key, value in load(name).items() if key not in ("groups", "vars")}
    return found


def _beside_playbooks(loader: Any) -> Iterator[Any]:
    """Yield the contents of group_vars and host_vars beside the playbooks on the command line."""
    for path in variable_files([], [Path(name).parent for name in context.CLIARGS["args"]]):
        with contextlib.suppress(AnsibleError):
            yield loader.load_from_file(str(path.absolute()), trusted_as_template=True)


def _rendered(templar: Any, value: Any) -> Any:
    try:
        return templar.template(value)
    except AnsibleError:
        return None


def _runs(
    playbooks: Sequence[Playbook],
    given: Collection[str],
    hosts: Mapping[str, Mapping[str, Any]],
    templar: Any,
    variables: Mapping[str, Any],
) -> Runs:
    """Return what each playbook would do with this inventory and limit."""
    groups, specifications = variables["groups"], RoleInputs()

    def value(host: str, name: str, default: Any = None) -> Any:
        known = {**variables, **hosts[host]}
        return (
            _rendered(templar.copy_with_new_env(available_variables=known), known[name]) if name in known else default
        )

    roles = {}
    for host in hosts:
        named = group_variables({MONITORING: value(host, MONITORING)}).items()
        if own := {role for role, name in named if host in groups.get(str(value(host, name, role)), ())}:
            roles[host] = own
    places = {group: [host for host in members if host in roles] for group, members in groups.items()}
    for host in roles:
        others = (value(host, name) for name in ("ansible_host", "plainkube_address", "plainkube_zone"))
        for place in {host, *map(str, filter(None, others))}.difference(groups):
            places.setdefault(place, []).append(host)
    playing = [host for host in variables["ansible_play_hosts_all"] if host in hosts]
    typed = [name for option in context.CLIARGS.get("extra_vars") or () for name in dropped_words(str(option))[0]]
    runs = []
    for one in playbooks:
        working = [host for host in playing if roles.get(host, set()).intersection(one.roles or roles.get(host, ()))]
        # Playbooks that only use the API also run on a host outside the cluster.
        settings = {
            name: [value(host, name, default_of(name, specifications)) for host in working or playing]
            for name in one.inputs
        }
        choices = {name: found for name in one.inputs if (found := (specifications.option(name) or {}).get("choices"))}
        runs.append((one, Run(given, working, places, settings, choices, bool(context.CLIARGS.get("check")), typed)))
    return runs
