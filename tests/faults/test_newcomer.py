# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The steps of docs/install.md as printed, in an empty directory and without a mirror. The tests run in order.

The page's hosts are containers with other addresses, and with the settings that they need for a shared kernel. A
virtual machine is a further worker, with all our defaults. The installed commit has other checksums and digests in its
catalogue, since the mirror's files may have been built here.
"""

from __future__ import annotations

import os
import shutil
import subprocess

import pytest
import yaml
from all_options import shows_demo
from ansible_collections.plainkube.cluster.plugins.module_utils._artifacts.catalogue import entries
from api_servers import artifacts
from documented_commands import printed
from faults_lab import CHECKOUT, FOLDER, Lab, run_command, take_over, wait_for
from internet import LAYERS_OF_HUB, LAYERS_OF_KUBERNETES, serving
from plainkube_lab.access import lab_folder

PAGE = "docs/install.md"
EXAMPLE_NETWORK, NETWORK = "192.0.2.", "10.89.69."
# The lab's bridge, which is also the controller's address.
INTERNET = f"{NETWORK}1"
LAYERS = {LAYERS_OF_KUBERNETES, LAYERS_OF_HUB}
INSTALL, CREATE, USE, *_IN_A_CHECKOUT = printed(PAGE, "sh")
DRY_RUN, RUN = CREATE.splitlines()
USER = "useradd --create-home ops && echo 'ops ALL=(ALL) NOPASSWD: ALL' > /etc/sudoers.d/ops && usermod -p '*' ops"
# The package ca-certificates picks it up, once a run has installed that.
TRUST = "install -D -m 0644 /dev/stdin /usr/local/share/ca-certificates/internet.crt"


@pytest.fixture(scope="module")
def lab():
    found = Lab(FOLDER / "inventories/faults-newcomer")
    take_over(found, kept=False)
    return found


@pytest.fixture(scope="module")
def internet(lab, tmp_path_factory):
    with serving(INTERNET, tmp_path_factory.mktemp("internet")) as server:
        for host in lab.nodes:
            lab.ssh(host, f"! dpkg --status ca-certificates && {USER}")
            lab.ssh(host, TRUST, server.certificate.read_text())
            lab.ssh(host, "cat >> /etc/hosts", server.hosts_line)
        yield server


@pytest.fixture(scope="module")
def source(internet, tmp_path_factory):
    clone = tmp_path_factory.mktemp("clone")
    subprocess.run(["git", "clone", "--quiet", CHECKOUT, clone], check=True)
    (clone / "plugins/data/catalogue.yml").write_text(yaml.safe_dump(internet.catalogue, sort_keys=False))
    author = ["-c", "user.name=Tests", "-c", "user.email=tests@example.org", "-c", "commit.gpgSign=false"]
    subprocess.run(["git", *author, "commit", "--quiet", "--all", "--message=Pin"], cwd=clone, check=True)
    return f"git+file://{clone}"


@pytest.fixture(scope="module")
def typed(lab, internet, source, tmp_path_factory):
    """Follow the first three steps. Return a function that runs further commands in the project's directory."""
    home, project = tmp_path_factory.mktemp("home"), tmp_path_factory.mktemp("project")
    (home / "bin").mkdir()
    [kubectl] = artifacts({"kubectl": entries(internet.catalogue)["kubectl"]["versions"][0]}).values()
    subprocess.run(["install", kubectl, home / "bin"], check=True)
    for name, path, more in (
        ("hosts", "/etc/hosts", internet.hosts_line),
        ("trusted.crt", "/etc/ssl/certs/ca-certificates.crt", internet.certificate.read_text()),
    ):
        with open(path, encoding="utf-8") as machine:
            (home / name).write_text(f"{machine.read()}\n{more}")
    variables = {
        **{name: value for name, value in os.environ.items() if not name.startswith(("ANSIBLE_", "PYTHON", "XDG_"))},
        "HOME": str(home),
        "PATH": f"{home}/bin:/usr/bin:/bin",
        "SSL_CERT_FILE": str(home / "trusted.crt"),
        # ssh does not look in $HOME for its key and its known hosts.
        "ANSIBLE_SSH_COMMON_ARGS": f"-F {lab_folder(lab.description.name)}/ssh_config",
    }

    def run(commands, first=". .venv/bin/activate"):
        script = f"mount --bind ~/hosts /etc/hosts\n{first}\n{commands}"
        done = run_command(["unshare", "--mount", "bash", "-ec", script], project, variables)
        print(f"$ {commands}\n{done.output[-6000:]}")
        assert done.code == 0
        return done

    run(INSTALL.replace("<source>", source), first="")
    (project / "ansible.cfg").write_text(printed(PAGE, "ini")[0])
    (project / "inventories/mine/host_vars").mkdir(parents=True)
    (project / "inventories/mine/hosts.yml").write_text(printed(PAGE, "yaml")[0].replace(EXAMPLE_NETWORK, NETWORK))
    # On an emulated processor, logging in and sudo can take longer than Ansible's 10 seconds.
    machines = {vm.name: {"ansible_host": vm.address, "ansible_timeout": 60} for vm in lab.description.of_kind("vm")}
    (project / "inventories/mine/machines.yml").write_text(yaml.safe_dump({"workers": {"hosts": machines}}))
    for node in lab.description.of_kind("container"):
        overrides = CHECKOUT / "inventories/lab/group_vars/all/overrides.yml"
        shutil.copy(overrides, project / f"inventories/mine/host_vars/{node.name}.yml")
    return run


def test_the_dry_run_names_the_target_of_a_redirect_that_a_firewall_blocks(typed, internet, monkeypatch):
    monkeypatch.setattr(internet, "blocked", LAYERS)
    output = typed(DRY_RUN).output
    assert {name for name in LAYERS if f"which redirects to {name}" in output} == LAYERS


def test_the_dry_run_finds_no_obstacle(typed, lab):
    run = typed(DRY_RUN)
    assert (run.changed, "cannot pull" in run.output) == (set(lab.nodes), False)


def test_the_run_downloads_and_pulls_and_all_nodes_are_ready(typed, lab, internet):
    internet.asked.clear()
    typed(RUN)
    assert typed(USE).output.count(" Ready ") == len(lab.nodes)
    for node in lab.nodes.values():
        hosts = {
            url.split("/")[2] for client, method, url in internet.asked if (client, method) == (node.address, "GET")
        }
        assert hosts >= {"cdn.dl.k8s.io", *LAYERS}
    of_controller = [request for request in internet.asked if request[0] == INTERNET]
    assert len(of_controller) == len(set(of_controller)) > 0


def test_the_demo_shows_its_page_and_the_second_run_changes_nothing(typed, lab):
    collection = "~/.ansible/collections/ansible_collections/plainkube/cluster"
    typed(f"{USE}cd {collection}\nkubectl apply -f docs/examples/demo.yml")
    wait_for("the page", lambda: all(shows_demo(node.address) for node in lab.nodes.values()), 180)
    run = typed(RUN)
    assert (run.changed, "changed=0" in run.output) == (set(), True)
