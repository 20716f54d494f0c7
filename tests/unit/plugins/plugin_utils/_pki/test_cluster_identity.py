# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""An existing cluster never gets new CAs or secrets: lost files are recovered, or the run stops."""

from __future__ import annotations

import shutil
from collections.abc import Sequence
from dataclasses import replace
from datetime import UTC, datetime, timedelta
from pathlib import Path

import jinja2
import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._components.records import ROLES
from ansible_collections.plainkube.cluster.plugins.module_utils._host import identity
from ansible_collections.plainkube.cluster.plugins.plugin_utils._pki import authorities, cluster_identity, signer
from ansible_collections.plainkube.cluster.plugins.plugin_utils._pki.cluster_identity import Comparison, HostIdentity
from ansible_collections.plainkube.cluster.plugins.plugin_utils._pki.state_directory import StateDirectory

NOW = datetime.now(UTC)
YEARS = timedelta(days=3650)


def make(path: Path, cluster: str = "lab") -> Path:
    """Create a state folder as the authorities role does."""
    maker = authorities.StateMaker(StateDirectory(str(path)), NOW, False)
    maker.make_directory()
    maker.name_cluster(cluster)
    maker.make_parts()
    maker.make_authorities(
        [authorities.AuthoritySpec(name, f"{cluster} {name}", YEARS) for name in identity.AUTHORITIES]
    )
    signer.SignerMaker(maker, authorities.AuthoritySpec("signer", f"{cluster} signer", timedelta(days=365))).make()
    maker.make_service_account_key()
    maker.make_encryption_key()
    admin = authorities.AdminSpec(
        str(path / "admin.conf"), "https://192.0.2.1", "admin", (), timedelta(days=1), "cluster"
    )
    maker.make_admin_kubeconfig(cluster, admin)
    return path


@pytest.fixture(scope="module")
def original(tmp_path_factory: pytest.TempPathFactory) -> Path:
    return make(tmp_path_factory.mktemp("original") / "state")


@pytest.fixture
def state(tmp_path: Path, original: Path) -> Path:
    return Path(shutil.copytree(original, tmp_path / "state"))


TEMPLATE = ROLES / "control_plane/templates/etc/kubernetes/encryption.yml.j2"


def host(name: str, state: Path, *paths: str, encryption: tuple[str, str] = ("", "")) -> HostIdentity:
    """Return the facts of a host that has these files from a state folder; by default, a control-plane host.

    encryption: a replacement (old, new) to apply to the API server's encryption configuration.
    """
    key = (state / "secrets/encryption-key").read_text()
    template = (
        jinja2.Template(TEMPLATE.read_text(), trim_blocks=True).render(lookup=lambda *_terms: {"key1": key}) + "\n"
    )
    assert encryption[0] in template
    texts = {
        "/etc/kubernetes/pki/ca.crt": (state / "pki/cluster.crt").read_text(),
        "/etc/etcd/pki/ca.crt": (state / "pki/etcd.crt").read_text(),
        "/etc/kubernetes/pki/front-proxy-ca.crt": (state / "pki/front-proxy.crt").read_text(),
        "/etc/kubernetes/pki/service-account.pub": (state / "secrets/service-account.pub").read_text(),
        "/etc/kubernetes/encryption.yml": template.replace(*encryption),
    }
    said = identity.identity(lambda path: texts.get(path, "") if path in (paths or texts) else "")
    assert key not in str(said)
    return cluster_identity.read_host(name, said)


def compare(
    state: Path, hosts: Sequence[HostIdentity], unknown: Sequence[str] = (), cluster: str = "lab"
) -> Comparison:
    return cluster_identity.compare(StateDirectory(str(state)), cluster, hosts, unknown)


def test_a_complete_folder_fits_its_hosts_and_asks_for_no_other(state: Path, original: Path) -> None:
    worker = host("w1", original, "/etc/kubernetes/pki/ca.crt")
    assert compare(state, [host("n1", original), worker, HostIdentity("new")], ["n2"]) == Comparison()


def test_for_a_new_cluster_all_is_made_if_every_host_was_asked(tmp_path: Path) -> None:
    assert compare(tmp_path / "none", [HostIdentity("n1"), HostIdentity("n2")]) == Comparison()
    (fault,) = compare(tmp_path / "none", [HostIdentity("n1")], ["n2"]).faults
    assert "n2 may already belong to one: run this without --limit" in fault


AUTHORITIES = ("cluster", "etcd", "front-proxy", "signer")
FILES = (
    *("cluster-name", "admin.conf", "secrets/encryption-key", "secrets/service-account.key"),
    *(f"pki/{name}.{end}" for name in AUTHORITIES for end in ("crt", "key")),
)


def test_every_file_of_the_folder_is_thought_of(original: Path) -> None:
    # The public key is derived from the private key.
    found = {str(path.relative_to(original)) for path in original.rglob("*") if path.is_file()}
    assert found == {*FILES, "secrets/service-account.pub", ".gitignore"}


@pytest.mark.parametrize("name", FILES)
def test_any_lost_file_is_taken_back_or_the_run_is_refused(state: Path, original: Path, name: str) -> None:
    (state / name).unlink()
    found = compare(state, [host("n1", original), host("n2", original)])
    if name in ("pki/cluster.key", "pki/etcd.key", "pki/front-proxy.key"):
        (fault,) = found.faults
        assert f"The cluster 'lab' runs on n1, n2, but the state directory {state} lacks {name}." in fault
        assert "Restore it from a backup" in fault
        return
    assert not found.faults
    if name.startswith("secrets/"):
        assert found.secrets == {name: ("n1", "n2")}
    elif name.endswith(".crt") and "signer" not in name:
        assert found.certificates == {name: (original / name).read_text()}
    else:
        # These can safely be regenerated, including the signer, because its other file still exists.
        assert found == Comparison()


@pytest.mark.parametrize("key", ["missing", "damaged", "of another CA"])
def test_a_lost_certificate_is_not_taken_back_without_its_key(state: Path, original: Path, key: str) -> None:
    (state / "pki/etcd.crt").unlink()
    (state / "pki/etcd.key").unlink()
    if key != "missing":
        (state / "pki/etcd.key").write_text("rubbish" if key == "damaged" else (state / "pki/cluster.key").read_text())
    found = compare(state, [host("n1", original)])
    assert found.certificates == {}
    (fault,) = found.faults
    assert "lacks pki/etcd.crt" in fault


def test_a_lost_folder_stops_the_run_and_is_described(tmp_path: Path, original: Path) -> None:
    (fault,) = compare(tmp_path / "lost", [host("n1", original), HostIdentity("n2")], ["n3"]).faults
    assert f"The cluster 'lab' runs on n1, but the state directory {tmp_path}/lost is missing or empty." in fault
    assert "n3 may have some of it" in fault
    assert "the controller and user that ran site.yml before" in fault


def test_a_secret_that_no_host_has_is_not_made_anew_while_its_data_may_exist(state: Path, original: Path) -> None:
    (state / "secrets/encryption-key").unlink()
    etcd = host("e1", original, "/etc/etcd/pki/ca.crt")
    (fault,) = compare(state, [etcd, HostIdentity("n1")]).faults
    assert "lacks secrets/encryption-key" in fault


def test_another_secret_than_the_hosts_is_refused(state: Path, original: Path, tmp_path: Path) -> None:
    other = make(tmp_path / "other")
    for name in ("encryption-key", "service-account.key", "service-account.pub"):
        shutil.copy(other / "secrets" / name, state / "secrets" / name)
    tokens, secrets = compare(state, [host("n1", original)]).faults
    assert "n1: the API server uses another key" in tokens
    assert "would make the tokens of all pods unusable" in tokens
    assert "would make all Secrets unusable" in secrets


def test_a_host_with_several_encryption_keys_keeps_them_all(state: Path, original: Path) -> None:
    """During a manual key rotation, our single-key file would make Secrets encrypted with other keys unreadable."""
    own = host("n1", original)
    for keys in ([*own.encryption_keys, "old"], ["new", *own.encryption_keys]):
        changing = replace(own, encryption_keys=keys)
        (fault,) = compare(state, [changing]).faults
        assert fault.startswith("n1: the API server uses several keys for all Secrets")
    (state / "secrets/encryption-key").unlink()
    found = compare(state, [changing])
    assert (len(found.faults), found.secrets) == (1, {})


@pytest.mark.parametrize(
    "changed",
    [
        ("name: key1", "name: key2"),
        ("secretbox", "aescbc"),
        ("- secrets", "- secrets\n      - configmaps"),
        ("- secretbox:", "- kms: {apiVersion: v2, name: kms, endpoint: unix:///kms.sock}\n      - secretbox:"),
    ],
)
def test_a_configuration_that_encrypts_otherwise_is_not_replaced(
    state: Path, original: Path, changed: tuple[str, str]
) -> None:
    """etcd records provider and key name with each Secret: the same key under another name does not decrypt it."""
    (fault,) = compare(state, [host("n1", original, encryption=changed), host("n2", original)]).faults
    assert fault.startswith("n1: /etc/kubernetes/encryption.yml has another key name than key1")
    # Nor is the key recovered for a file that could not decrypt anything.
    (state / "secrets/encryption-key").unlink()
    assert compare(state, [host("n1", original, encryption=changed)]).faults


def test_a_configuration_that_only_looks_different_is_replaced(state: Path, original: Path) -> None:
    for changed in (("name: key1", 'name: "key1"  # the only one'), ("\nkind", "\n# by hand\nkind")):
        assert compare(state, [host("n1", original, encryption=changed)]) == Comparison()


def test_hosts_that_disagree_are_asked_for_nothing(state: Path, original: Path, tmp_path: Path) -> None:
    other = Path(shutil.copytree(original, tmp_path / "other"))
    (other / "secrets/encryption-key").write_text("A" * 43 + "=")
    (state / "secrets/encryption-key").unlink()
    (fault,) = compare(state, [host("n1", original), host("n2", other)]).faults
    assert "n1, n2 have different versions" in fault


def test_a_host_of_another_cluster_is_named(state: Path, original: Path, tmp_path: Path) -> None:
    production = host("n2", make(tmp_path / "production", "production"))
    (fault,) = compare(state, [host("n1", original), production]).faults
    assert fault.startswith("n2 belongs to the cluster 'production', not to 'lab'.")


def test_a_folder_that_was_made_anew_is_told_from_the_old_one(original: Path, tmp_path: Path) -> None:
    faults = compare(make(tmp_path / "anew"), [host("n1", original)]).faults
    assert "n1: the CA 'lab cluster' has another key there" in faults[0]
    assert "probably lost and created again" in faults[0]


def test_what_replaces_data_minds_other_clusters_and_not_what_the_folder_has_lost(
    state: Path, original: Path, tmp_path: Path
) -> None:
    def faults(folder: Path, *hosts: HostIdentity) -> list[str]:
        return cluster_identity.foreign_host_faults(StateDirectory(str(folder)), "lab", hosts)

    own = host("n1", original)
    for name in ("pki/etcd.key", "pki/cluster.crt", "secrets/encryption-key"):
        (state / name).unlink()
    assert faults(state, own, HostIdentity("new")) == faults(tmp_path / "lost", own) == []
    (foreign,) = faults(tmp_path / "lost", own, host("n2", make(tmp_path / "production", "production")))
    assert foreign.startswith("n2 belongs to the cluster 'production', not to 'lab'.")
    namesake = faults(make(tmp_path / "namesake"), own)
    assert "n1: the CA 'lab etcd' has another key there" in namesake[1]


def test_a_folder_without_its_name_does_not_become_another_cluster_s(state: Path) -> None:
    (state / "cluster-name").unlink()
    (fault,) = compare(state, [], cluster="staging").faults
    assert f"The state directory {state} belongs to the cluster 'lab', not to 'staging'" in fault


def test_what_a_host_says_may_be_rubbish() -> None:
    said = {"authorities": {"cluster": "rubbish"}, "service_account": "rubbish", "kubelet": "", "encryption_keys": None}
    assert cluster_identity.read_host("n1", said) == HostIdentity("n1")


@pytest.mark.parametrize("group", ["control_plane", "kube_control_plane"])
def test_shared_secrets_are_taken_from_control_plane_hosts_alone(state: Path, group: str) -> None:
    """An attacker who controls a worker could plant a key that the cluster would then use."""
    (state / "secrets/encryption-key").unlink()
    planted = {"identity": {"authorities": {}, "kubelet": "", "service_account": "", "encryption_keys": ["planted"]}}
    planted["identity"]["authorities"] = {"cluster": (state / "pki/cluster.crt").read_text()}
    names = {"n1": ["etcd", group, "workers"], "n2": ["workers"]}
    own = {} if group == "control_plane" else {"plainkube_control_plane_group": group}
    hostvars = {name: {**own, "group_names": groups, "facts": {"facts": planted}} for name, groups in names.items()}
    first, second = cluster_identity.hosts_from(names, hostvars, "facts")[0]
    assert compare(state, [first]).secrets == {"secrets/encryption-key": ("n1",)}
    (fault,) = compare(state, [second]).faults
    assert "lacks secrets/encryption-key" in fault


def test_only_control_plane_hosts_have_a_signer(state: Path) -> None:
    said = {"facts": {"facts": {"identity": {"signer": (state / "pki/signer.crt").read_text()}}}}
    hostvars = {"n1": {**said, "group_names": ["control_plane"]}, "w1": {**said, "group_names": ["workers"]}}
    hosts, _unknown = cluster_identity.hosts_from(hostvars, hostvars, "facts")
    assert [found.name for found in hosts if found.signer] == ["n1"]


def test_a_folder_without_any_signer_stops_the_run(state: Path, original: Path) -> None:
    for name in ("pki/signer.crt", "pki/signer.key"):
        (state / name).unlink()
    (fault,) = compare(state, [host("n1", original)]).faults
    assert "lacks pki/signer.crt, pki/signer.key" in fault
