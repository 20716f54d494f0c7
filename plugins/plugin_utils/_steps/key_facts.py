# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Proves that a host presents the keys of a rotation's stage, or reads what a rotation needs from it."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from functools import partial
from typing import Any

from ...module_utils._base.present import present
from ...module_utils._base.waiting import attempts
from ...module_utils._components.records import ports
from ...module_utils._etcd.secret_keys import in_cluster
from ...module_utils._lifecycle import presented_keys
from ...module_utils._lifecycle.rotation import BOTH
from .._components import tls_ports
from .._pki import lost_keys, x509
from .._pki.host_signers import has_wrong_signer
from .._pki.state_directory import StateDirectory
from .._procedures.rotation_api import going_key_ids
from .._procedures.task import Task
from .._run.base_action import Faults
from .._run.no_log import without_logging
from .._run.rendering import Renderer
from .._run.steps import Result

PAUSE_SECONDS = 1


def faults_of(directory: StateDirectory, found: Mapping[str, Any], authorities: Mapping[str, str]) -> Iterator[str]:
    """Yield what a host presents that the next stage would not trust. authorities: the CA of each port."""
    for name, text in found["served"].items():
        served, kind = x509.load_certificates(text.encode()), authorities[name]
        # The old certificates of a lost CA stay, and those that could not wait are from the new one.
        issuers = directory.certificates(kind) if directory.is_lost(kind) else [directory.authority(kind).certificate]
        if not served:
            yield f"{name} shows no certificate: {text}"
        elif not any(x509.is_issued_by(served[0], issuer) for issuer in issuers):
            yield f"{name} still serves a certificate of the other generation of the CA {kind}"
    if any(has_wrong_signer(directory, own) for own in x509.load_certificates(found["kubelet"].encode())):
        yield "the kubelet still has a certificate of the other signer"


def secrets(task: Task) -> Result:
    """Return the key files of a control-plane host. The task needs no_log."""
    with without_logging(task.connection):
        return {"changed": False, "files": task.call(partial(presented_keys.texts, lost_keys.PATHS))[0]}


def census(task: Task, *, connection: dict[str, Any]) -> Result:
    """Count the Secrets in the host's etcd member by the name of their key."""
    own = f"https://127.0.0.1:{ports()['etcd']['client']}"
    [counts] = task.call(partial(in_cluster, {**connection, "endpoints": [own]}))
    return {"changed": False, "counts": counts}


def proof(task: Task, *, state_dir: str, deadline: int = 180) -> Result:
    """Wait until the host is in the stage. Return the UIDs of pods that have not been given its files."""
    directory = StateDirectory(state_dir)
    rotation = present(directory.generations.rotation)
    listening = _ports(task)
    places = {name: place for name, (_kind, *place) in listening.items()}
    # A pod loses nothing when a generation goes.
    both = rotation.stage in BOTH
    wanted = [
        x509.certificate_pem([one]) for one in directory.certificates("cluster") if both and "cluster" in rotation.new
    ]
    # Tokens of the key that a rotation begins with are not in its way yet.
    going = sorted(going_key_ids(rotation)) if rotation.since in BOTH or rotation.issues_new else []
    faults, stale = [], []
    for _last in attempts(deadline, PAUSE_SECONDS):
        found, stale = task.call(
            partial(presented_keys.presented, places), partial(presented_keys.stale_pods, wanted, going)
        )
        faults = list(faults_of(directory, found, {name: kind for name, (kind, *_place) in listening.items()}))
        if not faults and not stale:
            break
    if faults:
        raise Faults(f"This host has not reached the stage {rotation.stage}, so the rotation stays in it.", faults)
    return {"changed": False, "stale": stale}


def _ports(task: Task) -> dict[str, tuple[str, str, int]]:
    """Return the CA, the address and the number of the host's ports, by name."""
    found = tls_ports.of_host(Renderer(task.templar, task.variables))
    return {
        f"port {port.number} ({port.name})": (port.authority, port.address, port.number)
        for port in found
        if port.authority
    }
