# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Finding the variables that a user's inventory and plays read. They may pass one with any name on to an input."""

from __future__ import annotations

import functools
import re
from collections.abc import Iterator, Mapping
from typing import Any

from jinja2 import Environment, TemplateSyntaxError, nodes

# Their values are expressions without braces.
CONDITIONS = ("when", "changed_when", "failed_when", "until", "that", "var")


def names_read(data: Any) -> set[str]:
    """Return the variables that the templates and conditions in some data read."""
    texts = {f"{{{{ {text} }}}}" if key in CONDITIONS and "{{" not in text else text for key, text in _texts(data)}
    return {name for text in texts if "{" in text for name in _in_template(text)}


def _texts(data: Any, key: str = "") -> Iterator[tuple[str, str]]:
    """Yield each key with its texts. Encrypted values stay closed."""
    if isinstance(data, str):
        yield key, str(data)
    elif isinstance(data, Mapping):
        for inner, value in data.items():
            yield from _texts(value, str(inner))
    elif isinstance(data, (list, tuple)):
        for item in data:
            yield from _texts(item, key)


@functools.cache
def _in_template(text: str) -> frozenset[str]:
    try:
        tree = Environment(autoescape=True).parse(text)
    except TemplateSyntaxError:
        return frozenset(re.findall(r"\w+", " ".join(re.findall(r"(?s)\{[{%].*?[%}]\}", text))))
    # The host in "for host in groups.etcd" is the template's own.
    own = {name.name for loop in tree.find_all(nodes.For) for name in [loop.target] if isinstance(name, nodes.Name)}
    found = {name.name for name in tree.find_all(nodes.Name) if name.ctx == "load"} - own
    if re.search(r"vars\b", text):
        found |= {str(constant.value) for constant in tree.find_all(nodes.Const)}
        found |= {attribute.attr for attribute in tree.find_all(nodes.Getattr)}
    return frozenset(found)
