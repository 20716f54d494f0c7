# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Issues, ends and lists grants, from the controller. No token leaves this process but in the file."""

from __future__ import annotations

import secrets
from collections.abc import Sequence
from datetime import UTC, datetime, timedelta
from typing import Any

from ...module_utils._access import grants, grants_io
from ...module_utils._access.confinement import CONFINED_LABEL
from ...module_utils._access.grants import Grant, Terms
from ...module_utils._base.errors import accept, printable
from ...module_utils._base.present import present
from ...module_utils._kubernetes.api import Api, title
from .._api.cluster_api import connect
from .._procedures.grant_file import GrantFile
from .._procedures.task import Task, refuse
from .._run import jobs
from .._run.steps import Result


def run(
    task: Task,
    *,
    kubeconfig: str,
    cluster_name: str,
    person: str = "",
    role: str = "",
    namespaces: Sequence[str] = (),
    whole_cluster: bool = False,
    hours: int = 8,
    file: str = "",
    server: str = "",
    end: str = "",
    cut_in_use: bool = False,
) -> Result:
    """Issue or end a grant, and remove those that have expired. The arguments are the inputs of grant_access."""
    terms = None
    if person or role or namespaces or whole_cluster:
        terms = Terms(person, role, tuple(sorted(set(namespaces))), hours)
        if end:
            refuse("The run", ["It would both end and issue a grant. To end one, set only grant_access_end."])
        refuse("The grant", list(grants.term_faults(terms, whole_cluster)))
    now, check = datetime.now(UTC), task.check_mode
    with connect(kubeconfig, False, task.login()) as connection:
        api = present(connection)
        found = grants_io.read(api)
        names = end.replace(",", " ").split()
        named = [grant for grant in found.grants.values() if any(map(grant.is_called, names))]
        expired = [grant for grant in found.grants.values() if grant.expires <= grants.time_text(now)]
        ending = dict.fromkeys(expired, "removed after its expiry") | dict.fromkeys(named, "ended")
        staying = {name: grant for name, grant in found.grants.items() if grant not in ending}
        target, to_confine = None, grants_io.to_confine(api, terms) if terms else {}
        if terms:
            target = GrantFile(file or f"~/{terms.person}.{cluster_name}.kubeconfig", kubeconfig, server, cluster_name)
            _check(api, target, terms, staying, {} if cut_in_use else to_confine)

        bindings = found.bindings_without(staying)
        if not check:
            grants_io.remove(api, bindings, ending)
        changes = [f"{word}: {grant.words}" for grant, word in ending.items()]
        changes += [f"removed, as its grant is gone: {title(left)}" for left in found.bindings_without(found.grants)]
        changes += grants_io.confine(api, to_confine, check)
        if terms and target and target.grant not in staying:
            expires = grants.time_text(now + timedelta(hours=terms.hours))
            new = Grant(grants.name_for(terms.person, secrets.token_hex(4)), terms, expires)
            if not check:
                new = staying[new.name] = grants_io.issue(api, new, target.write)
            changes.append(f"issued: {new.words}")

    report: dict[str, Any] = {"would_be" if check else "changes": list(map(printable, changes))} if changes else {}
    if target:
        report["kubeconfig"] = str(target.path)
    report["grants"] = [printable(staying[name].words) for name in sorted(staying)]
    unknown = [name for name in names if not any(grant.is_called(name) for grant in named)]
    warnings = [
        f"No grant or person is called {name!r}, so none was ended. Compare it with the list." for name in unknown
    ]
    warnings += jobs.loss_warnings({"grant_access_file": target.path} if target else {}, task.variables)
    return {"changed": bool(changes), "report": report, "warnings": warnings}


def end_all(task: Task) -> Result:
    """End all grants, because restored data does not tell which of its grants have been ended since."""
    if task.check_mode:
        return {"changed": False}
    with task.api() as api:
        found = grants_io.read(api)
        grants_io.remove(api, found.bindings, found.grants.values())
    now = grants.time_text(datetime.now(UTC))
    valid = [printable(grant.words) for grant in found.grants.values() if grant.expires > now]
    warning = f"The restore has ended all grants. Issue those again that are still needed: {'; '.join(valid)}"
    return {"changed": bool(found.grants or found.bindings), "warnings": [warning] if valid else []}


def _check(api: Api, file: GrantFile, terms: Terms, valid: dict[str, Grant], to_confine: dict[str, bool]) -> None:
    """Raise Faults with everything that prevents a grant."""
    faults = [*grants_io.cluster_faults(api, terms), *file.faults()]
    for name, is_new in to_confine.items():
        if is_new and (refused := list(grants_io.refused_workloads(api, name))):
            faults.append(
                f"grant_access_namespaces: the grant confines {name}, but {', and '.join(refused)}. To keep "
                f"that, run: kubectl label namespace {name} {CONFINED_LABEL}=false. To cut it, add {accept('in_use')}."
            )
    held = valid.get(file.grant)
    if held and (held.terms != terms or not file.has_this_server):
        faults.append(
            f"grant_access_file: {file.path} has another grant that is still valid ({held.words}). "
            f"Choose another file, or end it first with grant_access_end={held.name}."
        )
    refuse("The grant", faults)
