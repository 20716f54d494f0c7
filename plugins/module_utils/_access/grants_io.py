# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Reads, issues and ends grants in a cluster."""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterator, Mapping
from dataclasses import dataclass, replace

from .._base.errors import PlainkubeError
from .._kubernetes.api import RESOURCES, Api, ApiError, path_of, problem_lines
from . import confinement, deployer_rights, grants
from .grants import FIELD_MANAGER, LABEL, NAMESPACE, Grant, Object, Terms


@dataclass(frozen=True)
class Found:
    """The grants of a cluster by name, and the bindings of these and of grants whose account is gone."""

    grants: dict[str, Grant]
    bindings: list[Object]

    def bindings_without(self, staying: Collection[str]) -> list[Object]:
        """Return the bindings that belong to none of these grants."""
        return [binding for binding in self.bindings if binding["metadata"]["labels"][LABEL] not in staying]


def read(api: Api) -> Found:
    """Return all grants. Raises ApiError."""
    # Bindings first: those of a grant that another run is issuing must not seem to lack their account.
    bindings = [
        {"apiVersion": RESOURCES[kind].api_version, "kind": kind, "metadata": _identity(thing["metadata"])}
        for kind in ("RoleBinding", "ClusterRoleBinding")
        for thing in api.list(RESOURCES[kind].path(), labelSelector=LABEL)
        if thing["metadata"]["name"] == grants.binding_name(thing["metadata"]["labels"][LABEL])
    ]
    accounts = api.list(RESOURCES["ServiceAccount"].path(NAMESPACE), labelSelector=LABEL)
    return Found({grant.name: grant for grant in map(grants.grant_of, accounts)}, bindings)


def _identity(metadata: Object) -> Object:
    return {key: metadata[key] for key in ("namespace", "name", "labels") if key in metadata}


def cluster_faults(api: Api, terms: Terms) -> Iterator[str]:
    """Yield what the terms name and the cluster does not have. Raises ApiError."""
    if terms.role != deployer_rights.ROLE_NAME and api.get(RESOURCES["ClusterRole"].path(name=terms.role)) is None:
        yield f"grant_access_role: ClusterRole {terms.role} does not exist. kubectl get clusterroles lists them."
    for name in terms.namespaces:
        found = api.get(RESOURCES["Namespace"].path(name=name))
        if found is None or "deletionTimestamp" in found["metadata"]:
            problem = "is being deleted" if found else "does not exist"
            yield f"grant_access_namespaces: namespace {name} {problem}. kubectl get namespaces lists them."


def _namespaces(api: Api, terms: Terms) -> dict[str, Object]:
    """Return the metadata of those of a grant's namespaces that exist."""
    found = (api.get(RESOURCES["Namespace"].path(name=name)) for name in terms.namespaces)
    return {thing["metadata"]["name"]: thing["metadata"] for thing in found if thing}


def to_confine(api: Api, terms: Terms) -> dict[str, bool]:
    """Return the namespaces that a grant confines, each with whether that is new. Raises ApiError."""
    if not grants.can_write(api.get(RESOURCES["ClusterRole"].path(name=terms.role)) or {}):
        return {}
    labels = {name: metadata.get("labels", {}) for name, metadata in _namespaces(api, terms).items()}
    return {
        name: grants.GRANTED_LABEL not in own
        for name, own in labels.items()
        if name != "kube-system" and confinement.TENANT_LABEL not in own and not confinement.is_exempt(own)
    }


def refused_workloads(api: Api, namespace: str) -> Iterator[str]:
    """Yield the workloads of a namespace whose pods the confinement would refuse. Raises ApiError."""
    for kind in confinement.KINDS:
        for thing in api.list(RESOURCES[kind].path(namespace)):
            if reason := confinement.refusal(kind, thing):
                yield f"{kind} {thing['metadata']['name']} {reason}"


def confine(api: Api, namespaces: Mapping[str, bool], check: bool) -> list[str]:
    """Confine what to_confine() has returned. Return what has changed. Raises ApiError."""
    kinds = confinement.enforce(api, grants.POD_POLICY, "deny", FIELD_MANAGER, check) if namespaces else []
    new = [name for name, is_new in namespaces.items() if is_new]
    for name in new:
        metadata = {"name": name, "labels": {grants.GRANTED_LABEL: "true"}}
        api.apply({"apiVersion": "v1", "kind": "Namespace", "metadata": metadata}, FIELD_MANAGER, True, check, {})
    policy = grants.POD_POLICY["metadata"]["name"]
    return [*(f"applied: {kind} {policy}" for kind in kinds), *(f"confined: namespace {name}" for name in new)]


def issue(api: Api, grant: Grant, deliver: Callable[[Grant, str], None]) -> Grant:
    """Create a grant, call deliver with it and its token, and return it with the expiry that the server chose.

    If that fails, the grant is removed again. Raises PlainkubeError.
    """
    for thing in (
        grants.namespace(),
        *(grants.deployer_roles() if grant.terms.role == deployer_rights.ROLE_NAME else ()),
    ):
        api.apply(thing, FIELD_MANAGER, force=True, live={})
    with_budgets = [
        name
        for name, metadata in _namespaces(api, grant.terms).items()
        if "PodDisruptionBudget" in metadata.get("annotations", {}).get(deployer_rights.KINDS_ANNOTATION, "")
    ]
    try:
        api.apply(grants.account(grant), FIELD_MANAGER, live={})
        token, expires = _token(api, grant)
        grant = replace(grant, expires=expires)
        for thing in (grants.account(grant), *grants.bindings(grant, with_budgets)):
            api.apply(thing, FIELD_MANAGER, live={})
        deliver(grant, token)
    except PlainkubeError as error:
        reason = str(error).rstrip(".")
        try:
            remove(api, grants.bindings(grant), [grant])
        except PlainkubeError:
            left = f"No kubeconfig was written. Remove the rest of the grant with grant_access_end={grant.name}"
            raise PlainkubeError(f"{reason}. {left}") from error
        raise PlainkubeError(f"{reason}. Nothing was granted") from error
    return grant


def _token(api: Api, grant: Grant) -> tuple[str, str]:
    """Return a token of the grant's account, and when it expires."""
    spec = {"expirationSeconds": grant.terms.hours * 3600}
    request = {"apiVersion": "authentication.k8s.io/v1", "kind": "TokenRequest", "spec": spec}
    status, answer = api.ask("create", f"{path_of(grants.account(grant))}/token", request)
    if status != 201:
        raise PlainkubeError(f"The API issued no token for grant {grant.name}: {answer.get('message', status)}")
    return answer["status"]["token"], answer["status"]["expirationTimestamp"]


def remove(api: Api, bindings: list[Object], ending: Collection[Grant]) -> None:
    """Delete bindings, then the accounts of grants. Raises PlainkubeError once everything has been tried.

    An account is deleted even if one of its bindings cannot be, because that alone invalidates the token.
    """
    problems = [
        answer
        for things in (bindings, [grants.account(grant) for grant in ending])
        for answer in api.in_parallel(api.delete, things)
        if isinstance(answer, ApiError)
    ]
    if problems:
        lines = "; ".join(problem_lines(problems))
        raise PlainkubeError(f"Grants that should end may still work: {lines}. Correct that, and run this again")
