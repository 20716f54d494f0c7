# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The lock-out guard keeps a change only if a new connection of the same run confirms it in time."""

from __future__ import annotations

from functools import partial
from types import SimpleNamespace

import pytest
from ansible.errors import AnsibleConnectionFailure
from ansible_collections.plainkube.cluster.plugins.module_utils._host import guard, undo
from ansible_collections.plainkube.cluster.plugins.plugin_utils._components import confirmation

NEW = {"running": [], "stopped": [], "new": ["wall.service"]}
RUNNING = {"running": ["wall.service"], "stopped": [], "new": []}


@pytest.fixture
def host(tmp_path, monkeypatch):
    host = SimpleNamespace(file=tmp_path / "rules", commands=[], connection="first")
    host.file.write_text("old")
    monkeypatch.setattr(undo, "FOLDER", str(tmp_path / "undo"))
    monkeypatch.setattr(guard, "LOCK", str(tmp_path / "lock"))
    monkeypatch.setattr(guard, "_run", lambda *argv: host.commands.append(" ".join(argv)))
    monkeypatch.setattr(guard, "connection", lambda: host.connection)
    monkeypatch.setattr(confirmation, "PAUSE_SECONDS", 0)
    return host


def change(host, text, units=RUNNING, run="run"):
    with guard.armed("wall", run, 0, units):
        assert host.commands[-1].startswith("systemd-run"), "the guard has to run before anything changes"
        undo.save("wall", [str(host.file)], undo.FOLDER)
        host.file.write_text(text)


def test_a_confirmed_change_stays(host):
    change(host, "new")
    assert guard.confirm("wall", "run") == guard.OLD_CONNECTION
    host.connection = "second"
    assert guard.confirm("wall", "other") == guard.OTHER_RUN
    assert guard.confirm("wall", "run") == guard.CONFIRMED
    assert (guard.watch("wall"), host.file.read_text(), undo.unfinished(undo.FOLDER)) == (0, "new", [])


def test_an_unconfirmed_change_is_rolled_back_and_cannot_be_confirmed_afterwards(host):
    change(host, "new")
    assert (guard.watch("wall"), host.file.read_text()) == (0, "old")
    assert host.commands[-1] == "systemctl reload-or-restart -- wall.service"
    host.connection = "second"
    assert guard.confirm("wall", "run") == guard.ROLLED_BACK


def test_two_unconfirmed_changes_lead_back_to_the_state_before_the_first(host):
    change(host, "new", NEW)
    change(host, "newer", RUNNING, "next run")
    assert (guard.watch("wall"), host.file.read_text()) == (0, "old")
    assert host.commands[2:] == [
        "systemctl stop -- wall.service",
        "systemctl disable -- wall.service",
        "systemctl daemon-reload",
    ]


def test_a_reboot_rolls_an_unconfirmed_change_back(host):
    change(host, "new")
    assert (undo.main(undo.FOLDER), host.file.read_text()) == (0, "old")
    assert guard.confirm("wall", "run") == guard.ROLLED_BACK


def test_the_connection_is_the_nearest_sshd(tmp_path, monkeypatch):
    for pid, name, parent in (
        (9, "python3", 8),
        (8, "su) do", 7),
        (7, "sshd-session", 6),
        (6, "sshd", 1),
        (1, "systemd", 0),
    ):
        (tmp_path / str(pid)).mkdir()
        (tmp_path / f"{pid}/stat").write_text(f"{pid} ({name}) S {parent}" + " 0" * 48)
    monkeypatch.setattr(guard.os, "getpid", lambda: 9)
    assert guard.ssh_process(str(tmp_path)).pid == 7
    monkeypatch.setattr(guard.os, "getpid", lambda: 1)
    assert guard.ssh_process(str(tmp_path)) is None


class Ssh(dict):
    transport = "ssh"
    get_option, set_option = dict.get, dict.__setitem__


@pytest.mark.usefixtures("host")
@pytest.mark.parametrize(
    ("answers", "words"),
    [
        ([None, guard.CONFIRMED], ""),
        ([None, guard.ROLLED_BACK], "timed out.\nThis host has rolled the change back"),
        ([guard.OLD_CONNECTION, guard.ROLLED_BACK], "used the old connection"),
        ([guard.OTHER_RUN], "Another run"),
        ([None], "has not confirmed that"),
    ],
)
def test_the_controller_s_last_message_is_what_the_host_has_said(answers, words, monkeypatch):
    monkeypatch.setattr(confirmation, "ROLLBACK_SECONDS", 30 if answers[-1] else 0)
    connection, left = Ssh(ssh_args="-o ControlMaster=auto"), iter(answers)

    def call(_function):
        assert connection["ssh_args"] == "-o ControlPath=none -o ControlMaster=auto"
        if answer := next(left):
            return [answer]
        raise AnsibleConnectionFailure("timed out")

    confirm = partial(confirmation.confirm, connection, call, "wall", "run", 0)
    if words:
        with pytest.raises(confirmation.NotConfirmed, match=words):
            confirm()
    else:
        confirm()
    assert connection == {"ssh_args": "-o ControlMaster=auto"}
