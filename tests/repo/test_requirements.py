# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Users get version ranges; a checkout gets pinned versions."""

from __future__ import annotations

import re
from importlib.metadata import requires
from pathlib import Path

from packaging.requirements import Requirement
from packaging.utils import canonicalize_name

ROOT = Path(__file__).resolve().parents[2]


def read(name: str) -> list[Requirement]:
    text = re.sub(r"#.*", "", (ROOT / name).read_text(encoding="utf-8"))
    return [Requirement(line) for line in text.splitlines() if line.strip() and not line.startswith("-")]


def test_every_package_of_the_environment_has_its_exact_version() -> None:
    """This includes transitive dependencies: one missing from constraints.txt could change overnight."""
    pinned = {
        canonicalize_name(known.name) for known in read("constraints.txt") if str(known.specifier).startswith("==")
    }
    todo = read("requirements.txt") + read("requirements-dev.txt")
    needed: set[str] = set()
    while todo:
        requirement = todo.pop()
        name = canonicalize_name(requirement.name)
        if name not in needed:
            needed.add(name)
            children = [Requirement(text) for text in requires(name) or ()]
            extras = requirement.extras or {""}
            todo += [
                child
                for child in children
                if not child.marker or any(child.marker.evaluate({"extra": extra}) for extra in extras)
            ]
    assert sorted(needed - pinned) == []


def test_requirements_do_not_clash_with_those_of_other_collections() -> None:
    """Execution environments install the requirements of several collections together."""
    assert [str(known) for known in read("requirements.txt") if "==" in str(known.specifier)] == []
