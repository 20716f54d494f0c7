# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Users get version ranges; a checkout gets pinned versions."""

from __future__ import annotations

import re
import subprocess
import sys
from importlib.metadata import requires
from pathlib import Path

import pytest
from ansible_collections.plainkube.cluster.plugins.lookup._require_versions import ANSIBLE, PYTHON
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


def test_every_file_states_the_same_versions():
    python = (ROOT / ".python-version").read_text().strip()
    stated = {
        "pyproject.toml": [f'target-version = "py{python.replace(".", "")}"', f'python_version = "{python}"'],
        "execution-environment.yml": [f"package_system: python{python},", f'"ansible-core>={ANSIBLE}"'],
        "meta/runtime.yml": [f'requires_ansible: ">={ANSIBLE}.0"'],
        "requirements.txt": [f"ansible-core>={ANSIBLE}\n"],
        "docs/requirements.md": [f"Python {python} or newer", f"ansible-core {ANSIBLE} or newer"],
    }
    assert python == PYTHON
    assert [
        (name, text) for name, texts in stated.items() for text in texts if text not in (ROOT / name).read_text()
    ] == []
    assert [path.name for path in ROOT.glob("tests/sanity/ignore-*")] == [f"ignore-{ANSIBLE}.txt"]


@pytest.mark.parametrize(
    ("module", "text", "fate"),
    [
        ("ansible._internal._ssh._ssh_agent", "DSA is deprecated", "hidden"),
        ("ansible._internal._ssh._ssh_agent", "RSA is deprecated", "shown"),
        ("other", "DSA is deprecated", "shown"),
        ("ansible_collections.plainkube.cluster.plugins.action.files", "DSA is deprecated", "error"),
    ],
)
def test_the_environment_hides_one_warning_and_tests_fail_on_ours(module, text, fate):
    code = f"import warnings; warnings.warn_explicit({text!r}, UserWarning, 'file', 1, {module!r})"
    done = subprocess.run(
        [sys.executable, "-c", code], env={"PLAINKUBE_STRICT_WARNINGS": "1"}, capture_output=True, check=False
    )
    assert ("error" if done.returncode else "shown" if done.stderr else "hidden") == fate
