# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The variables that a role has on the hosts of a sample inventory, and rendering its templates with them."""

from __future__ import annotations

from functools import cache
from importlib import import_module
from pathlib import Path
from typing import Any

from ansible.inventory.manager import InventoryManager
from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar, trust_as_template
from ansible.vars.hostvars import HostVars
from ansible.vars.manager import VariableManager

ROOT = Path(__file__).resolve().parents[2]
# Values that are available at run time but are not role variables.
FACTS = {
    "os_family": "Debian",
    "hostname": "somewhere-else",
    "memtotal_mb": 4096,
    "resolver_file": "/etc/resolv.conf",
    "name_servers": ["192.0.2.53"],
    "_interface": "eth0",
}
# Inputs without a default, which the calling role provides.
REQUIRED = {"ingress_controller_name": "traefik", "ingress_controller_labels": {"app.kubernetes.io/name": "traefik"}}


@cache
def role_variables(role: str, part: str) -> dict[str, Any]:
    path = ROOT / "roles" / role / part / "main.yml"
    return of_run("own_templates").loaded(path) or {}


@cache
def inventory_variables(name: str) -> tuple[DataLoader, dict[str, dict[str, Any]]]:
    """Return each host's variables as a task of a role would see them, without the role's own."""
    loader = DataLoader()
    inventory = InventoryManager(loader=loader, sources=[str(ROOT / "inventories" / name)])
    manager = VariableManager(loader=loader, inventory=inventory)
    hostvars = HostVars(inventory=inventory, variable_manager=manager, loader=loader)
    extra = {"hostvars": hostvars, "ansible_facts": FACTS, "ansible_check_mode": True, **REQUIRED}
    extra["__preflight_facts"] = {"inspected": FACTS}
    return loader, {host.name: {**manager.get_vars(host=host), **extra} for host in inventory.get_hosts()}


def variables_of(role: str, inventory: str) -> dict[str, dict[str, Any]]:
    """Return the variables available to the role's templates, for each host of an inventory."""
    _loader, hosts = inventory_variables(inventory)
    # The role ingress_controller applies the objects of both ingress controllers.
    caller = "ingress_controller" if role in ("ingress_nginx", "ingress_traefik") else role
    return {
        name: {
            **role_variables("cluster", "defaults"),
            **role_variables(caller, "defaults"),
            **role_variables(role, "defaults"),
            **given,
            **role_variables("cluster", "vars"),
            **role_variables(caller, "vars"),
            **role_variables(role, "vars"),
            # With auto, the role asks the API.
            "ingress_traefik_path_matching": "strict",
        }
        for name, given in hosts.items()
    }


def rendered_with(template: Path, variables: dict[str, Any]) -> str:
    """Return what Ansible makes of a template, which is also what a run makes of it."""
    text = trust_as_template(template.read_text(encoding="utf-8"))
    templar = Templar(loader=DataLoader(), variables=variables)
    rendered = str(templar.template(text, escape_backslashes=False, overrides={"trim_blocks": True}))
    # Without the way back to Ansible, which would hide a failure.
    assert str(of_run("rendering").Renderer(templar, variables)._own(text)) == rendered
    return rendered


def of_run(module: str) -> Any:
    """Import a module through Ansible's own importer."""
    return import_module(f"ansible_collections.plainkube.cluster.plugins.plugin_utils._run.{module}")


@cache
def computed_once(inventory: str) -> dict[str, Any]:
    """Return what is equal for all hosts. A run does not compute it again for each use either."""
    variables = next(iter(variables_of("cluster", inventory).values()))
    templar = Templar(loader=DataLoader(), variables=variables)
    return {name: templar.template(variables[name]) for name in ("cluster_facts", "cluster_versions", "cluster_ports")}
