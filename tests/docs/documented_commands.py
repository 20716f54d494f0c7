# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The commands that README.md, CONTRIBUTING.md and docs/*.md show, and how commands.yml says to run them.

A command is a line of an indented or fenced block, or code in a sentence or table, that starts with a known program.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from pathlib import Path
from textwrap import dedent
from typing import Any

import yaml

ROOT = Path(__file__).resolve().parents[2]
PAGES = ["README.md", "CONTRIBUTING.md", *sorted(f"docs/{path.name}" for path in (ROOT / "docs").glob("*.md"))]
SHELLS = ("", "bash", "console", "sh", "shell")
ASSIGNMENT = re.compile(r"[A-Za-z_]+=")
COMMENT = re.compile(r"\s+# .*$", re.MULTILINE)
CODE = re.compile(r"`([^`\n]+)`")
# Placeholders that the reader fills in, such as <host> or an ellipsis.
PLACEHOLDER = re.compile(r"<[a-zA-Z][^<>|&;\n]*>|\.\.\.")


def program(line: str) -> str:
    """Return the name of the program that a line runs, without its path or leading variable assignments."""
    word = next((word for word in line.split() if not ASSIGNMENT.match(word)), "")
    return word.rstrip(";").rpartition("/")[2]


def blocks(text: str) -> Iterator[list[str]]:
    """Yield the lines of each indented block, and of each fenced one that is not data. Blank lines do not end it."""
    block: list[str] = []
    fence = None
    for line in [*text.splitlines(), "end"]:
        if line.lstrip().startswith("```"):
            fence = line.strip(" `") if fence is None else None
        elif (line.startswith("    ") if fence is None else fence in SHELLS) or (block and not line.strip()):
            block.append(line.strip())
            continue
        if block:
            yield block
            block = []


def commands(text: str, programs: set[str]) -> Iterator[str]:
    """Yield the commands of a page as a reader copies them, without comments."""
    for block in blocks(text):
        # Other blocks show program output or file contents.
        if program(block[0]) not in programs:
            continue
        for command in re.split(r"(?<![\\|])\n", "\n".join(block)):
            if program(command) in programs:
                yield COMMENT.sub("", command)
    prose = re.sub(r"^ *```.*?^ *```|^    .*?$", "", text, flags=re.DOTALL | re.MULTILINE)
    for code in CODE.findall(prose):
        if program(code) in programs and " " in code:
            yield code.replace("\\|", "|")


def name_of(command: str) -> str:
    """Return a command as commands.yml names it: on one line, and with the file of a playbook for its full name."""
    line = re.sub(r"\s*\\?\n\s*", " ", command).strip()
    if program(line) != "ansible-playbook":
        return line
    return re.sub(r" plainkube\.cluster\.(\w+)", r" playbooks/\1.yml", line).replace("playbooks/site.yml", "site.yml")


def printed(page: str, language: str) -> list[str]:
    """Return the fenced blocks of a page that are in this language, as a reader copies them."""
    text = (ROOT / page).read_text(encoding="utf-8")
    return [dedent(block) for block in re.findall(rf"(?s)```{language}\n(.*?) *```", text)]


def subject(name: str) -> str:
    """Return what a test of this command must mention: its playbook, target or subcommand."""
    playbook = re.search(r"playbooks/(\w+\.yml)", name)
    words = [word for word in name.split() if not ASSIGNMENT.match(word) and not word.startswith("-")]
    return playbook[1] if playbook else words[1]


@dataclass(frozen=True)
class Step:
    """A command to run.

    command: the name of a documented command. shell: an undocumented command, for setup or cleanup.
    where: a host or `controller`; the default depends on the program. values: replacements in addition to the global
    ones. before: commands to run first in the same shell. add: arguments that the page leaves to the reader.
    status: an exit status to accept besides 0.
    """

    command: str = ""
    shell: str = ""
    where: str = ""
    values: Mapping[str, str] = field(default_factory=dict)
    before: str = ""
    add: str = ""
    status: int = 0

    def __str__(self) -> str:
        return self.command or self.shell


@dataclass(frozen=True)
class Plan:
    """The contents of commands.yml, which documents the fields."""

    programs: dict[str, list[str]]
    values: dict[str, str]
    first: list[Step]
    last: list[Step]
    followed: dict[str, str]
    elsewhere: dict[str, list[str]]
    never: dict[str, list[str]]

    def documented(self) -> dict[str, tuple[str, str]]:
        """Return the page and the text of each documented command, by its name. Followed pages are left out."""
        programs = {name for names in self.programs.values() for name in names}
        found: dict[str, tuple[str, str]] = {}
        for page in (page for page in PAGES if page not in self.followed):
            for command in commands((ROOT / page).read_text(encoding="utf-8"), programs):
                found.setdefault(name_of(command), (page, command))
        return found

    def listed(self) -> list[str]:
        """Return the names of all commands listed in commands.yml."""
        steps = [step.command for step in [*self.first, *self.last] if step.command]
        return [*steps, *(name for part in (self.elsewhere, self.never) for names in part.values() for name in names)]

    def steps(self) -> list[Step]:
        """Return all steps in order. Unlisted commands run between `first` and `last`."""
        listed = set(self.listed())
        return [*self.first, *(Step(name) for name in self.documented() if name not in listed), *self.last]

    def place(self, step: Step) -> str:
        """Return where a step runs."""
        starts = program(step.command)
        return step.where or next((place for place, names in self.programs.items() if starts in names), "controller")

    def script(self, step: Step, text: str) -> str:
        """Return the shell script for a step, given the text of its command in the documentation."""
        values = {**self.values, **step.values}
        script = step.shell or text
        # Longest first: one placeholder may contain another.
        for wanted in sorted(values, key=len, reverse=True):
            script = script.replace(wanted, values[wanted])
        return "\n".join(part for part in (step.before, f"{script} {step.add}".strip()) if part)


def load() -> Plan:
    """Load commands.yml."""
    data: dict[str, Any] = yaml.safe_load(Path(__file__).with_name("commands.yml").read_text(encoding="utf-8"))
    for part in ("first", "last"):
        data[part] = [Step(**({"command": item} if isinstance(item, str) else item)) for item in data[part]]
    data["programs"] = {place: names.split() for place, names in data["programs"].items()}
    return Plan(**data)
