# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Recovers secrets that are missing in the state directory from a control-plane host."""

from __future__ import annotations

import base64
from collections.abc import Sequence

from ...module_utils._base.atomic_files import write_atomically
from ...module_utils._host import identity
from ...module_utils._host.certificates import CertificateError
from .._pki import x509
from .._pki.cluster_identity import HostIdentity, compare_or_refuse, hosts_from
from .._pki.host_signers import HostSigners, place_of
from .._pki.state_directory import ENCRYPTION_KEY, FORMER, SERVICE_ACCOUNT_KEY, StateDirectory
from .._procedures.task import Task
from .._run.no_log import without_logging
from .._run.steps import Result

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


def run(task: Task, *, state_dir: str, cluster_name: str, hosts: Sequence[str], facts: str) -> Result:
    """Recover the files that this host is the first to have, and return their names. facts: as for authorities."""
    directory = StateDirectory(state_dir)
    seen, unknown = hosts_from(list(hosts), task.variables["hostvars"], facts)
    comparison = compare_or_refuse(directory, cluster_name, seen, unknown)
    lost = comparison.secrets
    here, playing = task.host, set(task.variables["ansible_play_hosts_all"])
    # All hosts have the same secrets: the first one provides them.
    names = [
        name for name, holders in lost.items() if [holder for holder in holders if holder in playing][:1] == [here]
    ]
    if names and not task.check_mode:
        host = next(host for host in seen if host.name == here)
        found = {name: secret_in(name, _read(task, PLACES[name]), host) for name in names}
        directory.file("secrets").mkdir(mode=0o700, exist_ok=True)
        with directory.lock():
            for name, secret in found.items():
                write_atomically(str(directory.file(name)), secret.encode(), 0o600)
    if [holder for holder in comparison.signers.holders if holder in playing][:1] == [here]:
        names += _take_signer(task, directory, comparison.signers)
    return {"changed": bool(names), "files": names}


def _take_signer(task: Task, directory: StateDirectory, signers: HostSigners) -> list[str]:
    """Recover the key of a signer that is newer than the directory. If that fails, the next task creates one."""
    if signers.newer is None:
        return []
    name = f"{place_of(signers.newer)}.key"
    if task.check_mode:
        return [name]
    try:
        key = x509.load_key(_read(task, identity.SIGNER_KEY).encode(), identity.SIGNER_KEY)
    except CertificateError, UnicodeDecodeError:
        return []
    if not x509.is_key_of(key, signers.newer):
        return []
    directory.file(FORMER).mkdir(mode=0o700, exist_ok=True)
    with directory.lock():
        write_atomically(str(directory.file(name)), x509.key_pem(key), 0o600)
    return [name]


def _read(task: Task, path: str) -> str:
    with without_logging(task.connection):
        answer = task.action._execute_module(
            module_name="ansible.legacy.slurp", module_args={"src": path}, task_vars=task.variables
        )
    if answer.get("failed"):
        raise CertificateError(f"{path} cannot be read: {answer.get('msg')}")
    return base64.b64decode(answer["content"]).decode("utf-8")
