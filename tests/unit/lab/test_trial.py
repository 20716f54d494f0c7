# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A trial reaches no real host, and writes to nothing of the real cluster."""

import json
import subprocess
import sys
from pathlib import Path

import pytest
from plainkube_lab import trial
from plainkube_lab.cli import listing_of, read_inventory
from plainkube_lab.model import LabError

ROOT = Path(__file__).resolve().parents[3]
HOSTS = """
all: {vars: {plainkube_workers_group: nodes, plainkube_backup_repository: /srv/backups, node_maximum_pods: 60}}
control_plane: {hosts: {a.example.org: {ansible_host: 192.0.2.11}}}
nodes: {hosts: {b: {}}}
databases: {hosts: {other: {}}}
"""


def test_the_containers_beat_every_variable_of_the_user(tmp_path, monkeypatch):
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path / "cache"))
    mine, second = tmp_path / "mine", tmp_path / "trial"
    (mine / "host_vars").mkdir(parents=True)
    (mine / "hosts.yml").write_text(HOSTS)
    (mine / "host_vars/b.yml").write_text(
        "{ansible_ssh_host: 192.0.2.12, plainkube_state_dir: /keys, plainkube_log_server: logs}"
    )
    trial.write(listing_of(mine), second)
    assert [(node.name, node.address) for node in read_inventory(second).nodes] == [
        ("a.example.org", "10.89.60.11"),
        ("b", "10.89.60.12"),
    ]
    command = [Path(sys.executable).with_name("ansible-inventory"), "-i", mine, "-i", second, "--host", "b"]
    text = subprocess.check_output(command, text=True, stdin=subprocess.DEVNULL)
    assert [word for word in ("192.0.2", '"/keys"', '"logs"', "/srv/backups") if word in text] == []
    assert json.loads(text)["node_maximum_pods"] == 60


def test_each_replaced_variable_is_an_input():
    specifications = "".join(path.read_text() for path in ROOT.glob("roles/*/meta/argument_specs.yml"))
    assert [name for name in (*trial.TURNED_OFF, *trial.REPLACED) if f" {name}:" not in specifications] == []


@pytest.mark.parametrize("count", [0, 21])
def test_too_few_or_many_hosts_are_refused(count):
    listing = {
        "_meta": {"hostvars": {}},
        "all": {"children": ["workers"]},
        "workers": {"hosts": [*map(str, range(count))]},
    }
    with pytest.raises(LabError, match=f"has {count} hosts"):
        trial.cluster_hosts(listing)
