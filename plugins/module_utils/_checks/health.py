# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Running health checks on a host, and explaining those that fail."""

from __future__ import annotations

from typing import Any

from .._base.plain_text import number_of
from .._host.units import full_name
from .._host.units_io import journal
from .checks import failure_text, journal_unit, wait_for
from .results import Result


def failures_and_warnings(definitions: dict[str, Any], deadline: int) -> dict[str, dict[str, str]]:
    """Return, by the names of checks, what those have seen that fail until the deadline, and all warnings."""
    results = wait_for(definitions, deadline)
    return {
        "failed": {name: result.seen for name, result in results.items() if not result.ok},
        "warnings": {name: " ".join(result.warnings) for name, result in results.items() if result.warnings},
    }


def failure(name: str, definition: dict[str, Any], result: Result) -> dict[str, Any]:
    """Return the details of a failed check."""
    unit = journal_unit(definition)
    return {
        "name": name,
        "expected": result.expected,
        "seen": result.seen,
        "hint": result.advice or definition.get("hint") or "",
        "unit": full_name(unit) if unit else "",
        "journal": journal(full_name(unit)) if unit else [],
    }


def message(failures: list[dict[str, Any]], texts: list[str], deadline: int) -> str:
    """Return the error message. It contains the journal of each unit only once."""
    parts = [f"{number_of(len(failures), 'check')} did not pass within {deadline} s", *texts]
    journals = {failed["unit"]: failed["journal"] for failed in failures if failed["unit"]}
    for unit, lines in journals.items():
        parts.append(f"Last lines of the journal of {unit}:\n" + "\n".join(f"  {line}" for line in lines or ["(none)"]))
    return "\n".join(parts)


def report(definitions: dict[str, Any], deadline: int, check_mode: bool) -> dict[str, Any]:
    """Wait until the checks pass, and return the result of the task. Check mode tries once, and does not fail."""
    results = wait_for(definitions, 0 if check_mode else deadline)
    failed = {name: result for name, result in results.items() if not result.ok}
    failures = [failure(name, definitions[name], result) for name, result in failed.items()]
    answer: dict[str, Any] = {
        "changed": False,
        "healthy": not failed,
        "failures": failures,
        "results": [
            {
                "name": name,
                "ok": result.ok,
                "state": result.state,
                "expected": result.expected,
                "seen": result.seen,
                "warnings": list(result.warnings),
            }
            for name, result in results.items()
        ],
        "warnings": [warning for result in results.values() for warning in result.warnings],
    }
    if failed and not check_mode:
        texts = [failure_text(name, definitions[name], result) for name, result in failed.items()]
        return {**answer, "failed": True, "msg": message(failures, texts, deadline)}
    return answer
