# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A host fetches artifacts in the background, and nothing waits for that until it needs one of them."""

from __future__ import annotations

import hashlib
import json
import subprocess
import sys
import threading
from concurrent.futures import ThreadPoolExecutor, wait
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path

from ansible_collections.plainkube.cluster.plugins.module_utils._artifacts import artifacts_io, installed_artifacts
from ansible_collections.plainkube.cluster.plugins.module_utils._artifacts.catalogue import describe
from ansible_collections.plainkube.cluster.plugins.module_utils._artifacts.versions import shipped_catalogue
from ansible_collections.plainkube.cluster.plugins.module_utils._changes import prefetch

PROGRAM = b"a kubelet"
START = f"import json, sys; from {prefetch.__name__} import start; start(*json.loads(sys.argv[1]))"


def test_a_slow_download_only_delays_who_needs_it_and_is_not_repeated(tmp_path):
    asked, may_answer, root = threading.Event(), threading.Event(), str(tmp_path / "root")

    class Slow(BaseHTTPRequestHandler):
        def do_GET(self):
            asked.set()
            may_answer.wait(60)
            self.send_response(200)
            self.send_header("Content-Length", str(len(PROGRAM)))
            self.end_headers()
            self.wfile.write(PROGRAM)

    item = {**describe(shipped_catalogue(), "kubelet", "1.37.3"), "links": str(tmp_path / "bin")}
    # As before an upgrade.
    Path(root, "kubelet/1.37.1").mkdir(parents=True)
    digest = hashlib.sha256(PROGRAM).hexdigest()
    with HTTPServer(("127.0.0.1", 0), Slow) as server, ThreadPoolExecutor() as pool:
        server.timeout = 60
        pool.submit(server.handle_request)
        source = {"url": f"http://127.0.0.1:{server.server_port}/", "sums": {digest: "test"}, "built": [digest]}
        command = [sys.executable, "-c", START, json.dumps([root, [{**item, **source}], "amd64"])]
        subprocess.run(command, cwd=Path(__file__).parents[5] / "collections", capture_output=True, check=True)
        assert asked.wait(60)
        with artifacts_io.file_lock(f"{root}/.lock"):
            [state] = installed_artifacts.inspect(root, [item])
        assert (state["manifest"], state["leftovers"]) == (None, [])
        # Without a source, this can only use what the background has fetched.
        needing = pool.submit(artifacts_io.act, root, [item], "amd64")
        assert not wait([needing], 0.2).done
        may_answer.set()
        assert needing.result() == []
    assert (tmp_path / "bin/kubelet").read_bytes() == PROGRAM
