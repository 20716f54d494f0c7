# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Action _drill_export: writes experiments for Chaos Toolkit."""

from __future__ import annotations

import json
from pathlib import Path
from typing import Any

from ansible_collections.plainkube.cluster.plugins.module_utils._base.files_io import write_atomically
from ansible_collections.plainkube.cluster.plugins.module_utils._base.text_files import text_of
from ansible_collections.plainkube.cluster.plugins.module_utils._drills.host_io import DrillError
from ansible_collections.plainkube.cluster.plugins.plugin_utils._drills import chaos_toolkit, experiments
from ansible_collections.plainkube.cluster.plugins.plugin_utils._run.base_action import BaseAction
from ansible_collections.plainkube.cluster.plugins.plugin_utils._run.task_arguments import validated

ARGUMENTS = {"name": {"type": "str", "required": True}, "folder": {"type": "path", "required": True}}


class ActionModule(BaseAction):
    _requires_connection = False

    def answer(self, task_vars: dict[str, Any]) -> dict[str, Any]:
        given = validated(self._task.args, ARGUMENTS)
        if not given["folder"]:
            raise DrillError("No folder is named. Add -e drill_export_dir=FOLDER.")
        changed, paths = False, []
        for name in [given["name"]] if given["name"] else experiments.shipped():
            experiment = experiments.load(name)
            path = Path(given["folder"], f"{experiment['name']}.chaos.json").absolute()
            source = str(Path(name).expanduser().absolute()) if experiments.is_file(name) else name
            marker = str(path.with_suffix(".failed"))
            content = chaos_toolkit.exported(experiment, source, task_vars["ansible_inventory_sources"], marker)
            text = json.dumps(content, indent=2) + "\n"
            differs = text_of(str(path)) != text
            try:
                if differs and not self._task.check_mode:
                    path.parent.mkdir(parents=True, exist_ok=True)
                    write_atomically(str(path), text.encode(), 0o644)
            except OSError as error:
                raise DrillError(f"Cannot write {path}: {error.strerror}. Choose another drill_export_dir.") from None
            changed = changed or differs
            paths.append(str(path))
        return {"changed": changed, "paths": paths}
