# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A program that loads Ansible once, and forks ansible-playbook for each request. Loading takes longer than a run."""

from __future__ import annotations

import gc
import json
import os
import sys
import warnings
from importlib import import_module

from ansible.cli.playbook import main as ansible_playbook
from ansible.plugins import loader


def load() -> None:
    loader.init_plugin_loader()
    warnings.filterwarnings("ignore", "AnsibleCollectionFinder has already been configured")
    # In a real run, the validation of the inventory does this.
    import_module("ansible_collections.plainkube.cluster.plugins.plugin_utils._components.preloading").preload()
    loader.connection_loader.get("plainkube.cluster.stand_in", class_only=True)
    loader.shell_loader.get("sh", class_only=True)
    loader.action_loader.get("plainkube.cluster.stand_in", class_only=True)
    gc.freeze()


def run(arguments: list[str], log: str) -> int:
    """Return the exit status of ansible-playbook."""
    if child := os.fork():
        return os.waitstatus_to_exitcode(os.waitpid(child, 0)[1])
    with open(log, "w") as output:
        for stream in (sys.stdout, sys.stderr):
            os.dup2(output.fileno(), stream.fileno())
    try:
        ansible_playbook(["ansible-playbook", *arguments])
    except SystemExit as end:
        # An ordinary exit would remove Ansible's temporary directory, which the next run needs.
        os._exit(end.code)
    raise AssertionError("ansible-playbook has no exit status")


if __name__ == "__main__":
    load()
    line = int(os.environ["STAND_IN_LINE"])
    with open(line, closefd=False) as requests:
        for request in requests:
            os.write(line, f"{run(**json.loads(request))}\n".encode())
