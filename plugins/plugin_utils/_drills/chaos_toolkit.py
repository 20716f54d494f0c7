# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Experiments in the format of Chaos Toolkit, whose process providers call the playbooks."""

from __future__ import annotations

import json
from collections.abc import Sequence
from typing import Any

from .experiments import Experiment

# Chaos Toolkit ignores the exit code of an action. So a failed drill leaves a file, which the steady state forbids.
SCRIPT = 'ansible-playbook "$@" || { touch "$0"; exit 1; }'


def exported(experiment: Experiment, name: str, inventories: Sequence[str], marker: str) -> dict[str, Any]:
    """Return an experiment for Chaos Toolkit. name: the value of drill_name. marker: the file of a failed drill."""
    inventory = [word for source in inventories for word in ("--inventory", _literal(source))]
    variables = ["--extra-vars", _literal(json.dumps({"drill_name": name})), "--extra-vars", "confirm=${confirm}"]
    marker = _literal(marker)
    verify = _process("probe", "cluster-is-healthy", "ansible-playbook", *inventory, "plainkube.cluster.verify_cluster")
    passed = _process("probe", "drill-has-not-failed", "test", "!", "-e", marker)
    drill = ["-c", SCRIPT, marker, *inventory, *variables, "plainkube.cluster.run_drill"]
    return {
        "title": experiment["title"],
        "description": experiment["hypothesis"]["statement"],
        "tags": ["kubernetes", "plainkube"],
        # Whoever runs the experiment confirms it, not whoever has exported it.
        "configuration": {"confirm": {"type": "env", "key": "PLAINKUBE_CONFIRM", "default": ""}},
        "steady-state-hypothesis": {
            "title": "The cluster is healthy, and the drill has not failed",
            "probes": [{**passed, "tolerance": 0}, {**verify, "tolerance": 0}],
        },
        "method": [_process("action", experiment["name"], "sh", *drill)],
        # The hosts roll the fault back by themselves.
        "rollbacks": [_process("action", "forget-failed-drill", "rm", "-f", marker)],
    }


def _process(kind: str, name: str, program: str, *arguments: str) -> dict[str, Any]:
    return {"type": kind, "name": name, "provider": {"type": "process", "path": program, "arguments": list(arguments)}}


def _literal(text: str) -> str:
    """Return a text in which Chaos Toolkit substitutes nothing."""
    return text.replace("$", "$$")
