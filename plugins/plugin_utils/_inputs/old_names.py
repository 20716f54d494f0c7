# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Accepting the filters and task arguments of earlier releases, on the controller."""

from __future__ import annotations

import os
from collections.abc import Callable, Mapping
from pathlib import Path
from typing import Any

from ansible.utils.display import Display

from ...module_utils._old_names.notice import notice

# Options that name a file which the module reads.
INPUT_FILES = ("baseline", "tenants_file", "kubeconfig", "ca_cert", "client_cert", "client_key")
INPUT_FILES_ALIASES = ("ssl_ca_cert", "cert_file", "key_file")
EXEC_SETTINGS = {"groups": [""], "verbs": ["create", "get", "patch"]}


def old_filter(name: str, successor: str, function: Callable[..., Any]) -> dict[str, Callable[..., Any]]:
    """Return a filter by its name. It warns when it is used."""

    def with_warning(*arguments: Any, **options: Any) -> Any:
        Display().warning(notice(f"The filter plainkube.cluster.{name}", successor))
        return function(*arguments, **options)

    return {name: with_warning}


def with_old_paths(arguments: Mapping[str, Any], playbook_directory: str) -> dict[str, Any]:
    """Return the arguments with relative input files that exist only in the playbook's directory as absolute paths."""
    found = dict(arguments)
    for option in (*INPUT_FILES, *INPUT_FILES_ALIASES):
        given = arguments.get(option)
        if given and isinstance(given, str) and not os.path.lexists(given):
            old = Path(playbook_directory, given).absolute()
            if os.path.isfile(old):  # noqa: PTH113 - Path.is_file() raises for directories that may not be read
                Display().warning(
                    f"{option}: {given} is not in the working folder, so {old} next to the playbook is used. "
                    "This keeps working. An absolute path avoids the warning."
                )
                found[option] = str(old)
    return found


def with_old_predicates(arguments: Mapping[str, Any]) -> dict[str, Any]:
    """Return the arguments with today's predicates in the user's audit rules."""
    rules = arguments.get("rules")
    return {**arguments, "rules": [_rule(rule) for rule in rules]} if isinstance(rules, list) else dict(arguments)


def _rule(rule: Any) -> Any:
    if not isinstance(rule, Mapping) or rule.get("predicate") != "rbac_exec":
        return rule
    Display().warning(notice("The predicate rbac_exec", "rbac_grants with the settings groups, resources and verbs"))
    settings = rule.get("settings", {})
    # The module reports settings of a wrong type.
    complete = {**EXEC_SETTINGS, **settings} if isinstance(settings, Mapping) else settings
    return {**rule, "predicate": "rbac_grants", "settings": complete}


def with_old_host(arguments: Mapping[str, Any]) -> dict[str, Any]:
    """Return the arguments of preflight_facts with today's keys in host."""
    host = arguments.get("host")
    if not isinstance(host, Mapping) or "dns_cache_address" not in host:
        return dict(arguments)
    Display().warning(notice("The option host.dns_cache_address of preflight_facts", "host.node_dns_address"))
    others = {key: value for key, value in host.items() if key != "dns_cache_address"}
    return {**arguments, "host": {"node_dns_address": host["dns_cache_address"], **others}}
