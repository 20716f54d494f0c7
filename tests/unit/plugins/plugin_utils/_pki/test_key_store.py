# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What a rotation does to the state folder, and which hosts and sealed copies fit it."""

from __future__ import annotations

import shutil
import stat

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._base.errors import PlainkubeError
from ansible_collections.plainkube.cluster.plugins.module_utils._host import identity
from ansible_collections.plainkube.cluster.plugins.module_utils._lifecycle.rotation import KEYS
from ansible_collections.plainkube.cluster.plugins.plugin_utils._expiry.entries import of_state
from ansible_collections.plainkube.cluster.plugins.plugin_utils._pki import key_store, lost_keys, x509
from ansible_collections.plainkube.cluster.plugins.plugin_utils._pki.sealed_state import SealedDirectory
from ansible_collections.plainkube.cluster.plugins.plugin_utils._pki.state_directory import GENERATIONS, files_of
from rotating_state import State, host_with, now


@pytest.fixture(scope="module")
def original(tmp_path_factory):
    return State(tmp_path_factory.mktemp("original") / "state").converge()


@pytest.fixture
def state(original, tmp_path):
    return State(shutil.copytree(original.path, tmp_path / "state"))


def secrets(state):
    return {kind: state.folder.key(kind).secret for kind in KEYS}


def trusted_clients(state):
    return set(x509.load_certificates(state.folder.read("pki/trusted-clients.crt")))


@pytest.mark.parametrize("kinds", [KEYS, *([kind] for kind in KEYS)])
def test_the_chosen_keys_are_replaced_and_only_the_encryption_key_is_kept(state, original, kinds):
    before, after = secrets(original), secrets(state.rotate(kinds))
    assert {kind for kind in KEYS if before[kind] != after[kind]} == set(kinds)
    stored = "".join(state.files().values()).replace("\\n", "\n")
    assert {kind for kind in kinds if before[kind] in stored} == {"encryption"} & set(kinds)
    assert len(trusted_clients(state) - trusted_clients(original)) == len({"cluster", "signer"} & set(kinds))
    assert len(trusted_clients(state)) == 2
    assert stat.S_IMODE((state.path / GENERATIONS).stat().st_mode) == 0o600


def test_hosts_of_a_stage_and_of_the_one_before_fit_and_an_older_folder_does_not(state, original):
    earlier = original.on_a_host()
    for step in (state.begin, lambda: state.through("issue"), lambda: state.through("drop")):
        present = step().on_a_host()
        assert state.faults_with(earlier, present) == ()
        [refusal] = original.faults_with(present)
        assert "would put old keys back" in refusal
        earlier = present
    assert state.end().on_a_host() == earlier
    assert state.faults_with(original.on_a_host())


def test_the_way_back_ends_with_the_old_keys_and_never_uses_a_name_twice(state, original):
    state.begin().through("issue", "drop", "issue", "trust", "withdraw").end()
    assert (secrets(state), trusted_clients(state)) == (secrets(original), trusted_clients(original))
    assert [*state.rotate(["encryption"]).folder.encryption_keys(trusted=False)] == ["key8", "key2", "key1"]


def test_a_stage_is_not_skipped_and_not_left_before_its_proof(state):
    generations = state.begin().folder.generations
    with pytest.raises(PlainkubeError, match="does not follow"):
        generations.entered("drop")
    with pytest.raises(PlainkubeError, match="before all hosts are proven"):
        generations.entered("issue").entered("drop")
    with pytest.raises(PlainkubeError, match="Another run"):
        generations.entered("issue").proven(generations.number, "now")
    with pytest.raises(PlainkubeError, match="cannot end"):
        state.end()


def test_an_end_that_is_killed_at_any_write_is_finished(state, monkeypatch, tmp_path):
    wanted, write = secrets(state.begin().through("issue", "drop")), key_store.write_atomically
    for writes in range(12):
        copy, left = State(shutil.copytree(state.path, tmp_path / str(writes))), iter(range(writes))
        with monkeypatch.context() as patch, pytest.raises(StopIteration):
            patch.setattr(key_store, "write_atomically", lambda *given, left=left: (next(left), write(*given)))
            key_store.end(copy.folder, now())
        assert secrets(copy) == secrets(copy.converge().end()) == wanted


def test_a_damaged_list_of_generations_is_refused(state):
    (state.begin().path / GENERATIONS).write_text('{"number": 1}')
    with pytest.raises(PlainkubeError, match="json is damaged"):
        state.converge()


def test_the_list_of_certificates_has_both_generations(state):
    listed = {entry["sha256"] for entry in of_state(str(state.begin(["etcd"]).path)) if entry["subject"] == "lab etcd"}
    assert len(listed) == 2


def sealed(state):
    return SealedDirectory(state.folder, "lab", "a passphrase", "")


@pytest.mark.parametrize("rotations", [0, 1, 2])
def test_a_controller_from_before_follows_the_sealed_state_and_never_goes_back(state, tmp_path, rotations):
    old_name, old_copy = sealed(state).sealed(False)
    former = State(shutil.copytree(state.path, tmp_path / "former"))
    for _number in range(rotations):
        state.rotate(["cluster", "etcd"])
    name, copy = sealed(state.begin(["cluster"]).through("issue")).sealed(False)
    sealed(former).take(copy, name)
    sealed(former).take(old_copy, old_name)
    assert secrets(former) == secrets(state)


@pytest.mark.parametrize("stage", ["", "trust", "issue"])
def test_lost_keys_are_replaced_from_what_the_hosts_have(state, tmp_path, stage):
    servers = [state.on_a_host()]
    if stage:
        first = state.begin().on_a_host()
        servers = [state.through(stage).on_a_host(), first if stage == "issue" else servers[0]]
    new = State(tmp_path / "new")
    assert lost_keys.refusals(new.folder, "lab", [host_with(files) for files in servers], servers) == []
    trusting = new.begin_from(servers).on_a_host()
    assert new.faults_with(*servers, trusting) == ()
    for path in (*lost_keys.BUNDLES.values(), identity.TRUSTED_CLIENTS[0]):
        had = set(x509.load_certificates("".join(files[path] for files in servers).encode()))
        assert had < set(x509.load_certificates(trusting[path].encode()))
    assert not new.folder.generations.rotation.has_way_back
    new.through("issue", "drop").end()
    assert all(secrets(new).values())
    assert set(secrets(new).values()).isdisjoint(secrets(state).values())
    assert state.folder.encryption_keys().items() < new.folder.encryption_keys(trusted=False).items()


def test_a_recovery_refuses_hosts_of_two_clusters_and_a_folder_with_other_keys(original, tmp_path):
    other = State(tmp_path / "other").converge()
    one, two = original.on_a_host(), other.on_a_host()
    (other.path / files_of("etcd")["secret"]).unlink()
    empty = State(tmp_path / "none").folder
    for folder, name, hosts, servers, words in (
        (empty, "lab", [one, two], [one, two], "not a part of the one cluster"),
        (empty, "lab", [one, two], [one], "not a part of the one cluster"),
        (empty, "another", [one], [one], "not a part of the one cluster"),
        (empty, "lab", [one], [dict.fromkeys(one, "")], "Not every control-plane host"),
        (other.folder, "lab", [one], [one], "has keys that these hosts do not have"),
    ):
        [refusal] = lost_keys.refusals(folder, name, [host_with(files) for files in hosts], servers)
        assert words in refusal
