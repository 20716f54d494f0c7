#!/usr/bin/python3
# Managed by plainkube.cluster, role log_shipping.
# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Hands the lines of containers' logs and of the audit log to rsyslog, and serves metrics about what is lost.

rsyslog's own input for files stalls, and then loses whole files, on a node where pods end every few seconds.
Usage: log-reader STATE_DIRECTORY QUEUE_MIB METRICS_PORT [DIRECTORY_PATTERN ...]
"""

from __future__ import annotations

import contextlib
import fcntl
import os
import re
import signal
import socket
import sys
import termios
import threading
import time
from collections.abc import Callable, Sequence
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path

from log_files import Logs

SCAN_SECONDS, SAVE_SECONDS, STOP_SECONDS = 1, 10, 5
# rsyslog discards what does not fit into its queue. Lines of files can wait, and leave the rest to the journal.
QUEUE_SHARE = 0.9
# What no audit policy can leave out: the command of an exec, the query of a proxied request, and the message of a
# refusal, which may quote the whole object. These are patterns, because a long event arrives without its end.
QUERY = re.compile(rb'("requestURI":"[^"?]*/(?:pods|services|nodes)/[^/"?]+/(?:exec|proxy)[^"?]*\?)(?:[^"\\]|\\.)*')
MESSAGE = re.compile(rb'("message":")(?:[^"\\]|\\.)*')


def without_secrets(event: bytes) -> bytes:
    """Return a line of the audit log without the parts that can have secrets."""
    event = QUERY.sub(rb"\1<removed>", event, count=1)
    return MESSAGE.sub(rb"\1<removed>", event) if b'"status":"Failure"' in event else event


def messages(path: str, lines: Sequence[bytes]) -> bytes:
    """Return lines in the format of RFC 5424. Those of a container begin with the path of their file."""
    if Path(path).name.startswith("audit"):
        head, lines = b"<86>1 - - audit - - - ", [without_secrets(line) for line in lines]
    else:
        head = b"<14>1 - - container - - - %s " % b"".join(os.fsencode(path).split())
    return b"".join(head + line + b"\n" for line in lines).replace(b"\0", b"")


class Reader:
    """Delivers each line at least once: a position only moves after rsyslog has taken the lines before it."""

    def __init__(self, state: Path, queue_limit: int, directories: Sequence[str]) -> None:
        self._state, self._queue_limit = state, queue_limit
        self._logs = Logs(directories, state, queue_limit)
        self._scanned = self._saved = time.monotonic()
        self._stop_by = 0.0

    def stop(self, *_signal: object) -> None:
        """End after the present batch."""
        self._stop_by = time.monotonic() + STOP_SECONDS

    def run(self) -> None:
        """Deliver lines until stop() is called. While rsyslog is down, files are still opened."""
        while not self._stop_by:
            with socket.socket(socket.AF_UNIX) as line, contextlib.suppress(ConnectionError, TimeoutError):
                line.setblocking(False)
                if not line.connect_ex(str(self._state / "lines.sock")):
                    while not self._stop_by:
                        self._pause(0 if self._round(line) else SCAN_SECONDS)
            self._pause(0 if self._stop_by else SCAN_SECONDS)
        self._logs.save(is_last=True)

    def _round(self, line: socket.socket) -> bool:
        """Deliver a batch of each container, and return whether there was any."""
        has_sent = False
        for log, lines, end in self._logs.batches():
            while self._queue_bytes() > self._queue_limit * QUEUE_SHARE and not self._stop_by:
                self._pause(SCAN_SECONDS)
            if self._stop_by:
                break
            self._deliver(line, messages(log.path, lines))
            log.offset, has_sent = end, True
        return has_sent

    def _deliver(self, line: socket.socket, data: bytes) -> None:
        """Return when rsyslog has read all of it. Raises ConnectionError and TimeoutError."""
        pause = 0.001
        while data or any(fcntl.ioctl(line, termios.TIOCOUTQ, bytes(4))):
            if 0 < self._stop_by < time.monotonic():
                raise TimeoutError
            with contextlib.suppress(BlockingIOError):
                data = data[line.send(data) :]
            self._pause(pause := min(pause * 1.2, 0.1))
        # rsyslog sends nothing. When it closes the connection, the kernel drops what is unread.
        with contextlib.suppress(BlockingIOError):
            line.recv(1)
            raise ConnectionResetError

    def _pause(self, seconds: float) -> None:
        time.sleep(seconds)
        if time.monotonic() - self._scanned >= SCAN_SECONDS:
            self._logs.scan()
            self._scanned = time.monotonic()
        if self._scanned - self._saved >= SAVE_SECONDS:
            # On a full disk, lines still have to leave the host.
            with contextlib.suppress(OSError):
                self._logs.save()
            self._saved = self._scanned

    def _queue_bytes(self) -> int:
        total = 0
        for path in self._state.glob("queue.0*"):
            with contextlib.suppress(FileNotFoundError):
                total += path.stat().st_size
        return total

    def metrics(self) -> str:
        """Return the metrics. rsyslog and its unit add a number to a file for each of their losses."""
        lost = {"deleted": self._logs.lost}
        for cause in ("killed", "queue_full"):
            path = self._state / f"lost.{cause}"
            lost[cause] = sum(map(int, filter(bytes.isdigit, path.read_bytes().split()))) if path.exists() else 0
        lines = [
            f"plainkube_logs_queue_bytes {self._queue_bytes()}",
            f"plainkube_logs_queue_limit_bytes {self._queue_limit}",
            "# TYPE plainkube_logs_lost_total counter",
            *(f'plainkube_logs_lost_total{{cause="{cause}"}} {count}' for cause, count in lost.items()),
        ]
        return "\n".join(lines) + "\n"


def serve(port: int, metrics: Callable[[], str]) -> None:
    """Answer on loopback, in the background."""

    class Handler(BaseHTTPRequestHandler):
        timeout = 10

        def do_GET(self) -> None:
            self.send_response_only(200)
            self.send_header("Content-Type", "text/plain; version=0.0.4")
            self.end_headers()
            self.wfile.write(metrics().encode())

    threading.Thread(target=HTTPServer(("127.0.0.1", port), Handler).serve_forever, args=[60], daemon=True).start()


def main() -> None:
    """Run until SIGTERM."""
    state, queue_mib, port, *directories = sys.argv[1:]
    reader = Reader(Path(state), int(queue_mib) << 20, directories)
    signal.signal(signal.SIGTERM, reader.stop)
    serve(int(port), reader.metrics)
    reader.run()


if __name__ == "__main__":
    main()
