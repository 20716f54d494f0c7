# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Who may deploy in the namespaces of a tenant."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ..._access.deployer_rights import ROLE_NAME
from ..._access.grants import RBAC
from ..._base.file_nodes import FileFault

KINDS = ("Role", "RoleBinding")

Subject = Mapping[str, str]


def subjects_of(raw: Mapping[str, Any], path: str, faults: list[FileFault]) -> tuple[Subject, ...]:
    """Return the subjects for the key deployers of a tenant, sorted and as the API stores them."""
    subjects = []
    for key, kind in (("groups", "Group"), ("users", "User")):
        names = raw.get(key) or ()
        for number, name in enumerate(names):
            if name and name.startswith("system:"):
                remedy = "Remove it. List service accounts under service_accounts, as namespace/name."
                faults.append(FileFault(f"{path}.{key}[{number}]", f"{name} belongs to Kubernetes itself", remedy))
        subjects += [{"apiGroup": RBAC, "kind": kind, "name": name} for name in sorted(set(filter(None, names)))]
    for account in sorted(set(filter(None, raw.get("service_accounts") or ()))):
        namespace, _slash, name = account.partition("/")
        subjects.append({"kind": "ServiceAccount", "namespace": namespace, "name": name})
    return tuple(subjects)


def binding(subjects: tuple[Subject, ...]) -> dict[str, Any]:
    """Return the content of the RoleBinding."""
    return {"roleRef": {"apiGroup": RBAC, "kind": "Role", "name": ROLE_NAME}, "subjects": list(subjects)}
