# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A fork server that starts modules several times faster than a new Python interpreter.

Most modules spend most of their time on imports, which are recompiled for each task when Ansible runs them normally.
Here, one process preloads all of the collection's modules. Each run is a fork of it, with the caller's arguments,
environment, working directory, standard streams and namespaces.

A module keeps running when its caller is killed. Tests that kill a module or a playbook use `sys.executable`.
"""

from __future__ import annotations

import atexit
import ctypes
import gc
import importlib
import json
import os
import runpy
import shutil
import signal
import socket
import subprocess
import sys
import threading
from collections.abc import Mapping
from functools import cache
from pathlib import Path
from tempfile import mkdtemp

COLLECTIONS = Path(__file__).resolve().parents[2] / "collections"
PACKAGE = "ansible_collections.plainkube.cluster.plugins.modules"
NAMESPACES = ("user", "mnt", "net")
INTERPRETER = """\
#!{python} -SE
import json, os, socket, sys
with socket.socket(socket.AF_UNIX) as server:
    server.connect("{path}")
    namespaces = [os.open("/proc/self/ns/" + name, os.O_RDONLY) for name in {namespaces}]
    socket.send_fds(server, [b"."], [0, 1, 2, *namespaces])
    server.sendall(json.dumps([sys.argv[1:], dict(os.environ), os.getcwd()]).encode())
    server.shutdown(socket.SHUT_WR)
    sys.exit(int(server.recv(8) or 1))
"""


@cache
def quick_python() -> str:
    """Return the path of an interpreter that runs a script, or a module of the collection (-m)."""
    folder = Path(mkdtemp(prefix="quick-python-"))
    path, interpreter = folder / "socket", folder / "python"
    interpreter.write_text(INTERPRETER.format(python=sys.executable, path=path, namespaces=NAMESPACES))
    interpreter.chmod(0o755)
    with socket.socket(socket.AF_UNIX) as listener:
        listener.bind(str(path))
        listener.listen()
        process = subprocess.Popen(
            [sys.executable, __file__, str(listener.fileno())],
            env={**os.environ, "PYTHONPATH": str(COLLECTIONS)},
            pass_fds=[listener.fileno()],
        )
    atexit.register(shutil.rmtree, folder)
    atexit.register(process.kill)
    return str(interpreter)


def serve(listener: socket.socket) -> None:
    """Handle requests concurrently, each in a fork of this process."""
    while True:
        connection, _address = listener.accept()
        if os.fork() == 0:
            signal.signal(signal.SIGCHLD, signal.SIG_DFL)
            _answer(connection)
        connection.close()


def _answer(connection: socket.socket) -> None:
    """Run the requested program and send back its exit status, even if it crashes."""
    _message, files, _flags, _address = socket.recv_fds(connection, 1, 3 + len(NAMESPACES))
    with connection.makefile() as request:
        arguments, environment, folder = json.load(request)
    program = os.fork()
    if program == 0:
        connection.close()
        _enter(files[3:])
        os.chdir(folder)
        for number, file in enumerate(files[:3]):
            os.dup2(file, number)
        os.closerange(3, max(files) + 1)
        status = _run(arguments, environment)
        # Exit as Python does, but without freeing the preloaded modules, which takes longer than most runs.
        threading._shutdown()
        atexit._run_exitfuncs()
        sys.stdout.flush()
        sys.stderr.flush()
        os._exit(status)
    status = os.waitstatus_to_exitcode(os.waitpid(program, 0)[1])
    connection.sendall(str(status).encode())
    os._exit(0)


def _enter(namespaces: list[int]) -> None:
    """Join the caller's namespaces where they differ from this process's."""
    library = ctypes.CDLL(None, use_errno=True)
    for name, namespace in zip(NAMESPACES, namespaces, strict=True):
        own = os.open(f"/proc/self/ns/{name}", os.O_RDONLY)
        if not os.path.sameopenfile(namespace, own) and library.setns(namespace, 0):
            raise OSError(ctypes.get_errno(), f"cannot join the namespace {name}")


def _run(arguments: list[str], environment: Mapping[str, str]) -> int:
    """Run a script or, with -m, the named module. Return its exit status."""
    os.environ.clear()
    os.environ.update(environment)
    try:
        if arguments[0] == "-m":
            sys.argv = arguments[1:]
            importlib.import_module(sys.argv[0]).main()
        else:
            sys.argv = arguments
            runpy.run_path(sys.argv[0], run_name="__main__")
    except SystemExit as end:
        if not isinstance(end.code, int):
            raise
        return end.code
    return 0


if __name__ == "__main__":
    for file in sorted((COLLECTIONS.parent / "plugins" / "modules").glob("[a-z]*.py")):
        importlib.import_module(f"{PACKAGE}.{file.stem}")
    # Otherwise the garbage collector of each fork writes to all inherited objects, and so copies their memory.
    gc.freeze()
    signal.signal(signal.SIGCHLD, signal.SIG_IGN)
    serve(socket.socket(fileno=int(sys.argv[1])))
