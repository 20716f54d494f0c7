# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Asking a host for its report. The components' records say which checks and certificates it has."""

from __future__ import annotations

import json
from collections.abc import Collection, Iterator
from functools import partial
from typing import Any

from ansible.errors import AnsibleConnectionFailure, AnsibleError

from ...module_utils._base.errors import PlainkubeError
from ...module_utils._contract.booleans import is_true
from ...module_utils._lifecycle.rotation import generations_of
from ...module_utils._status import reading
from .._components import records
from .._components.check_definitions import named_definitions
from .._expiry import entries
from .._pki.passphrases import Passphrases
from .._pki.sealed_state import unseal
from .._pki.state_directory import GENERATIONS, StateDirectory
from .._procedures.task import Task
from .._run.no_log import without_logging
from .._run.rendering import Renderer

type Report = dict[str, Any]


def input_of(role: str, name: str, renderer: Renderer) -> Any:
    """Return an input of any role, with its default."""
    return renderer.of_role(records.variables_of([role]), {}).variable(name)


def report_of(task: Task) -> Report:
    """Return what reading.read() finds. Instead of that, "silent" or "error" says why there is nothing."""
    renderer, known = Renderer(task.templar, task.variables), {}
    try:
        known = {"addresses": _addresses(task.host, renderer)}
        order = _order(task, renderer, [*known["addresses"]])
        # The answer of an etcd host has the sealed state.
        with without_logging(task.connection):
            [found] = task.call(partial(reading.read, order))
        if "sealed" in found:
            found |= _rotation(found.pop("sealed"), task, renderer)
    except AnsibleConnectionFailure as error:
        return {**known, "silent": str(error)}
    except (AnsibleError, PlainkubeError) as error:
        return {**known, "error": str(error)}
    for part, source, host in (("certificates", entries.FILE, task.host), ("served_certificates", entries.API, "")):
        if part in found:
            places = found[part].items()
            found[part] = [entry for place, one in places for entry in entries.of_bundle(source, place, one, host)]
    return {**known, **found}


def _addresses(host: str, renderer: Renderer) -> dict[str, str]:
    """Return the kind of each shared address that the host may hold."""
    shares = [share for share in renderer.variable("cluster_facts")["_shares"] if host in share["holders"]]
    found = {address: share["kind"] for share in shares for address in share["addresses"]}
    if "edge" in renderer.variable("cluster_kinds") and (address := input_of("edge", "edge_address", renderer)):
        found |= {address: "edge", **dict.fromkeys(renderer.variable("__cluster_address_pool"), "pool")}
    return found


def _order(task: Task, renderer: Renderer, addresses: list[str]) -> dict[str, Any]:
    kinds = renderer.variable("cluster_kinds")
    names = [name for record, known in records.of_host(renderer, "verify") for name in known.template(record["verify"])]
    names += ["etcd-backup"] if "etcd" in kinds else []
    checks = named_definitions(None, list(dict.fromkeys(names)), task.templar, renderer.variables)
    owners = records.of_host(renderer, "certificates", "explained")
    return {
        "checks": checks,
        "addresses": addresses,
        "certificates": sorted({path for record, known in owners for path in records.certificate_paths(record, known)}),
        "control_plane": "control_plane" in kinds,
        "more": list(_volume_parts(renderer, kinds)),
        "etcd": "etcd" in kinds
        and {
            "members": checks["etcd-members"],
            "data_dir": input_of("etcd", "etcd_data_dir", renderer),
            "sealed": renderer.variable("cluster_sealed_state"),
        },
    }


def _volume_parts(renderer: Renderer, kinds: Collection[str]) -> Iterator[str]:
    if is_true(renderer.variable("plainkube_storage")) and "nodes" in kinds:
        yield from ["switching_claims"] if "control_plane" in kinds else []
        if volume_hours(renderer):
            yield from ["volume_backups", *(["claims"] if "control_plane" in kinds else [])]


def volume_hours(renderer: Renderer) -> int:
    """Return how old the backup of a volume may be, 0 if volumes have no backups."""
    has_backups = input_of("local_volumes", "__local_volumes_has_backups", renderer)
    return int(input_of("local_volumes", "local_volumes_alert_hours", renderer)) if has_backups else 0


def _rotation(sealed: str, task: Task, renderer: Renderer) -> Report:
    """Return the stage of an unfinished key rotation, with the number of the state. Empty if the state is unknown."""
    directory = StateDirectory(renderer.variable("plainkube_state_dir"))
    state = sealed and unseal(sealed, Passphrases.of(directory, task.variables, task.templar).every)
    if state:
        stored = state.files.get(GENERATIONS)
        number, rotation = state.number, generations_of(json.loads(stored)).rotation if stored else None
    elif directory.file("pki").is_dir():
        number, rotation = 0, directory.generations.rotation
    else:
        return {}
    return {"rotation": [number, rotation.stage if rotation else ""]}


def expiry_settings(renderer: Renderer) -> tuple[int, list[str]]:
    """Return the days that a certificate must have left and the ignored places, as list_certificates has them."""
    days, places = (
        input_of("certificate_list", f"certificate_list_{name}", renderer) for name in ("minimum_days", "ignore")
    )
    return int(days), places


def metrics_folder(renderer: Renderer) -> str:
    """Return the folder from which the host's node exporter reads metrics."""
    return str(input_of("host", "host_metrics_folder", renderer))
