# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What Traefik does differently from NGINX with the directives of a snippet and their arguments. Pure: no I/O.

According to pkg/middlewares/ingressnginx/snippet of 3.7. tests/integration/api/ingress_audit/test_moved_snippets.py
compares this with a running Traefik.
"""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator, Sequence
from dataclasses import dataclass, field

from .path_patterns import not_in_go

# A comment, a text in quotes, punctuation, or a word. Quotes are kept, because Traefik keeps most of them.
TOKEN = re.compile(r"""#[^\n]*|"(?:\\.|[^"\\])*"|'(?:\\.|[^'\\])*'|[;{}]|(?:\$\{\w+\}|\\.|[^\s;{}])+""", re.DOTALL)
VARIABLE = re.compile(r"\$\{?(\w+)")
MODIFIER = re.compile(r"(\^~|~\*?|=)?(.*)", re.DOTALL)
SECURITY_HEADER = re.compile(
    r"strict-transport-security|content-security-policy|x-frame-options|x-content-type-options", re.IGNORECASE
)
# NGINX needs three levels at most. Deeper blocks count as a part of the one above.
DEEPEST = 10


@dataclass
class Directive:
    """A directive with its arguments as they were written, and the directives in its block."""

    name: str
    arguments: list[str]
    block: list[Directive] = field(default_factory=list)

    @property
    def text(self) -> str:
        """How it begins. Values of headers and variables are left out, because they can be secrets."""
        shown = {"location": 2, "if": 1, "rewrite": 1, "set": 1, "return": 1, "allow": 1, "deny": 1}.get(self.name, 0)
        return " ".join([self.name, *self.arguments[:shown]]) + (" ...)" if self.name == "if" else "")


@dataclass(frozen=True)
class SnippetFault:
    """What Traefik does differently. protects: whether clients get something that NGINX keeps from them."""

    words: str
    protects: bool = False


def parsed(text: str) -> list[Directive]:
    """Return the directives of a snippet."""
    blocks: list[list[Directive]] = [[]]
    words: list[str] = []
    for token in (*TOKEN.findall(text), ";"):
        if token not in (";", "{", "}"):
            words += [] if token.startswith("#") else [token]
            continue
        directive = Directive(words[0] if words else "", words[1:])
        if words:
            blocks[-1].append(directive)
        words = []
        if token == "{":
            blocks.append(directive.block if len(blocks) < DEEPEST else blocks[-1])
        elif token == "}" and len(blocks) > 1:
            blocks.pop()
    return blocks[0]


def every(block: Sequence[Directive]) -> Iterator[Directive]:
    """Yield the directives of a block, and of the blocks in it."""
    for directive in block:
        yield directive
        yield from every(directive.block)


def unknown_variables(text: str, known: Collection[str]) -> list[str]:
    """Return the variables in a text that are not known. A known name that ends in _ is a prefix."""
    return [
        name
        for name in VARIABLE.findall(text)
        if not any(name.startswith(other) if other.endswith("_") else name == other for other in known)
    ]


def faults_in(
    text: str, is_server: bool, directives: Collection[str], variables: Collection[str]
) -> list[SnippetFault]:
    """Return what Traefik does differently with a snippet, given the directives and the variables that it knows."""
    block = parsed(text)
    everything = list(every(block))
    if strange := dict.fromkeys(item.name for item in everything if item.name not in directives):
        return [SnippetFault(f"Traefik does not know {', '.join(strange)}")]
    if any(token.startswith("#") and text.endswith(token) for token in TOKEN.findall(text)[-1:]):
        # Traefik appends a closing brace, which becomes a part of the comment.
        return [SnippetFault("Traefik drops the route because the snippet ends in a comment; add a line break")]
    allowed = {id(item) for item in block if is_server}
    refused = [f"{item.text}: {why}" for item in everything if (why := _refusal(item, id(item) in allowed))]
    if refused:
        return [SnippetFault(f"Traefik drops the route because of {words}") for words in refused]
    known = [
        *variables,
        *(name.lstrip("$") for item in everything if "set" in item.name for name in item.arguments[:1]),
    ]
    if any(item.name in ("if", "rewrite") for item in everything):
        known += list("123456789")
    # A variable can decide about a denial anywhere in the snippet.
    denies = any(map(_protects, everything))
    found = [
        SnippetFault(
            f"{item.text}: {why}",
            any(_protects(inner) or (denies and inner.name == "set") for inner in every([item])),
        )
        for item in everything
        if (why := _misreading(item, known))
    ]
    return [*found, *(fault for item in (Directive("", [], block), *everything) for fault in _overruled(item.block))]


def _protects(item: Directive) -> bool:
    if item.name == "return":
        return "".join(item.arguments).startswith(("4", "5"))
    if item.name in ("add_header", "more_set_headers"):
        return bool(SECURITY_HEADER.search(" ".join(item.arguments)))
    return item.name in ("allow", "deny", "proxy_hide_header", "more_clear_input_headers")


def _location(item: Directive) -> tuple[str, str]:
    """Return the modifier of a location, and its path or expression."""
    match = MODIFIER.match("".join(item.arguments))
    return (match[1] or "", match[2]) if match else ("", "")


def _condition(item: Directive) -> list[str]:
    """Return the words of a condition as Traefik reads them."""
    return " ".join(item.arguments).strip("()").split()


def _refusal(item: Directive, may_be_location: bool) -> str:
    """Return why Traefik refuses a whole snippet because of this directive, empty if it does not."""
    expression = ""
    if item.name == "location":
        if not may_be_location:
            return "it only accepts a location at the top of a server-snippet"
        modifier, path = _location(item)
        expression = path if modifier.startswith("~") else ""
    elif item.name == "rewrite":
        expression = "".join(item.arguments[:1])
    elif item.name == "if":
        words = _condition(item)
        if len(words) == 2:
            return "it cannot test files"
        expression = words[2] if len(words) > 2 and "~" in words[1] else ""
        plain = re.sub(r"\\.|\[[^\]]*\]", "", expression)
        if plain.count("(") > plain.count(")"):
            return "it misreads the parentheses; put the expression in double quotes, and write spaces as \\s"
    missing = not_in_go(expression)
    return f"it cannot compile {missing}" if missing else ""


def _misreading(item: Directive, known: Collection[str]) -> str:
    """Return how Traefik misreads the arguments of a directive, and what to do. Empty if it reads them correctly."""
    first = "".join(item.arguments[:1])
    if item.name == "location":
        modifier, path = _location(item)
        if modifier == "^~":
            return "never matches in Traefik; remove ^~"
        return "never matches in Traefik; remove the quotes" if path.startswith(("'", '"')) else ""
    if item.name in ("rewrite", "add_header") and first.startswith(("'", '"')):
        return "Traefik keeps the quotes of the first argument; remove them"
    if any(argument.startswith("'") for argument in item.arguments):
        return "Traefik keeps single quotes as a part of the value; use double quotes"
    if item.name == "if" and len(_condition(item)) > 3:
        return "Traefik only compares the text up to the first space; use an expression with \\s"
    if unknown := unknown_variables(" ".join(item.arguments), known):
        return f"Traefik does not know ${unknown[0]}"
    return ""


def _overruled(block: Sequence[Directive]) -> Iterator[SnippetFault]:
    """Yield the directives of a block that lose to another one, because Traefik runs all that match, in order."""
    last = max((number for number, item in enumerate(block) if item.name == "return"), default=0)
    for item in block[:last]:
        if item.name == "if" and any(inner.name == "return" for inner in item.block):
            words = f"{item.text}: Traefik also runs the return after this block; put that into an if too"
            yield SnippetFault(words, any(map(_protects, item.block)))
    is_allowed = False
    for item in block:
        if is_allowed and any(inner.name == "deny" for inner in item.block):
            yield SnippetFault(f"{item.text}: in Traefik, the allow before this block wins; move the block up", True)
        is_allowed = is_allowed or item.name == "allow"
