# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The JMESPath expressions of rules: what they use, mistakes with which they would never match, and their results."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

from ..._base.errors import PlainkubeError

try:
    import jmespath
    from jmespath.functions import Functions

    HAS_JMESPATH = True
except ImportError:
    HAS_JMESPATH = False

Node = dict[str, Any]

# The library lets Python's own errors through, for example if a number is compared with a text.
LIBRARY_ERRORS = (ValueError, TypeError, LookupError, AttributeError, ArithmeticError, RecursionError)
# Nodes that apply their second child to the result of their first.
PATHS = ("subexpression", "index_expression", "projection", "filter_projection", "value_projection", "flatten")
# Functions, and which of their arguments is nearly always a literal text.
TEXT_ARGUMENTS = {"contains": 1, "starts_with": 1, "ends_with": 1, "join": 0}


class ExpressionError(PlainkubeError):
    """An expression cannot be parsed or evaluated."""


class Expression:
    """A parsed expression."""

    def __init__(self, text: str) -> None:
        """Parse an expression. Raises ExpressionError."""
        self._text = text
        try:
            self._compiled = jmespath.compile(text)
            self._nodes = list(_walk(self._compiled.parsed))
        except LIBRARY_ERRORS as error:
            raise ExpressionError(_words(error)) from error

    def search(self, data: Any) -> Any:
        """Return its result for some data. Raises ExpressionError."""
        try:
            return self._compiled.search(data)
        except LIBRARY_ERRORS as error:
            raise ExpressionError(_words(error)) from error

    def uses(self, name: str) -> bool:
        """Return whether a path begins with this field."""
        inner = {id(child) for node in self._nodes if node["type"] == "subexpression" for child in node["children"][1:]}
        return any(_field(node) == name and id(node) not in inner for node in self._nodes)

    def keys_of(self, name: str) -> list[str]:
        """Return the keys that it reads from a field, such as replicas in facts.replicas."""
        paths = [node["children"] for node in self._nodes if node["type"] in ("subexpression", "pipe")]
        keys = [key for first, second, *_rest in paths if _field(first) == name for key in _first_fields(second)]
        return list(dict.fromkeys(keys))

    def mistakes(self) -> list[str]:
        """Return what is valid JMESPath, but not what its author meant."""
        return list(dict.fromkeys(words for node in self._nodes for words in self._mistakes_in(node)))

    def _mistakes_in(self, node: Node) -> Iterator[str]:
        children = node["children"]
        if node["type"] in PATHS and children[0]["type"] == "not_expression":
            yield "JMESPath reads !a.b as (!a).b, which is never true: write !(a.b) in the expression"
        elif node["type"] == "comparator":
            for one, other in (children, children[::-1]):
                if other["type"] != "literal":
                    yield from self._meant_as_literal(one)
        elif node["type"] == "function_expression":
            yield from _call_mistakes(node["value"], len(children))
            if node["value"] in TEXT_ARGUMENTS and len(children) == 2:
                yield from self._meant_as_literal(children[TEXT_ARGUMENTS[node["value"]]])

    def _meant_as_literal(self, node: Node) -> Iterator[str]:
        name = _field(node)
        if name is None:
            return
        if f'"{name}"' in self._text or not name.isidentifier():
            yield (
                f"JMESPath reads \"{name}\" as the name of a field: text needs single quotes, so write '{name}' "
                f'(or @."{name}" for the field)'
            )
        elif name.lower() in ("true", "false"):
            yield f"JMESPath reads {name} as the name of a field: write `{name.lower()}`, with the backticks"


def _walk(node: Node) -> Iterator[Node]:
    yield node
    # The children of a slice are numbers.
    for child in () if node["type"] == "slice" else node["children"]:
        yield from _walk(child)


def _field(node: Node) -> str | None:
    return str(node["value"]) if node["type"] == "field" else None


def _first_fields(node: Node) -> Iterator[str]:
    """Yield the fields that a node reads from the value to which it is applied."""
    if node["type"] == "field":
        yield node["value"]
    elif node["type"] != "expref":
        for child in node["children"][:1] if node["type"] in (*PATHS, "pipe") else node["children"]:
            yield from _first_fields(child)


def _call_mistakes(name: str, count: int) -> Iterator[str]:
    """Yield what is wrong with a call. The library only notices it for an object that reaches the call."""
    if name not in Functions.FUNCTION_TABLE:
        yield f"JMESPath has no function {name}(); use one of {', '.join(sorted(Functions.FUNCTION_TABLE))}"
        return
    wanted = Functions.FUNCTION_TABLE[name]["signature"]
    if count < len(wanted) or (count > len(wanted) and not wanted[-1].get("variadic")):
        yield f"{name}() takes {len(wanted)} argument{'s' * (len(wanted) != 1)}, not {count}"


def _words(error: Exception) -> str:
    return "it is nested too deeply" if isinstance(error, RecursionError) else " ".join(str(error).split())
