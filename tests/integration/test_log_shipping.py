# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The configuration of the role log_shipping in a real rsyslogd, which has a /var/log and a journal of its own."""

from __future__ import annotations

import contextlib
import json
import os
import re
import shlex
import shutil
import socketserver
import ssl
import struct
import subprocess
import sys
import threading
import time
from pathlib import Path

import pytest
from ansible.plugins.filter.urlsplit import split_url
from ansible_collections.plainkube.cluster.plugins.module_utils._base.http_client import ask
from ansible_collections.plainkube.cluster.plugins.module_utils._checks.protection import attempt_log_server
from role_templates import CHECKOUT, plain_jinja
from server_ports import free_port

ROLE = CHECKOUT / "roles/log_shipping"
# Another release, as a command line.
RSYSLOGD = shlex.split(os.environ.get("RSYSLOGD", "/usr/sbin/rsyslogd"))
POD = "log/pods/shop_web-1.a_0b5c/nginx"
AT = b"2026-01-02T03:04:05.123456789+01:00"
NOTHING = {"deleted": 0, "killed": 0, "queue_full": 0}
FORGED = b'x","_pod":"other"}\\ ] [a@1 pod="other"] %msg% 30 <0>1 - other'


def wait_for(condition):
    end = time.monotonic() + 60
    while not condition():
        assert time.monotonic() < end
        time.sleep(0.02)


def line(text, kind=b"stdout F"):
    return b"%s %s %s\n" % (AT, kind, text)


class Host:
    """The logs of a host, and its rsyslogd."""

    def __init__(self, folder):
        self.folder, self.port, self.processes = folder, free_port(), []
        self.metrics_port, self.reader = free_port(), None
        self.journal = folder / "run/log/journal"
        for path in (POD, "log/kube-apiserver", "run/state", self.journal):
            (folder / path).mkdir(parents=True)

    def write(self, content, path=f"{POD}/0.log"):
        (self.folder / path).parent.mkdir(parents=True, exist_ok=True)
        with (self.folder / path).open("ab") as stream:
            stream.write(content)

    def note(self, times=1, **fields):
        """Add an entry to the journal."""
        entry = b"__REALTIME_TIMESTAMP=%d\n__MONOTONIC_TIMESTAMP=%d\n_BOOT_ID=%s\n" % (
            1767319445500000,
            time.monotonic_ns() // 10**3,
            b"1" * 32,
        )
        entry += b"".join(b"%s\n%s%s\n" % (k.encode(), struct.pack("<Q", len(v)), v) for k, v in fields.items())
        command = ["/lib/systemd/systemd-journal-remote", "-o", self.journal / "system.journal", "-"]
        subprocess.run(
            command, input=b"".join(entry + b"N=%d\n\n" % n for n in range(times)), check=True, capture_output=True
        )

    def start(self, scheme="gelf+tcp", **inputs):
        environment = plain_jinja()
        environment.filters["ansible.builtin.urlsplit"] = split_url
        text = environment.from_string((ROLE / "templates/etc/plainkube/log-shipping/rsyslog.conf.j2").read_text())
        config = text.render(
            {"log_shipping_queue_mib": 16, "log_shipping_server_name": "logs.example.org", **inputs},
            plainkube_log_server=f"{scheme}://127.0.0.1:{self.port}",
            plainkube_cluster_name="test",
            inventory_hostname="alpha",
            cluster_kinds=["nodes"],
            cluster_is_control_plane=True,
            log_shipping_ca="given",
        )
        config = config.replace("/var/lib/private/plainkube/log-shipping", "/run/state")
        config = config.replace("/etc/plainkube/log-shipping", str(self.folder))
        self.reader = self.reader or self.read(audit=inputs.get("log_shipping_audit", False))
        return self.run("shipper", config.replace('nterval="10"', 'nterval="1"'))

    def read(self, audit=False):
        command = [sys.executable, "-B", ROLE / "files/log_reader.py", "run/state", "16", str(self.metrics_port)]
        command += ["log/pods/*/*", *["log/kube-apiserver"] * audit]
        self.processes.append(subprocess.Popen(command, cwd=self.folder))
        wait_for(self.lost)
        return self.processes[-1]

    def lost(self):
        with contextlib.suppress(OSError):
            text = ask(f"http://127.0.0.1:{self.metrics_port}/metrics", 30)[1]
            return {cause: int(count) for cause, count in re.findall(r'cause="(\w+)"} (\d+)', text)}
        return {}

    def run(self, name, config):
        (self.folder / f"{name}.conf").write_text(config)
        script = 'mount --bind log /var/log && mount --bind run /run && exec "$@"'
        command = [*RSYSLOGD, "-n", "-iNONE", "-f", f"{self.folder}/{name}.conf"]
        with (self.folder / f"{name}.out").open("a") as output:
            process = subprocess.Popen(
                ["unshare", "--mount", "sh", "-c", script, "-", *command], cwd=self.folder, stderr=output
            )
        self.processes.append(process)
        return process

    def complaints(self):
        return (self.folder / "shipper.out").read_text()

    def queued(self):
        return sum(path.stat().st_size for path in self.folder.glob("run/state/queue.0*"))

    def certify(self, name, dns_name):
        """Write a certificate that is its own CA."""
        command = f"openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN={name} "
        command += f"-addext subjectAltName=DNS:{dns_name} -keyout {name}.key -out {name}.crt"
        subprocess.run(command.split(), cwd=self.folder, check=True, capture_output=True)

    @contextlib.contextmanager
    def receiving(self, certificate=None):
        """Run a GELF server, and yield the list of its messages."""
        messages, done = [], threading.Event()
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        if certificate:
            context.load_cert_chain(self.folder / f"{certificate}.crt", self.folder / f"{certificate}.key")

        class Handler(socketserver.BaseRequestHandler):
            def handle(self):
                plain, rest = self.request, b""
                plain.settimeout(20)
                with (
                    contextlib.suppress(OSError),
                    context.wrap_socket(plain, server_side=True) if certificate else plain as stream,
                ):
                    stream.settimeout(0.05)
                    while not done.is_set():
                        with contextlib.suppress(TimeoutError):
                            if not (data := stream.recv(2**20)):
                                return
                            *frames, rest = (rest + data).split(b"\0")
                            messages.extend([json.loads(frame.decode()) for frame in frames])

        class Server(socketserver.ThreadingTCPServer):
            allow_reuse_address = True

        with Server(("127.0.0.1", self.port), Handler) as server:
            threading.Thread(target=server.serve_forever, args=(0.01,)).start()
            try:
                yield messages
            finally:
                done.set()
                server.shutdown()


@pytest.fixture
def host(tmp_path):
    found = Host(tmp_path)
    yield found
    for process in found.processes:
        process.kill()
        process.wait()
    print(found.complaints())


def stop(process):
    process.terminate()
    assert process.wait(60) == 0


def texts(messages):
    return [message["short_message"] for message in messages]


def test_any_line_is_one_message_with_true_fields_after_an_outage_and_a_restart(host):
    awkward = {FORGED: FORGED.decode(), b"\xff\xc3 gr\xc3\xbc\xc3\x9f\x1b\t\r": "?? grüß\x1b\t\r", b"a\0b": "ab"}
    host.write(b"".join(map(line, [*awkward, b""])) + line(b"p" * 16384, b"stderr P") + b"torn\n")
    host.write("ü".encode().join([b"x", *[b""] * 200_000]) + b"\n", "log/kube-apiserver/audit.log")
    host.note(MESSAGE=b"about the server", _SYSTEMD_UNIT=b"plainkube-log-shipping.service")
    host.note(MESSAGE=b"one\n\xfftwo", PRIORITY=b"3", SYSLOG_IDENTIFIER=b'a"\xff b', _SYSTEMD_UNIT=rb"a\x2db.service")
    host.note(MESSAGE=b"\x01" * 500_000)
    first = host.start(log_shipping_audit=True)
    host.write(b"".join(line(b"%d" % number) for number in range(400)), "log/pods/a_b_c/d/0.log")
    wait_for(host.queued)
    stop(first)
    host.start(log_shipping_audit=True)
    with host.receiving() as messages:
        wait_for(lambda: len(set(texts(messages))) >= 408)
    common = {"version": "1.1", "host": "alpha", "_cluster": "test"}
    pod = {**common, "level": 6, "_log": "container", "_program": "nginx"}
    pod |= {"_namespace": "shop", "_pod": "web-1.a", "_container": "nginx"}
    written = {**pod, "timestamp": 1767319445.123456, "_stream": "stdout"}
    found = {message.pop("short_message"): message for message in messages}
    assert len(messages) < len(found) + 5
    assert [found.pop(text) for text in awkward.values()] == [written] * 3
    assert found.pop("p" * 16384) == {**written, "_stream": "stderr", "_partial": "true"}
    assert found.pop("torn").items() > pod.items()
    journal = {"timestamp": 1767319445.5, "level": 3, "_log": "journal", "_program": "a", "_unit": r"a\x2db.service"}
    assert found.pop("one\n?two") == {**common, **journal}
    assert found.pop("x" + "ü" * 32767).items() > {"_log": "audit", "_truncated": "true"}.items()
    assert found.pop("\x01" * 65536)["_truncated"] == "true"
    assert found.keys() == set(map(str, range(400)))


def test_logs_are_followed_through_a_rotation_and_the_audit_log_stays(host):
    host.write(b"secret\n", "log/kube-apiserver/audit.log")
    host.write(line(b"before" * 100))
    with host.receiving() as messages:
        host.start()
        wait_for(lambda: messages)
        # The kubelet renames the file, and then asks containerd to open a new one.
        (host.folder / POD / "0.log").rename(host.folder / POD / "0.log.20260102-030405")
        host.write(line(b"between"), f"{POD}/0.log.20260102-030405")
        host.write(line(b"after"))
        host.write(line(b"new pod"), "log/pods/a_b_c/d/0.log")
        wait_for(lambda: len(messages) >= 4)
    assert sorted(texts(messages)) == ["after", "before" * 100, "between", "new pod"]


def test_a_full_queue_stops_growing_and_reading(host):
    host.write(b"".join(line(b"%d %s" % (number, b"x" * 16000)) for number in range(1600)))
    host.start()
    wait_for(lambda: host.queued() > 14.4 * 2**20)
    shutil.rmtree(host.folder / POD)
    host.write(line(b"finds no room"), "log/pods/a_b_c/d/0.log")
    wait_for(lambda: len(open_logs(host)) == 2)
    shutil.rmtree(host.folder / "log/pods/a_b_c")
    wait_for(lambda: host.lost()["deleted"])
    # The 1,000 lines that may have been in memory take 32 MiB. The whole file would take 50.
    assert host.queued() < 47 * 2**20
    with host.receiving() as messages:
        wait_for(lambda: len(set(texts(messages))) == 1600)
    assert host.lost() == {**NOTHING, "deleted": 1}


@pytest.mark.long
def test_lines_of_the_journal_that_find_no_room_are_counted(host):
    host.note(7000, MESSAGE=b"x" * 16000)
    host.start()
    wait_for(lambda: host.lost()["queue_full"])


@pytest.mark.long
@pytest.mark.parametrize("is_up", [True, False], ids=["server up", "server down"])
def test_stops_during_a_burst_lose_no_line(host, is_up):
    with contextlib.ExitStack() as stack:
        messages = stack.enter_context(host.receiving()) if is_up else []
        for burst in range(5):
            before = len(messages) + host.queued()
            host.write(b"".join(line(b"%d %d" % (burst, number)) for number in range(2000)))
            sender = host.start()
            wait_for(lambda before=before: len(messages) + host.queued() > before)
            stop(sender)
        messages = messages if is_up else stack.enter_context(host.receiving())
        host.start()
        with contextlib.suppress(AssertionError):
            wait_for(lambda: len(set(texts(messages))) == 10000)
    assert (len(set(texts(messages))), host.lost()) == (10000, NOTHING)


def open_logs(host):
    return [path for path in map(os.path.realpath, Path(f"/proc/{host.reader.pid}/fd").iterdir()) if "/pods/" in path]


@pytest.mark.parametrize("pods", [8, pytest.param(120, marks=pytest.mark.long)])
def test_logs_flow_while_pods_end_each_second_and_files_are_rotated(host, pods):
    with host.receiving() as messages:
        host.start()
        for number in range(pods):
            host.write(line(b"job %d" % number), job := f"log/pods/a_job-{number}_c/d/0.log")
            host.write(line(b"web %d" % number))
            (host.folder / POD / "0.log").rename(rotated := host.folder / POD / f"0.log.20260102-{number:06}")
            wait_for(lambda number=number: {f"job {number}", f"web {number}"} <= set(texts(messages)))
            host.write(line(b"last words %d" % number)[:-1], job)
            shutil.rmtree((host.folder / job).parents[1])
            rotated.unlink()
        wait_for(lambda: len(messages) >= 3 * pods and not open_logs(host))
    assert (len(messages), len(set(texts(messages))), host.lost()) == (3 * pods, 3 * pods, NOTHING)


def test_the_reader_goes_on_where_rsyslog_and_it_have_stopped(host):
    host.write(line(b"older"), f"{POD}/0.log.20260101-000000")
    host.write(line(b"sent by release 1.0.0" * 50))
    former = host.run(
        "former",
        """global(workDirectory="/run/state") module(load="imfile")
        input(type="imfile" file="/var/log/pods/*/*/*.log" tag="a" ruleset="a")
        ruleset(name="a") { action(type="omfile" file="/run/sent") }""",
    )
    wait_for((host.folder / "run/sent").exists)
    stop(former)
    for state in host.folder.glob("run/state/imfile-state:*"):
        # The reader of this test does not see them in /var.
        state.write_text(state.read_text().replace(r"\/var\/", ""))
    host.write(line(b"first"))
    with host.receiving() as messages:
        host.start()
        wait_for(lambda: messages)
        stop(host.reader)
        host.write(line(b"second"))
        (host.folder / POD / "0.log").rename(host.folder / POD / "0.log.20260102-030405")
        host.write(line(b"third"))
        host.read()
        wait_for(lambda: len(messages) >= 3)
    assert (sorted(texts(messages)), host.lost()) == (["first", "second", "third"], NOTHING)


def test_lines_go_only_to_the_right_server_and_survive_its_restart(host):
    host.certify("right", "logs.example.org")
    host.certify("misnamed", "other.example.org")
    host.certify("unknown", "logs.example.org")
    host.write(b"".join((host.folder / f"{name}.crt").read_bytes() for name in ("right", "misnamed")), "ca.crt")
    host.write(line(b"first"))
    with host.receiving("misnamed") as messages:
        host.start("gelf+tls")
        wait_for(lambda: "peer name not authorized" in host.complaints())
    with host.receiving("unknown") as more:
        wait_for(lambda: "certificate invalid" in host.complaints())
    assert messages + more == []
    with host.receiving("right") as messages:
        wait_for(lambda: messages)
        check = {"url": f"gelf+tls://127.0.0.1:{host.port}", "ca": f"{host.folder}/ca.crt", "timeout": 30}
        found = [
            attempt_log_server({**check, "server_name": f"{name}.example.org"}).state for name in ("logs", "other")
        ]
        assert found == ["passed", "failed"]
    assert "lines wait on the hosts" in attempt_log_server(check).warnings[0]
    for text in (b"second", b"third"):
        host.write(line(text))
        time.sleep(1.5)
    with host.receiving("right") as messages:
        wait_for(lambda: {"second", "third"} <= set(texts(messages)))


def test_rsyslog_reads_the_syslog_format_over_tls_with_a_client_certificate(host):
    host.certify("ca", "logs.example.org")
    host.certify("client", "alpha")
    host.write(line(FORGED))
    host.note(MESSAGE=b"one\n<0>1 two", PRIORITY=b"3", SYSLOG_IDENTIFIER=b"sshd", _SYSTEMD_UNIT=rb"a\x2db.service")
    receiver = f"""
        global(defaultNetstreamDriverCAFile="{host.folder}/client.crt" parser.escapeControlCharactersOnReceive="off"
               defaultNetstreamDriverCertFile="{host.folder}/ca.crt"
               defaultNetstreamDriverKeyFile="{host.folder}/ca.key")
        module(load="mmpstrucdata")
        module(load="imtcp" streamDriver.name="gtls" streamDriver.mode="1" streamDriver.authMode="x509/certvalid")
        input(type="imtcp" address="127.0.0.1" port="{host.port}" ruleset="received")
        template(name="all" type="string" string="%jsonmesg%\\n")
        ruleset(name="received") {{
          action(type="mmpstrucdata") action(type="omfile" file="{host.folder}/received" template="all")
        }}
    """
    host.write(b"", "received")
    host.run("receiver", receiver)
    host.start("syslog+tls", log_shipping_certificate="given")

    def received():
        lines = (host.folder / "received").read_text().split("\n")[:-1]
        return {found["app-name"]: found for found in map(json.loads, lines)}

    wait_for(lambda: len(received()) > 1)
    assert received().keys() == {"nginx", "sshd"}
    pod, journal = received()["nginx"], received()["sshd"]
    assert (pod["msg"], pod["hostname"]) == (FORGED.decode(), "alpha")
    assert pod["timereported"] == "2026-01-02T03:04:05.123456+01:00"
    fields = {"log": "container", "namespace": "shop", "pod": "web-1.a", "container": "nginx", "stream": "stdout"}
    assert pod["$!"]["rfc5424-sd"] == {"plainkube@32473": {"cluster": "test", **fields}}
    assert (journal["msg"], journal["syslogseverity"]) == ("one\n<0>1 two", "3")
    assert journal["$!"]["rfc5424-sd"]["plainkube@32473"]["unit"] == r"a\x2db.service"
