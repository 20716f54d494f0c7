# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Backup logic: configuration, restic arguments, metrics and messages."""

from __future__ import annotations

import re
from dataclasses import asdict, fields
from datetime import datetime, timezone
from pathlib import Path
from typing import Any

import pytest
import yaml
from ansible_collections.plainkube.cluster.plugins.module_utils._etcd_backup.backup import (
    Configuration,
    Place,
    Record,
    RepositoryBusy,
    RepositoryMissing,
    backup_arguments,
    configuration_from,
    metrics_of,
    metrics_text,
    parse_environment,
    place_fault,
    place_from,
    record_from,
    repository_of,
    restic_fault,
    sftp_arguments,
    shown_repository,
    stored_id,
    without_secrets,
)
from ansible_collections.plainkube.cluster.plugins.module_utils._etcd_backup.command import CONFIGURATION
from ansible_collections.plainkube.cluster.plugins.module_utils._etcd_backup.stored import BackupError

ROOT = Path(__file__).resolve().parents[5]
NOW = datetime(2026, 11, 21, 17, 0, tzinfo=timezone.utc)
VALUES: dict[str, Any] = {
    "cluster": "east",
    "host": "e1",
    "endpoints": ["https://10.0.0.1:2379"],
    "environment_file": "/etc/b/environment",
    "password_file": "/etc/b/password",
    "folder": "/var/lib/b",
    "cache": "/var/cache/b",
}


# Configuration


def test_a_configuration_is_read() -> None:
    found = configuration_from({**VALUES, "keep": {"daily": 7}, "include": ["/etc/x"]}, "file")
    assert (found.cluster, found.endpoints, found.include) == ("east", ("https://10.0.0.1:2379",), ("/etc/x",))
    assert found.fresh_minutes == 30


def test_all_faults_of_a_configuration_are_said() -> None:
    wrong = {
        **VALUES,
        "cluster": "",
        "colour": "red",
        "verify": "hope",
        "folder": "here",
        "include": ["etc"],
        "keep": {"hours": 3, "daily": -1},
    }
    with pytest.raises(BackupError) as caught:
        configuration_from(wrong, "/etc/config.json")
    for words in (
        "/etc/config.json",
        "colour",
        "cluster: required",
        "'hope'",
        "'here'",
        "'etc'",
        "'hours'",
        "keep.daily",
    ):
        assert words in str(caught.value)


def test_without_a_repository_no_secrets_are_wanted() -> None:
    local = {
        name: value for name, value in VALUES.items() if name not in ("environment_file", "password_file", "cache")
    }
    assert not configuration_from(local, "file").environment_file
    with pytest.raises(BackupError, match="password_file: required; cache: required"):
        configuration_from({**local, "environment_file": "/etc/b/environment"}, "file")


def test_an_environment_is_read_and_its_faults_show_no_value() -> None:
    text = "# note\nRESTIC_REPOSITORY=/srv/b\n\nAWS_SECRET_ACCESS_KEY=a=b c\n"
    assert parse_environment(text, "file") == {"RESTIC_REPOSITORY": "/srv/b", "AWS_SECRET_ACCESS_KEY": "a=b c"}
    for wrong in ("RESTIC_REPOSITORY=/srv/b\nhush hush\n", "AWS_SECRET_ACCESS_KEY=hush\n"):
        with pytest.raises(BackupError) as caught:
            parse_environment(wrong, "file")
        assert "hush" not in str(caught.value)


@pytest.mark.parametrize(
    ("address", "user", "wanted"),
    [
        ("rest:https://host/b/", "me", "rest:https://me:p%40ss%2F@host/b/"),
        ("rest:http://host:8000", "me", "rest:http://me:p%40ss%2F@host:8000"),
        ("rest:https://host/b/", "", "rest:https://host/b/"),
        ("s3:https://host/b", "me", "s3:https://host/b"),
    ],
)
def test_a_rest_server_s_password_goes_into_the_address(address: str, user: str, wanted: str) -> None:
    found = repository_of({"RESTIC_REPOSITORY": address, "RESTIC_REST_USERNAME": user, "RESTIC_REST_PASSWORD": "p@ss/"})
    assert found == wanted
    assert "p%40ss" not in shown_repository(found)


def test_secrets_are_masked_wherever_they_stand() -> None:
    text = "rest:https://me:open@host/x said: sesame and sesame-and-more"
    assert without_secrets(text, ["sesame", "sesame-and-more", "x"]) == "rest:https://me:***@host/x said: *** and ***"
    assert without_secrets(r'{"message":"a\u0026b+c a%26b%2Bc"}', ["a&b+c"]) == '{"message":"*** ***"}'


# restic arguments


def test_a_snapshot_is_stored_under_the_cluster_s_name() -> None:
    words = backup_arguments("east", ["plainkube-etcd", "proven"], ["etcd.db"])
    assert words[words.index("--host") + 1] == "east"
    assert words[-2:] == ["--", "etcd.db"]


def test_restic_says_what_it_stored() -> None:
    text = '{"message_type":"status","percent_done":0}\nnot json\n{"message_type":"summary","snapshot_id":"b3701637"}\n'
    assert stored_id(text) == "b3701637"
    for wrong in ("", '{"message_type":"status"}', "[]"):
        with pytest.raises(BackupError):
            stored_id(wrong)


@pytest.mark.parametrize(
    ("repository", "where"),
    [
        ("sftp:me@host:/srv/b", ["me@host"]),
        ("sftp://me@host:2222//srv/b", ["-p", "2222", "me@host"]),
        ("sftp://me@host/srv/b", ["me@host"]),
    ],
)
def test_sftp_knows_its_key_and_its_server(repository: str, where: list[str]) -> None:
    option, command = sftp_arguments(repository, "/k", "/hosts")
    words = command.split()
    assert option == "-o"
    assert words[-len(where) - 2 :] == [*where, "-s", "sftp"]
    assert {"BatchMode=yes", "StrictHostKeyChecking=yes", "UserKnownHostsFile=/hosts", "/k"} <= set(words)
    assert sftp_arguments("/srv/b", "/k", "/hosts") == []


# Messages from restic 0.14. Later versions have dedicated exit codes.
@pytest.mark.parametrize(
    ("words", "rc", "kind", "says"),
    [
        ("Fatal: wrong password or no key found\n", 1, BackupError, "wrong password"),
        ("Fatal: whatever\n", 12, BackupError, "wrong password"),
        (
            "Fatal: unable to open config file: stat /srv/b/config: no such file or directory\n"
            "Is there a repository at the following location?\n/srv/b\n",
            1,
            RepositoryMissing,
            "there is no repository at this address",
        ),
        (
            "Fatal: unable to open config file: <config/> does not exist\n",
            1,
            RepositoryMissing,
            "no repository at this address",
        ),
        (
            "Fatal: unable to open config file: dial tcp: connect: connection refused\n"
            "Is there a repository at the following location?\n",
            1,
            BackupError,
            "connection refused",
        ),
        ("unable to create lock in backend: repository is already locked by PID 5\n", 1, RepositoryBusy, "PID 5"),
        ("", 1, BackupError, "no output"),
        (
            '{"message_type":"exit_error","code":10,"message":"Fatal: repository does not exist: no config file"}\n',
            10,
            RepositoryMissing,
            "address: repository does not exist: no config file.",
        ),
    ],
)
def test_restic_s_words_become_ours(words: str, rc: int, kind: type[BackupError], says: str) -> None:
    fault = restic_fault(words, "rest:https://me:hush@host/b", rc)
    assert fault.__class__ is kind
    assert says in str(fault)
    assert "rest:https://me:***@host/b" in str(fault)


# Repository location


@pytest.mark.parametrize(
    ("used", "found", "words"),
    [
        (Place(), Place("/srv/b"), ""),
        (Place(), Place("/srv/b", "one"), ""),
        (Place("/srv/b", "one"), Place("/srv/b", "one"), ""),
        (Place("/srv/b", "one"), Place("/srv/other"), ""),
        (Place("/srv/b", "one"), Place("/srv/b"), "it no longer exists"),
        (Place("/srv/b", "one"), Place("/srv/b", "two"), "its ID is two, but this host has used repository one"),
        # Records from before repository IDs were stored.
        (Place("/srv/b"), Place("/srv/b"), "it no longer exists"),
        (Place("/srv/b"), Place("/srv/b", "one"), ""),
    ],
)
def test_a_repository_that_was_used_has_to_be_there(used: Place, found: Place, words: str) -> None:
    assert words in place_fault(used, found)
    assert bool(words) == bool(place_fault(used, found))
    assert place_from(asdict(used)) == used


@pytest.mark.parametrize("values", [None, {}, {"address": "/srv/b"}, {"address": 1, "id": "one"}])
def test_a_place_that_was_noted_badly_is_none(values: Any) -> None:
    assert place_from(values) == Place()


# Metrics

SNAPSHOT = {"timestamp": 1.5e9, "size": 5, "revision": 7, "key_count": 2}


def test_metrics_are_what_a_collector_reads() -> None:
    record = Record(last_run=1.5e9, last_success=1.4e9, ok=False, seconds=2.5, snapshot=SNAPSHOT)
    lines = metrics_text("backup", "east", record).splitlines()
    values = dict(line.rsplit(" ", 1) for line in lines if not line.startswith("#"))
    assert values['plainkube_etcd_backup_last_run_ok{cluster="east"}'] == "0"
    assert values['plainkube_etcd_backup_last_success_timestamp_seconds{cluster="east"}'] == "1400000000"
    assert values['plainkube_etcd_backup_seconds{cluster="east"}'] == "2.5"
    assert values['plainkube_etcd_backup_snapshot_revision{cluster="east"}'] == "7"
    for line in lines:
        assert re.fullmatch(r'# (HELP|TYPE) [a-z_]+ \S.*|[a-z_]+\{cluster="east"\} [0-9.e+]+', line)
    assert len({line for line in lines if line.startswith("# TYPE")}) == len(values)


def test_before_the_first_success_nothing_is_called_proven() -> None:
    found = {metric.name: metric.value for metric in metrics_of("backup", Record(last_run=1.0))}
    assert found["plainkube_etcd_backup_proven"] == 0
    assert "plainkube_etcd_backup_snapshot_revision" not in found


def test_every_alert_asks_for_a_metric_that_is_written() -> None:
    written = {
        metric.name for run in ("backup", "check", "rehearsal") for metric in metrics_of(run, Record(snapshot=SNAPSHOT))
    }
    rules = ROOT / "roles/etcd_backup/templates/etc/plainkube/etcd-backup/prometheus-rules.yml.j2"
    asked = set(re.findall(r"plainkube_etcd_[a-z_]+", rules.read_text(encoding="utf-8")))
    assert asked
    assert asked <= written


@pytest.mark.parametrize("values", [None, [], {"colour": "red"}])
def test_a_note_that_is_none_is_as_good_as_no_note(values: Any) -> None:
    assert record_from(values) == Record()


# The role installs every file that the program imports, and the configuration is where the program looks for it


def test_the_program_looks_where_the_role_writes() -> None:
    template = ROOT / "roles/etcd_backup/templates" / (CONFIGURATION[1:] + ".j2")
    assert template.is_file()


def test_every_name_of_the_configuration_is_one_that_the_program_knows() -> None:
    variables = yaml.safe_load((ROOT / "roles/etcd_backup/vars/main.yml").read_text(encoding="utf-8"))
    assert set(variables["__etcd_backup_config"]) <= {item.name for item in fields(Configuration)}
