# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""playbooks/configure_awx.yml against a fake AWX server."""

from __future__ import annotations

import json
import os
import re
import subprocess
import sys
from functools import partial
from pathlib import Path
from typing import Any

import pytest
from awx_server import TOKEN, Awx, serve
from playbook_files import playbooks
from quick_python import quick_python
from releases import checkout_of
from server_ports import free_port

ROOT = Path(__file__).resolve().parents[2]
PLAYBOOK = Path(sys.executable).parent / "ansible-playbook"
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
# The deprecated parts of Ansible that the modules of awx.awx import.
OF_AWX = re.compile(r"ansible\.module_utils\.(_text|six)\b")


def configure(port: int, folder: Path, root: Path = ROOT, **more: Any) -> tuple[dict[str, int], str]:
    """Run the playbook; return the play recap counts and the full output."""
    environment = {
        **os.environ,
        "CONTROLLER_HOST": f"http://127.0.0.1:{port}",
        "CONTROLLER_OAUTH_TOKEN": TOKEN,
        # Otherwise each request loads the system CA bundle, which dominates the run time.
        "SSL_CERT_FILE": os.devnull,
        # Not the log in which tests/run.py looks for deprecations: awx.awx has some.
        "ANSIBLE_LOG_PATH": os.devnull,
    }
    (folder / "awx.yml").write_text(json.dumps({**SITE, **more, "ansible_python_interpreter": quick_python()}))
    command = [PLAYBOOK, "playbooks/configure_awx.yml", "-e", f"@{folder}/awx.yml"]
    ended = subprocess.run(command, cwd=root, env=environment, capture_output=True, text=True, check=False)
    said = ended.stdout + ended.stderr
    deprecated = re.findall(r"\[DEPRECATION WARNING\]: .* removed from ansible-core.*", said)
    assert [line for line in deprecated if not OF_AWX.search(line)] == []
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


@pytest.fixture
def awx():
    return Awx({str(path.relative_to(ROOT)) for path in playbooks(ROOT)})


@pytest.fixture
def setup(awx, tmp_path):
    port = free_port()
    server = serve(awx, port)
    yield partial(configure, port, tmp_path)
    server.shutdown()


def credential(awx, name, kind, **owner):
    [found] = awx.found("credential_types", {"name": kind})
    return awx.create("credentials", {"name": name, "credential_type": found["id"], "inputs": {}, **owner})


@pytest.mark.long
@pytest.mark.parametrize("release", ["", "7a97ed52"])
def test_one_command_sets_awx_up_and_the_next_one_changes_nothing(awx, setup, release, tmp_path):
    # Somebody has created this one by hand.
    credential(awx, "SSH", "Machine", user=1)
    if release:
        assert setup(root=checkout_of(release, tmp_path))[0]["failed"] == 0
    other = awx.create("organizations", {"name": "Others"})["id"]
    theirs = [credential(awx, *same, organization=other) for same in (("Git", "Source Control"), ("SSH", "Machine"))]
    for kind in ("inventories", "projects"):
        theirs.append(awx.create(kind, {"name": "plainkube", "organization": other}))
    before = {(number, made.get("name")) for objects in awx.objects.values() for number, made in objects.items()}

    recap, said = setup()
    assert (recap["failed"], recap["changed"] > 5, PASSPHRASE in said) == (0, True, False), said
    written = len(awx.writes)
    recap, said = setup()
    assert (recap, awx.writes[written:]) == ({"changed": 0, "failed": 0}, []), said
    assert "kept their secrets: Git, Images, State" in " ".join(said.split())
    # Permissions belong to the ID of an object.
    assert before < {(number, made.get("name")) for objects in awx.objects.values() for number, made in objects.items()}
    for made in theirs:
        assert [write for write in awx.writes if made["url"] in write] == []
        del awx.objects[made["url"].split("/")[3]][made["id"]]
    check_what_there_is(awx)
    check_credentials(awx)
    check_restore_survey(awx)


@pytest.mark.long
def test_a_later_setup_finds_new_playbooks_replaces_secrets_and_fails_without_hosts(awx, setup):
    template = {"name": "new", "project": "plainkube", "inventory": "plainkube", "playbook": "new.yml"}
    few = partial(setup, controller_templates=[template], controller_workflows=[], controller_schedules=[])
    assert "The project plainkube does not have new.yml yet" in " ".join(few()[1].split())
    awx.playbooks.add("new.yml")
    assert few(awx_setup_update_project=True, awx_setup_inventory_path="typo")[0]["failed"] == 1
    assert "has imported no host" in " ".join(few(awx_setup_inventory_path="inventories/empty")[1].split())
    state = {**SITE["awx_setup_credentials"][1], "inputs": {"passphrase": "another"}}
    personal = credential(awx, "Login", "Machine", user=1)
    login = {"name": "Login", "credential_type": "Machine", "inputs": {"password": PASSPHRASE}}
    recap, said = few(awx_setup_credentials=[state, login], awx_setup_update_secrets=True)
    assert (personal["inputs"], "used as they are: Login" in " ".join(said.split())) == ({}, True), said
    assert (recap["failed"], "These credentials have kept" in said) == (0, False), said
    assert state["inputs"] in [made["inputs"] for made in awx.objects["credentials"].values()]
    assert [made["name"] for made in awx.objects["job_templates"].values()] == ["new"]


def test_the_execution_environment_of_another_organization_is_not_taken_over(awx, setup):
    other = awx.create("organizations", {"name": "Others"})["id"]
    awx.create("execution_environments", {"name": "plainkube", "organization": other})
    recap, said = setup()
    assert (recap["failed"], "Choose another awx_setup_name" in " ".join(said.split()), awx.writes) == (1, True, [])


def check_credentials(awx: Awx) -> None:
    """Check that each credential exists once, and that the project and the image have theirs."""
    names = {number: credential["name"] for number, credential in awx.objects["credentials"].items()}
    assert sorted(names.values()) == ["Git", "Images", "SSH", "State"]
    for kind, name in {"projects": "Git", "execution_environments": "Images"}.items():
        assert {names[made["credential"]] for made in awx.objects[kind].values()} == {name}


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
    # An export is lost with a job, and so are restored keys, a mirror and pins.
    without = ("configure_awx", "export_drills", "export_monitoring", "migrate_etcd", "restore_keys")
    without += ("fill_mirror", "pin_checksums")
    # AWX has its own schedules.
    without += ("schedule_regular_run",)
    own = awx.playbooks - {f"playbooks/{name}.yml" for name in without}
    assert {template["playbook"] for template in templates} == own
    for template in templates:
        assert len(awx.links["job_templates", template["id"], "credentials"]) == 2, template
    assert way(awx, "plainkube: change the cluster") == [
        "proposed",
        "proposed inventory",
        "plan a change",
        "approve the change",
        "proposed",
        "confirm the revision",
        "plainkube",
        "inventory",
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
    assert len(awx.objects["schedules"]) == 7
    [drift] = awx.found("schedules", {"name": "plainkube: drift, daily"})
    assert drift["extra_data"] == {"plainkube_fail_on_drift": "true"}
    named = {template["name"].removeprefix("plainkube: "): template for template in templates}
    for key in ("project", "inventory"):
        unapproved = {name for name, template in named.items() if template[key] != named["site"][key]}
        assert unapproved == {"plan a change", "confirm the revision"}
    assert named["maintain hosts"]["ask_limit_on_launch"] is named["maintain hosts"]["ask_job_type_on_launch"] is True
    # Who may only start a dry run must not be able to make it real.
    assert [name for name, one in named.items() if one["job_type"] == "check" and one["ask_job_type_on_launch"]] == []
