# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A proxy on the controller's loopback address that hands each connection to a relay on a host.

The relay is a small program behind SSH, so sshd need not allow port forwarding. It only passes bytes: TLS is between
the client and the API server. The proxy is a thread of the task, and a relay ends when its input does, so nothing is
left when a run is killed.
"""

from __future__ import annotations

import socket
import socketserver
import subprocess
import threading
from collections.abc import Iterator, Sequence
from contextlib import contextmanager, suppress
from typing import IO

# A login script may print text before this line.
CONNECTED = b"plainkube-relay-connected\n"
# Runs on the host. Arguments: the port, and addresses to try. With no input, it only tests the connection.
RELAY = f"""
import os, socket, sys, threading
for address in sys.argv[2:]:
    try:
        server = socket.create_connection((address, int(sys.argv[1])), 3)
        break
    except OSError as error:
        reason = error
else:
    sys.exit(str(reason))
server.settimeout(None)
server.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
def copy(read, write):
    try:
        for data in iter(lambda: read(65536), b""):
            write(data)
    finally:
        os._exit(0)
def show(data):
    sys.stdout.buffer.write(data)
    sys.stdout.buffer.flush()
show({CONNECTED!r})
threading.Thread(target=copy, args=(server.recv, show)).start()
copy(sys.stdin.buffer.read1, server.sendall)
"""
CHUNK = 65536


@contextmanager
def tunnel(command: Sequence[str]) -> Iterator[str]:
    """Yield the URL of an HTTP proxy that runs the command for each connection, whichever target a client asks for."""
    clients: list[socket.socket] = []

    class Handler(socketserver.BaseRequestHandler):
        def handle(self) -> None:
            clients.append(self.request)
            with suppress(OSError):
                _carry(self.request, command)

    class Server(socketserver.ThreadingTCPServer):
        request_queue_size = 64

    with Server(("127.0.0.1", 0), Handler) as server:
        threading.Thread(target=server.serve_forever, args=[0.02], daemon=True).start()
        try:
            yield f"http://127.0.0.1:{server.server_address[1]}"
        finally:
            server.shutdown()
            for client in clients:
                with suppress(OSError):
                    client.shutdown(socket.SHUT_RDWR)


def _carry(client: socket.socket, command: Sequence[str]) -> None:
    """Answer a CONNECT request, and pass bytes in both directions until one side ends."""
    client.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    # A client sends nothing after its request until it has the answer.
    with client.makefile("rb") as request:
        while request.readline(CHUNK).strip():
            pass
    pipe = subprocess.PIPE
    with subprocess.Popen(command, stdin=pipe, stdout=pipe, stderr=subprocess.DEVNULL, bufsize=0) as relay:
        threading.Thread(target=_answer, args=[relay.stdout, client], daemon=True).start()
        try:
            while relay.stdin and (data := client.recv(CHUNK)):
                while data:
                    data = data[relay.stdin.write(data) :]
        finally:
            relay.kill()


def _answer(relay: IO[bytes], client: socket.socket) -> None:
    """Pass the relay's output to the client, once it has connected."""
    # The pipe is closed when the client has ended first.
    with suppress(OSError, ValueError):
        if any(line.endswith(CONNECTED) for line in relay):
            client.sendall(b"HTTP/1.1 200 Connected\r\n\r\n")
            while data := relay.read(CHUNK):
                client.sendall(data)
        else:
            client.sendall(b"HTTP/1.1 502 The control-plane host did not connect to the API server\r\n\r\n")
        client.shutdown(socket.SHUT_RDWR)
