# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The objects of the ingress_traefik role, rendered as the role renders them."""

from __future__ import annotations

import re
from collections.abc import Iterable
from pathlib import Path
from typing import Any

import yaml
from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar, trust_as_template
from ansible_collections.plainkube.cluster.plugins.module_utils._contract import ingress_instances as ingress
from ansible_collections.plainkube.cluster.plugins.plugin_utils._text import extra_settings
from ansible_collections.plainkube.cluster.plugins.plugin_utils._text.yaml_text import from_json, scalar

ROLES = Path(__file__).resolve().parents[2] / "roles"
# The second role calls the first one with its own template.
PARTS = {"ingress_controller": "ingress", "ingress_traefik": "traefik"}
HOSTS = [{"name": name, "address": f"192.0.2.{number}", "zone": ""} for number, name in enumerate("ab", start=11)]


def rendered(
    *instances: dict[str, Any],
    default_class: str = "",
    inputs: dict[str, Any] | None = None,
    roles: Iterable[str] = tuple(PARTS),
) -> dict[str, dict[str, Any]]:
    """Return the objects of these instances by kind and name."""
    loader = DataLoader()
    variables: dict[str, Any] = {}
    for role in PARTS:
        for part in ("defaults", "vars"):
            variables |= loader.load_from_file(str(ROLES / role / part / "main.yml"), trusted_as_template=True)
    found = ingress.resolved("traefik", instances, default_class, HOSTS)
    variables |= {
        "cluster_versions": {"traefik": "3.7.10", "gateway-api": "1.6.1"},
        # The collection's filters and lookups are not available here.
        "yaml_text": lambda value: scalar(str(value)),
        "yaml_json": from_json,
        "extra_yaml": extra_settings.in_yaml,
        "extra_merged": extra_settings.merged,
        "ingress_traefik_image": "docker.io/library/traefik:v3.7.10",
        "cluster_cipher_suites": ["TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256"],
        "cluster_ingress_namespace": "plainkube-ingress",
        "ingress_controller_name": "traefik",
        "ingress_controller_instances": found,
        "ingress_controller_labels": variables["__ingress_traefik_labels"],
        "ingress_traefik_instances": found,
        "__ingress_traefik_strict_instances": [item["name"] for item in found],
        "ingress_controller_strict_instances": trust_as_template("{{ __ingress_traefik_strict_instances }}"),
        **(inputs or {}),
    }
    templar = Templar(loader=loader, variables=variables)
    documents: list[dict[str, Any]] = []
    for role in roles:
        source = (ROLES / role / f"templates/objects/{PARTS[role]}.yml.j2").read_text(encoding="utf-8")
        source = re.sub(r"{{ (.[^{}]*) \| plainkube\.cluster\._compute\('(yaml_\w+)'\) }}", r"{{ \2(\1) }}", source)
        source = re.sub(r"= (\w+) \| plainkube\.cluster\._compute\('(extra_\w+)',", r"= \2(\1,", source)
        text = trust_as_template(source)
        documents += yaml.safe_load_all(templar.template(text, escape_backslashes=False))
    return {f"{item['kind']} {item['metadata']['name']}": item for item in documents}


def configuration(objects: dict[str, dict[str, Any]], name: str = "traefik") -> dict[str, Any]:
    static: dict[str, Any] = yaml.safe_load(objects[f"ConfigMap {name}"]["data"]["traefik.yml"])
    return static
