# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""etcd-backup with a real S3 server, restic's own server and an SSH server, all on loopback."""

from __future__ import annotations

import base64
import hashlib
import json
import os
import shutil
import subprocess
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
from backup_host import PASSWORD, Host, laid_out
from backup_places import Watcher, deletion_status, listens, storage
from etcd_servers import V3_7, EtcdServers, cluster, free_ports, wait_until

pytestmark = pytest.mark.long

S3_KEY, S3_SECRET = "the-key-of-the-store", "the-secret-of-the-store"
REST_PASSWORD = "the-password-of-the-server"
CHOOSE = """
import json, sys
from ansible_collections.plainkube.cluster.plugins.module_utils._twin import source_backups
assert source_backups.chosen(json.load(sys.stdin), "")["proven"]
"""


@pytest.fixture(scope="module")
def program(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """Return the program, installed with the role's layout and independent of the checkout."""
    return laid_out(tmp_path_factory.mktemp("program"))


@pytest.fixture(scope="module")
def servers(tmp_path_factory: pytest.TempPathFactory) -> Iterator[EtcdServers]:
    """Three members that require client certificates, as this collection installs them."""
    with cluster(V3_7, tls=True, folder=tmp_path_factory.mktemp("servers")) as running:
        running.fill(200)
        yield running


# S3, and secrets


@pytest.fixture(scope="module")
def s3(tmp_path_factory: pytest.TempPathFactory) -> Iterator[str]:
    """Run an S3 server and return the URL of a repository in one of its buckets."""
    folder = tmp_path_factory.mktemp("s3")
    (folder / "data").mkdir()
    (port,) = free_ports(1)
    words = ["--port", f"127.0.0.1:{port}", "posix", str(folder / "data")]
    with storage("versitygw", folder, port, words, {"ROOT_ACCESS_KEY": S3_KEY, "ROOT_SECRET_KEY": S3_SECRET}):
        yield f"s3:http://127.0.0.1:{port}/backups/etcd"


def test_s3_takes_backups_and_gives_them_back_and_no_secret_is_seen(
    program: Path, servers: EtcdServers, tmp_path: Path, s3: str
) -> None:
    keys = {"AWS_ACCESS_KEY_ID": S3_KEY, "AWS_SECRET_ACCESS_KEY": S3_SECRET}
    host = Host(program, tmp_path / "e1", servers, s3, environment=keys, settings={"keep": {"last": 1}})
    watcher = Watcher()
    watcher.start()
    try:
        said = host.bad("backup")
        assert "there is no repository at this address" in said
        said += host.good("init") + host.good("init")
        for number in range(3):
            revision = servers.put("/registry/a", f"in a bucket {number}")
            said += host.routine()
        said += host.good("rehearse") + host.good("check") + host.good("fetch", "--to", str(tmp_path / "out/etcd.db"))
        _first, kept = host.listed()
        assert kept["revision"] == revision
        host.environment["AWS_SECRET_ACCESS_KEY"] = "not the secret"
        said += host.bad("backup")
    finally:
        seen = watcher.stop()
    assert [line for line in seen if "restic" in line and "backup" in line], "no process of restic was seen"
    for secret in (PASSWORD, S3_KEY, S3_SECRET, "not the secret"):
        assert secret not in said
        assert not [line for line in seen if secret in line]
    kept = [
        path for path in (tmp_path / "e1").rglob("*") if path.is_file() and path.name not in ("environment", "password")
    ]
    assert not [path for path in kept if S3_SECRET.encode() in path.read_bytes()]


# An append-only server


@pytest.fixture
def rest(tmp_path: Path) -> Iterator[dict[str, Any]]:
    """Run restic's own server with one user, and return what a host needs to use it."""
    folder = tmp_path / "rest"
    (folder / "data").mkdir(parents=True)
    hashed = base64.b64encode(hashlib.sha1(REST_PASSWORD.encode(), usedforsecurity=False).digest()).decode()
    (folder / "users").write_text(f"east:{{SHA}}{hashed}\n")
    (port,) = free_ports(1)
    words = ["--append-only", f"--listen=127.0.0.1:{port}", f"--path={folder}/data", f"--htpasswd-file={folder}/users"]
    with storage("rest-server", folder, port, words, {}):
        yield {
            "repository": f"rest:http://127.0.0.1:{port}/etcd",
            "environment": {"RESTIC_REST_USERNAME": "east", "RESTIC_REST_PASSWORD": REST_PASSWORD},
        }


def test_a_server_that_only_appends_takes_backups_and_keeps_them_all(
    program: Path, servers: EtcdServers, tmp_path: Path, rest: dict[str, Any]
) -> None:
    host = Host(program, tmp_path / "e1", servers, settings={"keep": {}}, **rest)
    said = host.good("init")
    for number in range(2):
        servers.put("/registry/a", f"appended {number}")
        said += host.routine()
    said += host.good("rehearse") + host.good("check") + host.good("fetch", "--to", str(tmp_path / "out/etcd.db"))
    assert len(host.listed()) == 2

    # An attacker who controls a host also has its password, but cannot delete a backup.
    address = rest["repository"].removeprefix("rest:")
    for snapshot in (tmp_path / "rest/data/etcd/snapshots").iterdir():
        assert deletion_status(f"{address}/snapshots/{snapshot.name}", "east", REST_PASSWORD) == 403
    # If hosts are configured to apply retention, the backup is still stored and the failed cleanup is reported.
    host.settings["keep"] = {"last": 1}
    host.settings["fresh_minutes"] = 0
    servers.put("/registry/a", "appended again")
    told = host.run("backup")
    assert "but old snapshots could not be removed" in told.stdout + told.stderr
    assert len(host.listed()) == 3
    assert REST_PASSWORD not in said + told.stdout + told.stderr


# sftp


@pytest.fixture
def sftp(tmp_path: Path) -> Iterator[dict[str, Any]]:
    """Run an SSH server on loopback that accepts one key, and return what a host needs to use it."""
    folder = tmp_path / "sshd"
    folder.mkdir(mode=0o700)
    for name in ("server", "client"):
        subprocess.run(["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", str(folder / name)], check=True)
    (port,) = free_ports(1)
    shutil.copy(folder / "client.pub", folder / "authorized")
    (folder / "config").write_text(
        f"Port {port}\nListenAddress 127.0.0.1\nHostKey {folder}/server\nAuthorizedKeysFile {folder}/authorized\n"
        f"PidFile none\nStrictModes no\nPasswordAuthentication no\nKbdInteractiveAuthentication no\nUsePAM no\n"
        "PermitRootLogin prohibit-password\nSubsystem sftp internal-sftp\n"
    )
    Path("/run/sshd").mkdir(exist_ok=True)
    sshd = shutil.which("sshd", path="/usr/sbin:/usr/bin")
    assert sshd, "there is no sshd on this machine: install openssh-server"
    with (folder / "log").open("wb") as log:
        process = subprocess.Popen([sshd, "-D", "-e", "-f", str(folder / "config")], stdout=log, stderr=log)
    try:
        wait_until(lambda: listens(port), "the SSH server listens")
        kind, key = (folder / "server.pub").read_text().split()[:2]
        (folder / "known").write_text(f"[127.0.0.1]:{port} {kind} {key}\n")
        user = subprocess.run(["id", "-un"], capture_output=True, text=True, check=True).stdout.strip()
        yield {
            "repository": f"sftp://{user}@127.0.0.1:{port}/{tmp_path}/by-sftp",
            "settings": {"sftp_key": str(folder / "client"), "sftp_known_hosts": str(folder / "known")},
        }
    finally:
        process.terminate()
        process.wait()


def test_sftp_takes_backups_and_refuses_a_server_that_is_not_known(
    program: Path, servers: EtcdServers, tmp_path: Path, sftp: dict[str, Any]
) -> None:
    host = Host(program, tmp_path / "e1", servers, **sftp)
    host.good("init")
    assert "stored snapshot" in host.good("backup")
    host.good("fetch", "--to", str(tmp_path / "out" / "etcd.db"))
    # A twin has the same files only in memory.
    source = {name: Path(path).read_text() for name, path in sftp["settings"].items()}
    source |= {"of": "east", "password": host.password, "environment": {}, "directory": "", "snapshot": "newest"}
    source["repository"] = sftp["repository"]
    # With a host's Python: portable builds lack os.memfd_create().
    twin = {"PATH": os.environ["PATH"], "PYTHONPATH": str(Path(__file__).resolve().parents[3] / "collections")}
    subprocess.run(["/usr/bin/python3", "-B", "-c", CHOOSE], input=json.dumps(source), text=True, env=twin, check=True)
    Path(host.settings["sftp_known_hosts"]).write_text("")
    host.bad("backup")
    assert host.metrics("backup")["last_run_ok"] == 0
