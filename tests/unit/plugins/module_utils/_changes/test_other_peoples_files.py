# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A component replaces and removes only what this collection has written."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._changes import component, host_facts, replaced_units
from ansible_collections.plainkube.cluster.plugins.module_utils._components.records import cleanups
from ansible_collections.plainkube.cluster.plugins.module_utils._host import files, units_io
from ansible_collections.plainkube.cluster.plugins.module_utils._host.units import Unit
from ansible_collections.plainkube.cluster.plugins.module_utils._reset import reset

OURS = "# Managed by plainkube.cluster.\n"


def changes(tmp_path: Path, path: str, there: str, wanted: str = OURS) -> list[component.FileChange]:
    """Return the changes for a host that has this text at the path."""
    (tmp_path / "file").write_text(there)
    [found] = host_facts.gather(
        {"artifacts": [], "certificates": [], "units": [], "files": [{"path": str(tmp_path / "file"), "state": "file"}]}
    )["files"].values()
    items = files.completed([{"path": path, "content": wanted + "new", "mode": "0644"}])
    return component.file_changes(items, {"files": {path: found}})


@pytest.mark.parametrize("path", ["/etc/crictl.yaml", "/etc/containerd/certs.d/docker.io/hosts.toml"])
def test_a_file_without_our_header_is_not_replaced(tmp_path: Path, path: str) -> None:
    with pytest.raises(files.FilesError, match=f"^{path} was not written by plainkube.cluster"):
        changes(tmp_path, path, "theirs")


@pytest.mark.parametrize(
    ("path", "there", "wanted"),
    [
        ("/etc/crictl.yaml", OURS + "edited", OURS),
        ("/etc/crictl.yaml", "", OURS),
        ("/etc/kubernetes/scheduler.yml", "damaged", OURS),
        ("/etc/containerd/container.json", "{}", "JSON has no comments"),
    ],
)
def test_our_own_files_are_repaired(tmp_path: Path, path: str, there: str, wanted: str) -> None:
    [change] = changes(tmp_path, path, there, wanted)
    assert "content" in change.reasons


def test_a_diff_does_not_show_our_source_code() -> None:
    wanted = files.Wanted("/usr/local/lib/plainkube/edge-backends", files.FILE, content=b"import new")
    shown = files.diff(wanted, files.Found(files.FILE, content=b"import old"))
    assert (shown["before"], shown["after"]) == ("(program, 10 bytes)\n", "(program, 10 bytes, different content)\n")


@pytest.mark.parametrize(("text", "verbs"), [(OURS, ["disable", "stop"]), ("theirs", [])])
def test_the_unit_of_an_earlier_release_goes_only_if_it_is_ours(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, text: str, verbs: list[str]
) -> None:
    said: list[str] = []
    monkeypatch.setattr(units_io, "show", lambda names: {name: Unit(load="loaded") for name in names})
    monkeypatch.setattr(units_io, "systemctl", lambda verb, names: said.append(verb))
    monkeypatch.setattr(units_io, "daemon_reload", lambda: None)
    (tmp_path / "unit").write_text(text)
    (tmp_path / "edited").write_text("theirs")
    (tmp_path / "certificates").mkdir()
    also = [str(tmp_path / name) for name in ("edited", "certificates", "missing")]
    replaced_units.retire([{"path": str(tmp_path / "unit"), "unit": "haproxy.service", "also": also}])
    assert said == verbs
    assert {path.name for path in tmp_path.iterdir()} == ({"edited"} if verbs else {"edited", "certificates", "unit"})


@pytest.mark.parametrize(("unit", "is_removed"), [("haproxy.service", True), ("plainkube-edge.service", False)])
def test_a_reset_removes_certificates_in_etc_haproxy_only_after_an_earlier_release(unit: str, is_removed: bool) -> None:
    found: dict[str, Any] = {
        "units": [reset.UnitFact(unit), reset.UnitFact("edge-backends.service")],
        "header_files": [f"/etc/systemd/system/{unit}"],
        "folders": {"/etc/haproxy/certificates": reset.DirectoryFact("/etc/haproxy/certificates")},
    }
    targets = [step.target for step in reset.make_plan(reset.Facts(**found, leavings=cleanups()))]
    assert ("/etc/haproxy/certificates" in targets) == is_removed
