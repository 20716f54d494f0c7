# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Bad days of a cluster without any option. The operator types only what the messages say, while a client writes."""

import base64
import json
import re
import shlex
import shutil
import threading
import time
from contextlib import contextmanager, suppress

import pytest
from etcd_faults import ETCDCTL, hashes, names, play, put
from faults_lab import api_at, wait_for
from kubernetes import client
from plainkube_lab.access import lab_folder
from urllib3.exceptions import HTTPError

# It ends without a healthy cluster, so no file with a later name can share this lab.
INVENTORY = SHARED_LAB = "faults-defaults"
BACKUP = "/usr/local/lib/plainkube/etcd-backup"
# An operator waits for the default deadline. The message is the same.
IMPATIENT = ("-e", "verify_deadline=8")
OPTIONS = r"""((?: -e (?:'[^']*'|[^\s'"\\]*[^\s'"\\.,]))*)"""
DAMAGE = """
import re
with open("/var/lib/etcd/member/snap/db", "r+b") as file:
    for found in re.finditer(b"RIGHT-VALUE", file.read()):
        file.seek(found.start())
        file.write(b"WRONG")
"""


def said(lab, playbook, words, extra, succeeds):
    begin = time.monotonic()
    run = play(lab, playbook, *words, **extra)
    print(f"=== {playbook} {words}: {time.monotonic() - begin:.0f} s", run.output[-3500:], sep="\n", flush=True)
    assert (run.code == 0) == succeeds
    return " ".join(run.output.split())


def fails(lab, playbook, *words, **extra):
    """Return what a playbook says, which must fail."""
    return said(lab, playbook, words, extra, False)


def works(lab, playbook, *words, **extra):
    """Return what a playbook says, which must succeed."""
    return said(lab, playbook, words, extra, True)


def command_in(text, playbook):
    """Return the playbook with the options that a message gives it."""
    options = max(re.findall(rf"plainkube\.cluster\.{playbook}{OPTIONS}", text), key=len)
    return [f"{playbook}.yml", *shlex.split(options)]


def addition_in(text):
    """Return the option that a message tells the operator to add."""
    return shlex.split(max(re.findall(rf"and add{OPTIONS}", text), key=len))


@contextmanager
def no_write_is_lost(lab):
    """Write through the first host all the time. Afterwards, every write that it has acknowledged must exist."""
    api, acknowledged, ended = api_at(lab, "node1"), set(), threading.Event()

    def write():
        for _attempt in range(2000):
            name = f"write-{time.time_ns()}"
            with suppress(client.ApiException, HTTPError):
                api.create_namespaced_config_map("default", {"metadata": {"name": name}}, _request_timeout=5)
                acknowledged.add(name)
            if ended.wait(1):
                return

    thread = threading.Thread(target=write)
    thread.start()
    try:
        wait_for("the first write", lambda: bool(acknowledged), 60)
        yield
    finally:
        ended.set()
        thread.join()
    put(lab, f"still-writable-{time.time_ns()}")
    assert acknowledged - names(lab) == set()
    print(f"{len(acknowledged)} writes were acknowledged")


def add_secret(lab):
    """Create a namespace with a Secret that has its name, and return that name."""
    api = api_at(lab, "node1")
    name = api.create_namespace({"metadata": {"generateName": "shop-"}}).metadata.name
    api.create_namespaced_secret(name, {"metadata": {"name": "login"}, "stringData": {"password": name}})
    return name


def password_in(lab, namespace):
    return base64.b64decode(api_at(lab, "node1").read_namespaced_secret("login", namespace).data["password"]).decode()


def status_of(lab, host):
    return json.loads(lab.ssh(host, f"{ETCDCTL} endpoint status -w json"))[0]["Status"]


def roles(lab):
    """Return the leader, and the followers in the order in which a backup prefers them."""
    found = {host: status_of(lab, host) for host in lab.nodes}
    order = sorted(found, key=lambda host: found[host]["header"]["member_id"])
    [leader] = (host for host in order if found[host]["leader"] == found[host]["header"]["member_id"])
    return leader, [host for host in order if host != leader]


def test_the_installation_has_a_backup_with_the_keys_and_a_copy_of_it(lab):
    for output in lab.each([*lab.nodes], f"{BACKUP} list").values():
        newest = json.loads(output.splitlines()[-1])
        assert newest["proven"] and newest["sealed"]
    folder = lab_folder(lab.description.name)
    passphrase, run = (folder / "state/passphrase").read_text().strip(), lab.converge("-vvv")
    assert (run.changed, passphrase in run.output) == (set(), False)
    assert f"{folder}/state/passphrase" in run.output.partition("NEEDS ATTENTION")[2]
    assert list(folder.glob("state-backups/*.zip"))
    search = "grep -rlFf - /etc /var/lib/plainkube* /var/lib/etcd-backup"
    assert lab.ssh("node1", search, passphrase, fatal=False) == ""


def test_a_second_backup_keeps_the_first(lab):
    shop = add_secret(lab)
    first = re.findall(r"stored snapshot (\w+)", works(lab, "backup_etcd.yml"))[0]
    api_at(lab, "node1").delete_namespace(shop)
    wait_for("the deletion", lambda: not api_at(lab, "node1").list_namespaced_secret(shop).items, 60)
    assert "compared with" in works(lab, "backup_etcd.yml")
    works(lab, "restore_etcd.yml", etcd_restore_snapshot=first)
    assert password_in(lab, shop) == shop


def test_a_full_disk_fails_the_verification_and_site_names_it(lab):
    lab.ssh("node2", "mount -t tmpfs -o size=1m full /var/lib/etcd-backup")
    try:
        lab.ssh("node2", "systemctl start etcd-backup@backup", fatal=False)
        assert re.search("the last backup has failed: .* free", fails(lab, "verify_cluster.yml"))
        assert "node2: etcd is not backed up" in works(lab, "site.yml")
    finally:
        lab.ssh("node2", "umount /var/lib/etcd-backup; systemctl reset-failed")


def test_the_leader_stays_while_the_others_do_not_reach_each_other(lab):
    leader, (one, other) = roles(lab)
    rules = [f"ip saddr {lab.nodes[other].address} tcp {port} 2380 drop" for port in ("dport", "sport")]
    chain = "\n".join(["chain in {", "type filter hook input priority -300", *rules, "}"])
    with no_write_is_lost(lab):
        lab.ssh(one, "nft -f -", f"table ip cut {{\n{chain}\n}}\n")
        try:
            link = "{} has no connection to {}".format(*sorted((one, other)))
            # Hosts try their peers every ten seconds.
            time.sleep(15)
            assert link in fails(lab, "verify_cluster.yml", *IMPATIENT)
            refusal = fails(lab, "remove_node.yml", host=leader)
            assert link in refusal and "nothing was changed" in refusal
        finally:
            lab.ssh(one, "nft delete table ip cut")
        notes = f"{ETCDCTL} get --prefix plainkube/unreached/ --print-value-only"
        wait_for("the end of the notes", lambda: not lab.ssh(leader, notes).strip(), 30)
    assert len(hashes(lab)) == 1


def test_a_damaged_value_is_named_is_in_no_backup_and_is_repaired(lab):
    _leader, (victim, _other) = roles(lab)
    body = {"metadata": {"generateName": "canary-"}, "data": {"value": "RIGHT-VALUE"}}
    canary = api_at(lab, "node1").create_namespaced_config_map("default", body).metadata.name
    with no_write_is_lost(lab):
        time.sleep(1)
        lab.ssh(victim, "python3 -", DAMAGE)
        assert f"member {victim} is damaged" in fails(lab, "verify_cluster.yml", *IMPATIENT)
        assert "the backup is stored, but" in lab.ssh("node1", f"{BACKUP} backup --now 2>&1", fatal=False)
        assert lab.ssh("node1", "grep -rl WRONG-VALUE /var/lib/etcd-backup", fatal=False) == ""
        # etcd raises it by itself after its next compaction, which can take six minutes.
        alarm = {"action": "ACTIVATE", "alarm": "CORRUPT", "memberID": status_of(lab, victim)["header"]["member_id"]}
        post = "cd /etc/etcd/pki; curl -fsS --cacert ca.crt --cert health.crt --key health.key -d @-"
        lab.ssh("node1", f"{post} https://127.0.0.1:2379/v3/maintenance/alarm", json.dumps(alarm))
        message = fails(lab, "verify_cluster.yml", *IMPATIENT)
        assert f"member {victim} is damaged, so etcd refuses all writes" in message
        works(lab, *command_in(message, "replace_etcd_member"))
    key = f"/registry/configmaps/default/{canary}"
    assert "RIGHT-VALUE" in lab.ssh(victim, f"{ETCDCTL} get --consistency=s {key} | tr -cd '[:print:]'")
    assert len(hashes(lab)) == 1
    works(lab, "backup_etcd.yml")


@pytest.mark.parametrize(
    "fault",
    [
        "cp -a member ../image; systemctl start etcd; sleep 5; systemctl stop etcd; rm -r member; mv ../image member",
        "for log in member/wal/*.wal; do dd if=/dev/urandom of=$log bs=64 seek=4 count=4 conv=notrunc; done",
    ],
    ids=["old disk image", "damaged log"],
)
def test_a_member_that_cannot_start_is_rebuilt(lab, fault):
    _leader, followers = roles(lab)
    victim = max(followers)
    with no_write_is_lost(lab):
        lab.ssh(victim, f"systemctl stop etcd; cd /var/lib/etcd; {fault}; systemctl start --no-block etcd")
        message = fails(lab, "verify_cluster.yml", *IMPATIENT)
        works(lab, *command_in(message, "replace_etcd_member"))
    assert len(hashes(lab)) == 1


def test_two_hosts_are_lost_and_are_harmless_when_they_return(lab):
    lost, marker = ["node2", "node3"], f"after-the-restore-{time.time_ns()}"
    with no_write_is_lost(lab):
        for host in lost:
            lab.cut_power(host)
        restore = command_in(fails(lab, "verify_cluster.yml", *IMPATIENT), "restore_etcd")
        finished = works(lab, *restore, *addition_in(fails(lab, *restore)))
        assert command_in(finished, "remove_node")[1:] == ["-e", "host=node2,node3", "-e", "remove_node_lost=true"]
        put(lab, marker)
        # They return before anybody has removed them.
        journal = f"journalctl --since=@{time.time():.0f}"
        # Their boot may not end, because the API server that is left refuses them.
        for host in lost:
            lab.start_node(host)
        fence = f"{journal} -t etcd-watch"
        for host in lost:
            wait_for("the fence", lambda at=host: "run site.yml" in lab.ssh(at, fence, fatal=False), 90)
            assert "ready to serve client requests" not in lab.ssh(host, f"{journal} -u etcd")
            assert lab.ssh(host, "ls -d /var/lib/etcd/before-lost-*/snap/db")
        works(lab, "site.yml")
    for host in lab.nodes:
        assert api_at(lab, host).read_namespaced_config_map(marker, "default")
    assert len(hashes(lab)) == 1


def test_new_hosts_serve_the_old_secrets_with_the_backup_and_the_passphrase(lab, tmp_path):
    bank = add_secret(lab)
    works(lab, "backup_etcd.yml")
    folder = lab_folder(lab.description.name)
    backup = shutil.copy(max(folder.glob("state-backups/*.zip")), tmp_path)
    secret = {"plainkube_state_passphrase": (folder / "state/passphrase").read_text().strip()}
    cluster_id = f"{status_of(lab, 'node1')['header']['cluster_id']:x}"
    lab.renew()
    assert not (folder / "state").exists()

    # In a hurry, the operator creates a cluster with new keys.
    works(lab, "site.yml", **secret)
    before = lab.processes()
    given = {"etcd_restore_snapshot": backup, "etcd_restore_cluster_id": cluster_id}
    refusal = fails(lab, "restore_etcd.yml", **given, **secret)
    assert "so no API server would start" in refusal
    assert lab.processes() == before
    works(lab, *command_in(refusal, "reset"), reset_confirm=lab.description.name, **secret)

    message = works(lab, "restore_keys.yml", etcd_restore_snapshot=backup, **secret)
    works(lab, *command_in(message, "site"), **secret)
    works(lab, *command_in(message, "restore_etcd"), **secret)
    assert password_in(lab, bank) == bank


def test_the_state_directory_its_passphrase_and_a_host_are_lost_together(lab):
    put(lab, marker := f"before-the-loss-{time.time_ns()}")
    lab.cut_power("node3")
    shutil.rmtree(lab_folder(lab.description.name) / "state")
    # The cluster remembers that the test before has set the passphrase.
    lost = {"plainkube_deletion_protection": False}
    rotation = command_in(fails(lab, "remove_node.yml", host="node3", remove_node_lost=True, **lost), "rotate_keys")
    addition = addition_in(fails(lab, *rotation, **lost))
    node = "kubectl --kubeconfig /etc/kubernetes/admin.conf get node node3"
    wait_for("the Node", lambda: "NotReady" in lab.ssh("node1", node), 120)
    works(lab, *command_in(works(lab, *rotation, *addition, **lost), "remove_node"), **lost)
    assert marker in names(lab)
    assert [node.metadata.name for node in api_at(lab, "node1").list_node().items] == ["node1", "node2"]
