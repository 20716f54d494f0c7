# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""References between the objects in AWX. Its modules look some names up in all organizations, so they get IDs."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import Any

type Object = Mapping[str, Any]


def with_ids(entry: Object, credentials: Iterable[Object], inventories: Iterable[Object] = ()) -> dict[str, Any]:
    """Return an entry with the IDs of these objects for their names. Of several with one name, the last counts."""
    found = dict(entry)
    for key, objects in (("credential", credentials), ("credentials", credentials), ("inventory", inventories)):
        ids = {one["name"]: str(one["id"]) for one in objects}
        if isinstance(given := entry.get(key), str):
            found[key] = ids.get(given, given)
        elif given:
            found[key] = [ids.get(name, name) for name in given]
    return found
