# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Extra arguments in units, and what the writers leave alone or refuse. Integration tests ask the real parsers."""

from __future__ import annotations

import pytest
from ansible_collections.plainkube.cluster.plugins.filter._compute import WRITERS, compute
from ansible_collections.plainkube.cluster.plugins.module_utils._etcd.unit_file import data_directory
from ansible_collections.plainkube.cluster.plugins.module_utils._etcd_backup.backup import parse_environment
from ansible_collections.plainkube.cluster.plugins.plugin_utils._text.systemd_text import command
from ansible_collections.plainkube.cluster.plugins.plugin_utils._text.unwritable import Unwritable


def unit(*words):
    return " \\\n  ".join(["ExecStart=/bin/web", *words]) + "\n"


OURS = unit("--node-ip=1", "--plugins=A", "EXTRA_ARGUMENTS", "--profiling=false")


@pytest.mark.parametrize(
    ("extra", "words"),
    [
        ({}, "--node-ip=1 --plugins=A --profiling=false"),
        ({"Z": True, "v": 2, "e": None}, "--node-ip=1 --plugins=A --e= --v=2 --Z=True --profiling=false"),
        ({"profiling": "true"}, "--node-ip=1 --plugins=A --profiling=true"),
        ({"node_ip": 2}, "--plugins=A --node_ip=2 --profiling=false"),
        ({"plugins": "B", "node": 3}, "--node-ip=1 --plugins=A --node=3 --plugins=B --profiling=false"),
    ],
)
def test_an_extra_argument_replaces_ours_unless_both_are_needed(extra, words):
    assert command(OURS, extra, adding=["plugins"]) == unit(*words.split())


@pytest.mark.parametrize(
    ("extra", "error"),
    [
        ({"a": "hush\n"}, "The argument a contains a line break"),
        ({"a": ["hush"]}, "The argument a must be text or a number"),
        ({"--v": "hush"}, "'--v' is not the name of an argument"),
        ({"a=hush": ""}, "'a' is not the name of an argument"),
        (["--a=hush"], "must be a mapping"),
    ],
)
def test_what_is_no_argument_is_refused_without_its_value(extra, error):
    with pytest.raises(Unwritable, match=error) as raised:
        command(OURS, extra)
    assert "hush" not in str(raised.value)


def test_the_value_of_one_of_our_flags_stays_one_word():
    assert data_directory(command(unit("--data-dir=/srv/my 50%h", "--name=a"))) == "/srv/my 50%h"
    with pytest.raises(Unwritable, match="The argument data-dir contains a line break"):
        command(unit("--data-dir=/srv\n", "--name=a"))


@pytest.mark.parametrize(
    ("target", "text"),
    [
        *((target, "worker-1.example.org:53/a_b=c,d") for target in WRITERS),
        ("systemd_argument", "--eviction-hard=a<10%,b<5%"),
        ("systemd_argument", "--origins=^https://a$,b#c;d$"),
        ("systemd_argument", "--key=${CREDENTIALS_DIRECTORY}/key"),
        ("systemd_setting", "Sun *-*-* 03:00"),
        ("systemd_setting", "100%"),
        ("systemd_variable", "http://me:a%40$b&c@proxy:3128"),
        ("shell", "rest:https://[2001:db8::1]:8000/a+b"),
        ("haproxy", "/ready?a=%20&b=$c"),
        ("keepalived", "a$b'c\\d"),
        ("coredns", "192.0.2.1 tls://[2001:db8::1]:853"),
    ],
)
def test_what_needs_no_quotes_gets_none_so_that_nothing_restarts(target, text):
    assert compute(text, target, "a") == text


@pytest.mark.parametrize(
    ("target", "text"),
    [
        *((target, text) for target in WRITERS for text in ("a\nb", "a\0")),
        ("keepalived", "two words"),
        ("coredns", ["192.0.2.1", "192.0.2.2#dns.example.org"]),
        ("in_quotes", 'a"b'),
    ],
)
def test_what_a_format_cannot_carry_is_refused(target, text):
    with pytest.raises(Unwritable, match=r"^the_input "):
        compute(text, target, "the_input")


@pytest.mark.parametrize("value", ["a${b}c", "two words", "it's", "'a'", '"a b"', "'", "''", "a\\"])
def test_the_backup_reads_the_unquoted_values_of_earlier_releases(value):
    assert parse_environment(f"RESTIC_REPOSITORY=/a\nKEY={value}\n", "environment")["KEY"] == value
