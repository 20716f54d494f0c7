# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What to collect on a host, derived from the records of its components."""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping
from typing import Any

from ansible.errors import AnsibleError

from ...module_utils._components.records import ports
from ...module_utils._host.files import path_of_template
from .._components import records
from .._run.rendering import Renderer

# Without content, which can be a key.
FILE_KEYS = ("path", "template", "state", "secret", "entry_point", "when")
KEY = re.compile(r"(\.key|\.pem|-key|/password)$")
PUBLIC = re.compile(r"(\.crt|\.pub|/trusted-clients)$")
SERVICE = re.compile(r"/etc/systemd/system/([^/]+\.service)")


def sorted_files(items: Iterable[Mapping[str, Any]]) -> dict[str, list[str]]:
    """Return the paths of all files, of those whose text is copied, and of those that only get a checksum."""
    found: dict[str, set[str]] = {"secret": set(), "hashed": set(), "copied": set()}
    for item in items:
        if item.get("when", True) and item.get("state", "file") == "file":
            path = str(item.get("path") or path_of_template(item["template"]))
            is_plain = "entry_point" in item or PUBLIC.search(path)
            found["secret" if item.get("secret") or KEY.search(path) else "hashed" if is_plain else "copied"].add(path)
    return {
        "files": sorted(set().union(*found.values())),
        **{kind: sorted(found[kind] - found["secret"]) for kind in ("hashed", "copied")},
    }


def _rendered(items: Any, keys: Iterable[str], renderer: Renderer) -> list[dict[str, Any]]:
    listed = renderer.template(items) if isinstance(items, str) else items
    found: list[dict[str, Any]] = renderer.template([{key: one[key] for key in keys if key in one} for one in listed])
    return found


def of_host(task: Renderer, kept: Iterable[str] = ()) -> tuple[dict[str, Any], list[tuple[str, str, str]]]:
    """Return the plan of a host with the names of its checks, and lines for the log about what it lacks."""
    certificates: list[str] = []
    files, units, checks, log = [], [], [], []
    for record, known in records.of_host(task, "files", "units", "certificates", "explained", "verify", also=[*kept]):
        certificates += records.certificate_paths(record, known)
        files += [{"path": one[key]} for one in record.get("certificates", ()) for key in ("certificate", "key")]
        try:
            checks += known.template(record.get("verify", []))
            units += _rendered(record.get("units", []), ("name", "state", "enabled", "cluster_ready"), known)
            files += _rendered(record.get("files", []), FILE_KEYS, known)
        except AnsibleError:
            log.append(("left out", f'files of "{record["purpose"]}"', "only the component's own role can list them"))
    host, facts = task.variable("inventory_hostname"), task.variable("cluster_facts")
    # They compare all members, so one host is enough.
    if host == facts["topology"]["etcd"][0]["name"]:
        checks += [name for unit in units for name in unit.get("cluster_ready", ())]
    plan = sorted_files(files)
    names = [unit["name"] for unit in units]
    # The services that timers start are only among the files.
    services = [match[1].replace("@.", "@*.") for match in map(SERVICE.fullmatch, plan["files"]) if match]
    return {
        **plan,
        "kinds": task.variable("cluster_kinds", []),
        "node": [host, facts["api_endpoint"], ports()["kubelet"]["health"], facts["api_servers"]],
        "units": names,
        "running": [unit["name"] for unit in units if unit.get("state") != "stopped" and unit.get("enabled", True)],
        "journals": sorted({*services, *(name for name in names if name.endswith(".service"))}),
        "certificates": certificates,
        "checks": list(dict.fromkeys(checks)),
    }, log
