# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What site.yml must know about tenants before it changes anything."""

from __future__ import annotations

from contextlib import suppress
from functools import partial
from typing import Any, Literal

from ...module_utils._base.errors import PlainkubeError
from ...module_utils._host import connections as of_host
from .._procedures.task import Task
from .._run.steps import Result
from .._safeguards import tenants
from .._twin import record


def run(
    task: Task, *, document: dict[str, Any], file: str, confinement: Literal["deny", "warn"], is_ours: bool, twin: bool
) -> Result:
    """Fail if the document has faults. is_ours: it is for the inventory's cluster.

    The result says whether to apply it, whether that may turn a safeguard on, and whether that is the isolation.
    """
    content = tenants.read(document, file)
    found = {
        "applies": not is_ours or not (twin or task.check_mode),
        "may_cut": is_ours and not twin,
        "isolates": False,
    }
    # There may be no API yet, or this run may be what repairs it.
    with suppress(PlainkubeError), task.api() as api:
        state, new = record.read(api).state, tenants.find(api, content, confinement).new
        # Until its activation, a twin has copies of the tenants' objects, and holds back their quotas.
        applies = state == record.ACTIVE or not (state or twin)
        if is_ours:
            may_cut = applies and bool(new.isolated or new.limited or new.confined)
            found = {"applies": applies, "may_cut": may_cut, "isolates": may_cut and bool(new.isolated)}
    return {"changed": False, **found}


def connections(task: Task) -> Result:
    """Return the connections of this host's pods."""
    return {"changed": False, "connections": task.call(partial(of_host.connections))[0]}
