# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A newcomer who follows docs/install.md as printed, in an empty directory and with an imitated Internet.

The installed commit has other checksums and digests in its catalogue: the mirror's files may have been built here.
"""

from __future__ import annotations

import os
import subprocess
import sys
from contextlib import contextmanager
from pathlib import Path

import yaml
from ansible_collections.plainkube.cluster.plugins.module_utils._artifacts.catalogue import entries, load
from api_servers import artifacts
from documented_commands import printed
from faults_lab import CHECKOUT, run_command
from internet import serving
from plainkube_lab.access import lab_folder

PAGE, EXAMPLE_NETWORK = "docs/install.md", "192.0.2."
INSTALL, CREATE, USE, *_IN_A_CHECKOUT = printed(PAGE, "sh")
DRY_RUN, RUN = CREATE.splitlines()
KUBERNETES = entries(load())["kubectl"]["versions"][0]
USER = "useradd --create-home ops && echo 'ops ALL=(ALL) NOPASSWD: ALL' > /etc/sudoers.d/ops && usermod -p '*' ops"
# The package ca-certificates picks it up, once a run has installed that.
TRUST = "install -D -m 0644 /dev/stdin /usr/local/share/ca-certificates/internet.crt"


class Newcomer:
    """Call it with commands, to run them in the project's directory."""

    def __init__(self, lab, internet, folder):
        self.internet, self.home, self.project = internet, folder / "home", folder / "project"
        self.clone, self.inventory = folder / "clone", self.project / "inventories/mine"
        for directory in (self.home / "bin", self.inventory):
            directory.mkdir(parents=True)
        subprocess.run(["install", artifacts({"kubectl": KUBERNETES})["kubectl"], self.home / "bin"], check=True)
        for name, path, more in (
            ("hosts", "/etc/hosts", internet.hosts_line),
            ("trusted.crt", "/etc/ssl/certs/ca-certificates.crt", internet.certificate.read_text()),
        ):
            (self.home / name).write_text(f"{Path(path).read_text()}\n{more}")
        self.variables = {
            **{
                name: value for name, value in os.environ.items() if not name.startswith(("ANSIBLE_", "PYTHON", "XDG_"))
            },
            "HOME": str(self.home),
            "PATH": f"{self.home}/bin:/usr/bin:/bin:{sys.base_prefix}/bin",
            "SSL_CERT_FILE": str(self.home / "trusted.crt"),
            # ssh does not look in $HOME for its key and its known hosts.
            "ANSIBLE_SSH_COMMON_ARGS": f"-F {lab_folder(lab.description.name)}/ssh_config",
        }

    def __call__(self, commands, first=". .venv/bin/activate"):
        script = f"mount --bind ~/hosts /etc/hosts\n{first}\n{commands}"
        done = run_command(["unshare", "--mount", "bash", "-ec", script], self.project, self.variables)
        print(f"$ {commands}\n{done.output[-6000:]}\n{done.seconds:.0f} s", flush=True)
        assert done.code == 0, done.output[-6000:]
        return done


def _source(internet, clone):
    subprocess.run(["git", "clone", "--quiet", CHECKOUT, clone], check=True)
    (clone / "plugins/data/catalogue.yml").write_text(yaml.safe_dump(internet.catalogue, sort_keys=False))
    author = ["-c", "user.name=Tests", "-c", "user.email=tests@example.org", "-c", "commit.gpgSign=false"]
    subprocess.run(["git", *author, "commit", "--quiet", "--all", "--message=Pin"], cwd=clone, check=True)
    return f"git+file://{clone}"


@contextmanager
def newcomer(lab, hosts, folder):
    """Give these hosts the page's user, and yield a Newcomer who has followed the first three steps."""
    network = lab.nodes[hosts[0]].address.rpartition(".")[0] + "."
    with serving(f"{network}1", folder) as internet:
        lab.each(hosts, f"! dpkg --status ca-certificates && {USER}")
        lab.each(hosts, TRUST, text=internet.certificate.read_text())
        lab.each(hosts, "cat >> /etc/hosts", text=internet.hosts_line)
        user = Newcomer(lab, internet, folder)
        user(INSTALL.replace("<source>", _source(internet, user.clone)), first="")
        (user.project / "ansible.cfg").write_text(printed(PAGE, "ini")[0])
        inventory = yaml.safe_load(printed(PAGE, "yaml")[0].replace(EXAMPLE_NETWORK, network))
        members = inventory["control_plane"]["hosts"]
        inventory["control_plane"]["hosts"] = {host: members[host] for host in members if host in hosts}
        (user.inventory / "hosts.yml").write_text(yaml.safe_dump(inventory))
        # Where the tests' own clients look for the kubeconfig.
        (lab_folder(lab.description.name) / "state").symlink_to(user.home / ".plainkube/production")
        yield user


def _installed_files(user):
    folder = user.home / ".ansible/collections/ansible_collections/plainkube/cluster"
    files = (path for path in folder.rglob("*") if path.is_file() and "__pycache__" not in path.parts)
    # The two lists are in the order of the file system.
    return {path: path.read_bytes() for path in files if path.name not in ("FILES.json", "MANIFEST.json")}


def install_the_tarball(user):
    """Repeat the first step with the tarball of the same commit. Return the files that differ from those from Git."""
    from_git = _installed_files(user)
    (user.clone / ".venv").symlink_to(sys.prefix)
    subprocess.run(["make", "--old-file=dev", "collection"], cwd=user.clone, check=True)
    [tarball] = user.clone.glob("plainkube-cluster-*.tar.gz")
    user(f"rm -r .venv ~/.ansible/collections\n{INSTALL.replace('<source>', str(tarball))}", first="")
    return {path for path, _content in from_git.items() ^ _installed_files(user).items()}


def apply_demo(user):
    """Follow the section about a first application."""
    user(
        f"{USE}cd ~/.ansible/collections/ansible_collections/plainkube/cluster\nkubectl apply -f docs/examples/demo.yml"
    )
