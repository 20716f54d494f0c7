# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Backups, restores and moves of local volumes, and what happens when they fail."""

import contextlib
import copy
import itertools
import json
import mmap
import shutil
import socket
import ssl
import subprocess
import time

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._base.errors import PlainkubeError
from ansible_collections.plainkube.cluster.plugins.module_utils._kubernetes.api import RESOURCES
from ansible_collections.plainkube.cluster.plugins.module_utils._volumes import (
    claims,
    directories,
    node_backups,
    repository,
    transfer,
)
from ansible_collections.plainkube.cluster.plugins.plugin_utils._run.base_action import Faults
from ansible_collections.plainkube.cluster.plugins.plugin_utils._steps import volume_backups, volume_plans, volume_work
from ansible_collections.plainkube.cluster.plugins.plugin_utils._steps.volume_work import new_key
from ansible_collections.plainkube.cluster.plugins.plugin_utils._twin import record
from ansible_collections.plainkube.cluster.plugins.plugin_utils._volumes import switch
from ansible_collections.plainkube.cluster.plugins.plugin_utils._volumes.plan import Plan, read_volumes
from server_ports import free_port
from volume_nodes import Cluster, Site, described, fill

NUMBERS = itertools.count()


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    with Cluster(tmp_path_factory.mktemp("volumes")) as found:
        yield found


@pytest.fixture
def site(cluster, tmp_path):
    with contextlib.closing(Site(cluster, tmp_path, f"shop{next(NUMBERS)}")) as found:
        yield found


@pytest.fixture
def data(site):
    """The directory of a claim on the node a."""
    path = site.cluster.add_claim(site.claim, site.a, policy="Delete")
    (path / "rows").write_text("1\n")
    return path


@contextlib.contextmanager
def small_disk(path, size):
    path.mkdir(exist_ok=True)
    subprocess.run(["mount", "-t", "tmpfs", "-o", f"size={size}", "tmpfs", path], check=True)
    try:
        yield
    finally:
        subprocess.run(["umount", "--lazy", path], check=True)


def faults(site, now=None):
    """Return what verify_cluster says of each claim of the node a."""
    volumes = [volume for volume in read_volumes(site.api) if volume.node == site.a]
    report = node_backups.report({one.uid: one.path for one in volumes}, site.configuration(site.a))
    return {one.claim: one.fault for one in claims.states(volumes, {site.a: report}, now or time.time(), 3)}


def restoring(site, snapshot="newest", to="", again=True):
    plan = Plan(site.api)
    plan.restore([site.claim], site.lister, (), snapshot, to, again)
    return plan


def moving(site, to=None):
    plan = Plan(site.api)
    plan.move([site.claim], to or site.b)
    return plan


def emptying(site, lost=False, discard=()):
    plan = Plan(site.api, [site.a], [site.a] if lost else [])
    plan.discarded = plan.empty(discard, site.lister, True)
    return plan


def test_a_lost_volume_comes_back_elsewhere_with_all_that_its_files_had(site, data):
    fill(data)
    site.cluster.add_workload(site.namespace, "db", "data")
    site.cluster.await_pod(site.claim, site.a)
    assert "has no backup. To start it empty, add -e local_volumes_discard=" in emptying(site, lost=True).refusals[0]
    assert "files that no pod was using" in site.program("backup")
    before, plan = described(data), emptying(site, lost=True)
    assert f"restore on {site.b} from the backup" in plan.lines[0]
    assert " s old" in plan.lines[0]
    site.lose(site.a, data)
    site.carry_out(plan)
    site.cluster.await_pod(site.claim, site.b)
    assert described(site.cluster.place(site.claim)[1]) == before
    assert site.cluster.seen[0] == site.cluster.seen[-1]
    assert (emptying(site, lost=True).groups, switch.journals(site.api)) == ([], {})
    # Before its first backup there, the claim still finds that of its former node.
    assert "restored already" in restoring(site, again=False).lines[0]
    with pytest.raises(PlainkubeError, match="wrong password"):
        repository.listed({site.a: {**site.access(site.a), "password": site.access(site.b)["password"]}}, [site.claim])


def test_a_restore_keeps_what_it_replaces_and_a_full_disk_changes_nothing(site, data, monkeypatch):
    (data / "large").write_bytes(bytes(range(256)) * 8192)
    site.program("backup")
    (data / "rows").write_text("mistake\n")
    site.cluster.add_workload(site.namespace, "db", "data")
    site.cluster.await_pod(site.claim, site.a)
    plan = restoring(site)
    assert (plan.replaced, f"This stops {site.namespace}/db-0" in plan.lines[0]) == ([site.claim], True)
    parent, plan.groups[0]["parent"] = plan.groups[0]["parent"], str(site.folder / "small")
    with small_disk(site.folder / "small", "1m"):
        with pytest.raises(PlainkubeError, match="has room for 0 MiB, but the data takes 2 MiB"):
            site.carry_out(plan)
        # Another pod fills the disk after the check.
        with monkeypatch.context() as patch, pytest.raises(PlainkubeError, match="repository"):
            patch.setattr(directories, "require_room", lambda *_: None)
            site.carry_out(plan)
        assert list((site.folder / "small").iterdir()) == []
    assert (site.cluster.place(site.claim), len(site.cluster.seen)) == ((site.a, data), 1)
    plan.groups[0]["parent"] = parent
    [said] = site.carry_out(plan)
    site.cluster.await_pod(site.claim, site.a)
    assert (site.cluster.place(site.claim)[1] / "rows").read_text() == "1\n"
    kept = switch.VOLUMES.path(name=said.split()[-1].rstrip("."))
    site.cluster.server.wait_until(lambda: site.api.get(kept)["status"]["phase"] == "Released", "a released volume")
    assert site.api.get(kept)["spec"][switch.POLICY] == "Retain"
    assert (
        data.with_name(claims.place_of(site.api.get(kept))[1].rpartition("/")[2]) / "rows"
    ).read_text() == "mistake\n"
    assert not data.exists()


def test_a_deleted_claim_is_restored_and_its_empty_successor_is_not_taken_for_it(site, data):
    def delete():
        site.api.delete({"metadata": {}}, path=switch.CLAIMS.path(site.namespace, "data"))
        site.cluster.server.wait_until(lambda: not site.api.get(switch.CLAIMS.path(site.namespace, "data")), "gone")

    site.program("backup")
    delete()
    site.cluster.add_claim(site.claim, site.a)
    site.program("backup")
    assert "Several claims have had the name" in restoring(site).refusals[0]
    assert "matches 2020-01-01" in restoring(site, "2020-01-01").refusals[0]
    first = site.backups()[0]["id"][:8]
    delete()
    plan = restoring(site, first, site.b)
    assert not plan.replaced
    site.carry_out(plan)
    assert restoring(site, first).groups == []
    site.cluster.add_claim(site.claim)
    site.cluster.add_workload(site.namespace, "db", "data")
    site.cluster.await_pod(site.claim, site.b)
    assert site.cluster.seen == [["rows"]]


def test_waiting_claims_are_filled_on_the_nodes_that_their_pods_need(site):
    """As in a twin: one pod's claims share a node, and replicas get different ones."""
    names = [f"{site.namespace}/{kind}-db-{number}" for kind in ("data", "log") for number in (0, 1)]
    for name in names:
        site.cluster.add_claim(name)
    seal = ["uid=old", f"node={site.a}", "copy=live", "size=1", "capacity=1Gi", "modes=ReadWriteOnce"]
    listed = [{"id": "0" * 64, "time": "2027-01-01T00:00:00Z", "tags": [f"claim={name}", *seal]} for name in names]
    spec = {"replicas": 2, "template": {"spec": {}}}
    spec["volumeClaimTemplates"] = [{"metadata": {"name": kind}} for kind in ("data", "log")]
    plan = Plan(
        site.api,
        things=[{"kind": "StatefulSet", "metadata": {"namespace": site.namespace, "name": "db"}, "spec": spec}],
    )
    plan.restore_newest(dict.fromkeys(names, ("old", [site.a])), lambda *_: listed)
    assert {group["to"]: [item["claim"] for item in group["items"]] for group in plan.groups} == {
        site.a: names[0::2],
        site.b: names[1::2],
    }


def store_of(site):
    return {"of": "shop", "repository": str(site.store), "sftp_known_hosts": "", "is_foreign": False}


def test_the_steps_refuse_bad_input_and_replace_no_data_without_a_confirmation(site, data):
    site.program("backup")
    given = {
        "claims": [site.claim],
        "snapshot": "newest",
        "to": "",
        "hosts": [],
        "store": store_of(site),
        "confirm": "",
    }
    for change, said in (
        ({"claims": ["data"]}, "Write it as NAMESPACE/NAME"),
        ({"claims": []}, "Say what to restore"),
        ({"snapshot": "yesterday"}, "is not newest, an ID, or a time"),
        ({"confirm": "other"}, "This replaces the data"),
    ):
        with pytest.raises((PlainkubeError, Faults), match=said):
            volume_plans.restore(site.task(), **given | change)
    with pytest.raises(PlainkubeError, match="Say what to move"):
        volume_plans.move(site.task(), claims=[site.claim], hosts=[], to="")
    writes = site.api.writes
    for dry in (
        volume_plans.restore(site.task(True), **given),
        volume_plans.move(site.task(True), claims=[], hosts=[site.a], to=""),
    ):
        assert (dry["changed"], dry["groups"], len(dry["lines"]), site.api.writes) == (True, [], 1, writes)


def test_a_twin_s_claim_needs_its_backup_or_a_discard(site, data):
    site.program("backup")
    [origin] = (one for one in read_volumes(site.api) if one.claim == site.claim)
    site.api.delete({"metadata": {}}, path=switch.CLAIMS.path(site.namespace, "data"))
    site.cluster.server.wait_until(lambda: not site.api.get(switch.CLAIMS.path(site.namespace, "data")), "gone")
    for claim in (site.claim, other := f"{site.namespace}/other"):
        site.cluster.add_claim(claim)
    origins = json.dumps({site.claim: (origin.uid, origin.nodes), other: ("1", ["gone"])})
    record.write(site.api, record.Record(record.HELD, volumes=origins))
    [refusal] = volume_plans.twin(site.task(), discard=[], store=store_of(site))["refusals"]
    assert refusal.endswith(f"has no backup. To start it empty, add -e local_volumes_discard={other}")
    plan = volume_plans.twin(site.task(), discard=[other], store=store_of(site))
    assert f"{other}: starts empty" in plan["lines"]
    volume_work.fill(site.task(), group=plan["groups"][0], served={}, store=store_of(site), seconds=20)
    assert (site.cluster.place(site.claim)[1] / "rows").read_text() == "1\n"
    assert volume_plans.twin(site.task(), discard=[other], store=store_of(site))["groups"] == []


def test_checks_begin_with_the_claims_of_the_api(site, data):
    site.cluster.add_claim(other := f"{site.namespace}/other", site.b)
    site.cluster.add_claim(whole := f"{site.namespace}/whole", site.a)
    shutil.rmtree(data)
    switch.begin(site.api, whole, "killed")
    found = volume_backups.find(site.task(), claims=[site.claim, other, whole])
    switch.end(site.api, whole)
    task = site.task(results={site.a: volume_backups.report(site.task(), volumes=found["nodes"][site.a])})
    given = {"found": found, "reports": "results"}
    first, second, third = volume_backups.without_data(task, **given, cluster_name="shop", has_backups=True)["warnings"]
    assert first.endswith(f"is gone. Run plainkube.cluster.restore_volume -e claim={site.claim} -e confirm=shop")
    assert f"{other} has no data" in second
    assert third.endswith(f"move_volume -e claim={whole} -e to={site.a}")
    with pytest.raises(
        Faults, match=f"(?s){site.claim} on .* never been backed up.*{other} on .* unknown.*has not ended"
    ):
        volume_backups.verify(task, found=found, claims=volume_backups.ages(task, **given, hours=0)["claims"])
    with pytest.raises(Faults, match=f"{other}: {site.b} has not answered"):
        volume_backups.taken(task, **given)


def test_only_a_whole_dump_counts(site, data):
    site.run_pods(data, dump="seq 100; echo no connection >&2; exit 3", load="load")
    assert "the dump of the pod db has failed: no connection" in site.program("backup", code=1)
    assert "no connection" in faults(site)[site.claim]
    assert site.backups() == []
    site.run_pods(data, dump="seq 300000", load="load")
    site.keep = {"last": 1}
    assert "what failed backups had left" in site.program("backup")
    site.carry_out(restoring(site))
    restored = site.cluster.place(site.claim)[1]
    assert {path.name: path.read_text().split() for path in restored.iterdir()} == {
        "plainkube-dump": [str(number) for number in range(1, 300001)]
    }
    site.run_pods(restored, dump="echo empty database", load="load")
    assert "has not loaded the restored dump" in site.program("backup", code=1)


@pytest.mark.parametrize(
    ("notes", "said"),
    [
        ({"dump": "echo rows"}, "nothing would load the dump"),
        ({"befor": "true"}, "which pods do not take"),
        ({"before": "true", "container": "other"}, "does not run"),
        ({"before": "true", "after": "a\0b"}, "null character"),
    ],
)
def test_a_mistake_in_annotations_is_named(notes, said):
    pod = node_backups.Pod("db", "" if "container" in notes else "id", notes, ["/data"], False)
    with pytest.raises(PlainkubeError, match=said):
        pod.dumps()


def test_commands_surround_the_backup_also_if_it_fails_or_is_killed(site, data):
    log = site.folder / "log"
    site.run_pods(data, before=f"echo before >>{log}; echo locked >&2; false", after=f"echo after >>{log}")
    assert "the command before of the pod db has failed: locked" in site.program("backup", code=1)
    site.run_pods(data, before=f"echo before >>{log}; sleep 2", after=f"echo after >>{log}")
    with site.start("backup") as killed:
        site.cluster.server.wait_until(lambda: log.read_text().count("before") == 2, "the second backup")
        killed.kill()
    site.program("resume")
    assert (log.read_text().split(), site.backups()) == (["before", "after"] * 2, [])
    site.run_pods(data, before=f"echo flushed >{data}/rows", after=f"echo later >{data}/rows")
    assert "files between its pod's commands" in site.program("backup")
    site.carry_out(restoring(site))
    assert (site.cluster.place(site.claim)[1] / "rows").read_text() == "flushed\n"


def test_an_unreadable_file_fails_only_its_claim(site, data):
    other, skipped = f"{site.namespace}/other", f"{site.namespace}/cache"
    site.run_pods(site.cluster.add_claim(other, site.a))
    site.cluster.add_claim(skipped, site.a, annotations={claims.SKIP: "true"})
    assert faults(site) == {site.claim: "", other: ""}
    assert faults(site, time.time() + 4 * 3600)[other] == "it has never been backed up"
    (data / "rows").chmod(0)
    said = site.program("backup", code=1, prefix=["setpriv", "--bounding-set=-dac_override,-dac_read_search"])
    assert "not everything could be read" in said
    assert "rows" in faults(site)[site.claim]
    assert (site.backups(), site.backups(other)[0]["copy"], faults(site)[other]) == ([], "live", "")
    assert faults(site, time.time() + 4 * 3600)[other] == "its last backup is 4 h old"
    metrics = (site.folder / site.a / "plainkube-volumes.prom").read_text()
    for name, claim, value in (("last_run_ok", "data", 0), ("last_run_ok", "other", 1), ("skipped", "cache", 1)):
        labels = f'cluster="shop",namespace="{site.namespace}",persistentvolumeclaim="{claim}"'
        assert f"plainkube_volume_backup_{name}{{{labels}}} {value}\n" in metrics


def test_a_repository_that_is_away_is_not_created_again_and_the_api_is_not_needed(site, data):
    own = site.store / f"volumes-shop-{site.a}"
    shutil.rmtree(own)
    site.program("backup")
    own.rename(site.folder / "away")
    assert "it no longer exists" in site.program("backup", code=1)
    assert "it no longer exists" in faults(site)[site.claim]
    (site.store / "config").unlink()
    assert "Mount it on this node" in site.program("backup", "--replaced", code=1)
    assert not own.exists()
    (site.store / "config").touch()
    (site.folder / "away").rename(own)
    assert "using the last list" in site.program("backup", endpoints=[f"https://127.0.0.1:{free_port()}"])
    assert (faults(site), len(site.backups())) == ({site.claim: ""}, 2)
    shutil.rmtree(data)
    assert "is missing" in site.program("backup", code=1)


def test_each_claim_is_restored_on_trial_in_turn_and_damage_shows(site, data):
    fill(site.cluster.add_claim(f"{site.namespace}/other", site.a))
    site.program("backup")
    assert {site.program("rehearse").partition(": restored and verified")[0] for _ in "12"} == set(faults(site))
    assert not list(data.parent.glob("*.part"))
    for pack in site.store.glob("*/data/*/*"):
        pack.write_bytes(bytes(pack.stat().st_size))
    site.program("rehearse", code=1)
    assert sum("its last restore on trial has failed" in fault for fault in faults(site).values()) == 1


def test_a_move_loses_no_write_and_takes_along_what_the_pod_needs(site, data):
    fill(data)
    log = site.cluster.add_claim(f"{site.namespace}/log", site.a)
    site.cluster.add_workload(site.namespace, "db", "data", "log")
    site.cluster.await_pod(site.claim, site.a)
    wanted = {}
    with (data / "large").open("r+b") as file, mmap.mmap(file.fileno(), 0) as mapped:
        mapped[:1] = b"1"

        def call(function):
            if function.func is transfer.copy_rest:
                assert switch.pods_of(site.api, [site.claim]) == []
                wanted.update(described(data))
            answer = function()
            if function.func is transfer.copy_live:
                assert len(switch.pods_of(site.api, [site.claim])) == 1
                mapped[:1] = b"2"
                (data / "pipe").unlink()
                (data / "rows").write_text("2\n")
                (log / "late").touch()
            return answer

        site.carry_out(emptying(site), call=call)
    site.cluster.await_pod(site.claim, site.b)
    assert described(site.cluster.place(site.claim)[1]) == wanted
    assert site.cluster.seen[-1] == ["late"]
    claim = site.api.get(switch.CLAIMS.path(site.namespace, "data"))
    assert site.api.get(switch.VOLUMES.path(name=claim["spec"]["volumeName"]))["spec"][switch.POLICY] == "Delete"
    assert (moving(site).groups, emptying(site).groups, switch.journals(site.api)) == ([], [], {})


def test_a_move_that_fails_gives_the_pod_its_volume_back(site, data):
    site.cluster.add_workload(site.namespace, "db", "data")
    site.cluster.await_pod(site.claim, site.a)
    plan = moving(site)
    plan.groups[0]["parent"] = str(site.folder / "small")

    def call(function):
        if function.func is transfer.copy_rest:
            (data / "large").write_bytes(b"x" * (2 << 20))
        return function()

    with small_disk(site.folder / "small", "1m"):
        with pytest.raises(PlainkubeError, match="No space left"):
            site.carry_out(plan, call=call)
        site.cluster.await_pod(site.claim, site.a)
        with pytest.raises(PlainkubeError, match="has room for 0 MiB"):
            site.carry_out(plan)
        assert list((site.folder / "small").iterdir()) == []
    assert (site.cluster.place(site.claim), len(site.cluster.seen), switch.journals(site.api)) == (
        (site.a, data),
        2,
        {},
    )


class Killed(BaseException):
    pass


def dying(site, writes):
    """Return a client of the API that does nothing more after so many writes."""
    api = copy.copy(site.api)
    ask, api.writes = api._ask, 0

    def limited(*arguments, **options):
        if api.writes >= writes:
            raise Killed
        return ask(*arguments, **options)

    api._ask = limited
    return api


@pytest.mark.parametrize("stride", [5, pytest.param(1, marks=pytest.mark.long)])
def test_the_next_run_completes_a_killed_move(site, data, stride):
    site.cluster.add_workload(site.namespace, "db", "data")
    here, there, rows = site.a, site.b, "1\n"
    for writes in itertools.count(1 if stride == 1 else 2, stride):
        site.cluster.await_pod(site.claim, here)
        (site.cluster.place(site.claim)[1] / "rows").write_text(rows := f"{rows}{writes}\n")
        try:
            site.carry_out(moving(site, there), dying(site, writes))
            break
        except Killed:
            site.carry_out(moving(site, there), run="second")
        assert (site.cluster.place(site.claim)[0], switch.journals(site.api)) == (there, {})
        assert (site.cluster.place(site.claim)[1] / "rows").read_text() == rows
        here, there = there, here
    assert writes > 10
    assert {tuple(files) for files in site.cluster.seen} == {("rows",)}


def test_the_next_run_completes_a_killed_restore_and_leaves_no_directory(site, data):
    site.program("backup")
    site.cluster.add_workload(site.namespace, "db", "data")
    site.cluster.await_pod(site.claim, site.a)
    with pytest.raises(Killed):
        site.carry_out(restoring(site), dying(site, 3))
    with pytest.raises(PlainkubeError, match="another run"):
        directories.publish(str(data.parent), site.claim, "second")
    site.carry_out(restoring(site), run="second")
    site.cluster.await_pod(site.claim, site.a)
    # The new directory, and the former one.
    assert [(path / "rows").read_text() for path in data.parent.glob(f"*_{site.namespace}_data*")] == ["1\n"] * 2
    assert not list(data.parent.glob("*.part"))


def test_a_killed_move_can_be_called_off_and_an_earlier_run_cannot_switch(site, data):
    site.cluster.add_workload(site.namespace, "db", "data")
    site.cluster.await_pod(site.claim, site.a)
    plan = moving(site)

    def call(function):
        if function.func is transfer.copy_rest:
            site.carry_out(moving(site, site.a), run="second")
        return function()

    with pytest.raises(PlainkubeError, match=r"come in between|Somebody else"):
        site.carry_out(plan, call=call)
    site.cluster.await_pod(site.claim, site.a)
    assert (site.cluster.place(site.claim), switch.journals(site.api)) == ((site.a, data), {})
    assert list(data.parent.glob(f"*_{site.namespace}_data")) == [data]


def test_only_the_other_end_of_a_move_gets_the_files(site, data):
    port = free_port()
    source = {"address": "127.0.0.1", "port": port, "pem": new_key().decode()}
    source |= transfer.serve([str(data)], *source.values(), str(site.folder / "offer"))
    with pytest.raises(PlainkubeError, match="has failed"):
        transfer.copy_live({**source, "pem": new_key().decode()}, str(site.folder / "copy"), [site.claim])
    anybody = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    anybody.check_hostname, anybody.verify_mode = False, ssl.CERT_NONE
    with pytest.raises(OSError), anybody.wrap_socket(socket.create_connection(("127.0.0.1", port), 5)) as stream:
        stream.recv(1)
    transfer.stop(str(site.folder / "offer"))
    with pytest.raises(ConnectionRefusedError):
        socket.create_connection(("127.0.0.1", port), 5)


def test_a_plan_names_what_stands_in_the_way(site, data):
    cluster, namespace = site.cluster, site.namespace
    cluster.add_workload(namespace, "db", "data", nodeSelector={claims.HOSTNAME: site.a})
    cluster.await_pod(site.claim, site.a)
    assert "does not meet the node selector" in moving(site).refusals[0]
    assert "No node can take" in emptying(site).refusals[0]
    assert "is not a node" in moving(site, "nowhere").refusals[0]
    assert "is cordoned" in moving(site, cluster.add_node(f"{namespace}-c", unschedulable=True)).refusals[0]
    owner = {"apiVersion": "example.org/v1", "kind": "Database", "name": "x", "uid": "1", "controller": True}
    cluster.add_claim(replica := f"{namespace}/replica", site.a, ownerReferences=[owner])
    assert "belongs to a Database" in json.dumps(emptying(site, lost=True).refusals)
    plan = emptying(site, lost=True, discard=[site.claim, replica, "elsewhere/data"])
    assert (plan.refusals, plan.discarded) == ([], [site.claim, replica])
    volume = {"name": "data", "persistentVolumeClaim": {"claimName": "replica"}}
    cluster.create("Pod", namespace, "bare", spec={"containers": [{"name": "a", "image": "a"}], "volumes": [volume]})
    cluster.add_node(site.a, ready="Unknown")
    plan = Plan(site.api)
    plan.move([replica, f"{namespace}/typo"], site.b)
    for said in ("typo is no claim", "which is not ready", "bare has no controller"):
        assert said in json.dumps(plan.refusals)
    volume_plans._discard(site.api, replica)
    cluster.server.wait_until(lambda: not site.api.get(switch.CLAIMS.path(namespace, "replica")), "the claim is gone")
    assert not site.api.get(RESOURCES["Pod"].path(namespace, "bare"))
