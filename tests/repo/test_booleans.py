# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""INI files and -e give true and false as text, and for Jinja the text "false" is true."""

import re
from pathlib import Path

import yaml

ROOT = Path(__file__).resolve().parents[2]
BOOLEANS = [
    name
    for path in ROOT.glob("roles/*/meta/argument_specs.yml")
    for name, option in yaml.load(path.read_bytes(), yaml.CSafeLoader)["argument_specs"]["main"]
    .get("options", {})
    .items()
    if option.get("type") == "bool"
]
FILES = [*ROOT.glob("roles/**/*.j2"), *ROOT.glob("roles/**/*.yml"), *ROOT.glob("playbooks/**/*.yml")]
# Templates, and conditions with their further lines.
CODE = re.compile(r"(?s:\{\{.*?\}\}|\{%.*?%\})|^( *)(?:\w*when|that|until):.*(?:\n\1 +.*)*", re.MULTILINE)
UNCONVERTED = re.compile(rf"(?<![\w.'])({'|'.join(BOOLEANS)})\b(?!(?: \| default\(\w+\))? \| bool)")


def is_argument(path, code):
    """A module converts its arguments by itself, and refuses a misspelt one. A default is another input."""
    return path.parent.name in ("tasks", "defaults", "meta") and re.fullmatch(r"\{\{ \w+ \}\}", code)


def test_every_boolean_input_goes_through_the_filter_bool():
    assert len(BOOLEANS) > 50
    found = [
        (str(path.relative_to(ROOT)), name)
        for path in FILES
        for code in CODE.finditer(path.read_text())
        if not is_argument(path, code[0])
        for name in UNCONVERTED.findall(code[0])
    ]
    assert found == []
