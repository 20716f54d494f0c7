# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Other roles that run after the collection's find Jinja and Ansible as they were."""

from __future__ import annotations

import json
import os
import subprocess
import sys
from pathlib import Path

import yaml
from ansible.parsing.vault import VaultLib, VaultSecret

CHECKOUT = Path(__file__).resolve().parents[2]
PASSWORD = "only for this test"
PLAIN, SECRET = "words-of-another-role", "secret-of-another-role"

# Runs in the worker of the other role's task. Ansible removes its temporary folder at the end, so it is searched here.
PROBE = """
import gc, pathlib, sys, threading, types
from ansible import constants
from ansible.plugins.loader import PluginLoader
from ansible.plugins.lookup import LookupBase

def is_ours(value):
    return type(value) is types.FunctionType and "ansible_collections/plainkube" in value.__code__.co_filename

def replaced():
    for name, module in list(sys.modules.items()):
        if name.split(".")[0] in ("ansible", "jinja2"):
            for key, value in list(vars(module).items()):
                if is_ours(value):
                    yield f"{name}.{key}"
                elif issubclass(type(value), type):
                    yield from (f"{name}.{key}.{member}" for member, item in vars(value).items() if is_ours(item))
                elif issubclass(type(value), PluginLoader):
                    methods = [member for member in vars(value) if callable(getattr(type(value), member, None))]
                    yield from (f"{name}.{key}.{member}" for member in methods)

class LookupModule(LookupBase):
    def run(self, terms, variables=None, **options):
        files = [path for path in pathlib.Path(constants.DEFAULT_LOCAL_TMP).rglob("*") if path.is_file()]
        return [{
            "collection_is_loaded": any(name.endswith("plugin_utils._components.preloading") for name in sys.modules),
            "replaced": sorted(replaced()),
            "threads": [thread.name for thread in threading.enumerate() if is_ours(getattr(thread, "_target", None))],
            "frozen": not any(thing is PluginLoader for thing in gc.get_objects()),
            "on_disk": [str(path) for path in files if b"of-another-role" in path.read_bytes()],
        }]
"""


def write_other_role(role: Path, results: Path) -> None:
    for folder in ("tasks", "templates", "lookup_plugins"):
        (role / folder).mkdir(parents=True)
    (role / "templates/plain.j2").write_text(PLAIN + " {{ 1 + 1 }}")
    vault = VaultLib([("default", VaultSecret(PASSWORD.encode()))])
    (role / "templates/secret.j2").write_bytes(vault.encrypt(SECRET + " {{ 1 + 1 }}"))
    (role / "lookup_plugins/probe.py").write_text(PROBE)
    tasks = [
        *({"template": {"src": f"{name}.j2", "dest": f"{results}/{name}"}} for name in ("plain", "secret")),
        {"copy": {"content": "{{ lookup('probe') | to_json }}", "dest": f"{results}/probe"}},
    ]
    (role / "tasks/main.yml").write_text(yaml.safe_dump(tasks))


def test_another_role_finds_everything_as_it_was_and_none_of_its_templates_on_disk(tmp_path: Path) -> None:
    write_other_role(tmp_path / "roles/other", tmp_path)
    (tmp_path / "password").write_text(PASSWORD)
    (tmp_path / "own.j2").write_text("# Managed by plainkube.cluster\n{{ cluster_kinds | length > 0 }}\n")
    ours = [
        {"import_role": {"name": "plainkube.cluster.cluster", "rolespec_validate": False, "public": True}},
        {"plainkube.cluster.files": {"items": [{"path": f"{tmp_path}/own", "template": "own.j2", "mode": "0600"}]}},
    ]
    play = {"hosts": "all", "gather_facts": False}
    (tmp_path / "play.yml").write_text(yaml.safe_dump([{**play, "tasks": ours}, {**play, "roles": ["other"]}]))
    groups = {name: {"hosts": {"localhost": {}}} for name in ("etcd", "control_plane", "workers")}
    shared = {"ansible_connection": "local", "plainkube_address": "192.0.2.11"}
    (tmp_path / "hosts.yml").write_text(yaml.safe_dump({"all": {"vars": shared, "children": groups}}))
    command = [Path(sys.executable).with_name("ansible-playbook"), "-i", tmp_path / "hosts.yml", tmp_path / "play.yml"]
    command += ["--vault-password-file", tmp_path / "password"]
    environment = {**os.environ, "ANSIBLE_PYTHON_INTERPRETER": sys.executable}
    ended = subprocess.run(command, cwd=CHECKOUT, env=environment, capture_output=True, text=True, check=False)
    assert ended.returncode == 0, ended.stdout + ended.stderr
    assert (tmp_path / "own").read_text().endswith("True\n")
    assert [(tmp_path / name).read_text() for name in ("plain", "secret")] == [f"{PLAIN} 2", f"{SECRET} 2"]
    found = json.loads((tmp_path / "probe").read_text())
    assert found == {"collection_is_loaded": True, "replaced": [], "threads": [], "frozen": False, "on_disk": []}
