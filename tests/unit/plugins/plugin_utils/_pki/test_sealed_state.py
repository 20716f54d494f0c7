# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
from __future__ import annotations

import contextlib
from pathlib import Path

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._base.errors import PlainkubeError
from ansible_collections.plainkube.cluster.plugins.module_utils._host import sealed_copies as on_host
from ansible_collections.plainkube.cluster.plugins.plugin_utils._pki.passphrases import Passphrases
from ansible_collections.plainkube.cluster.plugins.plugin_utils._pki.sealed_state import (
    ARRIVING,
    SealedDirectory,
    SealedStateError,
    State,
    name_of,
    seal,
    takes_place,
    unseal,
)
from ansible_collections.plainkube.cluster.plugins.plugin_utils._pki.state_directory import StateDirectory

WORD, FORMER, OTHER = "a passphrase", "the one before", "another"
KEYS = {"cluster-name": "lab\n", "pki/etcd.key": "one\ntwo\n"}
CHANGED = {**KEYS, "pki/signer.key": "new\n"}


class Controller:
    """A controller with its own state folder, and the cluster hosts that keep copies."""

    def __init__(self, base: Path, hosts: int = 2, word: str = WORD, former: str = "") -> None:
        self.hosts = [base / f"host{number}" for number in range(hosts)]
        self.path = base / f"state{len(list(base.glob('state*')))}"
        self.folder = SealedDirectory(StateDirectory(str(self.path)), "lab", word, former)

    def write(self, files: dict[str, str]) -> Controller:
        for name, text in files.items():
            (self.path / name).parent.mkdir(parents=True, exist_ok=True)
            (self.path / name).write_text(text)
        return self

    def open(self, *numbers: int) -> dict[str, str]:
        for host in [self.hosts[number] for number in numbers] or self.hosts:
            for copy in on_host.copies(host)[:1]:
                self.folder.take(copy.read_text(), copy.name)
        return self.folder.files()

    def seal(self, *numbers: int, former: int = 9) -> str:
        name, text = self.folder.sealed(False)
        for host in [self.hosts[number] for number in numbers] or self.hosts:
            if not (host / f"{name}.vault").exists():
                on_host.keep(host, name, text, former)
        return name


def test_a_controller_that_lost_everything_gets_it_back(tmp_path: Path) -> None:
    name = Controller(tmp_path).write(KEYS).seal()
    new = Controller(tmp_path)
    assert new.open() == KEYS
    # Nothing has changed, so no host gets a new copy.
    assert new.seal() == name
    assert {path.stat().st_mode & 0o077 for path in [new.path, *new.path.rglob("*")]} == {0}


def test_the_newest_copy_counts_whichever_host_is_asked_first(tmp_path: Path) -> None:
    first = Controller(tmp_path).write(KEYS)
    first.seal()
    first.write(CHANGED).seal(1)
    for order in ((0, 1), (1, 0)):
        assert Controller(tmp_path).open(*order) == CHANGED


def test_a_controller_follows_what_another_one_has_changed(tmp_path: Path) -> None:
    one, other = Controller(tmp_path).write(KEYS), Controller(tmp_path)
    one.seal()
    other.open()
    other.write(CHANGED).seal()
    (other.path / "pki/signer.key").unlink()
    other.seal()
    assert one.open() == KEYS
    other.write(CHANGED).seal()
    assert one.open() == CHANGED


def test_own_changes_stay_when_a_run_died_before_it_sealed_them(tmp_path: Path) -> None:
    one = Controller(tmp_path).write(KEYS)
    one.seal()
    one.write(CHANGED)
    assert one.open() == CHANGED
    one.seal()
    assert Controller(tmp_path).open() == CHANGED


def test_two_changed_folders_are_refused_and_nothing_is_lost(tmp_path: Path) -> None:
    one, other = Controller(tmp_path).write(KEYS), Controller(tmp_path)
    one.seal()
    other.open()
    other.write(CHANGED).seal()
    one.write({"pki/etcd.key": "mine"})
    with pytest.raises(SealedStateError, match=r"differs from .* in pki/etcd.key, pki/signer.key, and it is unknown"):
        one.open()
    assert (one.path / "pki/etcd.key").read_text() == "mine"


def test_a_folder_that_was_never_sealed_is_not_replaced() -> None:
    assert takes_place(KEYS, None, State("lab", 1, CHANGED)) is None
    assert takes_place(KEYS, None, State("lab", 1, KEYS)) is True


def test_of_two_runs_at_once_one_stops_and_the_next_run_goes_on(tmp_path: Path) -> None:
    one, other = Controller(tmp_path).write(KEYS), Controller(tmp_path)
    one.seal()
    other.open()
    one.write(CHANGED).seal(0)
    other.write({"pki/signer.key": "other\n"}).seal(1)
    for controller, host in ((one, 1), (other, 0)):
        with pytest.raises(PlainkubeError, match="another run has changed the state"):
            controller.seal(host)
    third = Controller(tmp_path)
    files = third.open()
    assert files["pki/signer.key"] in ("new\n", "other\n")
    third.seal()
    assert Controller(tmp_path).open() == files


def test_a_run_that_was_refused_does_not_replace_the_state_of_the_one_that_went_on(tmp_path: Path) -> None:
    """The hosts have the first controller's keys, so the other controller must use them in its next run."""
    one, other = Controller(tmp_path).write(KEYS), Controller(tmp_path)
    one.seal()
    other.open()
    one.write(CHANGED).seal()
    with pytest.raises(PlainkubeError, match="another run has changed the state"):
        other.write({"pki/signer.key": "other\n"}).seal()
    assert other.open() == CHANGED
    other.seal()
    assert one.open() == Controller(tmp_path).open() == CHANGED


def test_a_host_of_a_former_cluster_does_not_bring_back_its_keys(tmp_path: Path) -> None:
    """The host was down while the cluster was reset and recreated, and its copy has the highest serial number."""
    one = Controller(tmp_path).write(KEYS)
    one.seal(0)
    text = seal(State("lab", 57, {**KEYS, "pki/etcd.key": "former\n"}), WORD)
    on_host.keep(one.hosts[1], name_of(text, 57), text, 9)
    with pytest.raises(SealedStateError, match="has other CA keys than the state directory"):
        one.open()
    assert one.folder.files() == KEYS
    for order in ((0, 1), (1, 0)):
        with pytest.raises(SealedStateError, match="has other CA keys than the state directory"):
            Controller(tmp_path).open(*order)


def test_a_run_that_died_while_it_took_a_state_is_finished(tmp_path: Path) -> None:
    one = Controller(tmp_path).write(CHANGED)
    one.seal()
    other = Controller(tmp_path).write({"pki/etcd.key": "half"})
    (other.path / ARRIVING).write_text((one.path / "sealed-state").read_text())
    assert other.open() == CHANGED
    assert not (other.path / ARRIVING).exists()


def test_a_copy_from_elsewhere_is_taken_when_no_host_has_one(tmp_path: Path) -> None:
    one, other = Controller(tmp_path).write(KEYS), Controller(tmp_path, hosts=0)
    one.seal()
    other.write({ARRIVING: (one.path / "sealed-state").read_text()})
    other.folder.finish()
    assert other.folder.files() == KEYS


def test_a_wrong_passphrase_opens_nothing(tmp_path: Path) -> None:
    Controller(tmp_path).write(KEYS).seal()
    wrong = Controller(tmp_path, word=OTHER)
    with pytest.raises(SealedStateError, match="cannot be decrypted with plainkube_state_passphrase"):
        wrong.open()
    assert not wrong.path.exists()


def test_after_a_change_of_the_passphrase_the_one_before_opens_nothing(tmp_path: Path) -> None:
    Controller(tmp_path, word=FORMER).write(KEYS).seal()
    changed = Controller(tmp_path, former=FORMER)
    assert changed.open() == KEYS
    changed.seal(former=0)
    assert Controller(tmp_path).open() == KEYS
    for host in changed.hosts:
        assert [unseal(copy.read_text(), [FORMER]) for copy in on_host.copies(host)] == [None]


def test_a_host_keeps_the_last_copies(tmp_path: Path) -> None:
    one = Controller(tmp_path)
    for number in range(5):
        one.write({"pki/signer.key": f"{number}"}).seal(former=2)
    kept = [unseal(copy.read_text(), [WORD]) for copy in on_host.copies(one.hosts[0])]
    assert [state.files["pki/signer.key"] for state in kept if state] == ["4", "3", "2"]


@pytest.mark.parametrize(
    "text", ["", "x", "$ANSIBLE_VAULT;1.1;AES256\n6162", "$ANSIBLE_VAULT;1.1;AES256\nzz\n", "\x00"]
)
def test_what_is_no_copy_opens_nothing(text: str) -> None:
    assert unseal(text, [WORD]) is None


def test_another_cluster_s_state_is_refused(tmp_path: Path) -> None:
    controller = Controller(tmp_path)
    with pytest.raises(SealedStateError, match="the state of the cluster 'theirs', not of 'lab'"):
        controller.folder.take(seal(State("theirs", 1, KEYS), WORD), "a copy")
    assert not controller.path.exists()


@pytest.mark.parametrize("name", ["../key", "pki/../../key", "/etc/key", "etcd-restore/snapshot"])
def test_files_that_belong_elsewhere_are_refused(tmp_path: Path, name: str) -> None:
    controller = Controller(tmp_path)
    with pytest.raises(SealedStateError, match="does not belong into a state directory"):
        controller.folder.take(seal(State("lab", 1, {name: ""}), WORD), "a copy")
    assert not controller.path.exists()


@pytest.mark.parametrize(("where", "kept"), [("home/.plainkube/lab", False), ("mounted/lab", True)])
def test_a_job_makes_no_keys_that_would_go_with_it(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, where: str, kept: bool
) -> None:
    monkeypatch.setenv("HOME", str(tmp_path / "home"))
    folder, job = StateDirectory(str(tmp_path / where)), {"awx_job_id": 7}
    with contextlib.nullcontext() if kept else pytest.raises(SealedStateError, match="is removed when this AWX job"):
        Passphrases(folder, "", "").refuse_to_lose(job)
    Passphrases(folder, WORD, "").refuse_to_lose(job)
    Passphrases(folder, "", "").refuse_to_lose({})


def test_check_mode_seals_nothing(tmp_path: Path) -> None:
    nothing = Controller(tmp_path)
    nothing.folder.sealed(True)
    assert not nothing.path.exists()
    one = Controller(tmp_path).write(KEYS)
    one.folder.sealed(True)
    assert one.folder.files() == KEYS
    assert not (one.path / "sealed-state").exists()


def test_a_generated_passphrase_is_private_is_in_no_copy_and_gives_way_to_the_user_s(tmp_path: Path) -> None:
    folder = StateDirectory(str(tmp_path))
    none, own = Passphrases(folder, "", ""), Passphrases(folder, WORD, "")
    assert (none.reminder, own.generate(), none.generate(), none.generate()) == ("", False, True, False)
    generated = none.present
    assert (len(generated), (tmp_path / "passphrase").stat().st_mode & 0o777) == (64, 0o600)
    assert none.sealing("lab").files() == {}
    assert str(tmp_path / "passphrase") in none.reminder
    assert generated not in none.reminder + repr(none)
    assert (own.every, own.reminder) == ([WORD, generated], "")
    own.retire()
    assert (own.every, (tmp_path / "passphrase.former").read_text().strip()) == ([WORD], generated)
