# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The timer repeats the user's command, and the hosts' note says by when a run must succeed."""

from __future__ import annotations

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._base.errors import PlainkubeError
from ansible_collections.plainkube.cluster.plugins.module_utils._record import regular_run
from ansible_collections.plainkube.cluster.plugins.module_utils._record.record import Record
from ansible_collections.plainkube.cluster.plugins.plugin_utils._status import timer


def test_the_service_has_the_files_of_the_command_as_text_and_no_secret():
    options = {"inventory": ("/a b/50%h",), "vault_password_files": ("/${x}",), "extra_vars": ("password=secret",)}
    environment = {"ANSIBLE_BECOME_PASS": "secret", "ANSIBLE_CONFIG": "/a b/ansible.cfg"}
    service, _timer = timer.files("one", "daily", timer.command("/play", options), 1000, "/100%h", environment).values()
    assert 'ExecStart=/play "--inventory=/a b/50%%h" --vault-password-file=/$${x} plainkube.cluster.site\n' in service
    assert '\nUser=1000\nWorkingDirectory=/100%%h\nEnvironment="ANSIBLE_CONFIG=/a b/ansible.cfg"\n' in service
    assert "secret" not in service


@pytest.mark.parametrize("options", [{"ask_vault_pass": True}, {"vault_ids": ("prod@prompt",)}, {"ask_pass": True}])
def test_a_password_that_a_person_types_is_refused(options):
    with pytest.raises(PlainkubeError, match="password-file FILE"):
        timer.command("/play", options)


def test_runs_that_keep_failing_do_not_put_off_the_alert(tmp_path):
    (tmp_path / "cluster.json").write_text(Record("one").text())
    places = str(tmp_path), str(tmp_path / "note")
    regular_run.begin("another", 50, *places)
    assert regular_run.read(places[1]) == {}
    for now in (100, 200):
        regular_run.begin("one", now, *places)
    assert regular_run.read(places[1]) == {"began": 200, "succeeded": 0, "due": 100 + regular_run.RUN_SECONDS}
    regular_run.succeed(300, 90000, *places)
    assert "\nplainkube_regular_run_due_timestamp_seconds 90300\n" in (tmp_path / regular_run.METRICS).read_text()
    regular_run.begin("one", 400, *places)
    assert regular_run.read(places[1]) == {"began": 400, "succeeded": 300, "due": 400 + regular_run.RUN_SECONDS}
    assert [regular_run.forget(*places) for _twice in range(2)] == [True, False]
    assert [path.name for path in tmp_path.iterdir()] == ["cluster.json"]
