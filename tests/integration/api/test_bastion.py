# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A controller that reaches the API only with SSH: it has a network namespace whose firewall drops the API's port."""

from __future__ import annotations

import json
import os
import shlex
import signal
import subprocess
import sys
import time
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._kubernetes import pod_access
from ansible_collections.plainkube.cluster.plugins.module_utils._kubernetes.api import ROUTE
from ansible_collections.plainkube.cluster.plugins.plugin_utils._api.tunnel import RELAY, tunnel
from api_servers import CHECKOUT, ApiServer
from network_namespaces import MARK, inside, ip, namespaces
from server_ports import free_port

pytestmark = pytest.mark.long

CONTROLLER = f"{MARK}controller"
USER_ID = 60000 + os.getpid() % 4000
# One login, with a user and files that only this sshd sees. It runs in the network of the API server.
SSHD = """
mount -t tmpfs none /run; mkdir -m 755 /run/sshd /run/home
mount -t tmpfs none /etc/systemd; mkdir /etc/systemd/system
if [ -e installed ]; then touch /etc/systemd/system/kube-apiserver.service; fi
install -m 644 key.pub /run/keys
echo 'echo Welcome' > /run/home/.bashrc
mount --bind passwd /etc/passwd
exec /usr/sbin/sshd -i -f /dev/null -h "$PWD/key" -o AuthorizedKeysFile=/run/keys -o StrictModes=no \\
    -o DisableForwarding=yes -o PermitRootLogin=no
"""


class Controller:
    def __init__(self, folder: Path, server: ApiServer) -> None:
        self.folder = folder
        self.kubeconfig = server.kubeconfig
        subprocess.run(["ssh-keygen", "-qt", "ed25519", "-N", "", "-f", folder / "key"], check=True)
        users = (
            f"root:*:0:0::/:/bin/sh\nsshd:*:99:99::/run/sshd:/bin/false\nguest:*:{USER_ID}:99::/run/home:/bin/bash\n"
        )
        (folder / "passwd").write_text(users)
        (folder / "sshd").write_text(f"set -e; umask 022; cd {folder}{SSHD}")
        jump = f"nsenter --net=/proc/{os.getpid()}/ns/net unshare --mount sh {folder}/sshd"
        options = ["-F", "/dev/null", "-o", f"ProxyCommand={jump}", "-o", f"UserKnownHostsFile={folder}/known"]
        self.variables = {
            "ansible_host": "127.0.0.1",
            "ansible_user": "guest",
            "ansible_ssh_private_key_file": str(folder / "key"),
            "ansible_ssh_common_args": shlex.join([*options, "-o", "StrictHostKeyChecking=accept-new"]),
            "ansible_ssh_args": "-o ControlMaster=auto -o ControlPersist=5s",
        }

    def start(self, *steps: dict) -> subprocess.Popen:
        members = [{"name": name, "address": "127.0.0.1"} for name in ("one", "two")]
        hosts = {"one": self.variables, "two": self.variables}
        if not (self.folder / "both").exists():
            hosts["one"] = {**self.variables, "ansible_user": "unknown"}
        shared = {
            "cluster_admin_kubeconfig": str(self.kubeconfig),
            "cluster_facts": {"topology": {"control_plane": members}},
        }
        names = [f"result_{number}" for number in range(len(steps))]
        tasks = [{**task, "register": name, "ignore_errors": True} for task, name in zip(steps, names, strict=True)]
        show = {"content": f"{{{{ [{', '.join(names)}] | to_json }}}}", "dest": str(self.folder / "report")}
        play = {"hosts": "two", "gather_facts": False, "tasks": [*tasks, {"copy": show, **HERE}]}
        (self.folder / "hosts.json").write_text(json.dumps({"all": {"hosts": hosts, "vars": shared}}))
        (self.folder / "play.json").write_text(json.dumps([play]))
        command = [
            Path(sys.executable).parent / "ansible-playbook",
            "-i",
            self.folder / "hosts.json",
            self.folder / "play.json",
        ]
        others = dict.fromkeys(("https_proxy", "K8S_AUTH_HOST"), "http://127.0.0.1:1")
        environment = {**os.environ, **others, "no_proxy": "", "ANSIBLE_SSH_CONTROL_PATH_DIR": str(self.folder)}
        return subprocess.Popen(
            ["ip", "netns", "exec", CONTROLLER, *command], cwd=CHECKOUT, env=environment, stdin=subprocess.DEVNULL
        )

    def run(self, *steps: dict) -> list[dict]:
        assert self.start(*steps).wait() == 0
        return json.loads((self.folder / "report").read_text())


HERE = {"delegate_to": "localhost", "vars": {"ansible_python_interpreter": sys.executable}}


@pytest.fixture
def controller(api_server: ApiServer, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Controller]:
    with namespaces(CONTROLLER):
        ip("-n", CONTROLLER, "link", "set", "lo", "up")
        yield Controller(tmp_path_factory.mktemp("ssh"), api_server)


def applying(namespace: str, **keywords: object) -> dict:
    metadata = {"name": "large", "namespace": namespace}
    thing = {"apiVersion": "v1", "kind": "ConfigMap", "metadata": metadata, "data": {"text": "x" * 200_000}}
    return {"plainkube.cluster._objects": {"definitions": [thing]}, **keywords}


def relays() -> list[str]:
    """Return the SSH user's processes of Python."""
    found = []
    for process in Path("/proc").glob("[0-9]*"):
        with suppress(OSError):
            if process.stat().st_uid == USER_ID and b"base64" in (process / "cmdline").read_bytes():
                found.append(process.name)
    return found


def until(condition, what: str) -> None:
    end = time.monotonic() + 120
    while not condition():
        assert time.monotonic() < end, what
        time.sleep(0.1)


def test_actions_lookups_and_modules_reach_the_api(
    controller: Controller, api_server: ApiServer, namespace: str
) -> None:
    port = api_server.url.rpartition(":")[2]
    chain = f"type filter hook input priority 0; tcp dport {port} counter drop;"
    inside(CONTROLLER, "nft", "-f", "-", stdin=f"table ip t {{ chain c {{ {chain} }}; }}")
    node = {"apiVersion": "v1", "kind": "Node", "metadata": {"name": "lost"}}
    api_server.apply(node)
    dropped = {"command": "nft list table ip t", **HERE}
    own = {"kubeconfig": str(api_server.kubeconfig)}
    lookup = f"lookup('plainkube.cluster._compute', 'api_objects', 'ConfigMap {namespace}/large')[0]"
    made, before, same, read, service, quotas, smoke, deleted, grants, after = controller.run(
        applying(namespace),
        dropped,
        applying(namespace, check_mode=True),
        {"debug": {"msg": f"{{{{ {lookup}.data.text | length }}}}"}},
        {"plainkube.cluster.service_info": {**own, "service": f"{namespace}/none"}, **HERE},
        {"plainkube.cluster.quota_info": own, **HERE},
        {"plainkube.cluster._verify_workload": {**own, "state": "absent"}, **HERE},
        {"plainkube.cluster._step": {"do": "delete_nodes", "names": ["lost", "unknown"]}},
        {"plainkube.cluster._step": {"do": "grants", **own, "cluster_name": "tests"}},
        dropped,
    )
    assert made["created"] == [f"ConfigMap {namespace}/large"]
    assert not same["changed"] and not same["failed"]
    assert read["msg"] == 200_000
    assert service["failed"] and f"{namespace}/none" in service["msg"]
    assert not quotas["failed"] and not smoke["failed"]
    assert deleted["changed"] and not api_server.api().get("/api/v1/nodes/lost")
    assert grants["report"] == {"grants": []}
    assert "packets 0" not in before["stdout"] and after["stdout"] == before["stdout"], "only the first task waits"
    until(lambda: not relays(), "a relay is left")


def test_a_killed_run_leaves_no_relay(controller: Controller, api_server: ApiServer, namespace: str) -> None:
    labels = {"app": "web"}
    pod = {"metadata": {"labels": labels}, "spec": {"containers": [{"name": "web", "image": "web"}]}}
    spec = {"selector": {"matchLabels": labels}, "template": pod}
    never_ready = {
        "apiVersion": "apps/v1",
        "kind": "Deployment",
        "metadata": {"name": "web", "namespace": namespace},
        "spec": spec,
    }
    with controller.start({"plainkube.cluster._objects": {"definitions": [never_ready], "deadline": 300}}) as run:
        try:
            until(lambda: api_server.api().get(f"/apis/apps/v1/namespaces/{namespace}/deployments/web"), "not applied")
            assert relays()
        finally:
            run.send_signal(signal.SIGKILL)
    until(lambda: not relays(), "a relay is left")


@pytest.mark.parametrize("installed", [False, True])
def test_a_dry_run_tells_a_new_cluster_from_a_silent_one(
    controller: Controller, api_server: ApiServer, installed: bool
) -> None:
    url = f"https://127.0.0.1:{free_port()}"
    controller.kubeconfig = controller.folder / "admin.conf"
    controller.kubeconfig.write_text(api_server.kubeconfig.read_text().replace(api_server.url, url))
    (controller.folder / ("installed" if installed else "both")).touch()
    (result,) = controller.run(applying("default", check_mode=True))
    if installed:
        assert f"The controller cannot connect to the API server at {url}: " in result["msg"]
        assert "The controller cannot log in to one: " in result["msg"]
        assert f"two cannot connect to {url} either: [Errno 111] Connection refused" in result["msg"]
    else:
        assert result["created"] == ["ConfigMap default/large"]


@pytest.mark.parametrize("tunnelled", [False, True])
def test_exec_takes_the_route_and_not_the_proxy(
    api_server: ApiServer, tmp_path: Path, monkeypatch: pytest.MonkeyPatch, tunnelled: bool
) -> None:
    monkeypatch.setattr(os, "environ", {**os.environ, "https_proxy": "http://127.0.0.1:1", "no_proxy": "*" * tunnelled})
    kubeconfig = tmp_path / "admin.conf"
    url = f"https://127.0.0.1:{free_port()}" if tunnelled else api_server.url
    kubeconfig.write_text(api_server.kubeconfig.read_text().replace(api_server.url, url))
    with tunnel([sys.executable, "-c", RELAY, api_server.url.rpartition(":")[2], "127.0.0.1"]) as route:
        os.environ.update({ROUTE: route} if tunnelled else {})
        pod_access.ignore_environment()
        with pytest.raises(pod_access.NoAccess, match="404 Not Found"):
            pod_access.PodAccess(str(kubeconfig), "default").connect("none", "web:80", 1)
