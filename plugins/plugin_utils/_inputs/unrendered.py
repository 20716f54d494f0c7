# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What it means if an input of a role cannot be rendered before the first task."""

from __future__ import annotations

import re
from collections.abc import Callable, Collection, Mapping

from ansible.errors import AnsibleError
from ansible_collections.plainkube.cluster.plugins.module_utils._contract.faults import Fault

# By host and variable.
Errors = Mapping[tuple[str, str], AnsibleError]
# Takes a host and a variable.
IsRead = Callable[[str, str], bool]
UNSAFE = "If its braces are meant for another program, write !unsafe before that text."
SYNTAX = "Syntax error in template"
UNDEFINED = re.compile(r"'(\w+)' is undefined|'HostVarsVars' has no attribute '(\w+)'")
# These get their values during the run.
LATER = ("ansible_", "cluster_", "plainkube_", "role_", "_")


def judged(errors: Errors, known: Collection[str], state_dir: str, is_read: IsRead) -> tuple[list[Fault], list[str]]:
    """Return faults for the values that would fail in this run, and warnings for those that would in another.

    known: the variables that roles have. A restore must not need the vault with the receivers of alerts.
    """
    failing: dict[tuple[str, str, str], list[str]] = {}
    unread = {}
    for (host, name), error in errors.items():
        # A first run creates the files of the state directory.
        if state_dir not in str(error) and (words := _words(str(error), known)):
            if SYNTAX in str(error) or is_read(host, name):
                failing.setdefault((name, *words), []).append(host)
            else:
                unread[name] = words[0]
    faults = [Fault(", ".join(sorted(hosts)), name, "", *rest) for (name, *rest), hosts in failing.items()]
    names = sorted(unread.keys() - {fault.variable for fault in faults})
    return faults, [f"{name} {unread[name]}. A role that reads it will fail." for name in names]


def _words(error: str, known: Collection[str]) -> tuple[str, str] | None:
    """Return the problem and what to do, or None if the value only needs something that the run defines later."""
    if SYNTAX in error:
        return "is not a valid template", UNSAFE
    if "undecryptable" in error:
        return "cannot be decrypted", "Give the password of its vault, for example with --ask-vault-pass."
    if missing := UNDEFINED.search(error):
        name = missing[1] or missing[2]
        is_later = name in known or name.startswith(LATER)
        return None if is_later else (f"refers to {name}, which is not defined", f"Define it. {UNSAFE}")
    return f"cannot be rendered ({' '.join(error.split())})", "Correct its template."
