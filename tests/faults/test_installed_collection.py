# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Creates a cluster from the collection's tarball in an empty folder, then runs each role in a separate play.

Only the built tarball, the documented ansible.cfg and the lab's inventory are taken from the checkout.
"""

from __future__ import annotations

import hashlib
import json
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
import yaml
from ansible_collections.plainkube.cluster.plugins.module_utils._artifacts.catalogue import entries, load
from faults_lab import (
    FOLDER,
    Lab,
    Run,
    api_at,
    fetch_kubernetes,
    installed,
    program,
    wait_for,
)
from imitated_publishers import before_release
from internet import Internet, serving
from single_roles import ALONE, play
from user_project import Project

NEW, OLD = entries(load())["kubelet"]["versions"][:2]
# This inventory has hosts in every group.
INVENTORY = "faults-documentation"
TENANTS = {
    "tenants": {"demo": {"profile": "small", "namespaces": ["demo"], "create_namespaces": True}},
    "profiles": {"small": {"quotas": {"pods": {"hard": {"pods": 20}}}}},
}
# Required role inputs, and a setting that lets the audit pass regardless of its findings.
INPUTS: dict[str, dict[str, Any]] = {
    "workload_audit": {"workload_audit_fail_on": "never"},
    "etcd_restore": {"etcd_restore_confirm": INVENTORY, "etcd_restore_from_member": "alpha"},
    "reset": {"reset_confirm": INVENTORY},
    "quota": {"quota_document": TENANTS},
    "evidence": {"evidence_folder": "{{ playbook_dir }}/evidence"},
    "export_monitoring": {"plainkube_metrics": True, "export_monitoring_directory": "{{ playbook_dir }}/prometheus"},
    "compare_clusters": {"compare_clusters_other_kubeconfig": "{{ plainkube_state_dir }}/admin.conf"},
    "rotate_keys": {"rotate_keys_confirm": INVENTORY},
    "twin": {
        "plainkube_twin_of": "another",
        "plainkube_twin_repository": "/srv/none",
        "plainkube_twin_password": "any",
    },
}
# site.yml does not run these roles, so they may report changes. All others must report none.
CHANGE = {"etcd_restore", "export_monitoring", "guard_rails", "host_hardening", "reset", "quota"}
# There is no second cluster, so this role only gets as far as its checks. test_twin.py has the rest.
REFUSALS = {"twin": "has no keys for the Secrets of another"}


def said(run: Run, *signs: str) -> str:
    """Return the output lines that report a failure or start with one of `signs`, each with its task name."""
    found, task = [], ""
    for line in run.output.splitlines():
        if line.startswith(("TASK [", "RUNNING HANDLER [")):
            task = line.rstrip("* ")
        elif line.startswith(("fatal: ", "failed: ", "[ERROR]", *signs)):
            found.append(f"{task}\n    {line[:2000]}")
    return "\n".join(found) or run.output[-3000:]


@pytest.fixture(scope="module")
def project(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Project]:
    """New hosts, and an empty folder in which the collection was installed as docs/install.md says."""
    lab = Lab(FOLDER / "inventories" / INVENTORY)
    lab.renew()
    found = Project(tmp_path_factory.mktemp("project"), lab)
    found.install(tmp_path_factory.mktemp("clone") / "plainkube.cluster")
    yield found
    lab.lab("destroy")


@pytest.fixture(scope="module")
def cluster(project: Project) -> Project:
    """The project after its first run."""
    run = project.run("plainkube.cluster.site")
    assert run.code == 0, said(run)
    return project


def test_the_installed_collection_builds_a_cluster(cluster: Project) -> None:
    # ansible-core first warns of a collection of its own.
    listed = json.loads(cluster.done(program("ansible-galaxy"), "collection", "list", "--format=json").splitlines()[-1])
    places = [place for place, collections in listed.items() if "plainkube.cluster" in collections]
    assert places == [str(cluster.folder / "collections/ansible_collections")]
    nodes = api_at(cluster.lab, "alpha").list_node().items
    signs = {
        (node.metadata.name, sign.status) for node in nodes for sign in node.status.conditions if sign.type == "Ready"
    }
    assert signs == {("alpha", "True"), ("beta", "True")}


def test_a_project_imports_the_playbook_and_finds_the_cluster_as_it_is(cluster: Project) -> None:
    (cluster.folder / "site.yml").write_text("- import_playbook: plainkube.cluster.site\n")
    run = cluster.run("site.yml")
    assert run.code == 0, said(run)
    assert run.changed == set(), said(run, "changed: ")


@pytest.fixture
def publisher(cluster: Project, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[Internet]:
    """The publishers on the day of the newest release, which the cluster and its catalogue have never seen."""
    lab, hosts = cluster.lab, [*cluster.lab.nodes]
    fetch_kubernetes(OLD)
    if lab.ssh(lab.worker, "kubelet --version").split()[1] != f"v{OLD}":
        run = cluster.run("plainkube.cluster.site", plainkube_kubernetes_version=OLD)
        assert run.code == 0, said(run)
    lab.each(hosts, f"rm -rf /opt/plainkube/kube*/{NEW}")
    catalogue = cluster.folder / "collections/ansible_collections/plainkube/cluster/plugins/data/catalogue.yml"
    shipped = catalogue.read_text()
    with serving(lab.nodes[hosts[0]].address.rpartition(".")[0] + ".1", tmp_path) as server:
        trust = "install -D -m 0644 /dev/stdin /usr/local/share/ca-certificates/internet.crt && update-ca-certificates"
        lab.each(lab.members("workers"), trust, text=server.certificate.read_text())
        lab.each(hosts, "cat >> /etc/hosts", text=server.hosts_line)
        (tmp_path / "hosts").write_text(Path("/etc/hosts").read_text() + "\n" + server.hosts_line)
        script = f'mount --bind {tmp_path}/hosts /etc/hosts && exec "$@"'
        monkeypatch.setattr(cluster, "prefix", ["unshare", "--mount", "sh", "-c", script, "sh"])
        monkeypatch.setitem(cluster.environment, "SSL_CERT_FILE", str(server.certificate))
        catalogue.write_text(before_release(server.catalogue, NEW))
        yield server
    catalogue.write_text(shipped)
    (cluster.folder / "inventory/plainkube-checksums.txt").unlink(missing_ok=True)
    # The lab's files may have been built here, so the shipped catalogue makes the hosts install them again.
    assert cluster.run("plainkube.cluster.site").code == 0


@pytest.mark.parametrize("source", ["publisher", "mirror"])
def test_a_patch_release_needs_only_its_number(
    cluster: Project, publisher: Internet, tmp_path: Path, source: str
) -> None:
    pins, kubelet = cluster.folder / "inventory/plainkube-checksums.txt", f"/dl.k8s.io/v{NEW}/bin/linux/amd64/kubelet"
    # Without the lab's own folder, whose checksums are trusted.
    given = {"plainkube_artifact_source": "upstream", "plainkube_artifact_folder": str(tmp_path / "none")}

    def play(name: str, *words: str, **extra: str) -> Run:
        run = cluster.run(
            f"plainkube.cluster.{Path(name).stem}", *words, **{"plainkube_kubernetes_version": NEW, **given, **extra}
        )
        print(f"{name} {words}: {run.seconds:.0f} s\n{run.output[-1500:]}")
        return run

    if source == "mirror":
        filled = play(
            "fill_mirror.yml", plainkube_artifact_folder=f"{tmp_path}/mirror", plainkube_image_source="registry"
        )
        assert filled.code == 0
        publisher.files = {
            f"/github.com/m/{path.relative_to(tmp_path)}": path.read_bytes()
            for path in tmp_path.glob("mirror/kube*/**/*")
            if path.is_file()
        }
        given["plainkube_artifact_source"] = "https://github.com/m/mirror"
    else:
        assert (play("upgrade_cluster.yml", "--check").code, pins.exists()) == (0, False)
        assert play("pin_checksums.yml").code == 0
        released = dict(publisher.files)
        publisher.files |= {kubelet: b"other", f"{kubelet}.sha256": hashlib.sha256(b"other").hexdigest().encode()}
        assert "find out who changed it" in " ".join(play("upgrade_cluster.yml").output.split())
        assert NEW not in installed(cluster.lab)
        publisher.files = released
        pins.unlink()
    assert play("upgrade_cluster.yml", upgrade_soak_seconds="0").code == 0
    assert f"  kubelet/{NEW}/linux/amd64/kubelet\n" in pins.read_text()
    core = api_at(cluster.lab, cluster.lab.members("control_plane")[0])
    wait_for(NEW, lambda: {node.status.node_info.kubelet_version for node in core.list_node().items} == {f"v{NEW}"}, 60)


@pytest.mark.parametrize("role", ALONE)
def test_a_role_runs_alone(cluster: Project, role: str) -> None:
    """One test per role, so that a single run reports every failing role."""
    path = cluster.folder / f"{role}.yml"
    path.write_text(yaml.safe_dump([play(role, INPUTS.get(role))]))
    run = cluster.run(path.name)
    assert (run.code != 0) == (role in REFUSALS), said(run)
    assert REFUSALS.get(role, "") in run.output, said(run)
    assert "no hosts matched" not in run.output
    if role not in CHANGE:
        assert run.changed == set(), said(run, "changed: ")
