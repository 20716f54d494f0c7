# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""An inventory without any variable gets the safeguards. tests/faults/test_defaults.py tries them on a cluster."""

from __future__ import annotations

import yaml
from ansible_collections.plainkube.cluster.plugins.module_utils._components.records import ROLES, records
from recorded_cluster import defaults
from role_templates import plain_jinja


def variables_of(role):
    return yaml.safe_load((ROLES / role / "vars/main.yml").read_text(encoding="utf-8"))


def by_default(template, **more):
    """Render a template, and the templates in its variables, with the defaults of all roles."""
    known = {**defaults(), **more}
    for name, value in known.items():
        if f" {name} " in template and isinstance(value, str) and "{{" in value:
            rendered = by_default(value, **more)
            known[name] = {"True": True, "False": False}.get(rendered, rendered)
    return plain_jinja().from_string(template).render(known)


def test_the_firewall_is_on():
    assert by_default(records()["firewall"]["when"]) == "True"


def test_a_pod_only_starts_when_its_policies_hold():
    files = {file.get("template"): file for file in records()["kube-router"]["files"]}
    assert (
        by_default(files["etc/cni/net.d/plainkube/policies.conf.j2"]["state"], **variables_of("kube_router")) == "file"
    )


def test_backups_look_for_the_keys_where_a_run_stores_them():
    folder = variables_of("etcd_backup")["__etcd_backup_config"]["sealed_folder"]
    assert by_default(folder, cluster_sealed_state="/sealed") == "/sealed"
