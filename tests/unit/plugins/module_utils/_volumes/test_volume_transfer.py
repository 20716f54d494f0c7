# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The end of the server from which a volume is copied."""

import os
import socket
import subprocess
import sys
from threading import Timer

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._volumes import transfer

LISTENER = """import socket, time
server = socket.create_server(("127.0.0.1", 0))
print(server.getsockname()[1], flush=True)
time.sleep(20)"""


def test_the_port_is_closed_although_its_holder_outlives_the_leader(tmp_path, monkeypatch):
    def as_on_a_busy_host(group, signal, killpg=os.killpg):
        os.kill(group, signal)
        Timer(0.3, killpg, (group, signal)).start()

    monkeypatch.setattr(os, "killpg", as_on_a_busy_host)
    command = ["timeout", "20", sys.executable, "-c", LISTENER, tmp_path]
    with subprocess.Popen(command, stdout=subprocess.PIPE, start_new_session=True) as leader:
        port = int(leader.stdout.readline())
        (tmp_path / "pid").write_text(str(leader.pid))
        transfer.stop(str(tmp_path))
        with pytest.raises(ConnectionRefusedError):
            socket.create_connection(("127.0.0.1", port), 5).close()
