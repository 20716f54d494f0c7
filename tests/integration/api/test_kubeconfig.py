# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The admin's kubeconfig when the first control-plane host is lost, with a real API server and kubectl."""

from __future__ import annotations

import json
import subprocess
import sys
from dataclasses import replace
from pathlib import Path

import yaml
from ansible_collections.plainkube.cluster.plugins.module_utils._kubernetes import kubeconfig
from api_servers import CHECKOUT, ApiServer
from server_ports import free_port


def chosen(path: Path) -> subprocess.CompletedProcess[str]:
    return subprocess.run(
        [sys.executable, "tools/kubeconfig", path], cwd=CHECKOUT, capture_output=True, text=True, check=True
    )


def test_the_way_in_survives_the_loss_of_the_first_api_server(api_server: ApiServer, tmp_path: Path) -> None:
    lost = f"https://127.0.0.1:{free_port()}"
    present = kubeconfig.parse(json.loads(api_server.kubeconfig.read_text()))
    assert present
    path = tmp_path / "admin.conf"
    servers = {"alpha": lost, "beta": api_server.url}
    path.write_text(yaml.safe_dump(kubeconfig.render(replace(present, server=lost, servers=servers))))
    asked = ["get", "namespace", "default", "--output=name"]
    assert "refused" in api_server.kubectl(f"--kubeconfig={path}", *asked, check=False)
    assert api_server.kubectl(f"--kubeconfig={path}", "--context=tests@beta", *asked) == "namespace/default\n"

    answer = chosen(path)
    assert (answer.stdout, answer.stderr) == (
        f"{path}\n",
        f"{lost} does not answer: kubectl now uses context tests@beta\n",
    )
    assert api_server.kubectl(f"--kubeconfig={path}", *asked) == "namespace/default\n"
    assert chosen(path).stderr == ""

    # A kubeconfig edited by kubectl is still recognized as ours, so the next run keeps it.
    api_server.kubectl(f"--kubeconfig={path}", "config", "set-context", "--current", "--namespace=shop")
    kept = kubeconfig.parse(yaml.safe_load(path.read_text()))
    assert kept == replace(present, server=lost, servers=servers, context="tests@beta")
