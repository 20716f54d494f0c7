# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The files of a program are found from its entry point."""

from __future__ import annotations

import subprocess
import sys

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._host.files import PROGRAMS, FilesError
from ansible_collections.plainkube.cluster.plugins.plugin_utils._run.host_programs import expanded


@pytest.mark.parametrize(
    "entry_point",
    [
        "plugins/module_utils/_etcd_backup/command.py",
        "plugins/module_utils/_host/undo.py",
        "plugins/module_utils/_host/certificate_metrics.py",
        "roles/network/files/node_routes.py",
        "roles/edge/files/edge_backends.py",
        "roles/load_balancer/files/load_balancer.py",
    ],
)
def test_a_program_loads_from_its_files_alone(entry_point, tmp_path):
    for file in expanded([{"path": f"{PROGRAMS}program", "entry_point": entry_point}]):
        path = tmp_path / file["path"].removeprefix(PROGRAMS)
        assert not path.exists()
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(file["content"].replace("\nsys.exit(main())", ""))
    load = "import runpy, sys; sys.path.insert(0, '.'); assert runpy.run_path('program')['main']"
    subprocess.run([sys.executable, "-I", "-S", "-c", load], cwd=tmp_path, check=True)


def test_programs_share_their_files_and_other_items_stay():
    scripts = ("network/files/node_routes.py", "edge/files/edge_backends.py")
    items = [{"path": f"{PROGRAMS}{at}", "entry_point": f"roles/{path}"} for at, path in enumerate(scripts)]
    found = [
        (item["path"].removeprefix(PROGRAMS), item["mode"])
        for item in expanded([*items, {"path": "/a", "mode": "0600"}])
    ]
    assert found == [
        ("api_watch.py", "0644"),
        ("cni_configuration.py", "0755"),
        ("0", "0755"),
        ("edge_servers.py", "0644"),
        ("edge_socket.py", "0755"),
        ("1", "0755"),
        ("/a", "0600"),
    ]


def test_an_entry_point_must_exist():
    with pytest.raises(FilesError, match=r"its entry point roles/none\.py is not a file"):
        expanded([{"path": "/a", "entry_point": "roles/none.py"}])
