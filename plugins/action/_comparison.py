# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Action _comparison: names the differences between two clusters. It only reads their APIs."""

from __future__ import annotations

from typing import Any

from ansible_collections.plainkube.cluster.plugins.module_utils._base.errors import printable
from ansible_collections.plainkube.cluster.plugins.module_utils._base.plain_text import number_of
from ansible_collections.plainkube.cluster.plugins.module_utils._base.present import present
from ansible_collections.plainkube.cluster.plugins.plugin_utils._api.api_action import ApiAction
from ansible_collections.plainkube.cluster.plugins.plugin_utils._api.cluster_api import connect
from ansible_collections.plainkube.cluster.plugins.plugin_utils._run.base_action import Faults
from ansible_collections.plainkube.cluster.plugins.plugin_utils._run.task_arguments import validated
from ansible_collections.plainkube.cluster.plugins.plugin_utils._twin.comparison import describe, differences

ARGUMENTS = {
    "kubeconfigs": {"type": "list", "elements": "path", "required": True},
    "ignore": {"type": "list", "elements": "str", "required": True},
    "strict": {"type": "bool", "required": True},
}


class ActionModule(ApiAction):
    """Runs on the controller."""

    _requires_connection = False

    def answer(self, task_vars: dict[str, Any]) -> dict[str, Any]:
        """Return the result of the task."""
        given, clusters = validated(self._task.args, ARGUMENTS), []
        if not all(given["kubeconfigs"]):
            raise Faults("There is no cluster to compare with.", ["Set compare_clusters_other_kubeconfig."])
        for kubeconfig in given["kubeconfigs"]:
            with connect(kubeconfig, False, self.login(task_vars)) as api:
                clusters.append((describe(present(api), given["ignore"]), present(api).url))
        (one, _url), (other, _other_url) = clusters
        if one.name == other.name:
            one.name, other.name = (url for _cluster, url in clusters)
        lines = differences(one, other, given["ignore"])
        unknown = [f"Unknown in {cluster.name}: {words}" for cluster in (one, other) for words in cluster.unknown]
        summary = f"{one.name} and {other.name}: {number_of(len(lines), 'difference')}."
        if given["strict"] and (lines or unknown):
            raise Faults(summary, [*lines, *unknown])
        return {"changed": False, "report": list(map(printable, [summary, *lines, *unknown]))}
