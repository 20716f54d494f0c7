# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Checking -e before a run connects to a host. Ansible ignores what it cannot use, and the run goes on without it."""

from __future__ import annotations

import contextlib
import re
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from pathlib import Path
from typing import Any

from ansible import context
from ansible.errors import AnsibleError
from ansible.parsing.splitter import parse_kv
from ansible_collections.plainkube.cluster.plugins.module_utils._components.records import ROLES, role_names
from ansible_collections.plainkube.cluster.plugins.module_utils._contract.faults import PREFIX
from ansible_collections.plainkube.cluster.plugins.module_utils._contract.foreign import KUBESPRAY
from ansible_collections.plainkube.cluster.plugins.module_utils._old_names.variables import successors
from ansible_collections.plainkube.cluster.plugins.plugin_utils._inputs import near_misses, selection
from ansible_collections.plainkube.cluster.plugins.plugin_utils._inputs.spellings import variable_files

# Where Ansible puts the words of -e that are not name=value.
LEFT_OVER = "_raw_params"
# The playbook migrate_etcd has inputs, but no role.
MIGRATION = "etcd_migrate_"


def inputs_by_prefix() -> dict[str, set[str]]:
    """Return the names of all inputs. To parse the specifications would delay every run."""
    found = {}
    for role in role_names():
        prefix = PREFIX if role == "cluster" else f"{role}_"
        text = (ROLES / role / "meta/argument_specs.yml").read_text(encoding="utf-8")
        found[prefix] = set(re.findall(rf"(?m)^ {{6}}({prefix}\w+):", text))
    playbook = (selection.PLAYBOOKS / "migrate_etcd.yml").read_text(encoding="utf-8")
    return {**found, MIGRATION: set(re.findall(rf"(?<![\w.]){MIGRATION}\w+", playbook))}


def left_over_faults(options: Sequence[str], inputs: Mapping[str, Collection[str]]) -> Iterator[str]:
    """Yield the options -e with words that Ansible drops. Only names are shown: the words may be part of a secret."""
    for option in options:
        pairs = {} if option.startswith(("@", "[", "{")) else parse_kv(option)
        if not (words := pairs.pop(LEFT_OVER, "").split()):
            continue
        if names := [name for word in words for name in near_misses.meant(word, inputs)]:
            yield f"-e has a name without a value. Write it as -e {names[0]}=VALUE."
        elif pairs:
            example = f"""-e '{{"{[*pairs][-1]}": "a b"}}'"""
            yield (
                f"The -e that sets {', '.join(pairs)} has further words after a space, which Ansible would drop. "
                f"Separate the items of a list with commas alone, and write a text with spaces as {example}."
            )
        else:
            yield "An -e is neither name=value, nor JSON, nor @FILE, so Ansible would ignore it."


def suspects_among(names: Iterable[str], inputs: Mapping[str, Collection[str]]) -> list[str]:
    """Return the names that would be a mistake in one of our playbooks."""
    known = {*near_misses.SHORT_NAMES, *KUBESPRAY, *successors(), *(name for some in inputs.values() for name in some)}
    unknown = [name for name in names if name not in known and not name.startswith(near_misses.FOREIGN_PREFIXES)]
    distinctive = _distinctive(inputs) if unknown else []
    return [name for name in unknown if near_misses.misspelling(name, inputs, distinctive)]


def faults(loader: Any, variables: Mapping[str, Any], given: Collection[str]) -> list[str]:
    """Return what is wrong with the extra variables. given: their names."""
    if not (options := [str(option) for option in context.CLIARGS.get("extra_vars") or ()]):
        return []
    inputs = inputs_by_prefix()
    found = list(left_over_faults(options, inputs))
    # Finding the playbook's own inputs takes a second.
    if suspects := suspects_among(given, inputs):
        steps = selection.steps_of_run(loader, variables["ansible_run_tags"], variables["ansible_skip_tags"])
        # The user's own tasks may read any name.
        own = {} if selection.has_own_tasks(steps) else _of_playbook(inputs, steps)
        distinctive = _distinctive(own)
        used = _used_by_inventory(loader, variables["ansible_inventory_sources"], options)
        found += filter(
            None, (near_misses.misspelling(name, own, distinctive) for name in suspects if name not in used)
        )
    return found


def _distinctive(inputs: Mapping[str, Collection[str]]) -> list[str]:
    """Return the prefixes that name a task of ours, such as grant_access_. Other software also has etcd_ and node_."""
    site = (selection.PLAYBOOKS / "site.yml").read_text(encoding="utf-8")
    installed = {f"{role}_" for role in re.findall(r"plainkube\.cluster\.(\w+)", site)}
    components = {f"{path.parent.name}_" for path in ROLES.glob("*/component.yml")}
    return [prefix for prefix in inputs if prefix.count("_") > 1 and prefix not in installed | components]


def _of_playbook(inputs: Mapping[str, set[str]], steps: Sequence[selection.Step]) -> dict[str, set[str]]:
    prefixes = {PREFIX, *(f"{step.role}_" for step in steps)}
    prefixes |= {MIGRATION} if any(step.action == "etcd_migrate" for step in steps) else set()
    return {prefix: names for prefix, names in inputs.items() if prefix in prefixes}


def _used_by_inventory(loader: Any, sources: Sequence[str], options: Sequence[str]) -> set[str]:
    """Return the words in the user's templates, which may pass a variable with any name on to an input."""
    texts, playbooks = [*options], [Path(name) for name in context.CLIARGS["args"]]
    files = variable_files(
        [*sources, *(one[1:] for one in options if one.startswith("@"))], [one.parent for one in playbooks]
    )
    for path in [*files, *(one for one in playbooks if one.is_file())]:
        with contextlib.suppress(AnsibleError):
            texts.append(loader.get_text_file_contents(str(path.absolute())))
    templates = (found for text in texts for found in re.findall(r"(?s)\{[{%].*?[%}]\}", text))
    return {word for template in templates for word in re.findall(r"\w+", template)}
