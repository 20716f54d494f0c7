# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Every documented command is run by a test, or tests/docs/commands.yml explains why not.

The pages and headings that messages name exist.
"""

from __future__ import annotations

import re
import subprocess
from pathlib import Path

from documented_commands import PLACEHOLDER, ROOT, commands, load, printed, subject

PLAN = load()
DOCUMENTED = PLAN.documented()
PAGE = """
To start, run `make cluster` or `make`, not `cluster.yml`:

    make cluster        # takes minutes
    PART=1 tools/artifacts fill \\
      --all

    Lab is up

| Task | Command |
|---|---|
| count | `kubectl get pods \\| wc -l` |

```yaml
make: [cluster]
```

1. In a list:

       openssl rand -hex 32 |
         kubectl apply -f -

       kubectl get nodes

A file:

    # group_vars/all.yml
    make: true
"""


def test_commands_are_found_in_blocks_and_in_sentences() -> None:
    assert list(commands(PAGE, {"make", "kubectl", "artifacts", "openssl"})) == [
        "make cluster",
        "PART=1 tools/artifacts fill \\\n--all",
        "openssl rand -hex 32 |\nkubectl apply -f -",
        "kubectl get nodes",
        "make cluster",
        "kubectl get pods | wc -l",
    ]


def test_only_documented_commands_are_listed_each_once() -> None:
    listed = PLAN.listed()
    assert [name for name in listed if name not in DOCUMENTED] == []
    assert [name for name in DOCUMENTED if listed.count(name) > 1] == []


def test_every_placeholder_has_a_value() -> None:
    """A command that fails here needs a value, or an entry that says how to run it."""
    scripts = {str(step): PLAN.script(step, DOCUMENTED.get(step.command, ("", ""))[1]) for step in PLAN.steps()}
    assert {name: found for name, script in scripts.items() if (found := PLACEHOLDER.findall(script))} == {}
    texts = [step.shell or DOCUMENTED[step.command][1] for step in PLAN.steps()]
    assert [value for value in PLAN.values if not any(value in text for text in texts)] == []


def test_no_command_runs_unlisted_that_is_known_to_need_a_decision() -> None:
    """A make target can take hours, and a sentence often names a verb of kubectl without its arguments."""
    unlisted = DOCUMENTED.keys() - PLAN.listed()
    assert sorted(name for name in unlisted if re.fullmatch(r"make .*|kubectl \w+", name)) == []


def test_tests_that_run_commands_exist_and_name_what_they_run() -> None:
    faults = []
    for test, names in PLAN.elsewhere.items():
        path, _colons, function = test.partition("::")
        text = (ROOT / path).read_text(encoding="utf-8") if (ROOT / path).is_file() else ""
        if not text or (function and f"def {function}(" not in text):
            faults.append(f"{test} does not exist")
        faults += [f"{path} does not run it: {name}" for name in names if subject(name) not in text]
    assert faults == []


def test_the_test_of_a_followed_page_knows_each_of_its_blocks() -> None:
    for page, test in PLAN.followed.items():
        text = (ROOT / test).read_text(encoding="utf-8")
        assert f'"{page}"' in text
        for language in ("sh", "yaml"):
            # Such as FIRST, SECOND = printed(PAGE, "sh")
            [names] = re.findall(rf'(?m)^([\w, ]+) = printed\(\w+, "{language}"\)$', text)
            assert len(names.split(",")) == len(printed(page, language)), f"{test} must follow the blocks of {page}"


def test_at_most_one_command_in_ten_is_never_run() -> None:
    never = [name for names in PLAN.never.values() for name in names]
    assert len(never) <= len(DOCUMENTED) / 10, f"{len(never)} of {len(DOCUMENTED)}"


def messages(path: Path) -> str:
    """Return the text of a source file that users can see: without comments and docstrings."""
    return re.sub(r'(?ms)^ *#[^\n]*|^ *""".*?"""', "", path.read_text(encoding="utf-8"))


def test_messages_name_pages_and_headings_that_exist() -> None:
    reference = re.compile(r'(?:"([^"\n]+)" in )?(?<![\w/])(docs/[\w-]+\.md)')
    sources = [path for top in ("plugins", "roles", "playbooks") for path in (ROOT / top).rglob("*")]
    texts = [messages(path) for path in sources if path.suffix in (".py", ".yml", ".j2")]
    named = {found for text in texts for found in reference.findall(text)}
    assert any(heading for heading, _page in named)
    assert [page for _heading, page in named if not (ROOT / page).is_file()] == []
    headings = {page: re.findall(r"(?m)^#+ .*", (ROOT / page).read_text(encoding="utf-8")) for _heading, page in named}
    assert [
        (heading, page)
        for heading, page in named
        if not any(heading in line.replace("`", "") for line in headings[page])
    ] == []


def test_no_message_or_page_for_users_names_a_tool_that_the_tarball_lacks():
    tools = "|".join(path.stem for path in (ROOT / "tools").iterdir())
    targets = "|".join(re.findall(r"(?m)^([a-z-]+):", (ROOT / "Makefile").read_text()))
    places = ["docs", "inventories", "meta", "playbooks", "plugins", "roles", "SECURITY.md"]
    places += [":!*.png", ":!inventories/lab", ":!docs/design.md", ":!docs/component-records.md"]
    found = []
    for name in subprocess.check_output(["git", "ls-files", *places], cwd=ROOT, text=True).splitlines():
        text = re.sub(r"Generated by tools/\S+", "", (ROOT / name).read_text(encoding="utf-8"))
        found += [(name, tool) for tool in re.findall(rf"(?<![\w/-])tools/(?:{tools})\b", text)]
        # A page, or one of its sections, may say that it is about a checkout.
        sections = re.split(r"(?m)^##+ ", text) if name.endswith(".md") else ["", text]
        for section in sections:
            if "checkout" not in (sections[0] + section).lower():
                found += [(name, call) for call in re.findall(rf"(?m)(?:^ *|`)(make (?:{targets}))(?![\w-])", section)]
    assert found == []
