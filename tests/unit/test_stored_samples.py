# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What each release has stored opens whole with today's code, and what a newer release stores is refused."""

from __future__ import annotations

import json
import shutil
from dataclasses import asdict, replace
from datetime import timedelta
from pathlib import Path

import pytest
import yaml
from ansible.parsing.vault import VaultLib, VaultSecret
from ansible_collections.plainkube.cluster.plugins.module_utils._artifacts import installed_artifacts
from ansible_collections.plainkube.cluster.plugins.module_utils._base import formats
from ansible_collections.plainkube.cluster.plugins.module_utils._base.errors import PlainkubeError
from ansible_collections.plainkube.cluster.plugins.module_utils._base.text_files import has_header
from ansible_collections.plainkube.cluster.plugins.module_utils._etcd.bbolt import open_database
from ansible_collections.plainkube.cluster.plugins.module_utils._etcd_backup import (
    backup,
    retention,
    snapshots_io,
    stored,
)
from ansible_collections.plainkube.cluster.plugins.module_utils._etcd_backup.local_repository import LocalRepository
from ansible_collections.plainkube.cluster.plugins.module_utils._etcd_restore import member_data, restore_io
from ansible_collections.plainkube.cluster.plugins.module_utils._etcd_restore.restore_journal import parse_journal
from ansible_collections.plainkube.cluster.plugins.module_utils._extras.audit import audits
from ansible_collections.plainkube.cluster.plugins.module_utils._extras.audit.audits_io import (
    read_baseline,
    require_replaceable,
)
from ansible_collections.plainkube.cluster.plugins.module_utils._extras.audit.baselines import (
    compare,
    known_rules,
    only_warn,
)
from ansible_collections.plainkube.cluster.plugins.module_utils._extras.audit.rules import rules_of
from ansible_collections.plainkube.cluster.plugins.module_utils._extras.audit.scopes import Scope
from ansible_collections.plainkube.cluster.plugins.module_utils._extras.audit.subjects import Cluster
from ansible_collections.plainkube.cluster.plugins.module_utils._extras.etcd_migration.transfer import Workspace
from ansible_collections.plainkube.cluster.plugins.module_utils._extras.quotas.documents import load_document
from ansible_collections.plainkube.cluster.plugins.module_utils._host import identity, undo
from ansible_collections.plainkube.cluster.plugins.module_utils._host.certificates import Leaf, differences
from ansible_collections.plainkube.cluster.plugins.module_utils._kubernetes.kubeconfig import Kubeconfig
from ansible_collections.plainkube.cluster.plugins.plugin_utils._components.reset_permission import (
    HostToReset,
    identity_faults,
)
from ansible_collections.plainkube.cluster.plugins.plugin_utils._drills import experiments
from ansible_collections.plainkube.cluster.plugins.plugin_utils._extras.audit_data import shipped_rules
from ansible_collections.plainkube.cluster.plugins.plugin_utils._pki import cluster_identity, x509
from ansible_collections.plainkube.cluster.plugins.plugin_utils._pki.authorities import (
    AdminSpec,
    AuthoritySpec,
    StateMaker,
    credentials,
    read_kubeconfig,
)
from ansible_collections.plainkube.cluster.plugins.plugin_utils._pki.sealed_state import SealedDirectory
from ansible_collections.plainkube.cluster.plugins.plugin_utils._pki.signer import ControlPlane, make_signer
from ansible_collections.plainkube.cluster.plugins.plugin_utils._pki.state_directory import StateDirectory
from ansible_collections.plainkube.cluster.plugins.plugin_utils._run.data_files import DATA
from stored_samples import FIRST, LATER, RELEASES, ROTATING, Samples, having

YEAR = timedelta(days=365)
SCHEMA = json.loads((DATA / "tenants.schema.json").read_text())
NEWER = r"format 99, but this release of plainkube.cluster only knows formats up to \d+. Upgrade the collection"
after_the_first = pytest.mark.parametrize("samples", LATER, indirect=True)


@pytest.fixture
def samples(request: pytest.FixtureRequest, tmp_path: Path) -> Samples:
    return Samples(request.param, tmp_path)


every_release = pytest.mark.parametrize("samples", RELEASES, indirect=True)


@pytest.mark.parametrize(
    ("found", "words"),
    [(3, "Upgrade"), ("10", "Upgrade"), (0, "invalid"), (True, "invalid"), ("2b", "invalid"), (1.5, "invalid")],
)
def test_a_version_is_a_number_up_to_the_present_one(found: object, words: str) -> None:
    known = formats.Format("test", 2)
    assert [known.fault(version, "file") for version in (None, 1, 2, "2")] == [""] * 4
    assert words in known.fault(found, "file")


# The state folder and its sealed copy


def converge(samples: Samples, check_mode: bool = False) -> set[str]:
    """Do to the state folder what site.yml does, and return the names of what changed."""
    folder = StateDirectory(str(samples.path / "state"))
    maker = StateMaker(folder, samples.now, check_mode)
    maker.make_directory()
    maker.name_cluster("sample")
    maker.make_parts()
    maker.record_format()
    maker.make_authorities([AuthoritySpec(name, f"sample {name}", 10 * YEAR) for name in identity.AUTHORITIES])
    make_signer(maker, AuthoritySpec("signer", "sample signer", YEAR), [], ControlPlane(), complete=True)
    maker.make_service_account_key()
    maker.make_encryption_key()
    admin = ("https://192.0.2.11:6443", "kubernetes-admin", ("system:masters",), YEAR, "cluster")
    maker.make_admin_kubeconfig("sample", AdminSpec(str(folder.file("admin.conf")), *admin))
    return {Path(outcome.name).name for outcome in maker.outcomes if outcome.reasons}


@every_release
def test_a_state_folder_keeps_its_keys_and_whom_it_trusts(samples: Samples) -> None:
    before, admin = samples.files("state"), read_kubeconfig(samples.path / "state/admin.conf")
    announced = converge(samples, check_mode=True)
    assert samples.files("state") == before

    assert converge(samples) == announced

    after = samples.files("state")
    rewritten = {name for name in before if after.get(name) != before[name]} - {"pki/trusted-clients.crt"}
    migrated = {"pki/cluster.crt", "pki/signer.crt", "pki/signer.key", "admin.conf"}
    assert rewritten == (migrated if samples.release == FIRST else set())
    assert {content for name, content in before.items() if name.endswith("key")} <= set(after.values())
    signers = b"".join(content for name, content in before.items() if "signer" in name and name.endswith(".crt"))
    assert set(x509.load_certificates(signers)) < set(x509.load_certificates(after["pki/trusted-clients.crt"]))
    assert credentials(admin, StateDirectory(str(samples.path / "state")).authority("cluster")).by_authority
    assert after["pki/format"] == b"2\n", "earlier releases can use it until its keys are rotated"
    assert converge(samples) == set()


@every_release
def test_a_newer_state_folder_is_refused(samples: Samples) -> None:
    (samples.path / "state/pki/format").write_text("99\n")
    with pytest.raises(PlainkubeError, match=f"pki/format has state directory {NEWER}"):
        StateDirectory(str(samples.path / "state"))


@pytest.mark.parametrize("samples", ROTATING, indirect=True)
def test_a_state_folder_in_a_rotation_keeps_its_stage_and_all_keys(samples: Samples) -> None:
    before, folder = (StateDirectory(str(samples.path / name)) for name in ("state", "rotating-state"))
    assert folder.generations.as_data() == samples.json("rotating-state/secrets/generations.json")
    assert folder.generations.rotation.stage == "trust"
    assert [*folder.encryption_keys()] == ["key2", "key5"]
    assert folder.encryption_keys(trusted=False)["key1"] == before.encryption_keys()["key1"]
    assert [key == before.key("service-account") for key in folder.keys("service-account")] == [False, True]


def sealed_text(samples: Samples) -> str:
    (text,) = samples.files("sealed").values()
    return text.decode()


def vault(samples: Samples) -> VaultLib:
    return VaultLib([("default", VaultSecret(samples.password.encode()))])


@after_the_first
def test_a_sealed_state_gives_the_whole_folder_and_is_not_sealed_again(samples: Samples) -> None:
    folder = SealedDirectory(StateDirectory(str(samples.path / "opened")), "sample", samples.password)
    folder.take(sealed_text(samples), "the copy")
    (samples.path / "opened/.gitignore").unlink()
    assert samples.files("opened") == samples.files("state")
    assert folder.sealed(check_mode=False)[1] == sealed_text(samples)


@after_the_first
def test_today_s_sealed_state_has_only_names_that_earlier_releases_accept(samples: Samples) -> None:
    converge(samples)
    _name, text = SealedDirectory(StateDirectory(str(samples.path / "state")), "sample", samples.password).sealed(False)
    content = yaml.safe_load(vault(samples).decrypt(text))
    assert (content["format"], content["files"]["pki/format"]) == (1, "2\n")
    assert {name.split("/")[0] for name in content["files"]} == {"admin.conf", "cluster-name", "pki", "secrets"}


@after_the_first
@pytest.mark.parametrize("newer", [{"format": 99, "files": None}, {"files": {"pki/format": "99\n", "new": ""}}])
def test_a_newer_sealed_state_is_not_extracted(samples: Samples, newer: dict) -> None:
    content = {**yaml.safe_load(vault(samples).decrypt(sealed_text(samples))), **newer}
    text = vault(samples).encrypt(yaml.safe_dump(content)).decode()
    with pytest.raises(PlainkubeError, match=NEWER):
        SealedDirectory(StateDirectory(str(samples.path / "opened")), "sample", samples.password).take(text, "the copy")
    assert not (samples.path / "opened").exists()


# Files on hosts


def host_of(samples: Samples) -> cluster_identity.HostIdentity:
    return cluster_identity.read_host("node1", identity.identity(samples.on_host))


@every_release
def test_a_host_still_belongs_to_its_cluster(samples: Samples) -> None:
    converge(samples)
    host, folder = host_of(samples), StateDirectory(str(samples.path / "state"))
    assert set(host.authorities) == set(identity.AUTHORITIES)
    assert host.encryption_keys == (identity.digest(folder.read("secrets/encryption-key").decode()),)
    assert host.signer and host.service_account and not host.encrypts_otherwise
    assert cluster_identity.foreign_host_faults(folder, "sample", [host]) == []


@every_release
def test_a_certificate_on_a_host_is_not_issued_again(samples: Samples) -> None:
    certificate, key = (samples.on_host(f"/etc/etcd/pki/server.{kind}").encode() for kind in ("crt", "key"))
    authority = StateDirectory(str(samples.path / "state")).authority("etcd")
    present = credentials(Kubeconfig("", "", "", b"", certificate, key), authority)
    leaf = Leaf("server", "", "", "etcd", "node1", ("client", "server"), YEAR, ip_addresses=("192.0.2.11",))
    assert not differences(leaf, present, samples.now).issue


@every_release
def test_the_files_of_etcd_are_read_back(samples: Samples) -> None:
    unit, members = samples.on_host(member_data.ETCD_UNIT), samples.on_host(member_data.MEMBERS_FILE)
    assert all(has_header(text.encode()) for text in (unit, members, samples.on_host(identity.ENCRYPTION)))
    assert (member_data.member_name(unit), member_data.data_directory(unit)) == ("node1", "/var/lib/etcd")
    assert member_data.recorded_peer_url(members) == "https://192.0.2.11:2380"
    settings = backup.configuration_from(samples.json("host/etc/plainkube/etcd-backup/config.json"), "config.json")
    assert (settings.cluster, settings.endpoints) == ("sample", ("https://192.0.2.11:2379",))


@every_release
def test_an_installed_artifact_is_recognised(samples: Samples) -> None:
    root = samples.path / "host/opt/plainkube"
    (root / "sample/1.0.0/file").chmod(0o755)
    item = {"name": "sample", "version": "1.0.0", "reference": "", "links": ""}
    (found,) = installed_artifacts.inspect(str(root), [item])
    assert (list(found["manifest"]["files"]), found["damaged"]) == (["file"], {})


@after_the_first
def test_an_interrupted_change_is_rolled_back(samples: Samples) -> None:
    folder, etcd = samples.path / "host/var/lib/plainkube/undo", samples.path / "host/etc/etcd"
    journal, own = folder / "etcd/journal.json", folder.stat()
    entries = json.loads(journal.read_text().replace(samples.origin, str(samples.path)))
    journal.write_text(json.dumps([{**entry, "uid": own.st_uid, "gid": own.st_gid} for entry in entries]))
    before = samples.files("host/etc/etcd")
    for name in ("members.env", "absent"):
        (etcd / name).write_text("half of a change")
    assert undo.main(str(folder)) == 0
    assert (samples.files("host/etc/etcd"), undo.unfinished(str(folder))) == (before, [])


@every_release
def test_a_host_of_a_newer_release_is_neither_changed_nor_reset(samples: Samples) -> None:
    record = yaml.safe_load((DATA.parents[1] / "roles/host/component.yml").read_text())
    (written,) = (file["content"] for file in record["rollback"]["files"] if file.get("path") == identity.FORMAT)
    assert formats.version_in(written) == str(formats.HOST_FILES.version)
    path, folder = samples.path / "host" / identity.FORMAT[1:], StateDirectory(str(samples.path / "state"))
    path.parent.mkdir(exist_ok=True)
    path.write_text(written)
    assert cluster_identity.foreign_host_faults(folder, "sample", [host_of(samples)]) == []
    path.write_text("# Managed by plainkube.cluster.\n99\n")
    host = host_of(samples)
    with pytest.raises(PlainkubeError, match=f"format on node1 has host files {NEWER}"):
        cluster_identity.compare_or_refuse(folder, "sample", [host], [])
    (fault,) = cluster_identity.foreign_host_faults(folder, "sample", [host])
    assert identity_faults(folder, "sample", [HostToReset(host, "", "", [], [])], ["node1"]) == [fault]


# Snapshots, backups and journals


@every_release
def test_a_snapshot_matches_its_manifest(samples: Samples) -> None:
    path = str(samples.path / "snapshot/etcd.db")
    proof, manifest = snapshots_io.prove_with_manifest(path)
    assert manifest == restore_io.read_manifest(path) == samples.json("snapshot/etcd.db.json")
    assert proof.digest == manifest["sha256"]
    with open_database(path) as database:
        assert [key.value for key in database.keys(b"/registry/secrets/")] == [b"written by the release"]


@every_release
def test_a_snapshot_with_a_newer_manifest_is_neither_restored_nor_removed(samples: Samples) -> None:
    path = samples.change("snapshot/etcd.db.json", format=99).removesuffix(".json")
    for read, place in ((restore_io.read_manifest, path), (snapshots_io.read_directory, str(Path(path).parent))):
        with pytest.raises(PlainkubeError, match=NEWER):
            read(place)


@every_release
def test_the_tags_and_the_record_of_backups_agree(samples: Samples) -> None:
    _before, after = stored.stored_from(samples.json("restic-snapshots.json"))
    noted = samples.json("host/var/lib/etcd-backup/backup.json")
    record = backup.record_from(noted)
    assert noted.items() <= asdict(record).items()
    assert (record.ok, after.proven, after.unreadable) == (True, True, "")
    for name in ("revision", "key_count", "size", "sha256", "cluster_id", "node"):
        assert after.described()[name] == record.snapshot[name]
    assert 'plainkube_etcd_backup_snapshot_keys{cluster="sample"} 3\n' in backup.metrics_text(
        "backup", "sample", record
    )


@after_the_first
def test_backups_from_before_and_after_a_restore_are_one_lineage(samples: Samples) -> None:
    before, after = listed = stored.stored_from(samples.json("restic-snapshots.json"))
    assert before.tag("cluster-id") != after.tag("cluster-id")
    assert stored.chosen(listed) == after
    assert backup.place_from(samples.json("host/var/lib/etcd-backup/repository.json")).id


@after_the_first
def test_a_local_backup_is_restored_and_a_newer_one_is_left_alone(samples: Samples) -> None:
    folder = LocalRepository(backup.Configuration("sample", "node1", (), str(samples.unpacked("local-backups"))))
    (own,) = folder.path.iterdir()
    folder.restore(stored.chosen(folder.snapshots()), str(samples.path))
    assert snapshots_io.prove_with_manifest(str(samples.path / "etcd.db"))[0].key_count == 2
    newer = shutil.copytree(own, own.with_name("newer"))
    samples.change(str(newer / "stored.json"), id="f" * 64, tags=["format=99", *folder.snapshots()[0].tags])
    samples.change(str(newer / "etcd.db.json"), format=99)
    assert folder.check().startswith("verified 1 snapshots")


@every_release
def test_a_newer_backup_is_neither_restored_nor_removed(samples: Samples) -> None:
    before, after = stored.stored_from(samples.json("restic-snapshots.json"))
    listed = [replace(before, id="f" * 64, tags=("format=99", *after.tags)), after]
    for wanted in ("newest", "2999-01-01", "ffffffff"):
        with pytest.raises(PlainkubeError, match=f"snapshot ffffffff has backup {NEWER}"):
            stored.chosen(listed, wanted)
    assert stored.chosen(listed, after.short_id) == after
    assert [retention.to_forget(line, {"last": 1}, samples.now) for line in stored.lineages(listed)] == [[]]
    assert retention.over_size_limit(listed, 1, samples.now) == []


@every_release
def test_an_unfinished_restore_is_known(samples: Samples) -> None:
    name = "host/var/lib/etcd.restore.json"
    journal = parse_journal((samples.path / name).read_text(), name)
    assert {**samples.json(name), "format": 1}.items() <= json.loads(journal.text()).items()
    data = str(samples.path / "host/var/lib/etcd")
    assert member_data.open_restore(data).startswith("The restore restore-sample has not finished (swapped)")
    samples.change(name, format=99)
    assert "has restore journal format 99" in member_data.open_restore(data)


@every_release
def test_the_journal_of_a_migration_is_read(samples: Samples) -> None:
    shop, noted = Workspace(str(samples.path / "migration")), samples.json("migration/journal.json")
    assert shop.note(shop.read()).state == "done"
    assert samples.json("migration/journal.json") == {**noted, "format": 1}
    samples.change("migration/journal.json", format=99)
    with pytest.raises(PlainkubeError, match=NEWER):
        shop.read()


# Documents


@every_release
def test_a_tenants_document_is_read_with_and_without_its_version(samples: Samples) -> None:
    path = samples.path / "tenants.yml"
    raw, document = yaml.safe_load(path.read_text()), load_document(None, str(path), SCHEMA)
    assert {name: len(tenant.entries) for name, tenant in document.tenants.items()} == {
        name: len(tenant["namespaces"]) for name, tenant in raw["tenants"].items()
    }
    for name, profile in raw["profiles"].items():
        assert {quota.name: quota.hard for quota in document.profiles[name].quotas} == {
            name: {key: str(value) for key, value in quota["hard"].items()} for name, quota in profile["quotas"].items()
        }
    assert load_document({**raw, "version": formats.TENANTS.version}, None, SCHEMA) == document
    with pytest.raises(PlainkubeError, match=f"(?s)has one fault.*{NEWER}"):
        load_document({**raw, "version": 99, "teams": {}}, None, SCHEMA)


@every_release
def test_an_audit_that_passed_with_its_baseline_and_own_rules_still_passes(samples: Samples) -> None:
    rules = rules_of(shipped_rules(), samples.json("audit/own-rules.json"))
    cluster = Cluster(Scope(("shop",)))
    for thing in samples.json("audit/objects.json"):
        cluster.add(thing["kind"], thing)
    audit = audits.evaluate(cluster.subjects(), rules, samples.now)
    baseline = read_baseline(str(samples.path / "audit/baseline.json"))

    compare(audit, baseline)
    only_warn(audit, rules, baseline)

    assert (audit.resolved, audits.breaches(audit.findings, "low")) == ([], [])
    assert "image-from-elsewhere" in {finding.rule for finding in audit.findings}
    # A new rule needs a higher number in `since` than all rules of the last release.
    its_own = {*samples.json("audit/built-in-rules.json"), "image-from-elsewhere"}
    assert known_rules(rules, baseline) == its_own
    assert max(rules[name].since for name in its_own) < min(
        (rules[name].since for name in set(rules) - its_own), default=99
    )


@every_release
def test_a_newer_baseline_is_neither_used_nor_replaced(samples: Samples) -> None:
    require_replaceable(str(samples.path / "audit/baseline.json"))
    path = samples.change("audit/baseline.json", version=99)
    with pytest.raises(PlainkubeError, match=NEWER):
        compare(audits.Audit(), read_baseline(path))
    with pytest.raises(PlainkubeError, match=NEWER):
        require_replaceable(path)


@pytest.mark.parametrize("samples", having("drill.yml"), indirect=True)
def test_a_drill_file_is_read(samples: Samples) -> None:
    drill = experiments.load(str(samples.path / "drill.yml"))
    assert (drill["action"]["kill"], drill["hypothesis"]["fails"]) == (["kubelet"], ["nodes"])
