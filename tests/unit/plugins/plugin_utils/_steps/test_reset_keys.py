# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The keys of the first cluster after a reset."""

from __future__ import annotations

from types import SimpleNamespace

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._base.errors import PlainkubeError
from ansible_collections.plainkube.cluster.plugins.module_utils._host import identity
from ansible_collections.plainkube.cluster.plugins.module_utils._record.record import Record, RecordedHost
from ansible_collections.plainkube.cluster.plugins.plugin_utils._pki import x509
from ansible_collections.plainkube.cluster.plugins.plugin_utils._pki.authorities import read_kubeconfig
from ansible_collections.plainkube.cluster.plugins.plugin_utils._pki.sealed_state import SealedDirectory
from ansible_collections.plainkube.cluster.plugins.plugin_utils._pki.state_directory import TRUSTED_CLIENTS, WAS_RESET
from ansible_collections.plainkube.cluster.plugins.plugin_utils._record import state_copy
from ansible_collections.plainkube.cluster.plugins.plugin_utils._steps import record, reset_keys, restored_keys
from rotating_state import State

HOSTS = {"a": "192.0.2.1", "b": "192.0.2.2"}
AUTHORITIES = [
    {"name": name, "common_name": f"lab {name}", "days": 3650} for name in ("etcd", "cluster", "front-proxy", "signer")
]


def task(check_mode=False, **variables):
    templar = SimpleNamespace(template=lambda value: value)
    return SimpleNamespace(check_mode=check_mode, templar=templar, variables=variables)


def reset(state, hosts=HOSTS, everything=True, check_mode=False):
    record.forget_in_state(task(check_mode), hosts=hosts, state_dir=str(state.path), everything=everything)


def install(state, keep=False, check_mode=False, files=None):
    """Do what the role authorities does. files: those of a host."""
    found = {"a": {"found": {"facts": {"identity": identity.identity(lambda path: (files or {}).get(path, ""))}}}}
    if state.folder.exists(WAS_RESET):
        given = {"state_dir": str(state.path), "authorities": AUTHORITIES, "hosts": ["a"], "facts": "found"}
        reset_keys.run(task(check_mode, hostvars=found), keep=keep, **given)
    return state if check_mode else state.converge()


def admin_of(state):
    return x509.load_certificates(read_kubeconfig(state.path / "admin.conf").certificate)[0]


def accepts(state, certificate):
    return any(x509.is_issued_by(certificate, ca) for ca in x509.load_certificates(state.folder.read(TRUSTED_CLIENTS)))


@pytest.fixture
def state(tmp_path):
    made = State(tmp_path / "state").converge()
    hosts = {name: RecordedHost(address, ("etcd", "control_plane")) for name, address in HOSTS.items()}
    state_copy.write(made.folder, Record("lab", "id", 1, hosts=hosts), [])
    return made


@pytest.mark.parametrize("is_rotating", [False, True])
def test_nothing_of_the_former_cluster_is_trusted_but_its_backups_open(state, is_rotating):
    if is_rotating:
        state.begin().through("issue")
    admin, folder = admin_of(state), state.folder
    trusted, encryption = state.folder.read(TRUSTED_CLIENTS), folder.encryption_keys(trusted=False)
    keys = {kind: {key.public for key in folder.keys(kind)} for kind in reset_keys.REPLACED}
    reset(state)
    install(state)
    assert (accepts(state, admin), accepts(state, admin_of(state))) == (False, True)
    assert not {*x509.load_certificates(trusted)} & {*x509.load_certificates(state.folder.read(TRUSTED_CLIENTS))}
    assert not [kind for kind in keys if state.folder.key(kind).public in keys[kind]]
    assert state.folder.encryption_keys(trusted=False) == encryption
    files = state.files()
    assert install(state).files() == files


def test_only_the_reset_of_the_last_host_ends_the_cluster(state):
    admin = admin_of(state)
    reset(state, {"a": "203.0.113.1", "b": "203.0.113.2"})
    reset(state, {"a": HOSTS["a"]}, everything=False)
    reset(state, check_mode=True)
    assert accepts(install(state), admin)
    reset(state, {"b": HOSTS["b"]}, everything=False)
    files = state.files()
    assert install(state, check_mode=True).files() == files
    assert not accepts(install(state), admin)


def test_a_declared_rebuild_keeps_the_keys(state):
    admin = admin_of(state)
    reset(state)
    assert accepts(install(install(state, keep=True)), admin)


def test_a_host_that_was_not_reset_stops_the_run(state):
    reset(state)
    files = state.files()
    with pytest.raises(PlainkubeError, match=r"a: not reset .*rebuild"):
        install(state, files=state.on_a_host())
    assert state.files() == files


def test_other_controllers_learn_of_the_reset_and_of_the_new_keys(state, tmp_path):
    def hand_over(source, target):
        text = SealedDirectory(source.folder, "lab", "words").sealed(False)[1]
        SealedDirectory(target.folder, "lab", "words").take(text, "a host")

    admin, job, other_job = admin_of(state), State(tmp_path / "job"), State(tmp_path / "other")
    hand_over(state, job)
    reset(job)
    hand_over(job, other_job)
    hand_over(install(other_job), state)
    assert not accepts(state, admin)


def test_restore_keys_after_a_reset_keeps_the_keys(state, tmp_path):
    admin = admin_of(state)
    (tmp_path / restored_keys.KEYS_NAME).write_text(SealedDirectory(state.folder, "lab", "words").sealed(False)[1])
    reset(state)
    given = {"backup": str(tmp_path / "etcd.db"), "in_repository": False, "folder": "", "cluster": "lab"}
    restored_keys.take(task(plainkube_state_passphrase="words"), state_dir=str(state.path), **given)
    assert accepts(install(state), admin)
