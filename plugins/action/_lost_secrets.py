# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Action _lost_secrets: recovers secrets that are missing in the state directory from a control-plane host."""

from __future__ import annotations

import base64
from typing import Any

from ..module_utils._base.atomic_files import write_atomically
from ..module_utils._host import identity
from ..module_utils._host.certificates import CertificateError
from ..plugin_utils._pki import x509
from ..plugin_utils._pki.cluster_identity import HostIdentity, compare_or_refuse, hosts_from
from ..plugin_utils._pki.host_signers import HostSigners, place_of
from ..plugin_utils._pki.state_directory import ENCRYPTION_KEY, FORMER, SERVICE_ACCOUNT_KEY, StateDirectory
from ..plugin_utils._run.base_action import BaseAction
from ..plugin_utils._run.no_log import without_logging
from ..plugin_utils._run.task_arguments import argument_or_variable, validated

ARGUMENTS = {
    "state_dir": {"type": "str"},
    "cluster_name": {"type": "str"},
    "hosts": {"type": "list", "elements": "str", "required": True},
    "facts": {"type": "str", "required": True},
}
PLACES = frozendict({SERVICE_ACCOUNT_KEY: identity.SERVICE_ACCOUNT_KEY, ENCRYPTION_KEY: identity.ENCRYPTION})


def secret_in(name: str, text: str, host: HostIdentity) -> str:
    """Return the secret in a file of a host. Raises CertificateError if it has changed since the host was checked."""
    if name == ENCRYPTION_KEY:
        keys = identity.encryption_keys(text)
        if keys and [identity.digest(key) for key in keys] == list(host.encryption_keys):
            return keys[0]
    elif x509.public_digest(x509.load_key(text.encode(), PLACES[name]).public_key()) == host.service_account:
        return text
    raise CertificateError(f"{PLACES[name]} on {host.name} has changed since this run started: run again")


class ActionModule(BaseAction):
    def answer(self, task_vars: dict[str, Any]) -> dict[str, Any]:
        names = self._take_back(task_vars)
        return {"changed": bool(names), "files": names}

    def _take_back(self, task_vars: dict[str, Any]) -> list[str]:
        """Return the files that were, or in check mode would be, recovered from this host."""
        arguments = validated(self._task.args, ARGUMENTS)
        state_dir = argument_or_variable(
            arguments["state_dir"], "plainkube_state_dir", "state_dir", self._templar, task_vars
        )
        cluster = argument_or_variable(
            arguments["cluster_name"], "plainkube_cluster_name", "cluster_name", self._templar, task_vars
        )
        directory = StateDirectory(state_dir)
        hosts, unknown = hosts_from(arguments["hosts"], task_vars["hostvars"], arguments["facts"])
        comparison = compare_or_refuse(directory, cluster, hosts, unknown)
        lost = comparison.secrets
        here, playing = task_vars["inventory_hostname"], set(task_vars["ansible_play_hosts_all"])
        # All hosts have the same secrets: the first one provides them.
        names = [
            name for name, holders in lost.items() if [holder for holder in holders if holder in playing][:1] == [here]
        ]
        if names and not self._task.check_mode:
            host = next(host for host in hosts if host.name == here)
            found = {name: secret_in(name, self._read(PLACES[name], task_vars), host) for name in names}
            directory.file("secrets").mkdir(mode=0o700, exist_ok=True)
            with directory.lock():
                for name, secret in found.items():
                    write_atomically(str(directory.file(name)), secret.encode(), 0o600)
        if [holder for holder in comparison.signers.holders if holder in playing][:1] == [here]:
            names += self._take_signer(directory, comparison.signers, task_vars)
        return names

    def _take_signer(self, directory: StateDirectory, signers: HostSigners, task_vars: dict[str, Any]) -> list[str]:
        """Recover the key of a signer that is newer than the directory. If that fails, the next task creates one."""
        if signers.newer is None:
            return []
        name = f"{place_of(signers.newer)}.key"
        if self._task.check_mode:
            return [name]
        try:
            key = x509.load_key(self._read(identity.SIGNER_KEY, task_vars).encode(), identity.SIGNER_KEY)
        except CertificateError, UnicodeDecodeError:
            return []
        if not x509.is_key_of(key, signers.newer):
            return []
        directory.file(FORMER).mkdir(mode=0o700, exist_ok=True)
        with directory.lock():
            write_atomically(str(directory.file(name)), x509.key_pem(key), 0o600)
        return [name]

    def _read(self, path: str, task_vars: dict[str, Any]) -> str:
        with without_logging(self._connection):
            answer = self._execute_module(
                module_name="ansible.legacy.slurp", module_args={"src": path}, task_vars=task_vars
            )
        if answer.get("failed"):
            raise CertificateError(f"{path} cannot be read: {answer.get('msg')}")
        return base64.b64decode(answer["content"]).decode("utf-8")
