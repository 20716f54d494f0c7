# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The table of playbooks in the manual, from their leading comments and the argument specifications of their roles."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from itertools import takewhile
from pathlib import Path
from typing import Any

# What a leading comment must have, by the words for it in an error.
PARTS = {
    "a first sentence that ends on the first line": re.compile(r"\A(.+?)[.:](?: |\n)"),
    "the name of its page, such as docs/hosts.md": re.compile(r"\bdocs/([\w-]+\.md)"),
    "a last line '# Changes: ...'": re.compile(r"\nChanges: (.+)\n\Z"),
}
VARIABLE = re.compile(r'(?<=[ "])([a-z_]+)(?:=|":)')
ROLE = re.compile(r"_role: \{name: plainkube\.cluster\.(\w+)")


def lines(folder: Path, specifications: Mapping[str, Any]) -> Iterator[str]:
    """Yield the lines of the page after its title. specifications: that of each role, by its name."""
    yield "Run a playbook by its full name: `verify_cluster.yml` is `plainkube.cluster.verify_cluster`. This works"
    yield "both in your own project and in a checkout, which has the files in `playbooks/`."
    yield ""
    yield "Each name links to the page that explains the playbook. *Inputs* has the variables that you usually pass"
    yield "with `-e`, and the roles that have more. Set `confirm` to the name of the cluster. *Changes* says what a run"
    yield "changes on the hosts or in the cluster."
    yield from ("", "| Playbook | Purpose | Inputs | Changes |", "|---|---|---|---|")
    paths = sorted(folder.glob("*.yml"), key=lambda path: (path.stem != "site", path.stem))
    for path in paths:
        yield row(path.name, path.read_text(encoding="utf-8"), specifications)


def row(name: str, text: str, specifications: Mapping[str, Any]) -> str:
    """Return the row of a playbook with this text. Raises ValueError if its leading comment lacks something."""
    leading = takewhile(lambda line: line.startswith("#"), text.removeprefix("---\n").splitlines())
    comment = "".join(line[2:] + "\n" for line in leading)
    found = {words: match[1] for words, pattern in PARTS.items() if (match := pattern.search(comment))}
    if missing := [words for words in PARTS if words not in found]:
        raise ValueError(f"The leading comment of playbooks/{name} needs {', and '.join(missing)}.")
    purpose, page, changes = found.values()
    inputs = "[All variables](reference/variables.md)" if name == "site.yml" else _inputs(comment, text, specifications)
    return f"| [`{name}`]({page}) | {purpose}. | {inputs} | {changes[0].upper()}{changes[1:]} |"


def _inputs(comment: str, text: str, specifications: Mapping[str, Any]) -> str:
    # Nearly every playbook loads the role cluster, for the variables of the inventory.
    roles = [role for role in dict.fromkeys(ROLE.findall(text)) if role != "cluster"]
    options = [item for role in roles for item in specifications[role].get("options", {}).items()]
    names = [*VARIABLE.findall(comment), *(name for name, option in options if option.get("required"))]
    variables = ", ".join(f"`{name}`" for name in dict.fromkeys(names))
    links = ", ".join(f"[{role}](../roles/{role}/README.md)" for role in roles)
    parts = [variables, links and f"{'Roles' if len(roles) > 1 else 'Role'} {links}"]
    return ". ".join(filter(None, parts)) or "None"
