# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The rules for the inventory of a twin."""

from __future__ import annotations

from collections.abc import Iterator

from .faults import INVENTORY, Fault, Variables, shown
from .groups import Inventory, members_of


def twin_faults(inventory: Inventory, shared: Variables) -> Iterator[Fault]:
    """Yield what would keep a twin from reading the other cluster's backups, or let it write to them."""
    of = shared.get("plainkube_twin_of")
    if not of:
        return
    if of == shared.get("plainkube_cluster_name"):
        remedy = "Set it only in the inventory of the twin, which needs a name of its own."
        yield Fault(INVENTORY, "plainkube_twin_of", shown(of), "is the name of this cluster", remedy)
    for part in ("repository", "password"):
        if shared.get(f"plainkube_twin_{part}") == "":
            remedy = f"Set it to plainkube_backup_{part} of {of}."
            yield Fault(INVENTORY, f"plainkube_twin_{part}", "", "not set, but plainkube_twin_of is", remedy)
    theirs, own = (str(shared.get(f"plainkube_{whose}_repository", "")).rstrip("/") for whose in ("twin", "backup"))
    if own and own == theirs:
        problem = f"is the repository of {of}, to which a twin never writes"
        yield Fault(INVENTORY, "plainkube_backup_repository", "", problem, "Give the twin one of its own.")
    if set(members_of(inventory, shared, "etcd")).isdisjoint(members_of(inventory, shared, "control_plane")):
        problem = "a twin reads backups on a control-plane host that is also an etcd member, and there is none"
        yield Fault(INVENTORY, "plainkube_twin_of", "", problem, "Run the twin's etcd on its control-plane hosts.")
