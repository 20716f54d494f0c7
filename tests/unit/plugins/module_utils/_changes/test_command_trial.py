# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
from __future__ import annotations

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._changes.command_trial import refusal
from ansible_collections.plainkube.cluster.plugins.module_utils._changes.error_lines import (
    last_error,
    last_error_in_journal,
)
from ansible_collections.plainkube.cluster.plugins.module_utils._host.unit_text import command_of


def test_the_command_is_read_as_systemd_reads_it():
    unit = (
        "[Service]\nExecStartPre=/bin/true\nExecStart=/bin/web \\\n  --key=${CREDENTIALS_DIRECTORY}/key \\\n"
        '# a comment\n  "--title=two words" --port=${PORT} $MORE --name=%H\nRestart=always\n'
    )
    assert command_of(unit) == ["/bin/web", "--key=${CREDENTIALS_DIRECTORY}/key", "--title=two words"]
    assert command_of("ExecStart=/bin/web --title=it's\n") == []


def test_the_new_program_reads_the_new_files(tmp_path):
    program = tmp_path / "new"
    program.write_text('#!/bin/sh\ngrep -q "$2" "${1#*=}" || { echo "Error: $1 lacks $2" >&2; exit 1; }\n')
    program.chmod(0o755)
    unit = tmp_path / "web.service"
    unit.write_text("ExecStart=/bin/web --config=/etc/web\n")
    links = {"/bin/web": str(program)}
    assert refusal(str(unit), ["good"], {"/etc/web": b"good"}, links) == ""
    assert refusal(str(unit), ["good"], {"/etc/web": b"bad"}, links) == "Error: --config=/etc/web lacks good"
    assert refusal(str(unit), ["good"], {str(unit): b"ExecStart=/no/web\n"}, {}).startswith("/no/web is not installed")


@pytest.mark.parametrize(
    ("lines", "expected"),
    [
        (["Usage:", "Error: unknown flag: --x", "  --v Level"], "Error: unknown flag: --x"),
        (['E1228 23:24:49.483222   15693 run.go:72] "command failed" err="no"'], '"command failed" err="no"'),
        (['{"level":"warn","msg":"slow"}', '{"level":"fatal","ts":"1","msg":"failed","error":"busy"}'], "failed: busy"),
        (["I1228 23:24:49.483222 1 a.go:1] starting"], ""),
    ],
)
def test_the_complaint_is_the_last_error(lines, expected):
    assert last_error(lines) == expected


def test_the_errors_of_the_stopped_process_are_not_the_cause():
    exited = "web.service: Main process exited, code=exited, status=1/FAILURE"
    stopped = ["Error: shutting down", "Stopped web.service", "Starting web.service"]
    assert last_error_in_journal([*stopped, exited]) == ""
    assert (
        last_error_in_journal([*stopped, "Error: bad", exited, "Starting web.service", "Error: slow"]) == "Error: bad"
    )
