# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The LimitRange of a profile: its valid content, and the defaults that the API adds."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from fractions import Fraction
from typing import Any

from ..._base.file_nodes import FileFault, joined
from ..._kubernetes.quantities import format_quantity
from .amounts import Amounts, amounts_of, canonical, unit_faults
from .resource_names import OF_CONTAINERS

LIMIT_TYPES = {"container": "Container", "pod": "Pod", "volume_claim": "PersistentVolumeClaim"}
LIMIT_FIELDS = {
    "min": "min",
    "max": "max",
    "default": "default",
    "default_request": "defaultRequest",
    "max_limit_request_ratio": "maxLimitRequestRatio",
}
GUARANTEED = ("cpu", "memory")


def limits_of(
    raw: Mapping[str, Any], path: str, guaranteed: bool, faults: list[FileFault]
) -> tuple[Mapping[str, Any], ...]:
    """Return the items of a LimitRange as the API stores them, including the API's defaults."""
    items = []
    parts = {key: value for key, value in raw.items() if isinstance(value, dict)}
    if guaranteed:
        parts = {"container": {}, **parts}
    for kind, fields in parts.items():
        inner = f"{path}.{kind}"
        written = {field: dict(values or {}) for field, values in fields.items()}
        if guaranteed and kind == "container":
            _demand_guaranteed(written, inner, faults)
        amounts = {field: amounts_of(values, f"{inner}.{field}", faults) for field, values in written.items()}
        for field, values in amounts.items():
            if field != "max_limit_request_ratio":
                # A minimum of 1 byte only demands that pods set the resource.
                sizes = {name: value for name, value in values.items() if field != "min" or value != 1}
                faults += unit_faults(written[field], sizes, f"{inner}.{field}")
            for name in values:
                known = name == "storage" if kind == "volume_claim" else OF_CONTAINERS.fullmatch(name)
                if not known:
                    wanted = "storage" if kind == "volume_claim" else "cpu, memory, ephemeral-storage or a device"
                    faults.append(FileFault(joined(f"{inner}.{field}", name), f"must be {wanted}, not {name!r}"))
        if kind == "container":
            _default(written, amounts)
        faults += _limit_faults(inner, written, amounts)
        item = {
            LIMIT_FIELDS[field]: canonical(written[field], amounts[field])
            for field in LIMIT_FIELDS
            if written.get(field)
        }
        items.append({"type": LIMIT_TYPES[kind], **item})
    return tuple(items)


def _demand_guaranteed(written: dict[str, dict[str, Any]], path: str, faults: list[FileFault]) -> None:
    """Set limits equal to requests for cpu and memory."""
    ratios = written.setdefault("max_limit_request_ratio", {})
    for name in GUARANTEED:
        given = ratios.setdefault(name, "1")
        if str(given) != "1":
            problem = f"must be 1 in a guaranteed profile, not {given}"
            faults.append(FileFault(f"{path}.max_limit_request_ratio.{name}", problem, "Correct or remove it."))
        default, request = written.get("default", {}).get(name), written.get("default_request", {}).get(name)
        if default is None and request is not None:
            written.setdefault("default", {})[name] = request


def _default(written: dict[str, dict[str, Any]], amounts: dict[str, dict[str, Fraction]]) -> None:
    """Add the API's defaults: limits from max, requests from limits or from min."""
    for target, sources in (("default", ("max",)), ("default_request", ("default", "min"))):
        for source in sources:
            for name, value in written.get(source, {}).items():
                if name not in written.get(target, {}):
                    written.setdefault(target, {})[name] = value
                    amounts.setdefault(target, {})[name] = amounts[source][name]


def _limit_faults(path: str, written: Mapping[str, Any], amounts: Mapping[str, Amounts]) -> Iterator[FileFault]:
    """Yield violations of min <= default_request <= default <= max, and impossible ratios."""
    order = [field for field in ("min", "default_request", "default", "max") if field in amounts]
    for name in dict.fromkeys(name for field in order for name in amounts[field]):
        having = [field for field in order if name in amounts[field]]
        for lower, upper in zip(having, having[1:]):
            if amounts[lower][name] > amounts[upper][name]:
                problem = f"{lower} {written[lower][name]} is greater than {upper} {written[upper][name]}"
                remedy = "The order must be min <= default_request <= default <= max."
                yield FileFault(joined(f"{path}.{lower}", name), problem, remedy)
    for name, ratio in amounts.get("max_limit_request_ratio", {}).items():
        inner = joined(f"{path}.max_limit_request_ratio", name)
        if ratio < 1:
            given = written["max_limit_request_ratio"][name]
            yield FileFault(inner, f"must be at least 1, not {given}, because a limit is never below its request")
        least, most = amounts.get("min", {}).get(name), amounts.get("max", {}).get(name)
        if least and most and most / least < ratio:
            given = written["max_limit_request_ratio"][name]
            yield FileFault(inner, f"must be at most {format_quantity(most / least)} (max / min), not {given}")
        limit, request = amounts.get("default", {}).get(name), amounts.get("default_request", {}).get(name)
        if limit and request and limit / request > ratio >= 1:
            times = f"{written['max_limit_request_ratio'][name]} times"
            given = written["default"][name]
            yield FileFault(
                inner, f"default {given} is more than {times} default_request {written['default_request'][name]}"
            )
