# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What tools/cluster does to the packages of a machine with Docker: real dpkg and apt, on a database of their own."""

from __future__ import annotations

import fcntl
import runpy
import subprocess
import threading
from pathlib import Path

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._packages.availability import not_offered
from ansible_collections.plainkube.cluster.plugins.module_utils._packages.installing import (
    missing_packages,
    pending_updates,
)

TOOL = runpy.run_path(str(Path(__file__).resolve().parents[2] / "tools/cluster"))
PRESENT = {
    "containerd.io": "Status: install ok installed\nProvides: containerd (= 2), runc\nConflicts: runc, rival",
    "held": "Status: hold ok installed",
    "gone": "Status: deinstall ok config-files\nProvides: former",
}
OFFERED = {name: f"Filename: {name}.deb\nSize: 1" for name in ("podman", "rival", "runc")}


@pytest.fixture(autouse=True)
def database(tmp_path, monkeypatch):
    common = "Architecture: all\nVersion: 1\nMaintainer: nobody\nDescription: none"
    for file, packages in (("status", PRESENT), ("Packages", OFFERED)):
        (tmp_path / file).write_text("".join(f"Package: {name}\n{own}\n{common}\n\n" for name, own in packages.items()))
    for folder in ("etc/apt", "var/lib/apt/lists/partial", "var/cache/apt/archives/partial"):
        (tmp_path / folder).mkdir(parents=True)
    (tmp_path / "etc/apt/sources.list").write_text(f"deb [trusted=yes] file:{tmp_path} ./\n")
    settings = {
        "Dir": tmp_path,
        "Dir::State::status": tmp_path / "status",
        "APT::Get::Simulate": "true",
        "APT::Sandbox::User": "root",
    }
    (tmp_path / "apt.conf").write_text("".join(f'{name} "{value}";\n' for name, value in settings.items()))
    monkeypatch.setenv("APT_CONFIG", str(tmp_path / "apt.conf"))
    monkeypatch.setenv("DPKG_ADMINDIR", str(tmp_path))
    monkeypatch.setenv("LC_ALL", "C")
    # sudo would drop these variables, and apt would work on the real database.
    monkeypatch.setattr("os.geteuid", lambda: 0)


def install(*names):
    TOOL["install_packages"](TOOL["Phases"](), "Packages", list(names))


def test_held_and_provided_packages_count_and_removed_ones_do_not():
    names = ["containerd", "runc", "held", "gone", "former", "podman"]
    assert missing_packages("debian", names) == ["gone", "former", "podman"]


def test_packages_are_named_first_and_docker_s_runc_is_accepted(capfd):
    install("podman", "runc")
    printed = capfd.readouterr().out
    assert printed.index("with their dependencies: podman.") < printed.index("apt-get") < printed.index("Inst podman")
    assert "Remv" not in printed


def test_a_package_that_is_in_the_way_is_named_and_stays(capfd):
    with pytest.raises(SystemExit, match="'Packages' failed"):
        install("podman", "rival")
    printed = capfd.readouterr().out
    assert "containerd.io" in printed
    assert "Remv" not in printed and "Inst " not in printed


def test_a_run_waits_while_a_first_boot_updates_the_package_lists(tmp_path):
    # A simulation takes no lock.
    settings = tmp_path / "apt.conf"
    settings.write_text(settings.read_text().replace('Simulate "true"', 'Simulate "false"'))
    with (tmp_path / "var/lib/apt/lists/lock").open("w") as lock:
        fcntl.lockf(lock, fcntl.LOCK_EX)
        threading.Timer(3, lock.close).start()
        pending_updates(refresh=True)
        assert lock.closed


def test_only_current_lists_prove_that_a_package_is_not_offered(tmp_path):
    def files():
        return {path: path.stat().st_mtime_ns for path in tmp_path.rglob("*")}

    names = ["podman", "containerd", "gone", "new"]
    (tmp_path / "var/log/apt").mkdir(parents=True)
    (tmp_path / "etc/apt/sources.list").write_text(f"deb [trusted=yes] copy:{tmp_path} ./\n")
    assert not_offered("debian", names, True) == []
    subprocess.run(["apt-get", "update"], check=True, capture_output=True)
    (tmp_path / "etc/apt/apt.conf").write_text(f'APT::Update::Post-Invoke {{"touch {tmp_path}/hook"}};\n')
    before = files()
    assert not_offered("debian", names, True) == ["gone", "new"]
    assert not_offered("debian", ["podman"], True) == []
    assert files() == before
    with (tmp_path / "Packages").open("a") as source:
        source.write("Package: new\nFilename: new.deb\nSize: 1\nArchitecture: all\nVersion: 1\n\n")
    assert not_offered("debian", names, True) == ["gone"]
    with (tmp_path / "etc/apt/sources.list").open("a") as sources:
        sources.write("deb [trusted=yes] http://127.0.0.1:9/ ./\n")
    assert not_offered("debian", names, True) == []
