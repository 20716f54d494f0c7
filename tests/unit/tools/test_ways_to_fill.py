# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What tools/artifacts fill plans for every entry of the catalogue, in every mode, with and without the Internet."""

from __future__ import annotations

import re
from subprocess import CompletedProcess
from types import SimpleNamespace

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._artifacts.catalogue import entries, load
from mirror import command, fill, publishers

ENTRIES = entries(load())
FOR_TESTS = {"versitygw", "rest-server", "kubeadm"}
ONLY_BUILT = set(FOR_TESTS)
ONLY_DOWNLOADED = {"nginx-ingress"}


@pytest.fixture
def machine(monkeypatch, tmp_path, capsys):
    """A machine without the programs in `lacks`, which does not reach the URLs that contain `silent`."""

    def fetch_text(url, seconds):
        assert re.match(r"https://\w", url)
        if found.silent in url:
            raise publishers.DownloadError("no answer")

    def run(words, **options):
        assert words[0] not in found.lacks
        return CompletedProcess(words, int(found.silent in words[-1]), "", "")

    def plan(*options):
        status = command.main(["fill", "--dry-run", f"--mirror={tmp_path}", *options])
        found.printed = "".join(capsys.readouterr())
        lists = re.findall(r"Will (download|build) (.*?)(?: from source)?\. ", found.printed)
        return status, {name: way for way, names in lists for name in names.split(", ")}

    found = SimpleNamespace(lacks=set(), silent="nothing", plan=plan)
    monkeypatch.setattr(publishers, "fetch_text", fetch_text)
    monkeypatch.setattr("subprocess.run", run)
    monkeypatch.setattr("shutil.which", lambda name: name not in found.lacks)
    monkeypatch.setattr(fill, "_has", lambda need, arch: True)
    return found


def way_of(name, how, online):
    """Return how an entry gets into the mirror, or None if it does not in this mode."""
    if name in ONLY_BUILT:
        return None if how == "download" else "build"
    if name in ONLY_DOWNLOADED:
        return None if how == "go" else "download"
    return "build" if how == "go" or (how == "auto" and not online) else "download"


@pytest.mark.parametrize("online", [True, False])
@pytest.mark.parametrize("how", ["auto", "download", "go"])
def test_every_entry_is_planned_or_refused_with_a_reason(machine, how, online):
    machine.silent = "nothing" if online else "://"
    ways = {name: way_of(name, how, online) for name in ENTRIES}
    for name, way in ways.items():
        planned = machine.plan(f"--how={how}", "--all", f"--only={name}", "--arch=amd64", "--arch=arm64")
        assert planned == ((0, {name: way}) if way else (1, {})), name
        assert way or "use --how auto" in machine.printed
    expected = {name: way for name, way in ways.items() if way and name not in FOR_TESTS}
    assert machine.plan(f"--how={how}", "--all") == (0, expected)
    assert set(re.findall(r"Left out for \w+: (\S+)", machine.printed)) == set(ENTRIES) - set(expected) - FOR_TESTS


def test_without_skopeo_images_are_built_only_if_go_is_there(machine):
    machine.lacks = {"skopeo"}
    assert machine.plan("--only=pause") == (0, {"pause": "build"})
    assert "skopeo is not installed" in machine.printed
    machine.lacks = {"skopeo", "go"}
    assert machine.plan("--only=pause") == (1, {"pause": "download"})
    assert "apt-get install skopeo" in machine.printed


def test_a_pinned_file_does_not_depend_on_the_host_of_its_checksum(machine):
    machine.silent = "api.github.com"
    assert machine.plan("--only=gateway-api") == (0, {"gateway-api": "download"})


def test_a_folder_that_cannot_be_written_is_named(monkeypatch, tmp_path, capsys):
    (tmp_path / "file").touch()
    monkeypatch.setattr(fill, "CACHE", tmp_path / "file/cache")
    assert command.main(["fill", f"--mirror={tmp_path}"]) == 1
    assert f"Not a directory: '{tmp_path}/file/cache'" in capsys.readouterr().err
