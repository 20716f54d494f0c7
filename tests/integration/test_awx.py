# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""playbooks/configure_awx.yml against a fake AWX server."""

from __future__ import annotations

import json
import os
import re
import subprocess
import sys
from pathlib import Path
from typing import Any

import ansible
import pytest
from awx_server import TOKEN, Awx, serve
from playbook_files import playbooks
from quick_python import quick_python
from server_ports import free_port

ROOT = Path(__file__).resolve().parents[2]
PLAYBOOK = Path(sys.executable).parent / "ansible-playbook"
COLLECTION = Path(ansible.__file__).parents[1] / "ansible_collections" / "awx" / "awx"
pytestmark = pytest.mark.skipif(not COLLECTION.is_dir(), reason="the ansible package has no awx.awx from version 14 on")
PASSPHRASE = "0123456789abcdef" * 4
SITE = {
    "awx_setup_project_url": "https://git.example.org/clusters.git",
    "awx_setup_inventory_path": "inventories/production/hosts.yml",
    "awx_setup_execution_environment": "registry.example.org/plainkube-ee",
    "awx_setup_credentials": [
        {"name": "SSH", "credential_type": "Machine", "inputs": {"username": "admin"}},
        {"name": "State", "credential_type": "Plainkube sealed state", "inputs": {"passphrase": PASSPHRASE}},
        {"name": "Git", "credential_type": "Source Control", "inputs": {"username": "awx", "password": PASSPHRASE}},
        {"name": "Images", "credential_type": "Container Registry", "inputs": {"host": "registry.example.org"}},
    ],
}


def configure(port: int, folder: Path) -> tuple[dict[str, int], str]:
    """Run the playbook; return the play recap counts and the full output."""
    environment = {
        **os.environ,
        "CONTROLLER_HOST": f"http://127.0.0.1:{port}",
        "CONTROLLER_OAUTH_TOKEN": TOKEN,
        # Otherwise each request loads the system CA bundle, which dominates the run time.
        "SSL_CERT_FILE": os.devnull,
    }
    (folder / "awx.yml").write_text(json.dumps({**SITE, "ansible_python_interpreter": quick_python()}))
    command = [PLAYBOOK, "playbooks/configure_awx.yml", "-e", f"@{folder}/awx.yml"]
    ended = subprocess.run(command, cwd=ROOT, env=environment, capture_output=True, text=True, check=False)
    said = ended.stdout + ended.stderr
    return {name: int(count) for name, count in re.findall(r"(changed|failed)=(\d+)", said)}, said


def way(awx: Awx, workflow: str) -> list[str]:
    """Return the names of the templates that a workflow launches, in order."""
    steps = {
        number: step
        for number, step in awx.objects["workflow_job_template_nodes"].items()
        if awx.objects["workflow_job_templates"][step["workflow_job_template"]]["name"] == workflow
    }
    after = {number: awx.links.get(("workflow_job_template_nodes", number, "success_nodes"), []) for number in steps}
    (number,) = set(steps) - {follower for followers in after.values() for follower in followers}
    names = []
    while True:
        names.append(awx.template(steps[number]["unified_job_template"])[1]["name"].removeprefix("plainkube: "))
        if not after[number]:
            return names
        (number,) = after[number]


@pytest.mark.long
def test_one_command_sets_awx_up_and_the_next_one_changes_nothing(tmp_path: Path) -> None:
    awx = Awx({str(path.relative_to(ROOT)) for path in playbooks(ROOT)})
    # Somebody has created this one by hand.
    [machine] = awx.found("credential_types", {"name": "Machine"})
    awx.create("credentials", {"name": "SSH", "credential_type": machine["id"], "user": 1, "inputs": {}})
    port = free_port()
    server = serve(awx, port)
    try:
        recap, said = configure(port, tmp_path)
        assert recap["failed"] == 0, said
        assert recap["changed"] > 5, said
        assert PASSPHRASE not in said
        written = len(awx.writes)
        recap, said = configure(port, tmp_path)
        assert recap == {"changed": 0, "failed": 0}, said
        assert awx.writes[written:] == []
    finally:
        server.shutdown()
    check_what_there_is(awx)
    check_credentials(awx)
    check_restore_survey(awx)


def check_credentials(awx: Awx) -> None:
    """Check that each credential exists once, and that the project and the image have theirs."""
    names = {number: credential["name"] for number, credential in awx.objects["credentials"].items()}
    assert sorted(names.values()) == ["Git", "Images", "SSH", "State"]
    for kind, name in {"projects": "Git", "execution_environments": "Images"}.items():
        assert [names[made["credential"]] for made in awx.objects[kind].values()] == [name]


def check_restore_survey(awx: Awx) -> None:
    """Check that the name of the cluster is enough to restore the newest backup."""
    [workflow] = awx.found("workflow_job_templates", {"name": "plainkube: restore etcd from a backup"})
    questions = awx.surveys["workflow_job_templates", workflow["id"]]["spec"]
    assert [question["variable"] for question in questions if question["required"]] == ["etcd_restore_confirm"]
    defaults = {question["variable"]: question["default"] for question in questions if question["default"]}
    assert defaults == {"etcd_restore_from": "repository"}


def check_what_there_is(awx: Awx) -> None:
    """Check that every playbook has a template with all credentials, and that destructive steps need approval."""
    templates: list[dict[str, Any]] = list(awx.objects["job_templates"].values())
    # migrate_etcd.yml targets external etcd clusters, which have their own inventories.
    # An export is lost with a job.
    without = ("configure_awx", "export_drills", "export_monitoring", "migrate_etcd")
    own = awx.playbooks - {f"playbooks/{name}.yml" for name in without}
    assert {template["playbook"] for template in templates} == own
    for template in templates:
        assert len(awx.links["job_templates", template["id"], "credentials"]) == 2, template
    assert way(awx, "plainkube: change the cluster") == [
        "plainkube",
        "inventory",
        "check",
        "approve the change",
        "site",
        "verify",
    ]
    assert way(awx, "plainkube: restore etcd from a backup") == [
        "check a restore of etcd",
        "approve the restore",
        "restore etcd",
    ]
    idle = [schedule["name"] for schedule in awx.objects["schedules"].values() if schedule.get("enabled") is False]
    assert idle == ["plainkube: refresh of the twin, hourly"]
