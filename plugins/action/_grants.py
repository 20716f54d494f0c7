# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Action _grants: issues, ends and lists grants, from the controller. No token leaves this process but in the file."""

from __future__ import annotations

import secrets
from datetime import datetime, timedelta, timezone
from typing import Any

from ansible_collections.plainkube.cluster.plugins.module_utils._base.errors import printable
from ansible_collections.plainkube.cluster.plugins.module_utils._base.present import present
from ansible_collections.plainkube.cluster.plugins.module_utils._kubernetes.api import Api, title
from ansible_collections.plainkube.cluster.plugins.module_utils._tenancy import grants, grants_io
from ansible_collections.plainkube.cluster.plugins.module_utils._tenancy.grants import Grant, Terms
from ansible_collections.plainkube.cluster.plugins.plugin_utils._api.api_action import ApiAction
from ansible_collections.plainkube.cluster.plugins.plugin_utils._api.cluster_api import connect
from ansible_collections.plainkube.cluster.plugins.plugin_utils._api.grant_file import GrantFile
from ansible_collections.plainkube.cluster.plugins.plugin_utils._api.procedure import refuse
from ansible_collections.plainkube.cluster.plugins.plugin_utils._run.task_arguments import validated

ARGUMENTS = {
    "kubeconfig": {"type": "str", "required": True},
    "cluster_name": {"type": "str", "required": True},
    "person": {"type": "str", "default": ""},
    "role": {"type": "str", "default": ""},
    "namespaces": {"type": "list", "elements": "str", "default": []},
    "whole_cluster": {"type": "bool", "default": False},
    "hours": {"type": "int", "default": 8},
    "file": {"type": "str", "default": ""},
    "server": {"type": "str", "default": ""},
    "end": {"type": "str", "default": ""},
}


class ActionModule(ApiAction):
    _requires_connection = False

    def answer(self, task_vars: dict[str, Any]) -> dict[str, Any]:
        given = validated(self._task.args, ARGUMENTS)
        terms = _terms(given)
        now, check = datetime.now(timezone.utc), self._task.check_mode
        with connect(given["kubeconfig"], False, self.login(task_vars)) as connection:
            api = present(connection)
            found = grants_io.read(api)
            named = [grant for grant in found.grants.values() if given["end"] and grant.is_called(given["end"])]
            expired = [grant for grant in found.grants.values() if grant.expires <= grants.time_text(now)]
            ending = dict.fromkeys(expired, "removed after its expiry") | dict.fromkeys(named, "ended")
            staying = {name: grant for name, grant in found.grants.items() if grant not in ending}
            file = _checked_file(api, given, terms, staying) if terms else None

            bindings = found.bindings_without(staying)
            if not check:
                grants_io.remove(api, bindings, ending)
            changes = [f"{word}: {grant.words}" for grant, word in ending.items()]
            changes += [
                f"removed, as its grant is gone: {title(left)}" for left in found.bindings_without(found.grants)
            ]
            if terms and file and file.grant not in staying:
                expires = grants.time_text(now + timedelta(hours=terms.hours))
                new = Grant(grants.name_for(terms.person, secrets.token_hex(4)), terms, expires)
                if not check:
                    new = staying[new.name] = grants_io.issue(api, new, file.write)
                changes.append(f"issued: {new.words}")

        report: dict[str, Any] = {"would_be" if check else "changes": list(map(printable, changes))} if changes else {}
        if file:
            report["kubeconfig"] = str(file.path)
        report["grants"] = [printable(staying[name].words) for name in sorted(staying)]
        unknown = f"No grant or person is called {given['end']!r}, so none was ended. Compare it with the list."
        return {"changed": bool(changes), "report": report, "warnings": [unknown] if given["end"] and not named else []}


def _terms(given: dict[str, Any]) -> Terms | None:
    """Return the terms of the grant to issue, if the arguments ask for one. Raises Faults."""
    if not any(given[name] for name in ("person", "role", "namespaces", "whole_cluster")):
        return None
    terms = Terms(given["person"], given["role"], tuple(sorted(set(given["namespaces"]))), given["hours"])
    if given["end"]:
        refuse("The run", ["It would both end and issue a grant. To end one, set only grant_access_end."])
    refuse("The grant", list(grants.term_faults(terms, given["whole_cluster"])))
    return terms


def _checked_file(api: Api, given: dict[str, Any], terms: Terms, valid: dict[str, Grant]) -> GrantFile:
    """Return the file for a grant. Raises Faults with everything that prevents the grant."""
    path = given["file"] or f"~/{terms.person}.{given['cluster_name']}.kubeconfig"
    file = GrantFile(path, given["kubeconfig"], given["server"], given["cluster_name"])
    faults = [*grants_io.cluster_faults(api, terms), *file.faults()]
    held = valid.get(file.grant)
    if held and (held.terms != terms or not file.has_this_server):
        faults.append(
            f"grant_access_file: {file.path} has another grant that is still valid ({held.words}). "
            f"Choose another file, or end it first with grant_access_end={held.name}."
        )
    refuse("The grant", faults)
    return file
