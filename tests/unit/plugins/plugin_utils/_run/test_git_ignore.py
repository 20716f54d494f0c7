# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Git adds none of the secrets that a run writes into a work tree, and all of the user's files."""

from __future__ import annotations

import base64
import json
import subprocess
from datetime import UTC, datetime, timedelta
from types import SimpleNamespace

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._access.grants import Grant, Terms
from ansible_collections.plainkube.cluster.plugins.module_utils._base.errors import PlainkubeError
from ansible_collections.plainkube.cluster.plugins.plugin_utils._pki import backup_file, sealed_state, x509
from ansible_collections.plainkube.cluster.plugins.plugin_utils._pki.state_directory import StateDirectory
from ansible_collections.plainkube.cluster.plugins.plugin_utils._procedures.grant_file import GrantFile
from ansible_collections.plainkube.cluster.plugins.plugin_utils._run import git_ignore


def added(folder):
    """Return the files that `git add --all` takes."""
    subprocess.run(["git", "init", "--quiet"], cwd=folder, check=True)
    command = ["git", "ls-files", "-z", "--others", "--exclude-standard"]
    return set(subprocess.check_output(command, cwd=folder, text=True).split("\0")[:-1])


@pytest.mark.parametrize("name", ["a.conf", "#a", "!a", "a ", "a*", "[a]?", "a\\b", "a\nb", "Größe"])
def test_exactly_that_file_is_ignored_once_and_the_users_lines_stay(tmp_path, name):
    (tmp_path / ".gitignore").write_text("/build")
    for file in (name, f"{name}.plainkube-new", "a", "ab", "build"):
        (tmp_path / file).touch()
    assert name in added(tmp_path)
    git_ignore.ignore_file(tmp_path / name)
    assert added(tmp_path) == {".gitignore", "a", "ab"}
    once = (tmp_path / ".gitignore").read_bytes()
    git_ignore.ignore_file(tmp_path / name)
    assert (tmp_path / ".gitignore").read_bytes() == once


def test_a_folder_of_the_user_outside_of_a_work_tree_gets_no_file(tmp_path):
    git_ignore.ignore_file(tmp_path / "a.conf")
    assert list(tmp_path.iterdir()) == []


def test_a_link_that_git_would_not_follow_is_refused(tmp_path):
    (tmp_path / "other").write_text("*\n")
    (tmp_path / ".gitignore").symlink_to("other")
    with pytest.raises(PlainkubeError, match="so Git could commit a secret"):
        git_ignore.ignore(tmp_path)


def test_keys_from_the_sealed_state_are_ignored_by_a_later_work_tree(tmp_path):
    text = sealed_state.seal(sealed_state.State("lab", 1, {"secrets/encryption-key": "planted"}), "word")
    sealed_state.SealedDirectory(StateDirectory(str(tmp_path / "state")), "lab", "word").take(text, "a host's copy")
    assert (tmp_path / "state/secrets/encryption-key").read_text() == "planted"
    assert added(tmp_path) == set()


def test_the_pattern_for_backups_covers_unfinished_ones_and_no_other_archive(tmp_path):
    backup = tmp_path / backup_file.name_of(SimpleNamespace(time=datetime.now(UTC), short_id="0a1b2c3d"))
    for path in (backup, backup.with_suffix(".part"), tmp_path / "mine.zip"):
        path.touch()
    git_ignore.ignore(tmp_path, backup_file.PATTERN)
    assert added(tmp_path) == {".gitignore", "mine.zip"}


def test_a_grant_is_ignored_and_has_no_key_from_the_file_of_the_ca(tmp_path):
    authority = x509.make_authority("ca", "ca", timedelta(days=1), 0, None, datetime.now(UTC))
    certificate = x509.certificate_pem([authority.certificate]).encode()
    (tmp_path / "ca.pem").write_bytes(certificate + x509.key_pem(authority.key))
    cluster = {"server": "https://api.example.org", "certificate-authority": str(tmp_path / "ca.pem")}
    admin = {
        "clusters": [{"name": "a", "cluster": cluster}],
        "users": [{"name": "a", "user": {"token": "any"}}],
        "contexts": [{"name": "a", "context": {"cluster": "a", "user": "a"}}],
        "current-context": "a",
    }
    (tmp_path / "admin.conf").write_text(json.dumps(admin))
    before = added(tmp_path)
    file = GrantFile(str(tmp_path / "grant.conf"), str(tmp_path / "admin.conf"), "", "lab")
    file.write(Grant("person-1", Terms("person", "view", ("shop",), 1), "2999-01-01T00:00:00Z"), "planted")
    assert "planted" in file.path.read_text()
    assert f"{base64.b64encode(certificate).decode()}\n" in file.path.read_text().replace('"', "")
    assert added(tmp_path) - before == {".gitignore"}
