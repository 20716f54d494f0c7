# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What it means if an input of a role cannot be rendered before the first task."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator, Mapping

from ansible.errors import AnsibleError
from ansible_collections.plainkube.cluster.plugins.module_utils._contract.faults import Fault

# By host and variable.
Errors = Mapping[tuple[str, str], AnsibleError]
SYNTAX = "Syntax error in template"
UNDEFINED = re.compile(r"'(\w+)' is undefined")
# These get their values during the run.
LATER = ("ansible_", "cluster_", "plainkube_", "role_", "_")


def faults(errors: Errors) -> list[Fault]:
    """Return a fault for each value that no role could render."""
    remedy = "If its braces are meant for another program, write !unsafe before that text."
    return [
        Fault(*place, "", "is not a valid template", remedy) for place, error in errors.items() if SYNTAX in str(error)
    ]


def warnings(errors: Errors, known: Collection[str]) -> Iterator[str]:
    """Yield the values that fail if a role needs them. A playbook that does not must still run. known: variables."""
    for name, text in {name: str(error) for (_host, name), error in errors.items()}.items():
        missing = UNDEFINED.search(text)
        if missing and missing[1] not in known and not missing[1].startswith(LATER):
            yield f"{name} refers to {missing[1]}, which is not defined. The role that reads it will fail."
        elif "undecryptable" in text:
            yield f"{name} cannot be decrypted. Without its vault's password, the role that reads it will fail."
