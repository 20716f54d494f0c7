# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Rendering a role's template with Ansible, for tests that give the result to the real program."""

from __future__ import annotations

import json
import subprocess
import sys
from pathlib import Path
from typing import Any

import jinja2
from ansible_collections.plainkube.cluster.plugins.filter._compute import compute

CHECKOUT = Path(__file__).resolve().parents[2]


def plain_jinja(**options: Any) -> jinja2.Environment:
    """Return Jinja with the collection's filter _compute, for templates that need nothing else of Ansible."""
    environment = jinja2.Environment(trim_blocks=True, **options)
    environment.filters["bool"] = bool
    environment.filters["plainkube.cluster._compute"] = compute
    return environment


def rendered(role: str, template: str, folder: Path, workers: dict[str, dict[str, Any]], **others: Any) -> str:
    """Return the template for the first of these workers, which is also the control plane.

    The variable name_servers of a worker stands for the fact that preflight finds there. others: further groups.
    """
    hosts = {name: {"ansible_host": f"192.0.2.{at}", **own} for at, (name, own) in enumerate(workers.items(), start=1)}
    first = {"hosts": {next(iter(hosts)): {}}}
    groups = {"workers": {"hosts": hosts}, "control_plane": first, "etcd": first}
    groups |= {group: {"hosts": members} for group, members in others.items()}
    source, result = CHECKOUT / "roles" / role, folder / "rendered"
    content = f"{{{{ lookup('template', '{source}/templates/{template}') }}}}"
    found = {"inspected": dict.fromkeys(("name_servers", "_pod_name_servers"), "{{ name_servers }}")}
    play = {
        "hosts": "all",
        "gather_facts": False,
        "vars": {"ansible_connection": "local", "ansible_python_interpreter": sys.executable},
        "vars_files": [str(path) for path in source.glob("*/main.yml") if path.parent.name in ("defaults", "vars")],
        "tasks": [
            {
                "import_role": {
                    "name": "plainkube.cluster.cluster",
                    "tasks_from": "contract",
                    "rolespec_validate": False,
                }
            },
            {"set_fact": {"__preflight_facts": found}, "when": "name_servers is defined"},
            {"copy": {"content": content, "dest": str(result)}, "run_once": True},
        ],
    }
    (folder / "hosts.json").write_text(json.dumps(groups))
    (folder / "play.yml").write_text(json.dumps([play]))
    command = [sys.executable, "-m", "ansible.cli.playbook", "-i", f"{folder}/hosts.json", f"{folder}/play.yml"]
    # The play's files would win over the inventory.
    inputs = {name: value for name, value in next(iter(workers.values())).items() if name.startswith(f"{role}_")}
    command += ["--extra-vars", json.dumps(inputs)]
    done = subprocess.run(command, cwd=CHECKOUT, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stdout + done.stderr
    return result.read_text()
