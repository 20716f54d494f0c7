# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""AWX surveys for the inputs of roles. The callback "answers" converts the answers to the right types."""

from __future__ import annotations

import json
import re
from collections.abc import Callable, Collection, Iterable, Mapping
from typing import Any

from ...module_utils._base.errors import PlainkubeError

# Type of an input -> type of the question in AWX, where it is not a single line of text.
QUESTIONS = frozendict(bool="multiplechoice", int="integer", float="float", list="textarea", dict="textarea")
# Sentences that help nobody who answers a survey.
COMMAND_LINE = re.compile(r" -e |the variable confirm")


class SurveyError(PlainkubeError):
    """A survey asks for a variable that is not an input."""


def survey_of(
    names: Iterable[str], required: Collection[str], option_of: Callable[[str], Mapping[str, Any] | None]
) -> dict[str, Any]:
    """Return a survey for inputs in the format of AWX.

    required: the inputs that must be answered. option_of: returns the specification of an input, or None.
    """
    known = {name: option_of(name) for name in names}
    unknown = [name for name in [*known, *required] if known.get(name) is None]
    if unknown:
        raise SurveyError(f"{', '.join(unknown)}: not an input of a role, or not part of the survey")
    spec = [_question(name, option, name in required) for name, option in known.items() if option]
    return {"name": "", "description": "", "spec": spec}


def _question(name: str, option: Mapping[str, Any], required: bool) -> dict[str, Any]:
    """Return the question for one input. It has no default, so that an empty answer keeps the inventory's value."""
    first, *more = re.split(r"(?<=\.) ", _plain(option["description"]))
    more = [text for text in more if not (COMMAND_LINE.search(text) or (required and text.startswith("If empty")))]
    kind, default = option.get("type", "str"), option.get("default")
    if kind == "list" and "choices" not in option:
        more.append("One per line.")
    if default not in (None, "", [], {}) and not required:
        more.append(f"Default: {default if isinstance(default, str) else json.dumps(default)}.")
    question = {
        "question_name": first.rstrip("."),
        "question_description": " ".join(more),
        "variable": name,
        "type": QUESTIONS.get(kind, "text"),
        "required": required,
        "default": "",
    }
    choices = ["true", "false"] if kind == "bool" else option.get("choices")
    choice = "multiselect" if kind == "list" else "multiplechoice"
    return {**question, "type": choice, "choices": "\n".join(choices)} if choices else question


def _plain(description: str | list[str]) -> str:
    """Return a description without Ansible's markup."""
    text = description if isinstance(description, str) else " ".join(description)
    return re.sub(r"\b[A-Z]+\(([^)]*)\)", r"\1", " ".join(text.split()))
