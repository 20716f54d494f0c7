# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""All that the playbook status reads on a host, in one call. It changes nothing, and tries nothing twice."""

from __future__ import annotations

import json
import time
from collections.abc import Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from pathlib import Path
from typing import Any, Callable

from .._base.text_files import text_of
from .._checks.checks import unready_nodes, wait_for
from .._checks.results import reason_of
from .._host import installed_versions, netlink, sealed_copies
from .._host.certificate_survey import in_files, in_text
from .._kubernetes.own_server import from_api
from .._kubernetes.tls_secrets import served
from .._lifecycle import drain
from .._record import regular_run


def checks(definitions: dict[str, Any]) -> dict[str, Any]:
    """Return what the failing checks have seen, with their advice, and the warnings of all."""
    results = wait_for(definitions, 0)
    return {
        "failed": {
            name: {"seen": result.seen, "next": result.advice or definitions[name].get("hint") or ""}
            for name, result in results.items()
            if not result.ok
        },
        "warnings": [warning for result in results.values() for warning in result.warnings],
    }


def held(addresses: Sequence[str]) -> list[str]:
    """Return those of the addresses that this host has now."""
    return sorted({found["address"].partition("/")[0] for found in netlink.interfaces()}.intersection(addresses))


def nodes() -> dict[str, Any]:
    """Return for each Node why it is not ready, and why a run has cordoned it."""
    items = from_api("/api/v1/nodes")["items"]
    faults = unready_nodes(items, [item["metadata"]["name"] for item in items])
    return {
        (name := item["metadata"]["name"]): {
            "fault": faults.get(name, ""),
            "cordoned": bool(item["spec"].get("unschedulable")),
            "drained_for": item["metadata"].get("annotations", {}).get(drain.ANNOTATION, ""),
        }
        for item in items
    }


def served_certificates() -> dict[str, Any]:
    """Return the certificates that the ingress serves, by place."""
    return {f"Secret {name}": in_text(content) for name, content in served(from_api).items()}


def _of_etcd(given: Mapping[str, Any]) -> dict[str, Callable[[], Any]]:
    # Other hosts need not compile these.
    from .._checks.etcd import connection_of
    from .._etcd.cluster_io import survey
    from .._etcd_backup.command import CONFIGURATION, load_configuration
    from .._etcd_backup.restic_repository import read_record
    from .._etcd_restore.member_data import open_restore

    def members() -> dict[str, Any]:
        view = survey(connection_of(given["members"]), hashes=False)
        return {
            "voters": len(view.voters),
            "healthy": view.healthy_voters,
            "quorum": view.quorum,
            "leader": view.leader.name if view.leader and view.has_quorum else "",
            "alarms": sorted({alarm.kind for alarm in view.alarms}),
        }

    def backup_age() -> float | None:
        last = read_record(load_configuration(CONFIGURATION), "backup").last_success
        return time.time() - last if last else None

    return {
        "etcd": members,
        "backup_age": backup_age,
        "open_restore": partial(open_restore, given["data_dir"]),
        "regular_run": regular_run.read,
        "sealed": lambda: "".join(text_of(str(path)) for path in sealed_copies.copies(Path(given["sealed"]))[:1]),
    }


def claims() -> list[dict[str, Any]]:
    """Return the claims that have a local volume."""
    from .._volumes.claims import volumes_among

    found = (from_api(f"/api/v1/{kind}")["items"] for kind in ("persistentvolumeclaims", "persistentvolumes"))
    return [volume._asdict() for volume in volumes_among(*found)]


def switching_claims() -> list[str]:
    """Return the claims whose move or restore has not ended."""
    from .._volumes.claims import JOURNAL, notes_of

    policies = from_api("/apis/admissionregistration.k8s.io/v1/validatingadmissionpolicies")["items"]
    return sorted(json.loads(notes[JOURNAL])["claim"] for notes in map(notes_of, policies) if JOURNAL in notes)


def volume_backups() -> dict[str, Any]:
    """Return what this node knows about the backups of its claims."""
    from .._volumes.node_backups import own_report

    return own_report()


def read(order: Mapping[str, Any]) -> dict[str, Any]:
    """Return the parts of the host's report. One that cannot be read is missing, and "unread" has the reason."""
    parts: dict[str, Callable[[], Any]] = {
        "checks": partial(checks, order["checks"]),
        "versions": partial(installed_versions.versions, order["control_plane"]),
        "held": partial(held, order["addresses"]),
        "certificates": partial(in_files, order["certificates"]),
        **({"nodes": nodes, "served_certificates": served_certificates} if order["control_plane"] else {}),
        **(_of_etcd(order["etcd"]) if order["etcd"] else {}),
        **{
            part.__name__: part for part in (claims, switching_claims, volume_backups) if part.__name__ in order["more"]
        },
    }
    with ThreadPoolExecutor(len(parts)) as workers:
        started = {name: workers.submit(part) for name, part in parts.items()}
    errors = {name: error for name, one in started.items() if isinstance(error := one.exception(), Exception)}
    answers = {name: one.result() for name, one in started.items() if name not in errors}
    return {**answers, "unread": {name: reason_of(error) for name, error in errors.items()}}
