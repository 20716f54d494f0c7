# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Grants: a person's access for some hours, as a service account with bindings. Pure functions.

The account is the grant: it is created first and deleted last, and its annotations describe it. Its name is never used
again, so no binding or token of an earlier grant can apply to a later one.
"""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator, Mapping
from dataclasses import dataclass
from datetime import datetime, timezone
from typing import Any

from .._contract.names import DNS_LABEL
from .._contract.oidc import ROLE_NAME
from . import confinement, deployer_rights

Object = dict[str, Any]

RBAC = "rbac.authorization.k8s.io"
NAMESPACE = "plainkube-access"
FIELD_MANAGER = "plainkube-access"
LABEL = "plainkube.io/grant"
MOST_HOURS = 168
PERSON = re.compile(r"[A-Za-z0-9][A-Za-z0-9._@+-]{0,127}")
# With a dash and a suffix, it must fit into the value of a label.
LONGEST_STEM = 50
TIME = "%Y-%m-%dT%H:%M:%SZ"
# Label of a namespace in which somebody could write with a grant. It stays, as do the workloads that they have created.
GRANTED_LABEL = "plainkube.io/granted"
# In the namespaces of a tenant, its entry decides.
POD_POLICY = confinement.pod_policy(
    "plainkube-grants",
    [{"key": GRANTED_LABEL, "operator": "Exists"}, {"key": confinement.TENANT_LABEL, "operator": "DoesNotExist"}],
    "A pod in a namespace with a grant",
)
# The role of deployers where the tenant's profile sets the disruption budgets.
WITHOUT_BUDGETS = f"{deployer_rights.ROLE_NAME}:without-budgets"


@dataclass(frozen=True)
class Terms:
    """What is granted to whom. Without namespaces, the role applies to the whole cluster."""

    person: str
    role: str
    namespaces: tuple[str, ...]
    hours: int


@dataclass(frozen=True)
class Grant:
    """A grant. expires: a time as the API writes it, so that such texts can be compared."""

    name: str
    terms: Terms
    expires: str

    @property
    def words(self) -> str:
        """The grant as a line of the list."""
        where = ", ".join(self.terms.namespaces) or "the whole cluster"
        return f"{self.name}: {self.terms.person} has {self.terms.role} in {where} until {self.expires}"

    def is_called(self, name: str) -> bool:
        """Return whether this is the name of the grant or of its person."""
        return name.lower() in (self.name, self.terms.person.lower())


def time_text(time: datetime) -> str:
    """Return a time as the API writes it."""
    return time.astimezone(timezone.utc).strftime(TIME)


def name_for(person: str, suffix: str) -> str:
    """Return the name of a new grant, which audit logs show as the user's."""
    return re.sub("[^a-z0-9]+", "-", person.lower())[:LONGEST_STEM].rstrip("-") + f"-{suffix}"


def term_faults(terms: Terms, whole_cluster: bool) -> Iterator[str]:
    """Yield what is wrong with the terms of a new grant, whatever the cluster."""
    if not PERSON.fullmatch(terms.person):
        yield f"grant_access_person: {terms.person!r} is not a name. Use a login or mail address, in ASCII."
    if not ROLE_NAME.fullmatch(terms.role):
        yield f"grant_access_role: {terms.role!r} is not the name of a ClusterRole. Use one such as view or edit."
    if bool(terms.namespaces) == whole_cluster:
        yield "Set either grant_access_namespaces, or grant_access_whole_cluster to true."
    elif whole_cluster and terms.role == deployer_rights.ROLE_NAME:
        yield f"grant_access_role: {terms.role} is a role for namespaces. Set grant_access_namespaces instead."
    for name in terms.namespaces:
        if not DNS_LABEL.fullmatch(name):
            yield f"grant_access_namespaces: {name!r} is not the name of a namespace. Correct it."
        elif name == NAMESPACE:
            yield f"grant_access_namespaces: {name} contains the accounts of all other grants. Remove it."
    if not 1 <= terms.hours <= MOST_HOURS:
        yield f"grant_access_hours: {terms.hours} is not a number from 1 to {MOST_HOURS}. Correct it."


def namespace() -> Object:
    """Return the namespace of the accounts."""
    labels = {"app.kubernetes.io/managed-by": "plainkube", "pod-security.kubernetes.io/enforce": "restricted"}
    return {"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": NAMESPACE, "labels": labels}}


def account(grant: Grant) -> Object:
    """Return the service account of a grant."""
    terms = grant.terms
    described = {
        "person": terms.person,
        "role": terms.role,
        "namespaces": ",".join(terms.namespaces),
        "hours": str(terms.hours),
        "expires": grant.expires,
    }
    annotations = {f"{LABEL}-{key}": value for key, value in described.items()}
    metadata = {"namespace": NAMESPACE, "name": grant.name, "labels": {LABEL: grant.name}, "annotations": annotations}
    return {"apiVersion": "v1", "kind": "ServiceAccount", "metadata": metadata, "automountServiceAccountToken": False}


def grant_of(service_account: Mapping[str, Any]) -> Grant:
    """Return the grant that an account describes. One that has lost its annotations has expired."""
    metadata = service_account["metadata"]
    person, role, namespaces, hours, expires = (
        metadata.get("annotations", {}).get(f"{LABEL}-{key}", "")
        for key in ("person", "role", "namespaces", "hours", "expires")
    )
    terms = Terms(person, role, tuple(filter(None, namespaces.split(","))), int(hours) if hours.isdecimal() else 0)
    return Grant(metadata["name"], terms, expires)


def binding_name(grant_name: str) -> str:
    """Return the name of a grant's bindings."""
    return f"plainkube:grant:{grant_name}"


def deployer_roles() -> list[Object]:
    """Return the ClusterRoles with the rights of a tenant's deployers."""
    return [
        {"apiVersion": f"{RBAC}/v1", "kind": "ClusterRole", "metadata": {"name": name}, **deployer_rights.role(sets)}
        for name, sets in ((deployer_rights.ROLE_NAME, False), (WITHOUT_BUDGETS, True))
    ]


def can_write(role: Mapping[str, Any]) -> bool:
    """Return whether a ClusterRole allows more than reading. One without rules may still get them by aggregation."""
    verbs = {verb for rule in role.get("rules") or () for verb in rule["verbs"]}
    return not verbs or not verbs <= set(deployer_rights.READ)


def bindings(grant: Grant, with_budgets: Collection[str] = ()) -> list[Object]:
    """Return one RoleBinding for each namespace of a grant, or its ClusterRoleBinding.

    with_budgets: the namespaces whose disruption budgets are set by a tenant's profile.
    """
    roles = dict.fromkeys(with_budgets, WITHOUT_BUDGETS) if grant.terms.role == deployer_rights.ROLE_NAME else {}
    metadata = {"name": binding_name(grant.name), "labels": {LABEL: grant.name}}
    return [
        {
            "apiVersion": f"{RBAC}/v1",
            "kind": "RoleBinding" if place else "ClusterRoleBinding",
            "metadata": {**metadata, "namespace": place} if place else metadata,
            "roleRef": {"apiGroup": RBAC, "kind": "ClusterRole", "name": roles.get(place, grant.terms.role)},
            "subjects": [{"kind": "ServiceAccount", "namespace": NAMESPACE, "name": grant.name}],
        }
        for place in grant.terms.namespaces or ("",)
    ]
