# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Proves that a host presents the keys of a rotation's stage, or reads what a rotation needs from it."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from functools import partial
from typing import Any

from ansible_collections.plainkube.cluster.plugins.module_utils._base.present import present
from ansible_collections.plainkube.cluster.plugins.module_utils._base.waiting import attempts
from ansible_collections.plainkube.cluster.plugins.module_utils._components.records import ports
from ansible_collections.plainkube.cluster.plugins.module_utils._etcd.secret_keys import in_cluster
from ansible_collections.plainkube.cluster.plugins.module_utils._lifecycle import keys_io
from ansible_collections.plainkube.cluster.plugins.module_utils._lifecycle.rotation import BOTH
from ansible_collections.plainkube.cluster.plugins.plugin_utils._api.rotation_api import going_key_ids
from ansible_collections.plainkube.cluster.plugins.plugin_utils._components import tls_ports
from ansible_collections.plainkube.cluster.plugins.plugin_utils._pki import lost_keys, x509
from ansible_collections.plainkube.cluster.plugins.plugin_utils._pki.host_signers import has_wrong_signer
from ansible_collections.plainkube.cluster.plugins.plugin_utils._pki.state_folder import StateFolder
from ansible_collections.plainkube.cluster.plugins.plugin_utils._run.base_action import BaseAction, Faults
from ansible_collections.plainkube.cluster.plugins.plugin_utils._run.rendering import Renderer
from ansible_collections.plainkube.cluster.plugins.plugin_utils._run.silence import silenced
from ansible_collections.plainkube.cluster.plugins.plugin_utils._run.task_arguments import validated

ARGUMENTS = {
    "read": {"type": "str", "choices": ["proof", "secrets", "census"], "required": True},
    "deadline": {"type": "int", "default": 180},
}
PAUSE_SECONDS = 3


def faults_of(folder: StateFolder, found: Mapping[str, Any], authorities: Mapping[str, str]) -> Iterator[str]:
    """Yield what a host presents that the next stage would not trust. authorities: the CA of each port."""
    for name, text in found["served"].items():
        served, kind = x509.load_certificates(text.encode()), authorities[name]
        # The old certificates of a lost CA stay, and those that could not wait are from the new one.
        issuers = folder.certificates(kind) if folder.is_lost(kind) else [folder.authority(kind).certificate]
        if not served:
            yield f"{name} shows no certificate: {text}"
        elif not any(x509.is_issued_by(served[0], issuer) for issuer in issuers):
            yield f"{name} still serves a certificate of the other generation of the CA {kind}"
    if any(has_wrong_signer(folder, own) for own in x509.load_certificates(found["kubelet"].encode())):
        yield "the kubelet still has a certificate of the other signer"


class ActionModule(BaseAction):
    """One host."""

    def answer(self, task_vars: dict[str, Any]) -> dict[str, Any]:
        """Return the result of the task."""
        arguments = validated(self._task.args, ARGUMENTS)
        if arguments["read"] == "secrets":
            with silenced(self._connection):
                return {"changed": False, "files": self.call(task_vars, partial(keys_io.texts, lost_keys.PATHS))[0]}
        if arguments["read"] == "census":
            connection = self._templar.template(task_vars["__cluster_etcd_connection"])
            own = f"https://127.0.0.1:{ports()['etcd']['client']}"
            [counts] = self.call(task_vars, partial(in_cluster, {**connection, "endpoints": [own]}))
            return {"changed": False, "counts": counts}
        folder = StateFolder(self._templar.template(task_vars["plainkube_state_dir"]))
        return {"changed": False, "stale": self._prove(task_vars, folder, arguments["deadline"])}

    def _prove(self, task_vars: dict[str, Any], folder: StateFolder, seconds: int) -> list[str]:
        """Wait until the host is in the stage. Return the UIDs of pods that have not been given its files."""
        rotation = present(folder.generations.rotation)
        listening = self._ports(task_vars)
        places = {name: place for name, (_kind, *place) in listening.items()}
        # A pod loses nothing when a generation goes.
        both = rotation.stage in BOTH
        wanted = [
            x509.certificate_pem([one]) for one in folder.certificates("cluster") if both and "cluster" in rotation.new
        ]
        # Tokens of the key that a rotation begins with are not in its way yet.
        going = sorted(going_key_ids(rotation)) if rotation.since in BOTH or rotation.issues_new else []
        faults, stale = [], []
        for _last in attempts(seconds, PAUSE_SECONDS):
            found, stale = self.call(
                task_vars, partial(keys_io.presented, places), partial(keys_io.stale_pods, wanted, going)
            )
            faults = list(faults_of(folder, found, {name: kind for name, (kind, *_place) in listening.items()}))
            if not faults and not stale:
                break
        if faults:
            raise Faults(f"This host has not reached the stage {rotation.stage}, so the rotation stays in it.", faults)
        return stale

    def _ports(self, task_vars: dict[str, Any]) -> dict[str, tuple[str, str, int]]:
        """Return the CA, the address and the number of the host's ports, by name."""
        found = tls_ports.of_host(Renderer(self._templar, task_vars))
        return {
            f"port {port.number} ({port.name})": (port.authority, port.address, port.number)
            for port in found
            if port.authority
        }
