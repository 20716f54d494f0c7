# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Which controls apply to a host, and what they require together. The data is in plugins/data/hardening."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

RELEASES = ("12", "13")
SYSCTLS = "/etc/sysctl.d/90-plainkube-hardening.conf"
MODULES = "/etc/modprobe.d/plainkube-hardening.conf"
EVERYTHING = "all"

Control = Mapping[str, Any]
# Controls by topic and name.
Topics = Mapping[str, Mapping[str, Control]]


@dataclass
class Needs:
    """What a host's controls require. owners: the controls behind each path and package."""

    settings: dict[str, dict[str, str]] = field(default_factory=dict)
    lines: dict[str, list[str]] = field(default_factory=dict)
    drops: dict[str, str] = field(default_factory=dict)
    expects: dict[str, str] = field(default_factory=dict)
    lists: dict[str, list[Any]] = field(default_factory=dict)
    owners: dict[str, list[str]] = field(default_factory=dict)

    def of(self, kind: str) -> list[Any]:
        """Return the entries of all controls under a key such as packages."""
        return self.lists.get(kind, [])


def switches(topics: Topics) -> list[str]:
    """Return everything that can be turned off."""
    return [EVERYTHING, *topics, *(name for controls in topics.values() for name in controls)]


def turned_on(topics: Topics, skip: Collection[str]) -> dict[str, Control]:
    """Return the controls that are not turned off, by name."""
    return {
        name: control
        for topic, controls in topics.items()
        for name, control in controls.items()
        if not {EVERYTHING, topic, name}.intersection(skip)
    }


def needs_of(controls: Mapping[str, Control], release: str, inputs: Mapping[str, Sequence[str]]) -> Needs:
    """Return what these controls require on a release of Debian. inputs: the lists that stand for {name}."""
    needs = Needs()
    for name, control in controls.items():
        settings, lines = _by_file(control)
        for path, values in settings.items():
            needs.settings.setdefault(path, {}).update(
                {key: _value(value, release, inputs) for key, value in values.items()}
            )
        for path, more in lines.items():
            needs.lines.setdefault(path, []).extend(more)
        needs.drops.update(control.get("drops", {}))
        needs.expects.update(control.get("expects", {}))
        for kind in ("packages", "removes", "reports", "creates", "modes", "modules"):
            needs.lists.setdefault(kind, []).extend(control.get(kind, ()))
        for thing in {*settings, *lines, *_named(control)}:
            needs.owners.setdefault(thing, []).append(name)
    return needs


def _by_file(control: Control) -> tuple[dict[str, Any], dict[str, Any]]:
    """Return a control's settings and lines by file, with its sysctls and modules."""
    settings, lines = dict(control.get("settings", {})), dict(control.get("lines", {}))
    if "sysctls" in control:
        # "all" and "default" do not reach an interface that exists already.
        of_each = {key.replace(".conf.default.", ".conf.*."): value for key, value in control["sysctls"].items()}
        settings[SYSCTLS] = {**control["sysctls"], **of_each}
    if "modules" in control:
        # The first keeps the module from being loaded by name, the second by its aliases.
        lines[MODULES] = [
            line for name in control["modules"] for line in (f"install {name} /bin/false", f"blacklist {name}")
        ]
    return settings, lines


def _named(control: Control) -> Iterator[str]:
    for kind in ("drops", "expects", "packages", "removes", "creates"):
        yield from control.get(kind, ())


def _value(value: Any, release: str, inputs: Mapping[str, Sequence[str]]) -> str:
    if isinstance(value, Mapping):
        return str({str(key): each for key, each in value.items()}[release])
    words = inputs.get(str(value).strip("{}")) if str(value).startswith("{") else None
    return str(value) if words is None else " ".join(words)
