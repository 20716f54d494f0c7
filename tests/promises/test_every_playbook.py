# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Every playbook works on a cluster that has every option and every kind of host."""

from __future__ import annotations

from concurrent.futures import ThreadPoolExecutor

import pytest
from all_options import PLAYBOOKS, REMOVED, shows_demo
from ansible_collections.plainkube.cluster.plugins.module_utils._components.states import optional
from faults_lab import wait_for
from plainkube_lab.access import lab_folder

# The demo has a NetworkPolicy of its own.
TENANTS = "{tenants: {demo: {namespaces: [demo], isolated: false}}}"


def test_a_page_answers_through_the_edge():
    wait_for("the page at the shared address", lambda: shows_demo("10.89.80.100"), 60)


@pytest.fixture(scope="module")
def runs(lab, tmp_path_factory):
    """Return the run of each playbook. Two run at a time, after the backup that the restore looks for."""
    cluster = lab.description.name
    folders = {name: tmp_path_factory.mktemp(name) for name in PLAYBOOKS}
    (folders["apply_quotas"] / "tenants.yml").write_text(TENANTS)

    def run(name):
        values = {"tmp": folders[name], "cluster": cluster, "state": lab_folder(cluster) / "state"}
        words = [word.format_map(values) for word in PLAYBOOKS[name].arguments.split()]
        return name, lab.site(*words, playbook=f"playbooks/{name}.yml")

    first = dict([run("backup_etcd")])
    with ThreadPoolExecutor(2) as pool:
        return first | dict(pool.map(run, [name for name in PLAYBOOKS if name not in first]))


@pytest.mark.parametrize("name", PLAYBOOKS)
def test_the_playbook_runs(runs, name):
    use, run = PLAYBOOKS[name], runs[name]
    print(run.output[-6000:])
    assert bool(run.code) == use.refuses
    assert use.says in " ".join(run.output.split())
    assert "Could not match supplied host pattern" not in run.output


def test_the_status_reads_every_kind_of_host(lab):
    """It tries each check only once, so a busy machine may give it a problem to report."""
    said = "5 of 5 answering"
    wait_for(said, lambda: said in lab.site(playbook="playbooks/status.yml").output, 90)


def test_a_dry_run_without_the_options_shows_each_removal_and_makes_none(lab):
    listed = "ls /etc/plainkube /etc/systemd/system; systemctl list-units --state=running --plain 'plainkube-*'"
    hosts = ["alpha", "beta", "front", "store", "watch"]
    before = lab.each(hosts, listed)
    run = lab.converge("--check", "--diff", extra=REMOVED)
    # Here, kube-router is also the pod network, which needs kube-proxy, and the edge has the pool.
    units = [
        unit["name"]
        for name, one in optional().items()
        if name not in ("kube-proxy", "kube-router", "node-pool")
        for unit in one.get("units", ())
    ]
    assert [unit for unit in units if f"\n-/etc/systemd/system/{unit}\n" not in run.output] == []
    assert "Deployment plainkube-storage/local-path-provisioner" in run.output
    assert "\n-/var/lib/plainkube-prometheus" not in run.output
    assert run.changed == set(hosts)
    assert lab.each(hosts, listed) == before
