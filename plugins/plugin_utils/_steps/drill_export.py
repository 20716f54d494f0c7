# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Writes experiments for Chaos Toolkit."""

from __future__ import annotations

import json
from pathlib import Path

from ...module_utils._base.atomic_files import write_atomically
from ...module_utils._base.text_files import text_of
from ...module_utils._drills.drill_host import DrillError
from .._drills import chaos_toolkit, experiments
from .._procedures.task import Task
from .._run.steps import PathName, Result


def run(task: Task, *, name: str, directory: PathName) -> Result:
    """Write one experiment, or all shipped ones if the name is empty."""
    if not directory:
        raise DrillError("No folder is named. Add -e drill_export_dir=FOLDER.")
    changed, paths = False, []
    for one in [name] if name else experiments.shipped():
        experiment = experiments.load(one)
        path = Path(directory, f"{experiment['name']}.chaos.json").absolute()
        source = str(Path(one).expanduser().absolute()) if experiments.is_file(one) else one
        marker = str(path.with_suffix(".failed"))
        content = chaos_toolkit.exported(experiment, source, task.variables["ansible_inventory_sources"], marker)
        text = json.dumps(content, indent=2) + "\n"
        differs = text_of(str(path)) != text
        try:
            if differs and not task.check_mode:
                path.parent.mkdir(parents=True, exist_ok=True)
                write_atomically(str(path), text.encode(), 0o644)
        except OSError as error:
            raise DrillError(f"Cannot write {path}: {error.strerror}. Choose another drill_export_dir.") from None
        changed = changed or differs
        paths.append(str(path))
    return {"changed": changed, "paths": paths}
