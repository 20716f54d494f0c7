# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Stops a run in which a safeguard would go on and cut something that is in use.

Each file of _safeguards has a function cuts(), which finds out by itself whether its safeguard is about to go on.
"""

from __future__ import annotations

from contextlib import ExitStack, suppress
from importlib import import_module
from pathlib import Path

from ...module_utils._base.errors import PlainkubeError, accept
from ...module_utils._base.plain_text import number_of
from .._procedures.in_use import Cluster, Cut, lines
from .._procedures.task import Task
from .._run.base_action import Faults
from .._run.steps import Result

RISK = "in_use"
FILES = Path(__file__).parents[1] / "_safeguards"


def run(task: Task, *, has_api: bool, accepted: list[str], is_first: bool = True) -> Result:
    """Fail with all cuts at once. Return whether an API that exists has not answered, so that this must be repeated."""
    if RISK in accepted:
        return {"changed": False, "unknown": False}
    with ExitStack() as stack:
        api = None
        if has_api:
            # This run may be what repairs the API.
            with suppress(*([PlainkubeError] if is_first or task.check_mode else [])):
                answering = stack.enter_context(task.api())
                answering.get("/api/v1/namespaces/kube-system")
                api = answering
        cuts = _cuts(Cluster(task, api))
    if cuts:
        raise Faults(
            f"This run turns safeguards on, and they would cut {number_of(len(cuts), 'thing')} in use. "
            f"{'Nothing was changed. ' if is_first else ''}To keep them, add the lines below to the inventory. To cut "
            f"what you leave out, add {accept(RISK)} to one run.",
            [*(cut.what for cut in cuts), *lines(cuts)],
        )
    return {"changed": False, "unknown": has_api and api is None}


def _cuts(cluster: Cluster) -> list[Cut]:
    files = (import_module(f".._safeguards.{path.stem}", __package__) for path in sorted(FILES.glob("*.py")))
    return [cut for file in files for cut in file.cuts(cluster)]
