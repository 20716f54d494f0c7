# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A component removes the files that it no longer wants, and never those of somebody else."""

from __future__ import annotations

from dataclasses import asdict

from ansible_collections.plainkube.cluster.plugins.module_utils._changes import host_facts
from ansible_collections.plainkube.cluster.plugins.module_utils._changes.component import (
    covers,
    file_changes,
    query_of,
    unwanted_files,
)
from ansible_collections.plainkube.cluster.plugins.module_utils._host import files, files_io

OURS = "# Managed by plainkube.cluster, role container_runtime.\n"


def look(record):
    return host_facts.gather(asdict(query_of(record)))


def test_only_our_own_unwanted_files_are_removed(tmp_path):
    ours = ["kept/hosts.toml", "kept/ca.pem", "gone/hosts.toml", "gone/ca.pem", "shared/hosts.toml"]
    theirs = ["shared/.notes", "theirs/hosts.toml"]
    for name in ours + theirs:
        (tmp_path / name).parent.mkdir(exist_ok=True)
        (tmp_path / name).write_text(OURS if name in ours else f"# Copied from a file with:\n{OURS}")
    (tmp_path / "empty").mkdir()
    (tmp_path / "link").symlink_to("kept")
    record = {"files": [{"path": f"{tmp_path}/kept/hosts.toml"}], "pruned": [{"path": str(tmp_path)}]}
    assert not covers(look({**record, "pruned": []}), query_of(record))
    facts = look(record)
    changes = file_changes(unwanted_files(record, facts), facts)
    files_io.apply([change.item for change in changes], check_mode=False, with_diff=False)
    left = {str(path.relative_to(tmp_path)) for path in tmp_path.rglob("*")}
    assert left == {"kept", "kept/hosts.toml", "shared", "theirs", "empty", "link", *theirs}
    assert unwanted_files(record, look(record)) == []


def test_a_new_host_has_nothing_to_remove(tmp_path):
    record = {"files": [], "pruned": [{"path": f"{tmp_path}/missing"}]}
    assert unwanted_files(record, look(record)) == []


def test_a_file_that_loses_its_secret_does_not_show_it(tmp_path):
    path = tmp_path / "hosts.toml"
    path.write_text(f"{OURS}password")
    path.chmod(0o600)
    items = files.completed([{"path": str(path), "content": OURS, "mode": "0644"}])
    [change] = file_changes(items, look({"files": items}))
    assert change.wanted.secret
