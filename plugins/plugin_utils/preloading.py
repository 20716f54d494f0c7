# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Loading once what the workers of a run need.

Ansible starts a worker for each task and host, as a copy of its main process. With 83 hosts these are thousands, and
each would read the components' records and compile the filters again.
"""

from __future__ import annotations

import contextlib
import functools
import gc
import os
from collections.abc import Iterable
from pathlib import Path

from ansible import constants as C
from ansible.module_utils.common.json import Direction, get_module_encoder
from ansible.plugins.loader import Jinja2Loader, filter_loader, lookup_loader, test_loader
from ansible.template import Templar, trust_as_template
from ansible_collections.plainkube.cluster.plugins.module_utils._artifacts.versions import shipped_catalogue
from ansible_collections.plainkube.cluster.plugins.module_utils._components.records import records
from ansible_collections.plainkube.cluster.plugins.plugin_utils.compiled_templates import share_compiled_templates
from ansible_collections.plainkube.cluster.plugins.plugin_utils.host_calls import PACKAGE, sources_of
from ansible_collections.plainkube.cluster.plugins.plugin_utils.records import of_all_roles
from ansible_collections.plainkube.cluster.plugins.plugin_utils.rendered_variables import render_variables_once
from jinja2.defaults import DEFAULT_FILTERS, DEFAULT_TESTS

COLLECTION = "plainkube.cluster"
PLUGINS = Path(__file__).parents[1]
# Those that every host uses, as templates name them: Ansible stores what it finds by that name.
LOOKUPS = ("env", "ansible.builtin.file", *(f"{COLLECTION}.{name}" for name in ("components", "ports", "state_file")))
# With what they import, these are the files of module_utils that every host is sent.
CALLED = ("_changes.runs_io", "_changes.switch_io", "_changes.facts_io", "_checks.health_io", "_host.preflight_io")


def preload() -> None:
    """Set up future workers, and load records, the catalogue, code for hosts, JSON encoders and plugins for them."""
    # Otherwise Python's garbage collector writes to all objects that a worker inherits, and so copies their memory.
    os.register_at_fork(after_in_child=gc.freeze)
    os.register_at_fork(after_in_child=render_variables_once)
    share_compiled_templates(C.DEFAULT_LOCAL_TMP)
    records()
    of_all_roles()
    shipped_catalogue()
    sources_of(f"{PACKAGE}.{name}" for name in CALLED)
    for direction in Direction:
        get_module_encoder("legacy", direction)
    # Tools that only read this collection's documentation import it without Ansible's search for collections.
    with contextlib.suppress(KeyError):
        _share_plugins(filter_loader, DEFAULT_FILTERS)
        _share_plugins(test_loader, DEFAULT_TESTS)
        for name in LOOKUPS:
            lookup_loader.get(name, class_only=True)
        # The first expression creates Jinja's lexer.
        Templar(variables={}).evaluate_expression(trust_as_template("1 > 0"))


def _share_plugins(loader: Jinja2Loader, of_jinja: Iterable[str]) -> None:
    """Search for the filters or tests of Jinja and of this collection now, and keep what was found.

    Ansible caches only its own. For all others, each worker would go through a whole collection.
    """
    loader.get = functools.cache(loader.get)
    own = [f"{COLLECTION}.{path.stem}" for path in PLUGINS.glob(f"{loader.type}/*.py")]
    # Jinja also has operators such as "==" as tests.
    for name in [*filter(str.isidentifier, of_jinja), *own]:
        loader.get(name)
