# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A cluster with a v2 store whose members start and stop like services, and clients that write to it."""

from __future__ import annotations

import base64
import contextlib
import http.client
import json
import os
import signal
import subprocess
import sys
import tempfile
import time
import urllib.parse
from collections.abc import Iterator, Mapping
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

from etcd_servers import CHECKOUT, V3_4, V3_6, EtcdServers, Member, Pki, binaries, wait_until
from quick_python import quick_python

SERVICE = """#!/bin/sh
# service start-old|start-new|stop: runs one process at a time
pid=$(cat {folder}/pid 2>/dev/null)
alive() {{ [ -n "$pid" ] && [ "$(cut -d' ' -f3 /proc/$pid/stat 2>/dev/null | tr -d Z)" ]; }}
case $1 in
  start-*) alive || {{ echo $1 >{folder}/verb; setsid {folder}/$1 >>{log} 2>&1 </dev/null & echo $! >{folder}/pid; }} ;;
  stop) alive && kill $pid; while alive; do sleep 0.01; done ;;
esac
exit 0
"""

# systemctl show|start|stop UNIT, for units old-MEMBER.service and new-MEMBER.service
SYSTEMCTL = """#!/bin/sh
for unit; do :; done
name=${{unit#*-}}
folder={folder}/${{name%.service}}/service
verb=start-${{unit%%-*}}
pid=$(cat $folder/pid)
case $1 in
  show)
    echo LoadState=loaded
    state=$(cut -d' ' -f3 /proc/$pid/stat 2>/dev/null | tr -d Z)
    [ "$state" ] && [ "$(cat $folder/verb)" = $verb ] && echo ActiveState=active || echo ActiveState=inactive ;;
  start) exec $folder/service $verb ;;
  stop) exec $folder/service stop ;;
esac
"""


class Service:
    """A process controlled by start and stop commands."""

    def __init__(self, folder: Path, log: Path, old: list[str], new: list[str]) -> None:
        self.folder = folder
        folder.mkdir(parents=True, exist_ok=True)
        for name, command in (("start-old", old), ("start-new", new)):
            words = " ".join(f"'{word}'" for word in command)
            self._script(name, f"#!/bin/sh\nexec {words}\n")
        self.script = self._script("service", SERVICE.format(folder=folder, log=log))

    def _script(self, name: str, text: str) -> str:
        path = self.folder / name
        path.write_text(text)
        path.chmod(0o755)
        return str(path)

    def command(self, verb: str) -> list[str]:
        return [self.script, verb]

    def run(self, verb: str) -> None:
        subprocess.run(self.command(verb), check=True, timeout=30)

    @property
    def pid(self) -> int:
        with contextlib.suppress(OSError, ValueError):
            return int((self.folder / "pid").read_text())
        return 0

    @property
    def running(self) -> bool:
        with contextlib.suppress(OSError):
            return Path(f"/proc/{self.pid}/stat").read_text().rpartition(")")[2].split()[0] != "Z"
        return False

    def kill(self) -> None:
        if self.pid:
            with contextlib.suppress(ProcessLookupError):
                os.kill(self.pid, signal.SIGKILL)
            wait_until(lambda: not self.running, f"{self.folder} has ended")


class OldCluster:
    """Members of an old version with a v2 store; the same services start the new version."""

    def __init__(self, folder: Path, version: str, target: str, members: int, pki: Pki | None) -> None:
        self.folder = folder
        self.target = target
        v2 = {} if version.startswith("3.3") else {"enable_v2": "true"}
        self.servers = EtcdServers(folder, version, members, pki, **v2)
        self.services: dict[str, Service] = {}
        for member in self.servers.members:
            old = member.command()
            new = self._new_command(member)
            self.services[member.name] = Service(member.folder / "service", member.log, old, new)

    def _new_command(self, member: Member) -> list[str]:
        version, flags = member.version, self.servers.flags
        member.version = self.target
        self.servers.flags = {name: value for name, value in flags.items() if name != "enable-v2"}
        try:
            return member.command()
        finally:
            member.version, self.servers.flags = version, flags

    @property
    def endpoints(self) -> list[str]:
        return self.servers.endpoints

    def start(self) -> None:
        for service in self.services.values():
            service.run("start-old")
        self.wait_healthy()

    def wait_healthy(self) -> None:
        for member in self.servers.members:
            wait_until(member.healthy, f"{member.name} is healthy")

    def stop(self) -> None:
        # Stop the leader last; otherwise it waits for a follower to take over.
        leader = self.servers.leader()
        for member in sorted(self.servers.members, key=lambda one: one is leader):
            self.services[member.name].run("stop")

    def follower(self) -> Member:
        leader = self.servers.leader()
        return next(member for member in self.servers.members if member is not leader)

    def kill(self) -> None:
        for service in self.services.values():
            service.kill()

    def arguments(self, **more: Any) -> dict[str, Any]:
        """Return the parameters of a migration."""
        programs = {name: str(binaries(self.target) / name) for name in ("etcd", "etcdctl", "etcdutl")}
        members = []
        for member in self.servers.members:
            service = self.services[member.name]
            members.append(
                {
                    "name": member.name,
                    "data_dir": str(member.data_dir),
                    "stop_command": service.command("stop"),
                    "start_command": service.command("start-old"),
                    "new_start_command": service.command("start-new"),
                }
            )
        pki = self.servers.pki
        return {
            "endpoints": self.endpoints,
            "work_dir": str(self.folder / "work"),
            "members": members,
            **programs,
            **(pki.client_arguments() if pki else {}),
            **more,
        }

    def systemctl(self) -> Path:
        """Return a folder with a fake systemctl that controls the members."""
        folder = self.folder / "bin"
        folder.mkdir()
        (folder / "systemctl").write_text(SYSTEMCTL.format(folder=self.folder))
        (folder / "systemctl").chmod(0o755)
        return folder

    # The v2 store

    def request(self, method: str, path: str, query: str = "", **form: Any) -> dict[str, Any]:
        """Send a /v2/keys request to the first running member."""
        member = next(one for one in self.servers.members if self.services[one.name].running)
        words = "&".join(part for part in (query, urllib.parse.urlencode(form)) if part)
        url = f"{member.endpoint}/v2/keys{urllib.parse.quote(path)}?{words}"
        answer: dict[str, Any] = json.loads(self.servers.http(url, method=method, seconds=30))
        return answer

    def put(self, path: str, value: str, **form: Any) -> dict[str, Any]:
        return self.request("PUT", path, value=value, **form)

    def fill(self, count: int, size: int = 64, writers: int = 32, folders: int = 20) -> None:
        """Write `count` keys with random values through the running members."""
        ports = [member.client_port for member in self.servers.members if self.services[member.name].running]

        def write(number: int) -> None:
            connection = http.client.HTTPConnection("127.0.0.1", ports[number % len(ports)], timeout=30)
            for key in range(number, count, writers):
                body = "value=" + os.urandom(size // 2).hex()
                path = f"/v2/keys/registry/folder{key % folders:03}/key{key:06}"
                connection.request("PUT", path, body, {"Content-Type": "application/x-www-form-urlencoded"})
                answer = connection.getresponse()
                answer.read()
                assert answer.status in (200, 201), answer.status
            connection.close()

        with ThreadPoolExecutor(writers) as pool:
            list(pool.map(write, range(writers)))

    def old_keys(self) -> dict[str, str]:
        """Return all keys that the API lists."""
        found: dict[str, str] = {}
        waiting = [self.request("GET", "/", "recursive=true&quorum=true")["node"]]
        while waiting:
            node = waiting.pop()
            if node.get("dir"):
                waiting += node.get("nodes", [])
            else:
                found[node["key"]] = node["value"]
        return found

    def new_keys(self) -> dict[str, str]:
        """Return all keys of the v3 store, read from the first member."""
        member = self.servers.member(0)
        found: dict[str, str] = {}
        start = b"\0"
        while True:
            answer = json.loads(
                self.servers.http(
                    f"{member.endpoint}/v3/kv/range",
                    json.dumps(
                        {"key": base64.b64encode(start).decode(), "range_end": "AA==", "limit": 2000, "sort_order": 1}
                    ).encode(),
                    seconds=30,
                )
            )
            for pair in answer.get("kvs", []):
                start = base64.b64decode(pair["key"]) + b"\0"
                found[start[:-1].decode()] = base64.b64decode(pair.get("value", "")).decode()
            if not answer.get("more"):
                return found


@contextlib.contextmanager
def old_cluster(
    version: str = V3_4, target: str = V3_6, members: int = 3, pki: Pki | None = None
) -> Iterator[OldCluster]:
    """Run a cluster with a v2 store for the duration of the block."""
    with tempfile.TemporaryDirectory(prefix="old-etcd-") as base:
        cluster = OldCluster(Path(base), version, target, members, pki)
        try:
            cluster.start()
            yield cluster
        except BaseException:
            for member in cluster.servers.members:
                if member.log.exists():
                    print(f"--- {member.name}, last lines:\n{member.last_log(15)}", file=sys.stderr)
            raise
        finally:
            cluster.kill()


class KeyWriter:
    """A process that writes to the v2 store at a steady rate and records the acknowledged writes."""

    def __init__(self, cluster: OldCluster, rate: int) -> None:
        self.notes = cluster.folder / "writer.notes"
        ports = ",".join(str(member.client_port) for member in cluster.servers.members)
        # This file runs as a script here and needs the same import path as under pytest.
        command = ["env", f"PYTHONPATH={os.pathsep.join(sys.path)}", sys.executable, __file__]
        command += [ports, str(rate), str(self.notes)]
        self.service = Service(cluster.folder / "writer", cluster.folder / "writer.log", command, command)

    def start(self) -> None:
        self.service.run("start-old")
        wait_until(lambda: len(self.acknowledged()) > 5, "the writer writes")

    def acknowledged(self) -> dict[str, str | None]:
        """Return the last acknowledged value of each key, None for one that was deleted."""
        found: dict[str, str | None] = {}
        with contextlib.suppress(FileNotFoundError):
            for line in self.notes.read_text().splitlines():
                key, _separator, value = line.partition(" ")
                found[key] = value or None
        return found

    def arguments(self) -> Mapping[str, list[str]]:
        return {
            "freeze_command": self.service.command("stop"),
            "thaw_command": self.service.command("start-old"),
        }

    def stop(self) -> None:
        self.service.run("stop")


def write_steadily(ports: list[int], rate: float, notes: Path) -> None:
    """Write, overwrite and delete keys until SIGTERM. The write in flight still completes."""
    # Not an Event: if the signal comes while wait() holds the event's lock, set() waits for it forever.
    ended: list[int] = []
    signal.signal(signal.SIGTERM, lambda number, _frame: ended.append(number))
    connection = http.client.HTTPConnection("127.0.0.1", ports[-1], timeout=30)
    number = 0
    due = time.monotonic()
    with notes.open("a", buffering=1) as noted:
        while not ended:
            key = f"/registry/live/{number % 1000:04}"
            gone = number % 10 == 9
            value = "" if gone else f"{number}-{os.urandom(508).hex()}"
            body = None if gone else f"value={value}"
            connection.request(
                "DELETE" if gone else "PUT",
                f"/v2/keys{key}",
                body,
                {"Content-Type": "application/x-www-form-urlencoded"},
            )
            answer = connection.getresponse()
            answer.read()
            if answer.status in (200, 201, 404):
                noted.write(f"{key} {value}\n")
            number += 1
            due += 1 / rate
            time.sleep(max(0.0, due - time.monotonic()))


def write_burst(port: int, count: int, writers: int = 16) -> None:
    """Write keys as fast as the server accepts them."""

    def write(first: int) -> None:
        connection = http.client.HTTPConnection("127.0.0.1", port, timeout=30)
        for number in range(first, count, writers):
            connection.request("PUT", f"/v2/keys/burst/{number}?value=x")
            connection.getresponse().read()
        connection.close()

    with ThreadPoolExecutor(writers) as pool:
        list(pool.map(write, range(writers)))


if __name__ == "__main__":
    write_steadily([int(port) for port in sys.argv[1].split(",")], float(sys.argv[2]), Path(sys.argv[3]))


def play(cluster: OldCluster, deadline: int = 60, **variables: Any) -> subprocess.CompletedProcess[str]:
    """Run the migration playbook as an operator would, against the test's fake services."""
    programs = Path(cluster.arguments()["etcd"]).parent
    hosts = {
        member.name: {
            "etcd_migrate_endpoint": member.endpoint,
            "etcd_migrate_data_dir": str(member.data_dir),
            "etcd_migrate_unit": f"old-{member.name}.service",
            "etcd_migrate_new_unit": f"new-{member.name}.service",
            "etcd_migrate_options": {"work_dir": str(member.folder / "work"), "deadline": deadline},
            "etcd_migrate_programs": str(programs),
            "ansible_connection": "local",
            "ansible_python_interpreter": quick_python(),
        }
        for member in cluster.servers.members
    }
    inventory = cluster.folder / "inventory.json"
    inventory.write_text(
        json.dumps({"all": {"vars": {"etcd_migrate_name": "old"}, "children": {"etcd": {"hosts": hosts}}}})
    )
    folder = cluster.folder / "bin"
    bin_folder = folder if folder.exists() else cluster.systemctl()
    return subprocess.run(
        [
            str(Path(sys.executable).with_name("ansible-playbook")),
            f"--inventory={inventory}",
            f"--extra-vars={json.dumps(variables)}",
            str(CHECKOUT / "playbooks/migrate_etcd.yml"),
        ],
        env={
            **os.environ,
            "PATH": f"{bin_folder}:{os.environ['PATH']}",
            "ANSIBLE_COLLECTIONS_PATH": str(CHECKOUT / "collections"),
            "ANSIBLE_LOCALHOST_WARNING": "false",
        },
        cwd=CHECKOUT,
        capture_output=True,
        text=True,
        timeout=600,
        check=False,
    )
