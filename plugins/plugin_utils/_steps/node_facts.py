# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Reads on a host what decides whether its node is Ready."""

from __future__ import annotations

from functools import partial

from ansible_collections.plainkube.cluster.plugins.module_utils._explain.node_io import facts
from ansible_collections.plainkube.cluster.plugins.plugin_utils._api.procedure import Task
from ansible_collections.plainkube.cluster.plugins.plugin_utils._run.steps import Result


def run(task: Task, *, name: str, api_url: str, health_port: int, api_servers: list[str]) -> Result:
    """Return the facts. Their key `unreadable` says which are missing, and why."""
    [found] = task.call(partial(facts, name, api_url, health_port, api_servers))
    return {"changed": False, "node": found}
