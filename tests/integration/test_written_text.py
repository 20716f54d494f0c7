# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Any text that a writer accepts is read back unchanged by the program for which it was written."""

from __future__ import annotations

import ctypes
import itertools
import json
import os
import random
import re
import socket
import struct
import subprocess
import time
from pathlib import Path

import pytest
import yaml
from ansible_collections.plainkube.cluster.plugins.filter._compute import compute
from ansible_collections.plainkube.cluster.plugins.module_utils._artifacts.versions import component_versions
from ansible_collections.plainkube.cluster.plugins.module_utils._etcd_backup.backup import parse_environment
from ansible_collections.plainkube.cluster.plugins.module_utils._host.unit_text import command_of, flag_value
from ansible_collections.plainkube.cluster.plugins.plugin_utils._text import systemd_text, yaml_text
from ansible_collections.plainkube.cluster.plugins.plugin_utils._text.unwritable import Unwritable
from api_servers import artifacts, extract
from hypothesis import Phase, given, settings, strategies
from server_ports import free_ports

# Mostly what means something in one of the formats.
PIECES = [
    *" \t\n\r\0\x1b\x7f\x85\xa0\u2028\ufeff\uffffä€😀",
    *"!\"#$%&'()*+,-./:;<=>?@[\\]^_`{|}~abehnxy019",
    *("%h", "%2F", "${b}", "$_PWD", "{$b}", "\\n", "\\ud83d", ": ", " #", "0x", "no", "null", "2001-1-2", "---"),
]
VERSIONS = component_versions("")


def generated(test):
    """Run a test with two seeds. Each stands for hundreds of texts, which one process reads."""
    return settings(max_examples=2, phases=[Phase.generate])(given(seed=strategies.integers())(test))


def texts(seed, count=600):
    dice = random.Random(seed)
    return sorted({*PIECES, *("".join(dice.choices(PIECES, k=dice.randint(2, 6))) for _number in range(count))})


def written(target, values):
    """Return the values that the writer accepts, each with what it writes."""
    found = {}
    for value in values:
        try:
            found[value] = compute(value, target, "The value")
        except Unwritable:
            assert target in ("keepalived", "coredns", "systemd_setting") or not value.isprintable()
    assert len(found) > len(values) / 4
    return found


def run(*command, **options):
    done = subprocess.run(command, capture_output=True, check=False, timeout=120, **options)
    return done.returncode, (done.stdout + done.stderr).decode()


@pytest.fixture(scope="module")
def folder(tmp_path_factory):
    return tmp_path_factory.mktemp("written")


def as_systemd_loads(folder, unit, setting):
    (folder / "a.service").write_bytes(unit.encode())
    environment = {**os.environ, "SYSTEMD_LOG_LEVEL": "debug"}
    code, said = run("systemd-analyze", "verify", "--man=no", folder / "a.service", env=environment)
    assert code == 0, said
    assert not re.findall(r"(?m)^.*a\.service:\d+: .*", said)
    return re.findall(rf"(?m)^\t+{setting}: (.*)$", said)


@generated
def test_systemd_and_our_own_readers_get_each_argument(folder, seed):
    extra = {f"f{at:04}": text for at, text in enumerate(written("systemd_argument", texts(seed)))}
    unit = "[Service]\n" + systemd_text.command("ExecStart=/bin/true \\\n  EXTRA_ARGUMENTS \\\n  --last=1\n", extra)
    expected = ["/bin/true", *(f"--{name}={text}" for name, text in extra.items()), "--last=1"]
    (line,) = as_systemd_loads(folder, unit, "Command Line")
    shown = [quoted or plain for quoted, plain in re.findall(r'"((?:\\.|[^"\\])*)"|([^ ]+)', line)]
    words = [re.sub(r"\\(.)", lambda found: found[1].replace("t", "\t"), word) for word in shown]
    # systemd replaces variables only when it starts the command.
    assert [
        re.sub(r"\$\$|\$\{", lambda found: {"$$": "$"}.get(found[0], "VARIABLE"), word) for word in words
    ] == expected
    assert command_of(unit) == expected
    some = list(extra)[::20]
    assert [flag_value(unit, name) for name in some] == [extra[name] for name in some]


@generated
def test_systemd_gets_paths_and_variables(folder, seed):
    paths = [f"/{at}{text.replace('/', '')}" for at, text in enumerate(texts(seed, 300))]
    words = written("systemd_word", paths)
    unit = "[Service]\nExecStart=/bin/true\n" + "".join(f"ReadWritePaths={word}\n" for word in words.values())
    assert as_systemd_loads(folder, unit, "ReadWritePaths") == [" ".join(words)]
    words = written("systemd_word", [f"V{at}={path}" for at, path in enumerate(paths)])
    lines = written("systemd_setting", [path for path in paths if path == path.strip()])
    unit = "[Service]\nExecStart=/bin/true\n" + "".join(f"Environment={word}\n" for word in words.values())
    unit += "[Unit]\n" + "".join(f"ConditionPathExists={line}\n" for line in lines.values())
    found = as_systemd_loads(folder, unit, "(?:Environment|ConditionPathExists)")
    assert sorted(found) == sorted([*words, *(f"{path} untested" for path in lines)])


@generated
def test_systemd_gets_the_values_of_an_environment_file(folder, seed):
    values = written("systemd_variable", texts(seed))
    path = folder / "environment"
    path.write_bytes("".join(f"V{at}={text}\n" for at, text in enumerate(values.values())).encode())
    # Only a running systemd reads such a file for a unit, so its parser is called directly.
    (library,) = Path("/usr/lib").glob("*/systemd/libsystemd-shared-*.so")
    found = ctypes.POINTER(ctypes.c_char_p)()
    assert ctypes.CDLL(str(library)).load_env_file(None, bytes(path), ctypes.byref(found)) >= 0
    read = [item.decode() for item in itertools.takewhile(bool, found)]
    assert read == [f"V{at}={value}" for at, value in enumerate(values)]


@pytest.mark.parametrize("shell", ["sh", "bash"])
@generated
def test_a_shell_and_the_backup_get_the_same_variables(folder, shell, seed):
    values = written("shell", texts(seed))
    expected = {"RESTIC_REPOSITORY": "/a", **{f"V{at}": value for at, value in enumerate(values)}}
    text = "RESTIC_REPOSITORY=/a\n" + "".join(f"V{at}={text}\n" for at, text in enumerate(values.values()))
    (folder / "environment").write_bytes(text.encode())
    # Without a PATH, a mistake in the quotes starts no program.
    code, said = run(f"/bin/{shell}", "-c", "set -a; PATH=; . ./environment; /usr/bin/env -0", cwd=folder, env={})
    assert code == 0, said
    found = dict(item.split("=", 1) for item in said.split("\0")[:-1])
    assert {name: found.get(name) for name in expected} == expected
    assert parse_environment(text, "environment") == expected


@generated
def test_haproxy_gets_each_word(folder, seed):
    words = written("haproxy", texts(seed))
    (folder / "haproxy.cfg").write_bytes("".join(f".notice {word}\n" for word in words.values()).encode())
    _code, said = run("/usr/sbin/haproxy", "-c", "-f", "haproxy.cfg", cwd=folder)
    assert re.findall(r"(?m)^\[NOTICE\].*?\[haproxy.cfg:\d+\]: '(.*)'\.$", said) == list(words)


@generated
def test_keepalived_gets_each_password(tmp_path_factory, seed):
    folder = tmp_path_factory.mktemp("keepalived")
    words = written("keepalived", [text for text in texts(seed, 180) if len(text.encode()) <= 8])
    instance = (
        "vrrp_instance i{0} {{\ninterface veth0\nvirtual_router_id {0}\n"
        "authentication {{\nauth_type PASS\nauth_pass {1}\n}}\nvirtual_ipaddress {{\n192.0.2.{0}/32\n}}\n}}\n"
    )
    (folder / "conf").write_bytes("".join(instance.format(*item) for item in enumerate(words.values(), 1)).encode())
    # Its interface stays down, in a network of its own.
    options = "--dont-fork --log-console --no-syslog --vrrp --dump-conf -f conf -p $PWD/main -r $PWD/vrrp"
    command = ["unshare", "--net", "sh", "-c", f"ip link add type veth && exec keepalived {options} 2>log"]
    log, deadline = folder / "log", time.monotonic() + 60
    log.touch()
    with subprocess.Popen(command, cwd=folder) as keepalived:
        # The interfaces follow the instances in its dump.
        while b"< Interfaces >" not in log.read_bytes() and keepalived.poll() is None and time.monotonic() < deadline:
            time.sleep(0.1)
        keepalived.terminate()
    said = log.read_bytes().decode()
    assert re.findall(r"   Password = (.*)\n", said) == list(words), said[-2000:]
    assert not re.findall(r"Line \d+\).*", said)


def authors(port):
    """Return the words of the plugin chaos, which CoreDNS serves as text records."""
    question = struct.pack("!6H", 1, 0, 1, 0, 0, 0) + b"\7authors\4bind\0\0\x10\0\3"
    with socket.create_connection(("127.0.0.1", port), timeout=10) as client, client.makefile("rb") as answer:
        client.sendall(struct.pack("!H", len(question)) + question)
        records = answer.read(*struct.unpack("!H", answer.read(2)))[len(question) :]
    # A record has its name, type, class, time to live and length, and then the text with its own length.
    parts = re.split(rb"(?s)(?:\xc0\x0c|\x07authors\x04bind\0)\0\x10\0\x03\0{4}...", records)
    return {part.decode() for part in parts[1:]}


@pytest.fixture(scope="module")
def programs(folder):
    found = artifacts({"coredns-binary": VERSIONS["coredns"], "kubectl": VERSIONS["kubernetes"]})
    found["kubectl"].chmod(found["kubectl"].stat().st_mode | 0o111)
    return {"coredns": extract(found["coredns-binary"], "coredns", folder), "kubectl": found["kubectl"]}


@generated
def test_coredns_gets_each_word(folder, programs, seed):
    lines = written("coredns", texts(seed))
    (port,) = free_ports(1)
    corefile = f".:{port} {{\nbind 127.0.0.1\nchaos version {' '.join(lines.values())}\n}}\n"
    (folder / "Corefile").write_bytes(corefile.encode())
    found, deadline = None, time.monotonic() + 60
    with subprocess.Popen([programs["coredns"], "-conf", folder / "Corefile"]) as coredns:
        try:
            while found is None and coredns.poll() is None and time.monotonic() < deadline:
                try:
                    found = authors(port)
                except ConnectionRefusedError:
                    time.sleep(0.05)
        finally:
            coredns.kill()
    assert found == {word for value in lines for word in value.split()}


@generated
def test_go_and_python_get_each_text_of_yaml(programs, seed):
    values = texts(seed)
    scalars = [yaml_text.scalar(value) for value in values]
    text = "apiVersion: example.org/v1\nkind: Texts\nmetadata: {name: a}\nspec:\n"
    text += f"  flow: [{', '.join(scalars)}]\n  json: {yaml_text.from_json(json.dumps(values))}\n"
    text += "  block:\n" + "".join(f"    - {scalar}: {scalar}\n" for scalar in scalars)
    expected = {"flow": values, "json": values, "block": [{value: value} for value in values]}
    assert yaml.load(text, yaml.CSafeLoader)["spec"] == expected
    command = [programs["kubectl"], "--kubeconfig=/dev/null", "label", "--local", "-f-", "a=b", "-ojson"]
    code, said = run(*command, input=text.encode())
    assert code == 0, said
    assert json.loads(said)["spec"] == expected
