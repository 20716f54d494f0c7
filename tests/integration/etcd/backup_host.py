# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A simulated host that runs etcd-backup, with its files in a test directory."""

from __future__ import annotations

import json
import os
import re
import signal
import subprocess
from dataclasses import dataclass, field, replace
from pathlib import Path
from typing import Any

from ansible_collections.plainkube.cluster.plugins.module_utils._etcd_backup.backup import repository_of
from ansible_collections.plainkube.cluster.plugins.module_utils._host.files import PROGRAMS
from ansible_collections.plainkube.cluster.plugins.plugin_utils._run.host_programs import files_of
from etcd_servers import CHECKOUT, EtcdServers, binaries

ROLE = CHECKOUT / "roles" / "etcd_backup"
PASSWORD = "the password of the repository"
NAME = "east"


def laid_out(folder: Path) -> Path:
    """Install the program into a folder with the role's layout, independent of the checkout, and return its path."""
    for file in files_of(f"{PROGRAMS}etcd-backup", "plugins/module_utils/_etcd_backup/command.py"):
        path = folder / file["path"].removeprefix(PROGRAMS)
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(file["content"], encoding="utf-8")
        path.chmod(int(file["mode"], 8))
    return folder / "etcd-backup"


@dataclass
class Host:
    """One etcd host: writes its configuration and runs etcd-backup with it."""

    program: Path
    folder: Path
    servers: EtcdServers
    repository: str
    name: str = "e1"
    settings: dict[str, Any] = field(default_factory=dict)
    environment: dict[str, str] = field(default_factory=dict)
    password: str = PASSWORD

    def __post_init__(self) -> None:
        self.folder.mkdir(parents=True, exist_ok=True)

    @property
    def metrics_folder(self) -> Path:
        return self.folder / "metrics"

    def configure(self) -> Path:
        """Write the same files as the role and return the path of the configuration file."""
        self.metrics_folder.mkdir(exist_ok=True)
        pki = self.servers.pki
        programs = binaries(self.servers.version)
        configuration = {
            "cluster": NAME,
            "host": self.name,
            "endpoints": self.servers.endpoints,
            "environment_file": str(self.folder / "environment"),
            "password_file": str(self.folder / "password"),
            "folder": str(self.folder / "work"),
            "cache": str(self.folder / "cache"),
            "metrics_folder": str(self.metrics_folder),
            "timeout": 5,
            **(pki.client_arguments() if pki else {}),
            **{name: str(programs / name) for name in ("etcd", "etcdctl", "etcdutl")},
            **self.settings,
        }
        path = self.folder / "config.json"
        path.write_text(json.dumps(configuration))
        lines = {"RESTIC_REPOSITORY": self.repository, **self.environment}
        for name, text in (
            ("environment", "".join(f"{key}={value}\n" for key, value in lines.items())),
            ("password", self.password + "\n"),
        ):
            (self.folder / name).touch(0o600)
            (self.folder / name).write_text(text)
        return path

    def routine(self) -> str:
        """Run the timer's backup when it is due, and return what it says."""
        return replace(self, settings={**self.settings, "fresh_minutes": 0}).good("backup")

    def start(self, *arguments: str) -> subprocess.Popen[str]:
        """Start the program with only PATH in its environment."""
        return subprocess.Popen(
            [str(self.program), "--config", str(self.configure()), *arguments],
            env={"PATH": os.environ["PATH"]},
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.PIPE,
            text=True,
            start_new_session=True,
        )

    def run(self, *arguments: str) -> subprocess.CompletedProcess[str]:
        """Run the program to completion."""
        process = self.start(*arguments)
        try:
            stdout, stderr = process.communicate(timeout=170)
        except subprocess.TimeoutExpired:
            os.killpg(process.pid, signal.SIGKILL)
            process.wait()
            raise
        return subprocess.CompletedProcess(arguments, process.returncode, stdout, stderr)

    def good(self, *arguments: str) -> str:
        """Run the program, assert that it succeeds, and return its stdout."""
        done = self.run(*arguments)
        assert done.returncode == 0, done.stdout + done.stderr
        return done.stdout

    def bad(self, *arguments: str) -> str:
        """Run the program, assert that it fails cleanly, and return its stderr."""
        done = self.run(*arguments)
        assert done.returncode == 1, done.stdout + done.stderr
        assert "Traceback" not in done.stderr
        assert done.stderr.startswith(f"etcd-backup {arguments[0]}: ")
        return done.stderr

    def listed(self) -> list[dict[str, Any]]:
        return [json.loads(line) for line in self.good("list").splitlines()]

    def metrics(self, run: str) -> dict[str, float]:
        """Return a run's metrics from the textfile collector's folder, keyed by name without the prefix."""
        text = (self.metrics_folder / f"plainkube-etcd-{run}.prom").read_text()
        found = {}
        for line in text.splitlines():
            if not line.startswith("#"):
                name, value = re.fullmatch(r'plainkube_etcd_(\w+)\{cluster="east"\} (\S+)', line).groups()
                found[name[len(run) + 1 :]] = float(value)
        return found

    def restic(self, *arguments: str, folder: Path | None = None) -> str:
        """Run restic by hand, as an operator would."""
        done = subprocess.run(
            ["restic", *arguments],
            cwd=folder,
            env={
                "PATH": os.environ["PATH"],
                "RESTIC_REPOSITORY": repository_of({"RESTIC_REPOSITORY": self.repository, **self.environment}),
                "RESTIC_PASSWORD": self.password,
                "RESTIC_CACHE_DIR": str(self.folder / "cache"),
                **self.environment,
            },
            capture_output=True,
            text=True,
            check=False,
        )
        assert done.returncode == 0, done.stderr
        return done.stdout


def another(host: Host, name: str) -> Host:
    """Return a second host of the same cluster."""
    return Host(host.program, host.folder.parent / name, host.servers, host.repository, name, dict(host.settings))
