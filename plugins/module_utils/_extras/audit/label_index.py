# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Finds the workloads that a selector matches without trying each one of the namespace."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any, Generic, TypeVar

from ..._kubernetes.selectors import selects

Item = TypeVar("Item")


class LabelIndex(Generic[Item]):
    """Items by their labels."""

    def __init__(self) -> None:
        self._items: list[tuple[Mapping[str, str], Item]] = []
        # The numbers of the items by key and value, and by key alone with the value None.
        self._numbers: dict[tuple[str, str | None], list[int]] = {}

    def __len__(self) -> int:
        return len(self._items)

    def add(self, labels: Mapping[str, str], item: Item) -> None:
        """Add an item."""
        for key, value in labels.items():
            for entry in ((key, value), (key, None)):
                self._numbers.setdefault(entry, []).append(len(self._items))
        self._items.append((labels, item))

    def selected(self, selector: Mapping[str, Any] | None) -> Iterator[Item]:
        """Yield the items that a label selector matches. Only those that meet its rarest requirement are tried."""
        if selector is None:
            return
        required = [(key, [value]) for key, value in (selector.get("matchLabels") or {}).items()]
        required += [
            (entry["key"], entry["values"] if entry["operator"] == "In" else [None])
            for entry in selector.get("matchExpressions") or ()
            if entry["operator"] in ("In", "Exists")
        ]
        groups = [[self._numbers.get((key, value), []) for value in dict.fromkeys(values)] for key, values in required]
        for numbers in min(groups, key=lambda group: sum(map(len, group))) if groups else [range(len(self._items))]:
            for number in numbers:
                labels, item = self._items[number]
                if selects(selector, labels):
                    yield item
