# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""refresh_twin.yml and activate_twin.yml."""

from __future__ import annotations

from task_order.controller import FAILED

TWIN = {"plainkube_twin_of": "production", "plainkube_twin_repository": "/backups", "plainkube_twin_password": "x" * 30}
WORK = ("twin_refresh:*", "packages")


def test_one_host_checks_the_twin_before_it_installs_and_copies(play):
    run = play("refresh_twin", "abc", {"twin_refresh:copy": {"report": "It is a copy."}}, **TWIN)
    assert run.calls.steps(*WORK) == ["twin_refresh:check a", "packages a", "twin_refresh:copy a"]
    assert run.calls.values("twin_refresh:copy", "of") == ["production"]
    assert run.last_message == "It is a copy."


def test_a_twin_that_must_not_be_overwritten_is_left_alone(play):
    assert play("refresh_twin", "a", {}, {"twin_refresh:check": FAILED}, fails=True, **TWIN).afterwards == []


def test_a_cluster_that_is_not_a_twin_is_left_alone(play):
    run = play("refresh_twin", "a", {}, fails=True)
    assert not run.calls.only(*WORK)
    assert "does not set plainkube_twin_of" in run.output


def test_the_activation_gets_the_confirmation_as_it_was_typed(play):
    run = play("activate_twin", "abc", {"twin_activation": {"report": "It is active."}}, confirm="typed", **TWIN)
    assert run.calls.values("twin_activation", "confirm") == ["typed"]
    assert run.calls.values("twin_activation", "accept_incomplete") == [False]
    assert run.last_message == "It is active."


def test_volumes_are_filled_from_the_other_cluster_s_backups_between_the_check_and_the_activation(play):
    answers = {"twin_activation": {"report": ""}, "volume_work:fill": {"lines": []}}
    answers["volume_plans:twin"] = {"groups": [{"work": "restore", "to": "c", "formers": []}]}
    calls = play("activate_twin", "abc", answers, **TWIN).calls
    steps = ["twin_activation a", "volume_work:fill c"]
    assert calls.steps(*steps) == [*steps, "twin_activation a"]
    [store] = calls.values("volume_work:fill", "store")
    assert (store["of"], store["is_foreign"]) == (TWIN["plainkube_twin_of"], True)
    assert calls.values("volume_plans:twin", "store") == [store]
