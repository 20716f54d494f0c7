# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The repository works with AWX, and docs/awx.md documents the differences."""

from __future__ import annotations

import re
from configparser import ConfigParser
from fnmatch import fnmatchcase
from pathlib import Path

import pytest
import yaml
from ansible_collections.plainkube.cluster.plugins.module_utils._artifacts import catalogue
from documented_commands import printed
from playbook_files import playbooks

ROOT = Path(__file__).resolve().parents[2]
# Documented for the command line only: files and credentials on the controller, and external clusters.
NOT_IN_AWX = (
    "*_kubeconfig",
    "*_report_*",
    "*_cluster_name",
    "*_baseline",
    "*_audit_manifests",
    "ansible_*",
    "awx_setup_*",
    "drill_export_dir",
    "etcd_migrate_*",
    "mirror_architectures",
    "plainkube_artifact_folder",
    "quota_file",
    "regular_run_*",
    # They issue a kubeconfig, which is a file on the controller.
    "grant_access_person",
    "grant_access_role",
    "grant_access_namespaces",
    # The check passes it to the restore.
    "etcd_restore_checked_id",
    # The manual shows them as mistakes.
    "dry_run",
    "upgrade_rollback",
)
PAGE = (ROOT / "docs/awx.md").read_text(encoding="utf-8")


def settings(text: str) -> dict[str, dict[str, str]]:
    parser = ConfigParser()
    parser.read_string(text)
    return {section: dict(parser[section]) for section in parser.sections()}


def test_sample_inventories_leave_the_user_to_the_machine_credential() -> None:
    """An inventory variable would override the user in the AWX credential."""
    samples = [path for path in (ROOT / "inventories").glob("*/group_vars/all.yml") if path.is_file()]
    assert len(samples) >= 4
    assert [str(path) for path in samples if "ansible_user" in yaml.safe_load(path.read_text(encoding="utf-8"))] == []


def test_awx_offers_every_playbook() -> None:
    """AWX accepts only files with such a line. It does not recognize ansible.builtin.import_playbook."""
    recognized = re.compile(r"^\s*-?\s*(hosts|import_playbook):", flags=re.MULTILINE)
    files = sorted(ROOT.glob("playbooks/*.yml"))
    offered = [path for path in files if recognized.search(path.read_text(encoding="utf-8"))]
    assert offered
    assert offered == playbooks(ROOT)


def test_a_project_of_one_s_own_gets_the_settings_of_the_checkout() -> None:
    [block] = printed("docs/install.md", "ini")
    documented = settings(block)
    ours = settings((ROOT / "ansible.cfg").read_text(encoding="utf-8"))
    names = {"forks", "interpreter_python", "stdout_callback", "callback_result_format", "callbacks_enabled"}
    assert documented == {
        "defaults": {name: ours["defaults"][name] for name in names},
        "ssh_connection": {"pipelining": ours["ssh_connection"]["pipelining"]},
    }


def test_reports_that_are_lost_with_a_job_are_listed() -> None:
    section = PAGE.split("\n## Files on the controller\n")[1].split("\n## ")[0]
    listed = re.findall(r"`([a-z_*]+)`", section)
    reports = []
    for path in (ROOT / "roles").glob("*/meta/argument_specs.yml"):
        specification = yaml.safe_load(path.read_text(encoding="utf-8"))["argument_specs"]["main"]
        reports += [name for name in specification.get("options", {}) if "_report_" in name]
    assert reports
    assert [name for name in reports if not any(fnmatchcase(name, pattern) for pattern in listed)] == []


def test_surveys_ask_for_everything_that_documentation_and_messages_set_for_one_run() -> None:
    folders = [ROOT / name for name in ("docs", "playbooks", "plugins")]
    paths = [path for folder in folders for path in folder.rglob("*") if path.suffix in (".md", ".py", ".yml")]
    texts = [path.read_text(encoding="utf-8") for path in paths]
    named = {name for text in texts for name in re.findall(r"""-e ["'\\{]*([a-z]+_[a-z_]+)""", text)}
    wanted = {name for name in named if not any(fnmatchcase(name, pattern) for pattern in NOT_IN_AWX)}
    assert len(wanted) > 10
    templates = (ROOT / "roles/awx_setup/files/controller.yml").read_text(encoding="utf-8")
    asked = set(re.findall(r"'([a-z]+_[a-z_]+)'|variable: ([a-z_]+)", templates))
    assert wanted - {name for pair in asked for name in pair} == set()


@pytest.mark.parametrize("name", ["helm", "kubectl"])
def test_the_execution_environment_has_the_programs_of_the_catalogue(name):
    description = yaml.safe_load((ROOT / "execution-environment.yml").read_text())
    [step], known = description["additional_build_steps"]["prepend_final"], catalogue.load()
    [version] = (entry["versions"][0] for entry in known["artifacts"] if name in entry["names"])
    for arch in known["architectures"]:
        artifact = catalogue.resolve(known, name, version, arch)
        assert {artifact.url, artifact.sha256} <= set(step.replace("$arch", arch).split())


def test_the_execution_environment_has_every_program_that_the_controller_runs():
    source = "".join(
        path.read_text() for path in ROOT.glob("plugins/*/**/*.py") if "module" not in path.relative_to(ROOT).parts[1]
    )
    # Of alternatives, one is enough. Tunnels use Ansible's own ssh.
    run = {
        "ssh",
        *re.findall(r'(?:(?:commands|subprocess)\.run\(\[|is_installed\(|for command in \(.*\[)"([\w-]+)"', source),
    }
    downloads = re.findall(r"curl -fsSL -o (\w+)", (ROOT / "execution-environment.yml").read_text())
    programs = {"git": "git", "git-core": "git", "openssh-client": "ssh", "openssh-clients": "ssh"}
    for platform in ("rpm", "dpkg"):
        packages = re.findall(rf"(\S+) \[platform:{platform}", (ROOT / "meta/ee-bindep.txt").read_text())
        assert {*downloads, *map(programs.get, packages)} == run


def test_a_job_warns_about_every_report_that_it_loses():
    for path in ROOT.glob("roles/*/meta/argument_specs.yml"):
        for name in re.findall(r"(?m)^      (\w+_report_\w+):", path.read_text()):
            assert re.search(rf"do: job_files(\n .*)+\b{name}\b", (path.parents[1] / "tasks/main.yml").read_text()), (
                name
            )
