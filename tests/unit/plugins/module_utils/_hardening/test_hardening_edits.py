# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Edits of the distribution's files can be repeated and undone, and permissions are only taken away."""

from __future__ import annotations

import os

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._hardening import edits, file_modes
from ansible_collections.plainkube.cluster.plugins.plugin_utils._inputs.hardening_data import shipped
from hypothesis import given
from hypothesis import strategies as st

SSHD, JOURNALD, PROFILE = (
    shipped("files")[path] for path in ("/etc/ssh/sshd_config", "/etc/systemd/journald.conf", "/etc/profile")
)
LINES = [
    "",
    "MaxAuthTries 6",
    "  maxauthtries=9\r",
    "#MaxAuthTries 6",
    "Match User backup",
    "Port 22",
    "\udcff",
    "\x0c",
]


def active(text):
    return [line for line in text.split("\n") if line.strip() and not line.startswith("#")]


def test_sshd_gets_the_settings_first_and_keeps_the_exceptions_of_its_match_blocks():
    text = "Include /etc/ssh/sshd_config.d/*.conf\n maxauthtries=9\nMatch User backup\n  MaxAuthTries 20\n"
    assert active(edits.edited(text, SSHD, {"MaxAuthTries": "4"}, [])) == [
        "MaxAuthTries 4",
        "Include /etc/ssh/sshd_config.d/*.conf",
        "Match User backup",
        "  MaxAuthTries 20",
    ]


def test_settings_stand_under_their_heading_also_after_a_last_line_without_its_end():
    edited = edits.edited("[Journal]\nStorage=volatile\n[Other]\nA=b", JOURNALD, {"Storage": "persistent"}, [])
    assert active(edited) == ["[Journal]", "[Other]", "A=b", "[Journal]", "Storage=persistent"]


def test_no_line_of_a_script_is_commented_out():
    text = "if true; then\n  umask 022\nfi\n"
    assert active(edits.edited(text, PROFILE, {}, ["umask 027"])) == [*text.splitlines(), "umask 027"]


@given(st.lists(st.sampled_from(LINES)), st.sampled_from([SSHD, JOURNALD]))
def test_an_edit_can_be_repeated_changed_and_undone(lines, form):
    text = "".join(f"{line}\n" for line in lines)
    once = edits.edited(text, form, {"MaxAuthTries": "4"}, [])
    assert edits.edited(once, form, {"MaxAuthTries": "4"}, []) == once
    assert edits.edited(once, form, {"Port": "2"}, []) == edits.edited(text, form, {"Port": "2"}, [])
    assert edits.edited(once, form, {}, []) == text


def test_only_the_whole_word_is_dropped_and_comments_stay():
    text = "# a nullok\nauth pam_unix.so nullok nullok_secure\nauth other.so\tnullok\n"
    assert edits.without_word(text, "nullok") == "# a nullok\nauth pam_unix.so nullok_secure\nauth other.so\n"


def mode_of(path):
    return path.stat().st_mode & 0o7777


def test_permissions_are_only_taken_away_and_never_through_a_link(tmp_path):
    for name, mode in (("open", 0o4666), ("closed", 0o400), ("wtmp", 0o664), ("elsewhere", 0o644)):
        (tmp_path / name).touch()
        (tmp_path / name).chmod(mode)
    (tmp_path / "folder").mkdir(mode=0o755)
    (tmp_path / "link").symlink_to(tmp_path / "elsewhere")
    entries = [{"at_most": "0640", "paths": [f"{tmp_path}/*"], "except": ["*/wtmp", "*/elsewhere"]}]
    found = file_modes.too_open(entries)
    assert found == {f"{tmp_path}/open": (0o4666, 0o640)}
    assert file_modes.restrict(found) == []
    assert (mode_of(tmp_path / "open"), file_modes.too_open(entries)) == (0o640, {})
    [failure] = file_modes.restrict({f"{tmp_path}/link": (0o644, 0o600)})
    assert "keeps its mode" in failure
    assert mode_of(tmp_path / "elsewhere") == 0o644


@pytest.mark.parametrize(
    ("other_owner", "shell", "counts"), [(0, "bash", True), (1, "bash", False), (0, "nologin", False)]
)
def test_a_home_counts_if_a_person_owns_it(tmp_path, monkeypatch, other_owner, shell, counts):
    monkeypatch.setattr(file_modes, "PEOPLE", range(2**32))
    passwd = f"+\nada:x:{os.getuid() + other_owner}:1::{tmp_path}:/bin/{shell}\nlost:x:1001:1::/nowhere:/bin/sh\n"
    assert file_modes.homes(passwd) == ([str(tmp_path)] if counts else [])
