# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Amounts of resources as in ResourceQuotas."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from fractions import Fraction
from typing import Any

from ..._base.file_nodes import FileFault, joined
from ..._kubernetes.quantities import BINARY, QuantityError, format_quantity, parse_quantity
from .resource_names import ALIASES, COUNTED, as_request, resource_faults

Amounts = Mapping[str, Fraction]
BYTES = re.compile(r"((requests|limits)\.)?(memory|(ephemeral-)?storage|hugepages-.*)|.*/requests\.storage")
# Fewer bytes than this are a mistake, unless their unit says that they are meant.
FEW_BYTES = 10**6


def _amount(value: Any, path: str, faults: list[FileFault], whole: bool = False) -> Fraction:
    """Return a quantity of the document. An invalid one adds a fault and counts as 0."""
    try:
        amount = parse_quantity(value)
    except QuantityError as error:
        faults.append(FileFault(path, str(error)))
        return Fraction(0)
    if amount < 0:
        faults.append(FileFault(path, f"must be at least 0, not {value}"))
    elif whole and amount.denominator != 1:
        faults.append(FileFault(path, f"must be a whole number, not {value}"))
    return amount


def amounts_of(raw: Any, path: str, faults: list[FileFault]) -> dict[str, Fraction]:
    """Return the quantities of a mapping in the document."""
    return {
        name: _amount(value, joined(path, name), faults, name in COUNTED or name.startswith("count/"))
        for name, value in (raw or {}).items()
    }


def unit_faults(raw: Mapping[str, Any], amounts: Amounts, path: str) -> Iterator[FileFault]:
    """Yield the quantities whose unit is valid, but cannot be meant for their resource."""
    for name, amount in amounts.items():
        text = str(raw[name]).strip()
        number = text.rstrip("numkKMGTPEi")
        unit = text[len(number) :]
        if BYTES.fullmatch(name) and 0 < amount < FEW_BYTES and unit in ("", "m", "u", "n"):
            meant = f"{number}Mi" if unit else f"{number}Mi or {number}Gi"
            yield FileFault(joined(path, name), f"{text} means {float(amount):g} bytes", f"Did you mean {meant}?")
        # 1M and 1G are ways to say "no limit".
        elif name.rpartition(".")[2] == "cpu" and amount and (unit in BINARY or (unit.isupper() and number != "1")):
            yield FileFault(joined(path, name), f"{text} means {int(amount):,} CPUs", f"Did you mean {number}m?")


def alias_faults(raw: Mapping[str, Any], amounts: Amounts, path: str) -> Iterator[FileFault]:
    """Yield the resources that have different amounts under their two names."""
    for short, long in ALIASES.items():
        if short in raw and long in raw and amounts[short] != amounts[long]:
            problem = f"{short} {raw[short]} and {long} {raw[long]} differ, but mean the same"
            yield FileFault(path, problem, "Remove one of them.")


def quota_amounts(raw: Mapping[str, Any], path: str, faults: list[FileFault]) -> dict[str, Fraction]:
    """Return the quantities of a quota or budget, and add the faults of their names and units."""
    amounts = amounts_of(raw, path, faults)
    for name, amount in amounts.items():
        # A device's limit equals its request, so a quota on the request enforces both.
        if amounts.get(as_request(name), amount + 1) > amount:
            faults += resource_faults(name, joined(path, name))
    faults += [*unit_faults(raw, amounts, path), *alias_faults(raw, amounts, path)]
    return amounts


def canonical(raw: Mapping[str, Any], amounts: Amounts) -> dict[str, str]:
    """Return quantities as the API writes them."""
    return {name: format_quantity(amounts[name], raw[name]) for name in raw}
