# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The pods, tokens and kubeconfigs that may still need a generation of keys that is about to go. Pure functions."""

from __future__ import annotations

import base64
from collections.abc import Collection, Iterable, Iterator, Mapping
from typing import Any

from .._access.grants import grant_of
from .presented_keys import key_id

Object = Mapping[str, Any]
OF_A_NAMESPACE = "system:serviceaccounts:"
ONE_ACCOUNT = "system:serviceaccount:"
# Every pod is in these groups. Kubernetes itself only lets them read what is public.
EVERY_POD = ("system:serviceaccounts", "system:authenticated")
BUILT_IN = "kubernetes.io/bootstrapping"


def title(thing: Object) -> str:
    return f"{thing['metadata']['namespace']}/{thing['metadata']['name']}"


def with_rights(bindings: Iterable[Object]) -> set[str]:
    """Return the service accounts that may do something, as namespace/name. A * stands for all."""
    found = set()
    for binding in bindings:
        for subject in binding.get("subjects") or ():
            kind, name = subject["kind"], subject["name"]
            if kind == "ServiceAccount":
                found.add(f"{subject.get('namespace') or binding['metadata'].get('namespace')}/{name}")
            elif kind == "User" and name.startswith(ONE_ACCOUNT):
                found.add(name.removeprefix(ONE_ACCOUNT).replace(":", "/"))
            elif kind == "Group" and name.startswith(OF_A_NAMESPACE):
                found.add(f"{name.removeprefix(OF_A_NAMESPACE)}/*")
            elif kind == "Group" and name in EVERY_POD and BUILT_IN not in (binding["metadata"].get("labels") or {}):
                found.add("*/*")
    return found


def running(pods: Iterable[Object]) -> Iterator[Object]:
    return (
        pod for pod in pods if pod["status"].get("phase") == "Running" and "deletionTimestamp" not in pod["metadata"]
    )


def early_readers(pods: Iterable[Object], accounts: Collection[str], since: str) -> list[Object]:
    """Return the pods that may use the API, with a process that has read the CA before this time."""
    found = []
    for pod in running(pods):
        namespace, spec, status = pod["metadata"]["namespace"], pod["spec"], pod["status"]
        names = {f"{namespace}/{spec.get('serviceAccountName', 'default')}", f"{namespace}/*", "*/*"}
        sources = [
            source for volume in spec.get("volumes", ()) for source in volume.get("projected", {}).get("sources", ())
        ]
        containers = [*status.get("containerStatuses", ()), *status.get("initContainerStatuses", ())]
        starts = [one["state"]["running"]["startedAt"] for one in containers if "running" in one["state"]]
        if (
            names & set(accounts)
            and any("serviceAccountToken" in source for source in sources)
            and min(starts, default=since) < since
        ):
            found.append(pod)
    return found


def lasting_tokens(secrets: Iterable[Object], going: Collection[str]) -> list[str]:
    """Return a line for each Secret with a token that one of these keys has signed. Nothing renews such tokens."""
    return [
        f"Secret {title(secret)} has a token that will be refused. Create it again, and hand the new token out."
        for secret in secrets
        if key_id(base64.b64decode((secret.get("data") or {}).get("token", "")).decode(errors="replace")) in going
    ]


def early_grants(accounts: Iterable[Object], since: str, now: str) -> list[str]:
    """Return a line for each kubeconfig of grant_access.yml that was issued before this time, and is still valid."""
    return [
        f"The kubeconfig of {grant.terms.person} (grant {grant.name}) will stop working. End the grant, and issue a "
        "new one."
        for account in accounts
        if account["metadata"]["creationTimestamp"] < since and (grant := grant_of(account)).expires > now
    ]
