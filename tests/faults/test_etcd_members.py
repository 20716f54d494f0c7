# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Three etcd members: data loss, a changed data directory, and replacing a member while another is down.

Only etcd runs on these hosts. The tests share them and run in order; each leaves them healthy.
"""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path

import pytest
import yaml
from etcd_faults import ETCDCTL, destroy, hashes, play
from faults_lab import CHECKOUT, FOLDER, Lab, Run, wait_for

DATA = "/var/lib/etcd"
KEY, VALUE = "/faults/kept", "a value that nothing may lose"


class Members(Lab):
    """A lab that runs site.yml only up to and including the etcd play."""

    def __init__(self, folder: Path) -> None:
        super().__init__(FOLDER / "inventories/faults-members")
        text = (CHECKOUT / "playbooks/site.yml").read_text().replace("included/", f"{CHECKOUT}/playbooks/included/")
        plays = yaml.safe_load(text)
        last = [entry["name"] for entry in plays].index("Run etcd")
        self.playbook = folder / "etcd.yml"
        self.playbook.write_text(yaml.safe_dump(plays[: last + 1], sort_keys=False))

    def run(self, *words: str, **extra: str) -> Run:
        return self.site(*words, extra=extra, playbook=str(self.playbook))

    def refused(self, *words: str, **extra: str) -> str:
        """Assert that a run fails without restarting any member, and return its output."""
        before = self.processes()
        run = self.run(*words, **extra)
        assert run.code != 0, run.output[-4000:]
        assert self.processes() == before
        return " ".join(run.output.split())

    def value(self, host: str) -> str:
        return self.ssh(host, f"{ETCDCTL} get --print-value-only {KEY}", fatal=False).strip()

    def start(self, host: str) -> None:
        """Start etcd without waiting for it, as at boot."""
        self.ssh(host, "systemctl reset-failed etcd; systemctl start --no-block etcd")


@pytest.fixture(scope="module")
def members(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Members]:
    found = Members(tmp_path_factory.mktemp("members"))
    found.renew()
    # Even with one fork, a host must not wait for a quorum that depends on the next host.
    first = found.run("--forks", "1")
    assert first.code == 0, first.output[-6000:]
    found.ssh("alpha", f"{ETCDCTL} put {KEY} '{VALUE}'")
    yield found
    found.lab("destroy")


def test_a_second_run_changes_nothing(members: Members) -> None:
    again = members.run()
    assert (again.code, again.changed_themselves) == (0, set()), again.output[-6000:]


def test_two_members_without_data_found_no_cluster_while_the_third_restarts(members: Members) -> None:
    members.each(["alpha", "beta", "gamma"], f"systemctl stop etcd; cp -a {DATA} /var/lib/kept")
    for lost in ("beta", "gamma"):
        destroy(members, lost)
        members.start(lost)
    wait_for(
        "beta ends without its data",
        lambda: "cannot fetch cluster info" in members.ssh("beta", "journalctl -u etcd -n 20"),
        60,
    )
    # systemd keeps restarting them. Stop them so that the run sees a stable state.
    members.each(["beta", "gamma"], "systemctl stop etcd")
    assert "alpha has data, but etcd does not answer there" in members.refused()
    members.start("alpha")
    said = members.refused()
    assert f"-e confirm={members.description.name} -e etcd_restore_from_member=alpha" in said
    assert members.value("beta") == members.value("gamma") == ""

    # Bring the data back, as if the disks had merely been unmounted.
    restore = f"systemctl stop etcd; rm -rf {DATA}/member; cp -a /var/lib/kept/member {DATA}/; rm -r /var/lib/kept"
    members.each(["beta", "gamma"], restore)
    members.ssh("alpha", "rm -r /var/lib/kept")
    run = members.run()
    assert run.code == 0, run.output[-6000:]
    assert members.value("gamma") == VALUE


def test_another_data_folder_is_refused_while_the_data_is_in_the_old_one(members: Members) -> None:
    said = members.refused(etcd_data_dir="/srv/etcd")
    for host in members.nodes:
        assert f"{host}: etcd_data_dir is /srv/etcd, but the data of this etcd member is in {DATA}" in said
    before = members.processes()
    run = play(members, "replace_etcd_member.yml", member="beta", etcd_data_dir="/srv/etcd")
    assert run.code != 0
    assert f"this member's data is in {DATA}, not in /srv/etcd" in " ".join(run.output.split()), run.output[-4000:]
    assert members.processes() == before
    assert members.value("beta") == VALUE


def test_a_member_is_not_stopped_for_its_replacement_while_another_is_down(members: Members) -> None:
    # alpha still votes, but is unhealthy because clients cannot reach it. Stopping it would break quorum.
    rules = "table inet faults { chain in { type filter hook input priority 0; iif != lo tcp dport 2379 reject; }; }"
    members.ssh("alpha", "nft -f -", rules)
    members.ssh("gamma", "systemctl stop etcd")
    before = members.processes()
    try:
        run = play(members, "replace_etcd_member.yml", member="alpha")
        assert run.code != 0
        assert "gamma is down too: start etcd there first" in " ".join(run.output.split()), run.output[-4000:]
        assert members.processes() == before
        assert members.value("beta") == VALUE
    finally:
        members.ssh("alpha", "nft delete table inet faults")
        members.start("gamma")
    run = members.run()
    assert run.code == 0, run.output[-6000:]


def test_a_lost_member_is_rebuilt_from_the_others(members: Members) -> None:
    destroy(members, "beta")
    advice = "Rebuild it from the other members: ansible-playbook -i <inventory> plainkube.cluster.replace_etcd_member"
    assert advice in members.refused()
    run = play(members, "replace_etcd_member.yml", member="beta")
    assert run.code == 0, run.output[-6000:]
    assert len(hashes(members)) == 1
    again = members.run()
    assert (again.code, again.changed_themselves) == (0, set()), again.output[-6000:]
