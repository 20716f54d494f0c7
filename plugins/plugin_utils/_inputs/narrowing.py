# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Deciding whether a playbook would destroy or interrupt more because it ignores a word of -e.

The name must say that it narrows the run, and the value must be narrower than what the run would do.
"""

from __future__ import annotations

import functools
import re
import shlex
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from difflib import get_close_matches
from fnmatch import fnmatchcase
from pathlib import Path
from typing import Any, NamedTuple

import yaml

from ...module_utils._contract.booleans import FALSE, TRUE, is_true
from ...module_utils._old_names.variables import new_name
from . import near_misses
from .near_misses import Inputs, letters

DECLARATIONS = Path(__file__).resolve().parents[2] / "data" / "narrowing.yml"
LIMIT = "--limit"
HOSTS_SHOWN = 3
NEGATIONS = ("except", "exclude", "no", "not", "skip", "without")
NOUNS = ("group", "host", "hostname", "machine", "member", "node", "server", "target", "worker", "zone")
HOST_WORDS = (*NOUNS, "except", "exclude", "limit", "only", "skip")
# These only accompany the others, as in ansible_limit and node_name.
FILLERS = ("ansible", "drain", "list", "my", "name", "pattern", "reboot", "to", "variable", *NEGATIONS)
PREVIEWS = ("check", "checkmode", "checkonly", "dry", "dryrun", "noop", "plan", "planonly", "preview", "simulate")
# One letter more or less, but not service for server.
SIMILAR_WORD = 0.85
# One swap in remove_node_host.
SIMILAR_TARGET = 0.9
# One swap in node-2.
SIMILAR_HOST = 0.8


@dataclass(frozen=True)
class Playbook:
    """An entry of plugins/data/narrowing.yml, which explains the fields."""

    name: str
    harmful: bool
    hosts: Sequence[str] | None = None
    instead: str = ""
    roles: Sequence[str] = ()
    shares: Sequence[str] = ()
    inputs: Mapping[str, Any] = field(default_factory=dict)


class Run(NamedTuple):
    """What a playbook would do.

    given: the names of the extra variables. hosts: those of the cluster on which it would work. places: the hosts of
    the cluster by each name that stands for some, such as a group or an address. settings: the values that its
    narrowing inputs have on these hosts. choices: of those inputs that have some. typed: the names that
    -e sets with name=value, unlike those of a file that other playbooks may share.
    """

    given: Collection[str]
    hosts: Collection[str]
    places: Mapping[str, Collection[str]]
    settings: Mapping[str, Sequence[Any]]
    choices: Mapping[str, Sequence[str]]
    check_mode: bool
    typed: Collection[str] = ()


class Verdict(NamedTuple):
    """proven: whether the harm is certain. advice: what to write instead, or empty if the word does no harm."""

    proven: bool = False
    advice: str = ""


@functools.cache
def playbooks() -> dict[str, Playbook]:
    """Return the declarations of all playbooks."""
    kinds = yaml.load(DECLARATIONS.read_bytes(), Loader=getattr(yaml, "CSafeLoader", yaml.SafeLoader))
    return {name: Playbook(name, kind == "harmful", **one) for kind in kinds for name, one in kinds[kind].items()}


def resembles(name: str, playbook: Playbook, inputs: Inputs) -> bool:
    """Return whether a name may be meant to narrow the playbook. Only then is its value worth a look."""
    return playbook.harmful and bool(
        _chooses_hosts(name, playbook, inputs)
        or _asks_for_preview(name, playbook, inputs)
        or any(_meant_inputs(name, playbook, inputs))
    )


def verdict(name: str, value: Any, playbook: Playbook, inputs: Inputs, run: Run) -> Verdict:
    """Return what follows if the playbook ignores a variable."""
    if not playbook.harmful:
        return Verdict()
    for meant, is_clear in _meant_inputs(name, playbook, inputs):
        wanted = not is_true(value) if _is_negated(name, meant) else value
        kind, choices = playbook.inputs[meant], run.choices.get(meant, ())
        narrower = any(_is_narrower(wanted, now, kind, choices, is_clear) for now in run.settings[meant])
        if narrower and meant not in run.given:
            return Verdict(True, f"Did you mean {meant}?")
    if _asks_for_preview(name, playbook, inputs) and is_true(value) and not run.check_mode:
        return Verdict(True, "For a dry run, use --check.")
    return _about_hosts(name, value, playbook, run) if _chooses_hosts(name, playbook, inputs) else Verdict()


def hosts_named(value: Any, places: Mapping[str, Collection[str]]) -> set[str]:
    """Return the hosts of the cluster that a list or a pattern selects."""
    chosen: set[str] = set()
    for number, item in enumerate(_items(value)):
        whole = item.lstrip("!&") in places or re.search(r":\d+$", item)
        for part in [item] if whole else re.split(r":(?![^\[]*\])", item):
            hosts = _hosts_at(part.lstrip("!&"), places)
            if part.startswith(("!", "&")):
                chosen = chosen or (set(places["all"]) if hosts and not number else set())
                chosen = chosen - hosts if part.startswith("!") else chosen & hosts
            else:
                chosen |= hosts
    return chosen


def _hosts_at(pattern: str, places: Mapping[str, Collection[str]]) -> set[str]:
    if pattern in places:
        return set(places[pattern])
    if (part := re.fullmatch(r"(.+)\[(-?\d+)(?::(\d*))?\]", pattern)) and part[1] in places:
        first, hosts = int(part[2]), list(places[part[1]])
        return set(hosts[first:][:1] if part[3] is None else hosts[first : int(part[3] or len(hosts)) + 1])
    # The short name of a host that the inventory has with its domain, and the other way round.
    names = [
        name
        for name in places
        if fnmatchcase(name.lower(), pattern.lower())
        or (name in places["all"] and (name.startswith(f"{pattern}.") or pattern.startswith(f"{name}.")))
    ]
    return {host for name in names for host in places[name]}


def _items(value: Any) -> list[str]:
    parts = value if isinstance(value, (list, tuple)) else [value]
    return [item for part in parts if isinstance(part, str) for item in re.findall(r"[^\s,;]+", part)]


def _about_hosts(name: str, value: Any, playbook: Playbook, run: Run) -> Verdict:
    """Return the verdict on a variable whose name says that it chooses hosts."""
    named = hosts_named(value, run.places)
    spared = bool(set(NEGATIONS).intersection(_words(name)))
    right = next(iter(playbook.hosts or ()), "")
    by_input = right not in ("", LIMIT)
    agrees = named.isdisjoint(run.hosts) if spared else named.issuperset(run.hosts)
    if value in ("", None, []) or (named and agrees and not by_input):
        return Verdict()
    if right == LIMIT:
        pattern = shlex.quote(",".join(f"!{host}" if spared else host for host in sorted(named)))
        advice = f"To choose hosts, use {LIMIT}{f' {pattern}' if 0 < len(named) <= HOSTS_SHOWN else ''}."
    elif right:
        advice = f"To choose the host, use -e {right}=NAME."
    else:
        advice = f"It works on the whole cluster: no variable and no {LIMIT} chooses its hosts. {playbook.instead}"
    is_chosen = by_input and any(new_name(given) in (playbook.hosts or ()) for given in run.given)
    # worker_nodes with all workers describes the cluster.
    describes = any(named == set(run.places.get(group, ())) for word in _words(name) for group in (word, f"{word}s"))
    # Whoever confirms a destruction and types a host means that host, however it is spelt.
    is_meant = named or _is_misspelt_host(value, run) or (name in run.typed and "confirm" in run.typed)
    is_guess = not is_meant or is_chosen or bool(named and describes) or new_name(name) in playbook.shares
    return Verdict(not is_guess, advice.strip())


def _is_misspelt_host(value: Any, run: Run) -> bool:
    hosts = [name.partition(".")[0] for name in run.places["all"]]
    # With a port, it is the address of a service.
    return any(get_close_matches(item, hosts, 1, SIMILAR_HOST) for item in _items(value) if ":" not in item)


def _words(name: str) -> list[str]:
    return re.findall(r"[a-z0-9]+", re.sub(r"(?<=[a-z])(?=[A-Z])", "_", name).lower())


@functools.cache
def _is_among(word: str, known: tuple[str, ...]) -> bool:
    """Return whether a word is one of these, its plural, or a slip of the finger."""
    swapped = any(sorted(word) in (sorted(one), sorted(f"{one}s")) and word[0] == one[0] for one in known)
    return swapped or bool(get_close_matches(word, known, 1, SIMILAR_WORD))


def _without_subject(name: str, subject: str) -> list[str]:
    """Return the words of a name but those that only say which playbook it is for, as maintenance does for maintain."""
    own = (*_words(subject), "plainkube")
    return [word for word in _words(name) if not (_is_among(word, own) or word[:5] in {one[:5] for one in own})]


def _chooses_hosts(name: str, playbook: Playbook, inputs: Inputs) -> bool:
    if playbook.hosts is None or new_name(name) in playbook.hosts:
        return False
    targets = [word for other in playbooks().values() for word in other.hosts or () if word != LIMIT]
    if near_misses.is_input(name, inputs):
        return new_name(name) in targets
    misspelt = get_close_matches(letters(name), list(map(letters, targets)), 1, SIMILAR_TARGET)
    # No word may give the name another meaning, as in ntp_server.
    rest = _without_subject(name, playbook.name.removesuffix("_cluster"))
    plain = all(word in FILLERS or _is_among(word, HOST_WORDS) for word in rest)
    return bool(misspelt) or (plain and any(_is_among(word, HOST_WORDS) for word in _words(name)))


def _asks_for_preview(name: str, playbook: Playbook, inputs: Inputs) -> bool:
    # run_checks and host_check ask for more checks, not for fewer changes.
    if near_misses.is_input(name, inputs) or re.fullmatch(rf".*checks|({'|'.join(NOUNS)})s?check", letters(name)):
        return False
    rest = "".join(_without_subject(name, f"ansible_{playbook.name}"))
    return bool(rest) and _is_among(rest, PREVIEWS)


def _is_negated(name: str, meant: str) -> bool:
    return any(word in NEGATIONS and word not in _words(meant) for word in _words(name))


def _ending(name: str, inputs: Inputs) -> str:
    return name.removeprefix(max((prefix for prefix in inputs if name in inputs[prefix]), key=len, default=""))


def _meant_inputs(name: str, playbook: Playbook, inputs: Inputs) -> Iterator[tuple[str, bool]]:
    """Yield the narrowing inputs that a name resembles, each with whether the name alone leaves no doubt."""
    is_input = near_misses.is_input(name, inputs)
    for meant, kind in playbook.inputs.items():
        ending = _ending(meant, inputs)
        if is_input:
            # The same input of another playbook. A single word, such as snapshot, has another meaning there.
            if "_" in ending and new_name(name) != meant and _ending(new_name(name), inputs) == ending:
                yield meant, False
            continue
        subject = f"{playbook.name}_{meant.removesuffix(ending)}"
        rest = _without_subject(name, subject)
        has_prefix = len(rest) < len(_words(name))
        rest = [word for word in rest if word not in NEGATIONS or word in _words(meant)]
        wanted = "".join(_without_subject(ending, subject))
        if near_misses.likeness(name, meant) >= near_misses.SIMILAR_NAME:
            yield meant, True
        elif near_misses.likeness("".join(rest), wanted) >= near_misses.SIMILAR_ENDING:
            if has_prefix or kind != "any_with_prefix":
                yield meant, has_prefix
        elif kind == "choice" and not rest:
            # keys=etcd
            yield meant, False


def _is_narrower(value: Any, now: Any, kind: Any, choices: Sequence[str], is_clear: bool) -> bool:
    """Return whether a value makes the playbook do less than the one in effect. kind: as in the declarations."""
    if value in ("", None, [], {}) or value == now:
        return False
    if isinstance(kind, list):
        order = [_level(one) for one in kind]
        if _level(value) not in order:
            # reboot=false means never, and a misspelt value of a misspelt name was still meant to narrow.
            return (_level(value) == "false" or (is_clear and _level(value) != "true")) and _level(now) != order[0]
        return _level(now) not in order[: order.index(_level(value)) + 1]
    if kind in ("lower", "higher"):
        try:
            return float(value) < float(now) if kind == "lower" else float(value) > float(now)
        except TypeError, ValueError:
            return is_clear
    if _level(value) in ("true", "false") or str(value) == str(now):
        return False
    return is_clear or kind != "choice" or any(item in choices for item in _items(value))


def _level(value: Any) -> str:
    text = letters(str(value))
    return "true" if text in {*TRUE, "1"} else "false" if text in {*FALSE, "0"} else text
