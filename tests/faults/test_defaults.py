# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The first stage of the proof: docs/install.md as printed, those whom the defaults stop, and docs/production.md.

The tests run in order, in an empty directory and without a mirror. The page's hosts are containers with other
addresses, and with the settings that they need for a shared kernel.
"""

from __future__ import annotations

import json
import shlex
import shutil
import time
from concurrent.futures import ThreadPoolExecutor

import pytest
import yaml
from all_options import shows_demo
from ansible_collections.plainkube.cluster.plugins.plugin_utils._status.production import NEEDS
from documented_commands import printed
from etcd_faults import backup_store
from faults_lab import CHECKOUT, FOLDER, Lab, api_at, fetch_kubernetes, fill_mirror, is_ready, wait_for
from five_steps import DRY_RUN, EXAMPLE_NETWORK, KUBERNETES, RUN, USE, apply_demo, install_the_tarball, newcomer
from internet import LAYERS_OF_HUB, LAYERS_OF_KUBERNETES
from kube_bench import scan, scored_failures
from plainkube_lab.access import installing
from test_closed_ingress import SHOP, answers, create_teams, kubectl
from test_closed_membership import REFUSED, answers_of_api, has_secret, nodes, offer_secret
from test_closed_policies import Pods

PRODUCTION = "docs/production.md"
VAULT, APPLY, SCHEDULE, STATUS = printed(PRODUCTION, "sh")
SETTINGS, MONITORING_HOST = printed(PRODUCTION, "yaml")

NODES, FOURTH = ["node-1", "node-2", "node-3"], "node-4"
NETWORK = "10.89.69."
# The lab's bridge, which is also the controller's address.
INTERNET = f"{NETWORK}1"
S3_SECRET = "typed-at-the-prompt"
# Prints the places that accept a connection, of those in its arguments.
SCAN = """
import json, socket, sys
from concurrent.futures import ThreadPoolExecutor

def accepts(place):
    with socket.socket() as client:
        client.settimeout(3)
        return client.connect_ex((place.split(":")[0], int(place.split(":")[1]))) == 0

with ThreadPoolExecutor(200) as pool:
    print(json.dumps([place for place, found in zip(sys.argv[1:], pool.map(accepts, sys.argv[1:])) if found]))
"""
LISTENING = "ss --no-header --listening --tcp --numeric | awk '{print $4}' | sed 's/.*://' | sort -u"


@pytest.fixture(scope="module")
def lab():
    fetch_kubernetes(KUBERNETES)
    fill_mirror("metrics-server", "kube-state-metrics", "versitygw", "kube-bench")
    found = Lab(FOLDER / "inventories/faults-newcomer")
    found.renew()
    return found


@pytest.fixture(scope="module")
def typed(lab, tmp_path_factory):
    with newcomer(lab, [*lab.nodes], tmp_path_factory.mktemp("newcomer")) as user:
        (user.inventory / "host_vars").mkdir()
        for host in lab.nodes:
            shutil.copy(CHECKOUT / "extensions/lab/overrides.yml", user.inventory / f"host_vars/{host}.yml")
        yield user


# The five steps


def test_the_dry_run_finds_no_obstacle(typed):
    run = typed(DRY_RUN)
    assert (run.changed, "cannot pull" in run.output) == (set(NODES), False)


def test_the_run_downloads_and_pulls_and_all_nodes_are_ready(typed, lab):
    internet = typed.internet
    internet.asked.clear()
    typed(RUN)
    assert typed(USE).output.count(" Ready ") == len(NODES)
    for address in (lab.nodes[host].address for host in NODES):
        hosts = {url.split("/")[2] for client, method, url in internet.asked if (client, method) == (address, "GET")}
        assert hosts >= {"cdn.dl.k8s.io", LAYERS_OF_KUBERNETES, LAYERS_OF_HUB}
    of_controller = [request for request in internet.asked if request[0] == INTERNET]
    assert len(of_controller) == len(set(of_controller)) > 0


def test_the_demo_shows_its_page(typed, lab):
    apply_demo(typed)
    wait_for("the page", lambda: all(shows_demo(lab.nodes[host].address) for host in NODES), 180)


def test_the_hosts_have_the_base_hardening(lab):
    """The lab skips the controls of the kernel, which it shares with this machine."""
    for host in NODES:
        assert lab.ssh(host, "sysctl -n net.ipv4.icmp_echo_ignore_broadcasts=0 >/dev/null; ls -d /var/log/journal")
        lab.ssh(host, "systemctl restart plainkube-base-hardening")
        assert lab.ssh(host, "sysctl -n net.ipv4.icmp_echo_ignore_broadcasts").strip() == "1"


def test_the_tarball_installs_the_same_files_as_git(typed):
    """All further runs use the tarball's."""
    assert install_the_tarball(typed) == set()


def test_the_second_run_changes_nothing_and_names_what_production_lacks(typed):
    run = typed(RUN)
    assert (run.changed, "changed=0" in run.output) == (set(), True)
    assert f"[{', '.join(NEEDS)}]" in " ".join(run.output.split())


def has_a_backup_with_the_keys(lab, host):
    listed = lab.ssh(host, "/usr/local/lib/plainkube/etcd-backup list").splitlines()
    backups = [json.loads(line) for line in listed if line.startswith("{")]
    return any(backup["proven"] and backup["sealed"] for backup in backups)


def test_each_host_has_a_verified_backup_with_the_keys(lab):
    assert [host for host in NODES if not has_a_backup_with_the_keys(lab, host)] == []


def test_the_cis_benchmark_finds_nothing_on_a_control_plane_host(lab):
    # These look for the argument that the authorization file replaces.
    assert scored_failures(scan(lab, "node-1", "master,etcd,controlplane,node")) <= {"1.2.6", "1.2.7", "1.2.8"}
    authorizers = yaml.safe_load(lab.ssh("node-1", "cat /etc/kubernetes/authorization.yml"))["authorizers"]
    assert [one["name"] for one in authorizers] == ["members", "node", "rbac"]


# The neighbour


def reached(lab, host, places, prefix=""):
    return set(json.loads(lab.ssh(host, f"{prefix} python3 -c {shlex.join([SCAN, *places])}")))


@pytest.fixture(scope="module")
def web(lab):
    """Return a pod on the first node, and its Service with a node port."""
    api, named = api_at(lab, "node-1"), {"name": "web", "labels": {"app": "web"}}
    image = api.list_namespaced_pod("demo").items[0].spec.containers[0].image
    spec = {"nodeName": "node-1", "containers": [{"name": "web", "image": image, "args": ["netexec"]}]}
    api.create_namespaced_pod("default", {"metadata": named, "spec": spec})
    spec = {"type": "NodePort", "selector": named["labels"], "ports": [{"port": 80, "targetPort": 8080}]}
    service = api.create_namespaced_service("default", {"metadata": named, "spec": spec})
    place = f"{service.spec.cluster_ip}:80"
    wait_for("the Service", lambda: all(reached(lab, host, [place]) for host in NODES), 90)
    return api.read_namespaced_pod("web", "default"), service


def test_a_neighbour_reaches_the_api_ssh_the_ingress_and_node_ports_alone(lab, web):
    pod, service = web
    lab.each([FOURTH, "node-1"], installing("iproute2"))
    first, node_port = lab.nodes["node-1"].address, service.spec.ports[0].node_port
    inside = [f"{pod.status.pod_ip}:8080", f"{service.spec.cluster_ip}:80"]
    try:
        lab.ssh("node-1", "systemd-run --unit=forgotten python3 -m http.server 9100 --directory /usr/share/doc")
        for place in inside:
            lab.ssh(FOURTH, f"ip route replace {place.split(':')[0]} via {first}")
        wait_for("the server", lambda: "9100" in lab.ssh("node-1", LISTENING).split(), 30)
        ports = {*lab.ssh("node-1", LISTENING).split(), 80, 443, 8082, node_port}
        places = [*inside, *(f"{first}:{port}" for port in ports)]
        promised = {f"{first}:{port}" for port in (22, 80, 443, 8082, 6443, node_port)}
        assert reached(lab, FOURTH, places) == promised

        # It is the firewall that stops it.
        lab.ssh("node-1", "systemctl stop plainkube-firewall")
        others = {*inside, *(f"{first}:{port}" for port in (2379, 2380, 9100, 10250, 10256))}
        assert reached(lab, FOURTH, places) == promised | others
    finally:
        lab.ssh("node-1", "systemctl start plainkube-firewall; systemctl stop forgotten")
        lab.ssh(FOURTH, f"ip route flush via {first}")


def test_a_pod_reaches_neither_ssh_nor_etcd_on_any_host(lab, web):
    pod, _service = web
    container = pod.status.container_statuses[0].container_id.rpartition("/")[2]
    pid = json.loads(lab.ssh("node-1", f"crictl inspect {container}"))["info"]["pid"]
    gateways = [node.spec.pod_cidr.replace(".0/24", ".1") for node in api_at(lab, "node-1").list_node().items]
    hosts = [lab.nodes[host].address for host in NODES]
    allowed = {*(f"{host}:6443" for host in hosts), f"{lab.nodes[FOURTH].address}:22"}
    private = [f"{address}:{port}" for address in (*hosts, *gateways) for port in (22, 2379, 2380)]
    assert reached(lab, "node-1", [*allowed, *private], f"nsenter --net --target={pid}") == allowed


# The other tenant


def test_the_other_team_gets_neither_the_backend_nor_a_path(lab):
    create_teams(lab)
    create = "-n shop-web create ingress b --rule"
    assert "another name" in kubectl(lab, f"{create} 'b.example.org/*=api:8080'", "node-2")
    assert "cannot serve" in kubectl(lab, f"{create} '{SHOP}/hostname*=pay:8080'", "node-3")
    assert "created" in kubectl(lab, f"{create} 'b.example.org/*=pay:8080'")
    wait_for("the second team's page", lambda: answers(lab, "b.example.org") == {"pay"}, 60)
    assert answers(lab, SHOP) == {"web-api"}


def test_two_api_servers_admit_one_of_two_rivals(lab):
    def create(host, namespace, number):
        words = f"-n {namespace} create ingress r{number} --rule 'r{number}.example.org/*=own:80'"
        return "created" in kubectl(lab, f"--server https://{lab.nodes[host].address}:6443 {words}", host)

    with ThreadPoolExecutor(2) as pool:
        for number in range(5):
            assert sorted(pool.map(create, NODES[1:], ("shop", "shop-web"), [number] * 2)) == [False, True]


def test_a_policy_holds_from_a_pod_s_first_packet(lab):
    pods = Pods(lab)
    wait_for("the Services", lambda: pods.connect("open", "open", 3) == {"connected": 3}, 60)
    assert pods.connect("closed", "open", 6) == {"denied": 6}


# The host that returns


def test_a_worker_that_was_removed_as_lost_gets_nothing(typed, lab):
    mine = typed.inventory
    workers = {"workers": {"hosts": {FOURTH: {"ansible_host": lab.nodes[FOURTH].address}}}}
    (mine / "more.yml").write_text(yaml.safe_dump(workers))
    typed(RUN)
    assert scored_failures(scan(lab, FOURTH, "node")) == set()
    assert answers_of_api(lab, FOURTH) == {"200"}
    lab.cut_power(FOURTH)
    wait_for("it to be NotReady", lambda: not is_ready(api_at(lab, "node-1"), FOURTH), 120)
    typed(f"{RUN.removesuffix('site')}remove_node -e host={FOURTH} -e confirm=production -e remove_node_lost=true")
    (mine / "more.yml").unlink()

    journal = f"journalctl --since=@{time.time():.0f} -u kubelet | grep 'Unable to register node' | tail -1"
    # Its boot does not end, because some units wait for the API.
    lab.start_node(FOURTH)
    try:
        wait_for("its kubelet to be refused", lambda: REFUSED in lab.ssh(FOURTH, journal, fatal=False), 90)
        offer_secret(lab, "after-removal", FOURTH, "node-2")
        wait_for("the Secret on a member", lambda: has_secret(lab, "node-2", "after-removal"), 60)
        assert answers_of_api(lab, FOURTH) == {"refused"}
        assert (nodes(lab), has_secret(lab, FOURTH, "after-removal")) == (NODES, False)
        assert lab.ssh(FOURTH, "crictl ps --quiet") == ""
    finally:
        lab.cut_power(FOURTH)


# The way to production


@pytest.fixture(scope="module")
def repository(lab, tmp_path_factory):
    """The URL of the page's S3 account."""
    account = yaml.safe_load(SETTINGS)["plainkube_backup_environment"] | {"AWS_SECRET_ACCESS_KEY": S3_SECRET}
    with backup_store(lab, tmp_path_factory.mktemp("store"), account) as address:
        yield address


def test_the_vault_and_the_settings_are_applied(typed, lab, repository):
    mine = typed.inventory
    typed(VAULT, first=f". .venv/bin/activate; exec <<< {S3_SECRET}")
    lab.send("node-3", (FOLDER / "outsider.py").read_bytes(), "/run/outsider.py")
    lab.ssh("node-3", "touch /run/alerts.json; systemd-run --unit=pager python3 /run/outsider.py 8091 /run/alerts.json")
    settings = SETTINGS.replace(yaml.safe_load(SETTINGS)["plainkube_backup_repository"], repository)
    settings = settings.replace("https://pager.example.org", "http://127.0.0.1:8091").replace(EXAMPLE_NETWORK, NETWORK)
    assert "example.org" not in settings
    for name, text in (("group_vars/all.yml", settings), ("hosts.yml", MONITORING_HOST)):
        (mine / name).write_text((mine / name).read_text() + text)
    assert S3_SECRET not in typed(APPLY).output + (mine / "group_vars/all.yml").read_text()


def test_that_run_has_taken_the_first_backup_to_the_server(lab, repository):
    assert repository in lab.ssh("node-1", "cat /etc/plainkube/etcd-backup/environment")
    assert has_a_backup_with_the_keys(lab, "node-1")


def test_the_shared_addresses_answer(typed):
    wait_for("the page", lambda: shows_demo(f"{NETWORK}101"), 60)
    assert f"https://{NETWORK}100:6443" in typed(f"{USE}kubectl cluster-info").output


def test_after_a_regular_run_the_cluster_is_well_and_lacks_nothing(typed):
    """The run is that of cron in docs/status.md: this machine need not run systemd. test_status.py has the timer."""
    assert SCHEDULE.strip() == f"{RUN.removesuffix('site')}schedule_regular_run"
    assert typed(f"PLAINKUBE_REGULAR_RUN=true {RUN}").changed == set()
    said = " ".join(typed(STATUS).output.split())
    assert "Cluster production is well." in said
    assert [need for need in (*NEEDS.values(), "Production lacks") if need in said] == []


def test_the_pager_gets_the_heartbeat(lab):
    wait_for("a heartbeat", lambda: "PlainkubeHeartbeat" in lab.ssh("node-3", "cat /run/alerts.json"), 120)
