# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Saying once what is true of many hosts."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterable, Mapping

NAMES_SHOWN = 8
NUMBER = re.compile(r"([0-9]+)")
# Other numbers, such as ports and versions, tell causes apart.
MEASUREMENT = re.compile(r"\b[0-9.]+ (?:ms|s|min|h|d|MiB|times)\b")
ABOUT_A_HOST = re.compile(r"([^:,]* |)([^\s:]+): (.*)", re.DOTALL)


def host_list(hosts: Collection[str]) -> str:
    """Return the names of hosts. Many are counted, and shortened to ranges such as "worker-01 to worker-80"."""
    names = sorted(hosts, key=lambda name: NUMBER.sub(lambda number: number[0].zfill(20), name))
    if len(names) <= NAMES_SHOWN:
        return ", ".join(names)
    runs: list[list[str]] = []
    for name in names:
        if runs and name in _successors(runs[-1][-1]):
            runs[-1].append(name)
        else:
            runs.append([name])
    shown = ", ".join(f"{run[0]} to {run[-1]}" if len(run) > 2 else ", ".join(run) for run in runs[:NAMES_SHOWN])
    more = sum(map(len, runs[NAMES_SHOWN:]))
    return f"{shown}{f' and {more} more' if more else ''} ({len(names)} hosts)"


def _successors(name: str) -> list[str]:
    return [
        name[: number.start()] + str(int(number[0]) + 1).zfill(len(number[0])) + name[number.end() :]
        for number in NUMBER.finditer(name)
    ]


def by_cause(warnings: Iterable[str], hosts: Collection[str]) -> list[str]:
    """Return one warning for all that differ only in their host and its measurements. It names each of the hosts."""
    causes: dict[tuple[str, str], dict[str, str]] = {}
    for warning in warnings:
        found = ABOUT_A_HOST.fullmatch(warning)
        if found and found[2] in hosts:
            causes.setdefault((found[1], MEASUREMENT.sub("", found[3])), {})[found[2]] = warning
        else:
            causes[warning, ""] = {"": warning}
    return [_one_warning(texts) for texts in causes.values()]


def _one_warning(texts: Mapping[str, str]) -> str:
    """Return the warning of the first host. The others follow with their first measurement, which may be far worse."""
    first, *others = sorted(texts)
    figures = {host: found[0] if (found := MEASUREMENT.search(text)) else "" for host, text in texts.items()}
    named = [host if figures[host] == figures[first] else f"{host} with {figures[host]}" for host in others]
    return texts[first] + (f" (likewise on {', '.join(named)})" if named else "")
