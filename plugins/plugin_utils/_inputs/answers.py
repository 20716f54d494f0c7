# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Converting survey answers, values of credentials and -e name=value to the types of the inputs.

Values that cannot be converted stay as they are, and the contract reports them together with all other faults.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Mapping
from typing import Any

import yaml

from ...module_utils._contract.booleans import FALSE, TRUE
from ...module_utils._contract.faults import PREFIX
from .meanings import items_have_spaces

# AWX marks all text that users have typed.
UNSAFE = "!unsafe"

type Option = Mapping[str, Any]


def role_of(name: str, roles: list[str]) -> str | None:
    """Return the role whose name is the prefix of this input, or None."""
    if name.startswith(PREFIX):
        return "cluster"
    return max((role for role in roles if name.startswith(f"{role}_")), key=len, default=None)


def typed_text(content: str) -> dict[str, Any]:
    """Return the values as they were typed (text or lists of text) from a file of extra variables written by AWX.

    ansible-core reads marked text as YAML: 0644 becomes 420, and 1.30 becomes 1.3.
    """
    document = yaml.compose(content, Loader=yaml.SafeLoader) if UNSAFE in content else None
    pairs = document.value if isinstance(document, yaml.MappingNode) else []
    return {name.value: text for name, node in pairs if (text := _text(node)) is not None}


def _text(node: yaml.Node) -> Any:
    if isinstance(node, yaml.ScalarNode) and node.tag == UNSAFE:
        return node.value
    texts = [_text(item) for item in node.value] if isinstance(node, yaml.SequenceNode) else [None]
    return None if None in texts else texts


def changes(
    given: Mapping[str, Any], typed: Mapping[str, Any], option_of: Callable[[str], Option | None]
) -> dict[str, Any]:
    """Return the inputs that change, with their new value, or None for an empty answer.

    given: all extra variables as Ansible has read them. typed: the same as typed, as far as known. option_of: returns
    the specification of an input, or None if the name is not an input.
    """
    changed = {}
    for name, value in given.items():
        option = option_of(name)
        if option is None:
            continue
        text = typed.get(name)
        # A later -e may have replaced the value that was typed.
        new = _as_wanted(text if text is not None and _read(text) == value else value, option)
        # A question with several choices, of which none was selected.
        if text == value == [] and "choices" in option:
            new = None
        if new is None or new != value:
            changed[name] = new
    return changed


def _read(text: Any) -> Any:
    """Return the value that YAML reads from a text."""
    if isinstance(text, list):
        return [_read(item) for item in text]
    try:
        return yaml.safe_load(text)
    except yaml.YAMLError:
        return text


def _as_wanted(value: Any, option: Option) -> Any:
    """Return a value converted to the type of its input if possible, or None for an empty answer."""
    if not isinstance(value, str) or "{{" in value or "{%" in value:
        return value
    text, wanted = value.strip(), option.get("type", "str")
    if not text:
        return None
    if wanted == "bool" and text.lower() in TRUE | FALSE:
        return text.lower() in TRUE
    if wanted in ("int", "float") and re.fullmatch(r"[+-]?[0-9]+", text):
        return int(text)
    if wanted == "float" and re.fullmatch(r"[+-]?[0-9]*\.[0-9]+", text):
        return float(text)
    if wanted in ("list", "dict"):
        read = _read(text)
        if isinstance(read, {"list": list, "dict": dict}[wanted]):
            return read
        if wanted == "list" and option.get("elements") == "str" and not items_have_spaces(option):
            return [item for item in re.split(r"[\s,]+", text) if item]
        if wanted == "list" and option.get("elements") in ("str", "path"):
            return [item.strip() for item in re.split(r"[\n,]", text) if item.strip()]
    return value
