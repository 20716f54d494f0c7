# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Checking -e before a run connects to a host. Ansible ignores what nothing reads, and the run goes on without it.

Every playbook refuses a dropped word, and a name that resembles one of its own inputs. One that destroys or interrupts
refuses whatever it does not read. The others warn if the name resembles a setting of the cluster.
"""

from __future__ import annotations

import contextlib
import re
from collections.abc import Collection, Iterator, Mapping, Sequence
from pathlib import Path
from typing import Any, NamedTuple

from ansible import context
from ansible.errors import AnsibleError
from ansible.utils.vars import load_extra_vars

from . import narrowing, selection, uses
from .narrowing import Playbook
from .old_names import FOREIGN, successors
from .spellings import variable_files

# Where Ansible puts the words of -e that are not name=value.
LEFT_OVER = "_raw_params"
DROPPED = (
    "An -e has a word that is not NAME=VALUE, which Ansible drops. Write a variable as -e NAME=VALUE, a file as "
    """-e @FILE, a list with commas and no spaces, and a text with spaces as -e '{"NAME": "a b"}'."""
)


class Finding(NamedTuple):
    """A mistake in -e. It shows no value: that may be a secret."""

    message: str
    refuses: bool


def findings(loader: Any, templar: Any, variables: Mapping[str, Any]) -> list[Finding]:
    """Return the mistakes in the extra variables of this run."""
    given = {str(name): value for name, value in load_extra_vars(loader).items()}
    # To load a playbook takes a second, and a dynamic inventory may take longer.
    names = [name for name in given if not narrowing.is_read(name)]
    if not names:
        return []
    run, plays = _playbooks(loader, variables)
    if not judged(names, run):
        return []
    hosts = _variables_of_hosts(loader, variables)
    of_user = [play.get_ds() for play in plays if not selection.playbook_of(play)]
    places = [given, *hosts, *(play.vars for play in plays), *_beside_playbooks(loader)]
    read, foreign = uses.names_read([places, of_user]), set[str]()
    for place in places:
        if isinstance(place, Mapping) and FOREIGN in place:
            listed = templar.copy_with_new_env(available_variables={**variables, **place}).template(place[FOREIGN])
            foreign.update(map(str, listed if isinstance(listed, list) else [listed]))
    unused = [name for name in names if name == LEFT_OVER or not (name in read or narrowing.matches(name, foreign))]
    return judged(unused, run)


def judged(names: Collection[str], run: Sequence[Playbook]) -> list[Finding]:
    """Return the findings about extra variables that are not the user's own, in a run of these playbooks."""
    found = [Finding(DROPPED, refuses=True)] if LEFT_OVER in names else []
    for playbook in run:
        unread = [name for name in names if name != LEFT_OVER and not narrowing.is_read(name, playbook, run)]
        near = {
            name: meant for name in unread if (meant := successors().get(name) or narrowing.nearest(name, playbook))
        }
        if not (shown := unread if playbook.harmful else list(near)):
            continue
        parts = [f"{playbook.name}.yml does not read {', '.join(shown)}."]
        parts += [f"Did you mean {meant}?" for meant in near.values()]
        if playbook.harmful:
            own = ", ".join(narrowing.own_inputs(playbook))
            parts += [own and f"It reads {own}.", playbook.advice, "For a dry run, use --check."]
        parts.append(f"If a variable belongs to other software, list it in {FOREIGN}.")
        # Jobs may share a file with the inputs of several playbooks. Roles refuse an old name themselves.
        misspelt = {meant for name, meant in near.items() if name not in narrowing.inputs() | successors()}
        refuses = playbook.harmful or not misspelt.isdisjoint(narrowing.own_inputs(playbook))
        found.append(Finding(" ".join(" ".join(parts).split()), refuses))
    return found


def _playbooks(loader: Any, variables: Mapping[str, Any]) -> tuple[list[Playbook], list[Any]]:
    """Return our playbooks in this run, except those that are a part of another, and the plays of a user's playbook."""
    declared = narrowing.playbooks()
    ours = {selection.COLLECTION + name: name for name in declared}
    ours |= {str(selection.PLAYBOOKS / f"{name}.yml"): name for name in declared}
    names = {ours.get(word) or ours.get(str(Path(word).resolve()), "") for word in context.CLIARGS["args"]}
    plays = []
    if "" in names:
        steps = selection.steps_of_run(loader, variables["ansible_run_tags"], variables["ansible_skip_tags"])
        plays = list({id(step.play): step.play for step in steps}.values())
        working = {id(step.play) for step in steps if step.selected and step.action not in selection.PREPARATIONS}
        names = {selection.playbook_of(play) for play in plays if id(play) in working}.intersection(declared)
        names -= {part for name in names for part in re.findall(r"import_playbook: (\w+)\.yml", declared[name].text)}
    return [declared[name] for name in sorted(names)], plays


def _variables_of_hosts(loader: Any, variables: Mapping[str, Any]) -> list[Mapping[str, Any]]:
    """Return the variables of each host, not rendered. Those of other hosts may be in a vault that stays closed."""
    load = selection.host_variables(loader, variables)
    found: list[Mapping[str, Any]] = []
    for name in variables["groups"]["all"]:
        with contextlib.suppress(AnsibleError):
            found.append({key: value for key, value in load(name).items() if key not in ("groups", "vars")})
    return found


def _beside_playbooks(loader: Any) -> Iterator[Any]:
    """Yield the contents of group_vars and host_vars beside the playbooks on the command line."""
    for path in variable_files([], [Path(name).parent for name in context.CLIARGS["args"]]):
        with contextlib.suppress(AnsibleError):
            yield loader.load_from_file(str(path.absolute()), trusted_as_template=True)
