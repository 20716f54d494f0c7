# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
from __future__ import annotations

from typing import Any

import pytest
from ansible_collections.plainkube.cluster.plugins.plugin_utils._inputs.role_inputs import option_of
from ansible_collections.plainkube.cluster.plugins.plugin_utils._inputs.surveys import SurveyError, survey_of


def question(**option: Any) -> dict[str, Any]:
    """Return the question for one input."""
    (asked,) = survey_of(["audit_input"], [], {"audit_input": {"description": "What.", **option}}.get)["spec"]
    return asked


@pytest.mark.parametrize(
    ("option", "kind", "choices"),
    [
        ({"type": "str"}, "text", None),
        ({"type": "str", "choices": ["low", "high"], "default": "high"}, "multiplechoice", "low\nhigh"),
        ({"type": "bool", "default": False}, "multiplechoice", "true\nfalse"),
        ({"type": "list", "choices": ["a", "b"]}, "multiselect", "a\nb"),
        ({"type": "int"}, "integer", None),
        ({"type": "list", "elements": "str"}, "textarea", None),
    ],
)
def test_a_question_fits_its_input(option: dict[str, Any], kind: str, choices: str | None) -> None:
    asked = question(**option)
    assert (asked["type"], asked.get("choices")) == (kind, choices)
    # A default would override the inventory's value.
    assert asked["default"] == ""


def test_the_first_sentence_is_the_question_and_the_rest_its_help() -> None:
    asked = question(description=["Where from. V(kept) is what O(audit_other) left.", "More."])
    assert asked["question_name"] == "Where from"
    assert asked["question_description"] == "kept is what audit_other left. More."


def test_inputs_that_must_be_answered_are_marked() -> None:
    survey = survey_of(["reset_confirm", "reset_remove_state"], ["reset_confirm"], option_of)
    assert [(asked["variable"], asked["required"]) for asked in survey["spec"]] == [
        ("reset_confirm", True),
        ("reset_remove_state", False),
    ]


@pytest.mark.parametrize(
    ("names", "required"), [(["workload_audit_fail_no"], []), (["workload_audit_fail_on"], ["workload_audit_fail_no"])]
)
def test_what_is_no_input_is_named(names: list[str], required: list[str]) -> None:
    with pytest.raises(SurveyError, match="workload_audit_fail_no: not an input"):
        survey_of(names, required, option_of)


def test_the_help_has_the_default_and_nothing_about_the_command_line_or_a_missing_answer():
    names = ["maintain_reboot", "reset_confirm", "plainkube_kubernetes_version", "rotate_keys_only"]
    spec = survey_of(names, names[2:3], option_of)["spec"]
    reboot, confirm, version, keys = (asked["question_description"] for asked in spec)
    assert (reboot.endswith("Default: due."), confirm, "If empty" in version) == (True, "", False)
    assert keys == "If empty, all of them."
