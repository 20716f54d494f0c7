# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Names the differences between two clusters. It only reads their APIs."""

from __future__ import annotations

from ...module_utils._base.errors import printable
from ...module_utils._base.plain_text import number_of
from ...module_utils._base.present import present
from .._api.cluster_api import connect
from .._procedures.task import Task
from .._run.base_action import Faults
from .._run.steps import PathName, Result
from .._twin.comparison import describe, differences


def run(task: Task, *, kubeconfigs: list[PathName], ignore: list[str], strict: bool) -> Result:
    """Return the differences. strict: fail if there are any."""
    clusters = []
    if not all(kubeconfigs):
        raise Faults("There is no cluster to compare with.", ["Set compare_clusters_other_kubeconfig."])
    for kubeconfig in kubeconfigs:
        with connect(kubeconfig, False, task.login()) as api:
            clusters.append((describe(present(api), ignore), present(api).url))
    (one, _url), (other, _other_url) = clusters
    if one.name == other.name:
        one.name, other.name = (url for _cluster, url in clusters)
    lines = differences(one, other, ignore)
    unknown = [f"Unknown in {cluster.name}: {words}" for cluster in (one, other) for words in cluster.unknown]
    summary = f"{one.name} and {other.name}: {number_of(len(lines), 'difference')}."
    if strict and (lines or unknown):
        raise Faults(summary, [*lines, *unknown])
    return {"changed": False, "report": list(map(printable, [summary, *lines, *unknown]))}
