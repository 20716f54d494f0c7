# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
from __future__ import annotations

import builtins
import importlib
import io
import subprocess
import sys
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.plainkube.cluster.plugins.action import _validate_contract as validate_contract
from ansible_collections.plainkube.cluster.plugins.module_utils._artifacts.versions import shipped_catalogue
from ansible_collections.plainkube.cluster.plugins.module_utils._components.records import own_units, records
from ansible_collections.plainkube.cluster.plugins.plugin_utils._components.records import of_all_roles


def test_workers_do_not_read_records_and_catalogue_again(monkeypatch: pytest.MonkeyPatch) -> None:
    """Ansible imports this action in its main process, and all workers are forked from it."""
    for cached in (records, of_all_roles, shipped_catalogue):
        cached.cache_clear()
    importlib.reload(validate_contract)

    def refuse(path: Any, *_arguments: Any, **_options: Any) -> None:
        raise AssertionError(f"a worker reads {path}")

    monkeypatch.setattr(builtins, "open", refuse)
    monkeypatch.setattr(io, "open", refuse)
    assert own_units()
    assert of_all_roles()
    assert shipped_catalogue()


IMPORTS = """
import sys
from ansible.plugins.loader import init_plugin_loader

init_plugin_loader([{collections!r}])

from ansible.template import Templar, trust_as_template
from ansible_collections.plainkube.cluster.plugins.action import _validate_contract as validate_contract

before = set(sys.modules)
text = "{{{{ (dict(a='192.0.2.1') | plainkube.cluster._compute('without_empty')).a is plainkube.cluster.ip_address }}}}"
assert Templar(variables={{}}).template(trust_as_template(text)) is True
assert Templar(variables={{}}).template(trust_as_template("{{{{ [1, 2] | select('equalto', 2) | length }}}}")) == 1
print([name for name in set(sys.modules) - before if name.startswith("ansible_collections.")])
"""


def test_workers_do_not_import_filters_and_tests_again() -> None:
    """Runs in a separate process, because Ansible's collection loader takes over Python's imports."""
    program = IMPORTS.format(collections=str(Path(__file__).parents[5] / "collections"))
    done = subprocess.run([sys.executable, "-c", program], capture_output=True, text=True, check=False)
    assert (done.stdout, done.returncode) == ("[]\n", 0), done.stderr
