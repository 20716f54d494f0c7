# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Builds a collection with the real playbooks and roles of the procedures, in which all that acts is a stand-in.

It is derived from the checkout, so a new action, module or role needs no entry here.
"""

from __future__ import annotations

import re
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]
REAL_ROLES = {
    "cluster",
    "upgrade",
    "maintain",
    "remove_node",
    "rotate_keys",
    "etcd_restore",
    "twin",
    "local_volumes",
    "shared_addresses",
}
# It only computes, from variables.
REAL_STEP = re.compile(r"_step(?=:\s+do: etcd_restore_step\b)")
# A task with a module of Ansible, unless that only directs the run.
BUILTIN = re.compile(r"ansible\.builtin\.(?!include_|import_|(?:add_host|group_by|assert|fail|meta|set_fact):)(\w+):")
ACTION = "from ansible_collections.plainkube.cluster.plugins.action.stand_in import ActionModule\n"


def build(collection: Path) -> None:
    """Create the collection in this directory."""
    files = task_files()
    actions = {path.stem for kind in ("action", "modules") for path in ROOT.glob(f"plugins/{kind}/*.py")}
    actions |= {f"builtin_{name}" for text in files.values() for name in BUILTIN.findall(text)}
    # Nothing can take the place of a name in ansible.builtin, so this is the one edit of the real files.
    files = {name: BUILTIN.sub(r"plainkube.cluster.builtin_\1:", text) for name, text in files.items()}
    files |= {f"plugins/action/{name}.py": ACTION for name in actions}
    files = {name: REAL_STEP.sub("real_step", text) for name, text in files.items()}
    files["plugins/action/real_step.py"] = (ROOT / "plugins/action/_step.py").read_text("utf-8")
    for kind in ("action", "connection"):
        files[f"plugins/{kind}/stand_in.py"] = Path(__file__).with_name(f"stand_in_{kind}.py").read_text("utf-8")
    for name, text in files.items():
        (collection / name).parent.mkdir(parents=True, exist_ok=True)
        (collection / name).write_text(text, "utf-8")
    # Argument specs are left out, because they take long to load.
    for pattern in ("meta", "plugins/*", "plugins/action/*.py", "roles/*/defaults", "roles/*/vars", "roles/*/files"):
        for path in ROOT.glob(pattern):
            if not (link := collection / path.relative_to(ROOT)).exists():
                link.symlink_to(path)


def task_files() -> dict[str, str]:
    """Return the text of each playbook and task file, by its path in the collection."""
    files = {path: path.read_text("utf-8") for path in ROOT.glob("playbooks/**/*.yml")}
    files[ROOT / "playbooks/site.yml"] = f"[{{hosts: _plainkube_and_edge, tasks: {calling('site')}}}]"
    for path in ROOT.glob("roles/*/tasks/**/*.yml"):
        role = path.relative_to(ROOT).parts[1]
        entry = role if path.stem == "main" else f"{role}/{path.stem}"
        files[path] = path.read_text("utf-8") if role in REAL_ROLES else calling(f"role:{entry}")
    files[ROOT / "roles/cluster/tasks/_phase.yml"] = calling("phase:{{ __cluster_phase }}")
    return {str(path.relative_to(ROOT)): text for path, text in files.items()}


def calling(name: str) -> str:
    return f"[{{plainkube.cluster.stand_in: {{of: '{name}'}}}}]"
