# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""docs/playbooks.md lists every playbook, with inputs that exist."""

from __future__ import annotations

import re
from pathlib import Path

import pytest
from playbook_files import playbooks
from playbook_page import row

ROOT = Path(__file__).resolve().parents[2]
ROWS = re.findall(r"(?m)^\| \[`(\S+)`\]\S+ \| .+ \| (.+) \| .+ \|$", (ROOT / "docs/playbooks.md").read_text("utf-8"))
PLAYBOOK = """---
# Paints the hosts, as of site.yml: ansible-playbook plainkube.cluster.paint -e confirm=NAME -e '{"paint_twice": true}'
# It skips hosts with the label example.org/wet-paint=yes: docs/hosts.md.
# Changes: the colour of the hosts.
- name: Paint
  tasks:
    # Not leading: -e other=1
    - ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: contract}
    - ansible.builtin.import_role: {name: plainkube.cluster.paint, public: true}
"""
SPECIFICATIONS = {"paint": {"options": {"paint_colour": {"required": True}, "paint_brush": {}}}}


def test_every_playbook_has_one_row() -> None:
    """If a playbook is missing, run tools/generate-docs."""
    assert sorted(name for name, _inputs in ROWS) == [path.name for path in playbooks(ROOT)]


def test_every_input_is_in_a_specification_or_read_by_the_playbook_or_its_roles() -> None:
    specifications = "".join(path.read_text("utf-8") for path in ROOT.glob("roles/*/meta/argument_specs.yml"))
    declared = set(re.findall(r"(?m)^ {6}(\w+):", specifications))
    unknown = []
    for name, inputs in ROWS:
        defaults = [ROOT / "roles" / role / "defaults/main.yml" for role in re.findall(r"roles/(\w+)/", inputs)]
        code = "".join(path.read_text("utf-8") for path in [ROOT / "playbooks" / name, *defaults])
        read = set(re.findall(r"(\w+) \| default\(", code))
        unknown += [(name, variable) for variable in re.findall(r"`(\w+)`", inputs) if variable not in declared | read]
    assert unknown == []


def test_a_row_comes_from_the_leading_comment_and_the_roles() -> None:
    assert row("paint.yml", PLAYBOOK, SPECIFICATIONS).strip("| ").split(" | ") == [
        "[`paint.yml`](hosts.md)",
        "Paints the hosts, as of site.yml.",
        "`confirm`, `paint_twice`, `paint_colour`. Role [paint](../roles/paint/README.md)",
        "The colour of the hosts.",
    ]


@pytest.mark.parametrize(
    ("old", "new", "needed"),
    [
        ("site.yml: ansible", "site.yml\n# ansible", "a first sentence"),
        ("docs/hosts.md", "the manual", "the name of its page"),
        ("# Changes: the colour of the hosts.\n", "", "a last line"),
        ("colour of", "colour\n# of", "a last line"),
    ],
)
def test_an_incomplete_comment_is_refused(old: str, new: str, needed: str) -> None:
    with pytest.raises(ValueError, match=f"playbooks/paint.yml needs {needed}"):
        row("paint.yml", PLAYBOOK.replace(old, new), SPECIFICATIONS)


def test_messages_name_playbooks_that_exist_in_a_form_that_needs_no_checkout():
    names = {path.stem for path in playbooks(ROOT)}
    files = [path for folder in ("plugins", "roles", "playbooks") for path in (ROOT / folder).rglob("*.*")]
    texts = {str(path.relative_to(ROOT)): path.read_text() for path in files if path.suffix in (".py", ".yml", ".j2")}
    # The example of this lookup passes a file.
    assert [name for name, text in texts.items() if re.search(r"playbooks/\w+\.yml", text)] == [
        "plugins/lookup/survey.py"
    ]
    commands = re.findall(r"ansible-playbook (?:-i \S+ )?plainkube\.cluster\.(\w+)", "\n".join(texts.values()))
    assert {"site", "reset"} < set(commands) <= names
