# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Loading once what the workers of a run need.

Ansible starts a worker for each task and host, as a copy of its main process. With 83 hosts these are thousands, and
each would read the components' records and import the collection's plugins again.
"""

from __future__ import annotations

import contextlib
import inspect
import re

from ansible.errors import AnsibleError
from ansible.module_utils.common.json import Direction, get_module_encoder
from ansible.plugins.loader import lookup_loader
from ansible.template import Templar, trust_as_template

from ...filter import _compute
from ...module_utils._artifacts.versions import shipped_catalogue
from ...module_utils._components import hooks
from ...module_utils._components.records import ROLES, listed, records
from .._run.host_calls import PACKAGE, sources_of
from .._run.host_programs import files_of
from .._run.own_templates import environment
from .._run.rendering import COMPUTE, OWN_LOOKUPS, STATE_FILE
from .._run.steps import function_named
from .phases import phases
from .records import of_all_roles, variables_of

COLLECTION = "plainkube.cluster"
# Those that every host uses, as templates name them: Ansible stores what it finds by that name.
LOOKUPS = ("env", "ansible.builtin.file", COMPUTE, STATE_FILE)
# To find one filter or test, Ansible imports all of its collection. It looks for those of Jinja in ansible.builtin.
WITH_PLUGINS = f"({{}} | {COLLECTION}._compute('without_empty') | length) is number and '' is {COLLECTION}.ip_address"
FUNCTION = re.compile(r"\._compute\W+(\w+)")
# With what they import, these are the files of module_utils that every host is sent.
CALLED = ("_host.run_lock", "_changes.transaction", "_changes.host_facts", "_checks.health", "_preflight.preflight_io")


def preload() -> None:
    """Load records, the catalogue, code for hosts, JSON encoders and plugins."""
    records()
    of_all_roles()
    variables_of(["preflight", *(role for phase in phases().values() for role in phase.roles)])
    function_named("find_work")
    # They bring cryptography, which most workers need.
    hooks.functions("validators", "certificates")
    shipped_catalogue()
    sources_of(f"{PACKAGE}.{name}" for name in CALLED)
    inspections = (record.get("preflight", {}).get("inspect", "") for record in records().values())
    sources_of(hooks.function_at(path).__module__ for path in inspections if path.startswith("plugins."))
    for direction in Direction:
        get_module_encoder("legacy", direction)
    # Tools that only read this collection's documentation import it without Ansible's search for collections.
    with contextlib.suppress(AnsibleError, KeyError):
        Templar(variables={}).evaluate_expression(trust_as_template(WITH_PLUGINS))
        for name in LOOKUPS:
            lookup_loader.get(name, class_only=True)
        _preload_for_nodes()
    # Ansible inspects the stack for each task that it skips. The first time, Python resolves the paths of all modules.
    inspect.getmodule(None, "a file of no module")


def _preload_for_nodes() -> None:
    """Import the functions and read the programs that every node needs."""
    roles = ("cluster", "preflight", "host", *phases()["nodes"].roles)
    patterns = ("component.yml", "defaults/*.yml", "vars/*.yml", "templates/**/*.j2")
    paths = [path for role in roles for pattern in patterns for path in (ROLES / role).glob(pattern)]
    environment().filters.get(COMPUTE)
    for name in {*OWN_LOOKUPS, *(name for path in paths for name in FUNCTION.findall(path.read_text("utf-8")))}:
        _compute.function_named(name)
    own = [record for role in of_all_roles() if role.directory.name in roles for record in role.records.values()]
    for item in (item for record in own for item in listed(record, "files") if "entry_point" in item):
        files_of(item["path"], item["entry_point"])
