# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The state folder is created once, completed after a killed run, and never replaced."""

from __future__ import annotations

import subprocess
from collections.abc import Callable
from dataclasses import replace
from datetime import UTC, datetime, timedelta
from pathlib import Path

import pytest
import yaml
from ansible_collections.plainkube.cluster.plugins.module_utils._host.certificates import CertificateError
from ansible_collections.plainkube.cluster.plugins.plugin_utils._pki import authorities as a
from ansible_collections.plainkube.cluster.plugins.plugin_utils._pki import state_directory

NOW = datetime.now(UTC)
YEARS = timedelta(days=3650)
SPECS = [
    a.AuthoritySpec("cluster", "lab cluster", YEARS),
    a.AuthoritySpec("etcd", "lab etcd", YEARS),
]


def admin(
    folder: Path, server: str = "https://192.0.2.1:6443", days: int = 365, servers: dict[str, str] | None = None
) -> a.AdminSpec:
    path, groups = str(folder / "admin.conf"), ("system:masters",)
    return a.AdminSpec(path, server, "kubernetes-admin", groups, timedelta(days=days), "cluster", servers or {})


def make(
    path: Path, now: datetime = NOW, check_mode: bool = False, spec: a.AdminSpec | None = None, cluster: str = "lab"
) -> a.StateMaker:
    maker = a.StateMaker(state_directory.StateDirectory(str(path)), now, check_mode)
    maker.make_directory()
    maker.name_cluster(cluster)
    maker.make_parts()
    maker.make_authorities(SPECS)
    maker.make_service_account_key()
    maker.make_encryption_key()
    maker.make_admin_kubeconfig(cluster, spec or admin(path))
    return maker


def changes(maker: a.StateMaker) -> dict[str, tuple[str, ...]]:
    return {Path(outcome.name).name: outcome.reasons for outcome in maker.outcomes if outcome.reasons}


def contents(path: Path) -> dict[str, bytes]:
    return {str(file.relative_to(path)): file.read_bytes() for file in path.rglob("*") if file.is_file()}


@pytest.fixture(scope="module")
def made(tmp_path_factory: pytest.TempPathFactory) -> dict[str, bytes]:
    path = tmp_path_factory.mktemp("made") / "state"
    make(path)
    return contents(path)


@pytest.fixture
def state(tmp_path: Path, made: dict[str, bytes]) -> Path:
    """A complete state folder to damage."""
    path = tmp_path / "state"
    for name, content in made.items():
        file = path / name
        file.parent.mkdir(mode=0o700, parents=True, exist_ok=True)
        file.write_bytes(content)
        file.chmod(0o644 if file.suffix in {".crt", ".pub"} else 0o600)
    path.chmod(0o700)
    return path


def test_secrets_are_private_and_nothing_else_is_there(tmp_path: Path) -> None:
    make(tmp_path / "state")
    modes = {str(f.relative_to(tmp_path)): f.stat().st_mode & 0o777 for f in tmp_path.rglob("*")}
    assert modes == {
        "state": 0o700,
        "state/pki": 0o700,
        "state/secrets": 0o700,
        "state/.gitignore": 0o600,
        "state/cluster-name": 0o600,
        "state/admin.conf": 0o600,
        "state/secrets/service-account.key": 0o600,
        "state/secrets/service-account.pub": 0o644,
        "state/secrets/encryption-key": 0o600,
        **{f"state/pki/{name}.key": 0o600 for name in ("cluster", "etcd")},
        **{f"state/pki/{name}.crt": 0o644 for name in ("cluster", "etcd")},
    }


def test_a_second_run_changes_nothing(state: Path, made: dict[str, bytes]) -> None:
    maker = make(state)
    assert (changes(maker), maker.warnings) == ({}, [])
    assert contents(state) == made


def test_check_mode_tells_all_and_writes_nothing(tmp_path: Path) -> None:
    maker = make(tmp_path / "state", check_mode=True)
    assert not (tmp_path / "state").exists()
    assert list(changes(maker)) == [
        *("state", "cluster-name", "cluster.crt", "etcd.crt"),
        *("service-account.key", "service-account.pub", "encryption-key", "admin.conf"),
    ]


def test_check_mode_on_a_complete_folder_tells_nothing(state: Path) -> None:
    assert changes(make(state, check_mode=True)) == {}


def lose(name: str) -> Callable[[Path], object]:
    return lambda state: (state / name).unlink()


def damage(name: str) -> Callable[[Path], object]:
    return lambda state: (state / name).write_bytes(b"rubbish")


def swap_keys(state: Path) -> None:
    (state / "pki/etcd.key").write_bytes((state / "pki/cluster.key").read_bytes())


@pytest.mark.parametrize(
    ("hurt", "message"),
    [
        (lose("pki/etcd.key"), "etcd.key is missing, but"),
        (lose("pki/etcd.crt"), "etcd.crt is missing, but"),
        (damage("pki/etcd.key"), "etcd.key is not a private key"),
        (damage("pki/etcd.crt"), "etcd.crt does not contain exactly one certificate"),
        (swap_keys, "etcd.key is not the key of"),
        (lose("secrets/service-account.key"), "service-account.key is missing, but its public key exists"),
        (damage("secrets/service-account.key"), "service-account.key is not a private key"),
        (damage("secrets/service-account.pub"), "service-account.pub is not the public key"),
        (damage("secrets/encryption-key"), "encryption-key is not a key of 32 bytes in base64"),
    ],
)
def test_what_is_lost_or_damaged_is_refused_and_kept(state: Path, hurt: Callable[[Path], object], message: str) -> None:
    hurt(state)
    before = contents(state)
    with pytest.raises(CertificateError, match=message) as caught:
        make(state)
    assert "backup" in str(caught.value)
    assert contents(state) == before


def test_a_folder_of_another_cluster_is_refused(state: Path) -> None:
    with pytest.raises(CertificateError, match="belongs to cluster 'lab', not to 'other'"):
        make(state, cluster="other")


def test_an_authority_killed_before_its_certificate_got_its_name_is_completed(
    state: Path, made: dict[str, bytes]
) -> None:
    (state / "pki/etcd.crt").rename(state / f"pki/etcd.crt{a.PENDING_SUFFIX}")
    assert changes(make(state, check_mode=True)) == {"etcd.crt": (a.INTERRUPTED,)}
    assert changes(make(state)) == {"etcd.crt": (a.INTERRUPTED,)}
    assert contents(state) == made


def test_an_authority_killed_before_its_key_got_its_name_is_made_anew(state: Path, made: dict[str, bytes]) -> None:
    (state / "pki/etcd.crt").rename(state / f"pki/etcd.crt{a.PENDING_SUFFIX}")
    (state / "pki/etcd.key").unlink()
    assert changes(make(state)) == {"etcd.crt": ("missing",)}
    assert set(contents(state)) == set(made)


class Killed(BaseException):
    """Simulates a kill, which no exception handler may catch."""


@pytest.mark.parametrize("survived", range(11))
def test_a_run_killed_before_any_write_is_completed_by_the_next(
    tmp_path: Path, made: dict[str, bytes], monkeypatch: pytest.MonkeyPatch, survived: int
) -> None:
    monkeypatch.setattr(a, "SERVICE_ACCOUNT_KEY_BITS", 1024)
    state = tmp_path / "state"
    steps = iter(range(100))

    def mortal(write: Callable[..., None]) -> Callable[..., None]:
        def write_or_die(*arguments: object) -> None:
            if next(steps) == survived:
                raise Killed
            write(*arguments)

        return write_or_die

    with monkeypatch.context() as patch, pytest.raises(Killed):
        patch.setattr(a, "write_atomically", mortal(a.write_atomically))
        patch.setattr(a.StateMaker, "rename", mortal(a.StateMaker.rename))
        make(state)
    kept = contents(state)
    make(state)
    assert set(contents(state)) == set(made)
    # Files completed before the kill may already be in use, so they must not change.
    whole = [name for name in kept if not name.startswith("pki/") or name.replace(".key", ".crt") in kept]
    assert {name: contents(state).get(name) for name in whole if a.PENDING_SUFFIX not in name} == {
        name: kept[name] for name in whole if a.PENDING_SUFFIX not in name
    }
    assert changes(make(state)) == {}


def test_permissions_are_taken_back(state: Path) -> None:
    for name in ("", "pki/etcd.key", "secrets/encryption-key", "secrets/service-account.key", "admin.conf"):
        (state / name).chmod(0o755 if name == "" else 0o640)
    before = {name: content for name, content in contents(state).items() if name != "admin.conf"}
    assert set(changes(make(state))) == {
        *("state", "etcd.crt", "encryption-key", "service-account.key", "admin.conf"),
    }
    assert changes(make(state)) == {}
    assert {name: content for name, content in contents(state).items() if name != "admin.conf"} == before


def test_the_public_half_is_made_from_its_key(state: Path, made: dict[str, bytes]) -> None:
    (state / "secrets/service-account.pub").unlink()
    assert list(changes(make(state))) == ["service-account.pub"]
    assert contents(state) == made


@pytest.mark.parametrize(
    ("spec", "now", "reason"),
    [
        ({"server": "https://192.0.2.9:6443"}, NOW, "server differs"),
        ({"servers": {"b": "https://192.0.2.2:6443"}}, NOW, "server differs"),
        ({"days": 30}, NOW, "valid for longer than requested"),
        ({}, NOW + timedelta(days=300), "less than a third of the lifetime left"),
        ({}, NOW + timedelta(days=400), "expired"),
    ],
)
def test_the_admins_kubeconfig_is_renewed(state: Path, spec: dict, now: datetime, reason: str) -> None:
    assert changes(make(state, now, spec=admin(state, **spec))) == {"admin.conf": (reason,)}
    assert changes(make(state, now, spec=admin(state, **spec))) == {}


@pytest.mark.parametrize("content", [b"rubbish", b"", b"\xff", b"clusters: [", b"users: []"])
def test_a_damaged_kubeconfig_is_made_anew(state: Path, content: bytes) -> None:
    (state / "admin.conf").write_bytes(content)
    assert changes(make(state)) == {"admin.conf": ("damaged",)}


def test_the_kubeconfig_has_one_context_named_after_the_cluster(state: Path) -> None:
    data = yaml.safe_load((state / "admin.conf").read_text())
    assert data["current-context"] == "lab"
    assert data["contexts"] == [{"name": "lab", "context": {"cluster": "lab", "user": "kubernetes-admin"}}]
    assert data["clusters"][0]["cluster"]["server"] == "https://192.0.2.1:6443"


def test_single_api_servers_have_contexts_of_their_own_and_the_chosen_one_stays(state: Path) -> None:
    spec = admin(state, servers={"b": "https://192.0.2.2:6443"})
    make(state, spec=spec)
    path = state / "admin.conf"
    data = yaml.safe_load(path.read_text())
    assert [(item["name"], item["context"]["cluster"]) for item in data["contexts"]] == [
        ("lab", "lab"),
        ("lab@b", "lab@b"),
    ]
    data["current-context"] = "lab@b"
    data["contexts"][1]["context"]["namespace"] = "shop"
    path.write_text(yaml.safe_dump(data))
    assert changes(make(state, spec=spec)) == {}
    path.write_text(yaml.safe_dump({**data, "current-context": "lab@c"}))
    assert changes(make(state, spec=spec)) == {"admin.conf": ("damaged",)}


def test_an_authority_near_its_end_warns(state: Path) -> None:
    assert make(state, NOW + timedelta(days=3200)).warnings == []
    warnings = make(state, NOW + timedelta(days=3300)).warnings
    assert [warning.split()[1] for warning in warnings] == ["cluster", "etcd"]
    assert "expires in 349 days" in warnings[0]


def test_a_root_that_signed_another_authority_keeps_its_key_and_leaves_and_signs_no_more(tmp_path: Path) -> None:
    """Start with a CA as version 0.3.0 created it. The intermediate CA that it signed must become unusable."""
    folder = state_directory.StateDirectory(str(tmp_path / "state"))
    maker = a.StateMaker(folder, NOW, False)
    maker.make_directory()
    maker.make_parts()
    old = a.x509.make_authority("cluster", "lab cluster", YEARS, 1, None, NOW)
    maker.write_authority(old)
    assert changes(make(folder.path))["cluster.crt"] == (a.SIGNS_AUTHORITIES,)
    new = folder.authority("cluster")
    assert a.x509.path_length(new.certificate) == 0
    assert (new.certificate.subject, new.not_after) == (old.certificate.subject, old.not_after)
    assert a.x509.is_key_of(old.key, new.certificate)
    assert changes(make(folder.path)) == {}


def test_a_second_run_waits_and_then_says_who_is_in_the_way(state: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(state_directory, "LOCK_SECONDS", 0)
    folder = state_directory.StateDirectory(str(state))
    with folder.lock(), pytest.raises(CertificateError, match="another run"), folder.lock():
        pass
    with folder.lock():
        pass


def test_git_gets_no_key_of_an_older_folder_and_tracked_ones_are_reported(state: Path) -> None:
    def git(*words: str) -> str:
        return subprocess.run(["git", *words], cwd=state.parent, check=True, capture_output=True, text=True).stdout

    (state / ".gitignore").unlink()
    git("init", "--quiet")
    assert changes(make(state, check_mode=True)) == {"state": (a.OPEN_TO_GIT,)}
    assert "state/pki/cluster.key" in git("add", "--all", "--dry-run")
    assert make(state, spec=replace(admin(state), path=str(state.parent / "admin.conf"))).warnings == []
    assert git("add", "--all", "--dry-run") == "add '.gitignore'\n"
    git("add", "--force", "state/pki/etcd.key")
    assert "Git already tracks keys" in make(state).warnings[0]


def test_a_relative_folder_is_refused() -> None:
    with pytest.raises(CertificateError, match="is not an absolute path"):
        state_directory.StateDirectory("state")
