# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A user tries an inventory with Molecule, from the tarball, with the commands of the manual."""

import json
import os
import shutil
import sys
from pathlib import Path

from documented_commands import printed
from faults_lab import FOLDER, Lab, fetch_kubernetes, run_command
from plainkube_lab import podman
from plainkube_lab.system import cache_folder
from test_installed_collection import NEW
from user_project import Project

# Nothing listens there.
HOSTS = {"one.example.org": {"ansible_host": "127.0.0.9", "ansible_port": 9}}
VARIABLES = {
    "plainkube_cluster_name": "production",
    "plainkube_api_address": "127.0.0.100",
    "plainkube_backup_repository": "rest:http://127.0.0.9:9/etcd",
    "plainkube_backup_password": "only-for-this-test",
    "plainkube_artifact_source": "file:///srv/plainkube-mirror",
    "plainkube_artifact_folder": str(cache_folder() / "mirror"),
    "plainkube_image_source": "archive",
    "node_maximum_pods": 61,
}


def test_molecule_builds_the_cluster_on_containers_and_leaves_nothing(tmp_path):
    fetch_kubernetes(NEW)
    (tmp_path / "project").mkdir()
    project = Project(tmp_path / "project", Lab(FOLDER / "inventories/faults-single"))
    project.install(tmp_path / "clone")
    shutil.rmtree(project.folder / "inventory")
    groups = {name: {"hosts": HOSTS} for name in ("etcd", "control_plane", "workers")}
    (project.folder / "inventories/mine").mkdir(parents=True)
    (project.folder / "inventories/mine/hosts.yml").write_text(json.dumps({"all": {"vars": VARIABLES}, **groups}))
    _install, *preparation, test = printed("docs/molecule.md", "sh")[0].splitlines()
    script = "\n".join(preparation).replace("~/.ansible", str(project.folder))
    variables = {**project.environment, "PATH": f"{Path(sys.executable).parent}:{os.environ['PATH']}"}

    def molecule(command):
        return run_command(["bash", "-ec", f"{script}\n{command}"], project.folder, variables)

    # Nothing has been created, so this would reach the real hosts.
    early = molecule("molecule idempotence")
    assert (early.code != 0, "UNREACHABLE" in early.output) == (True, False)
    run = molecule(test)
    assert run.code == 0, run.output[-8000:]
    assert "changed: [one.example.org]" in run.output
    assert (podman.containers("trial"), Path.home().joinpath(".plainkube/production").exists()) == ({}, False)
