# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The part of a key rotation that is in the API: proofs, the cluster's own pods, dependents, and the Secrets."""

from __future__ import annotations

import base64
from collections.abc import Collection, Iterator, Mapping
from datetime import UTC, datetime
from functools import partial
from itertools import islice
from typing import Any

from ...module_utils._access import grants
from ...module_utils._base.errors import shortened
from ...module_utils._base.waiting import wait_for
from ...module_utils._components.records import object_sets, records
from ...module_utils._host.certificates import moment
from ...module_utils._kubernetes.api import RESOURCES, Api, ApiError, Object, path_of, problem_lines, request_of, title
from ...module_utils._kubernetes.kinds import list_kind
from ...module_utils._kubernetes.selectors import selects
from ...module_utils._lifecycle import dependents
from ...module_utils._lifecycle.rotation import SERVICE_ACCOUNT, Rotation, RotationError
from .._api import objects
from .._api.pods import explained
from .._pki import x509
from .._pki.state_directory import TRUSTED_CLIENTS, StateDirectory

FIELD_MANAGER = "plainkube-rotation"
RESTARTED_FOR = "plainkube.io/restarted-for-"
RESTARTED = f"{RESTARTED_FOR}ca"
# Extension API servers, such as metrics-server, learn from it whom to trust. API servers add to it, but never remove.
EXTENSIONS = RESOURCES["ConfigMap"].path("kube-system", "extension-apiserver-authentication")
PAUSE_SECONDS = 0.5
SECRET_PAGE = 100


def key_ids(public_keys: str) -> set[str]:
    """Return the IDs by which tokens name these keys."""
    digests = (bytes.fromhex(x509.public_digest(key)) for key in x509.load_public_keys(public_keys))
    return {base64.urlsafe_b64encode(digest).decode().rstrip("=") for digest in digests}


def going_key_ids(rotation: Rotation) -> set[str]:
    """Return the IDs of the service-account keys that are trusted, but do not sign."""
    if SERVICE_ACCOUNT not in rotation.new:
        return set()
    every = "".join(key.public + key.also for key in rotation.trusted(SERVICE_ACCOUNT))
    return key_ids(every) - key_ids(rotation.issuing(SERVICE_ACCOUNT).public)


def prove(api: Api, directory: StateDirectory, seconds: float, extensions: bool = True) -> None:
    """Wait until the API tells pods, and extensions, to trust what the directory does. Raises PlainkubeError."""

    def faults() -> list[str]:
        return [*_unpublished(api, directory), *(tidy_extensions(api, directory) if extensions else ())]

    if missing := wait_for(faults, seconds, PAUSE_SECONDS):
        raise RotationError(f"The API has not taken the keys within {seconds:g} s: {shortened('; '.join(missing))}")


def knows_former_ca(api: Api, directory: StateDirectory) -> bool:
    """Return whether the data is from before the cluster's present CA, and its extensions are not tidied yet."""
    listed = x509.load_certificates((api.get(EXTENSIONS) or {}).get("data", {}).get("client-ca-file", "").encode())
    known = {x509.public_digest(one.public_key()) for one in listed}
    if not known.isdisjoint(directory.generations.former):
        return True
    # During a rotation, the API servers have added both generations to that list. So any backup may be too old.
    rotation = directory.generations.rotation
    return bool(rotation and "cluster" in rotation.new and rotation.issues_new)


def _unpublished(api: Api, directory: StateDirectory) -> Iterator[str]:
    wanted = set(directory.certificates("cluster"))
    leaving = {
        one["metadata"]["name"]
        for one in api.list_metadata(RESOURCES["Namespace"].path())
        if "deletionTimestamp" in one["metadata"]
    }
    for published in api.list(RESOURCES["ConfigMap"].path(), fieldSelector="metadata.name=kube-root-ca.crt"):
        found = set(x509.load_certificates(published.get("data", {}).get("ca.crt", "").encode()))
        if found != wanted and published["metadata"]["namespace"] not in leaving:
            yield f"ConfigMap {dependents.title(published)} has other CAs"
    # Users can make the API servers trust further keys.
    known = {key["kid"] for key in (api.get("/openid/v1/jwks", "application/jwk-set+json") or {"keys": []})["keys"]}
    if known & key_ids(directory.bundle(SERVICE_ACCOUNT, trusted=False)) != key_ids(directory.bundle(SERVICE_ACCOUNT)):
        yield "/openid/v1/jwks has other service-account keys"


def tidy_extensions(api: Api, directory: StateDirectory) -> list[str]:
    """Remove the CAs that a rotation has dropped from those of extensions. Return what is not right yet."""
    live = api.get(EXTENSIONS) or {"data": {}}
    wanted = {
        "client-ca-file": x509.load_certificates(directory.read(TRUSTED_CLIENTS)),
        "requestheader-client-ca-file": directory.certificates("front-proxy"),
    }
    found = {name: x509.load_certificates(live["data"].get(name, "").encode()) for name in wanted}
    if any(set(found[name]) - set(wanted[name]) for name in wanted):
        kept = {name: x509.certificate_pem(certificates) for name, certificates in wanted.items()}
        api.ask("update", EXTENSIONS, {**live, "data": {**live["data"], **kept}})
    now = datetime.now(UTC)
    # API servers leave expired ones out.
    return [
        f"{name} of ConfigMap kube-system/extension-apiserver-authentication has other CAs"
        for name in wanted
        if {one for one in set(found[name]) ^ set(wanted[name]) if one.not_valid_after_utc > now}
    ]


def tidy_webhooks(api: Api, directory: StateDirectory) -> None:
    """Let the API servers trust the cluster's own webhooks again, whose certificates are from the present CA."""
    bundle = base64.b64encode(directory.bundle("cluster").encode()).decode()
    for thing in list_kind(api, "ValidatingWebhookConfiguration", labelSelector=objects.PART_OF):
        found = thing["webhooks"] if objects.cluster_set(thing) else []
        hooks = [{**hook, "clientConfig": {**hook["clientConfig"], "caBundle": bundle}} for hook in found]
        if hooks != found:
            api.ask("update", path_of(thing), {**thing, "webhooks": hooks})


def early_readers(api: Api, since: str) -> list[dependents.Object]:
    """Return the pods that may use the API, and that have read its CA before this time."""
    bindings = [one for kind in ("ClusterRoleBinding", "RoleBinding") for one in api.list(RESOURCES[kind].path())]
    return dependents.early_readers(api.list(RESOURCES["Pod"].path()), dependents.with_rights(bindings), since)


def own_workloads(api: Api) -> list[Object]:
    """Return the Deployments and DaemonSets that the collection has installed as parts of the cluster."""
    return [
        thing
        for kind in ("Deployment", "DaemonSet")
        for thing in list_kind(api, kind, labelSelector=objects.PART_OF)
        if objects.cluster_set(thing)
    ]


def is_pod_of(pod: dependents.Object, workload: Object) -> bool:
    same_namespace = pod["metadata"]["namespace"] == workload["metadata"]["namespace"]
    return same_namespace and selects(workload["spec"]["selector"], pod["metadata"].get("labels") or {})


def reloads(workload: Object) -> bool:
    """Return whether one of the cluster's own workloads reads the CA again by itself."""
    return all(records()[name].get("reloads_ca") for name in object_sets()[objects.cluster_set(workload)])


def restart(api: Api, workload: Object, since: str, seconds: float = 0, annotation: str = RESTARTED) -> None:
    """Begin a rolling restart, once for each time since. With seconds, wait for the new pods."""
    present = workload["spec"]["template"]["metadata"].get("annotations", {})
    # An annotation of this field manager that is left out would be removed, which is another restart.
    kept = {name: value for name, value in present.items() if name.startswith(RESTARTED_FOR)}
    change = {"spec": {"template": {"metadata": {"annotations": {**kept, annotation: since}}}}}
    api.apply({**objects.identity(workload), **change}, FIELD_MANAGER, force=True)
    if seconds and (missing := wait_for(partial(_missing_pods, api, workload), seconds, PAUSE_SECONDS)):
        cause = explained(api, api.get(path_of(workload)) or workload)
        raise RotationError(f"{title(workload)} has not restarted with both CAs: {missing}.{cause}")


def _missing_pods(api: Api, workload: Object) -> str:
    live = {**(api.get(path_of(workload)) or workload), "kind": workload["kind"]}
    return objects.missing_pods(live)


def holders(api: Api, rotation: Rotation, stale: Collection[str], tokens: bool) -> list[str]:
    """Return the stale pods, by their UIDs. With tokens, also the Secrets whose tokens nothing renews."""
    pods = dependents.running(api.list(RESOURCES["Pod"].path()) if stale else ())
    found = [
        f"Pod {dependents.title(pod)} has not been given the present CA or token. Restart it."
        for pod in pods
        if pod["metadata"]["uid"] in stale
    ]
    if tokens and (going := going_key_ids(rotation)):
        kind = "type=kubernetes.io/service-account-token"
        found += dependents.lasting_tokens(api.list(RESOURCES["Secret"].path(), fieldSelector=kind), going)
    return found


def early_grants(api: Api, since: str) -> list[str]:
    accounts = api.list(RESOURCES["ServiceAccount"].path(grants.NAMESPACE), labelSelector=grants.LABEL)
    return dependents.early_grants(accounts, since, moment(datetime.now(UTC)))


def rewrite_secrets(api: Api) -> None:
    """Write every Secret as it is. API servers only store those again that have another key than their first."""

    def write(secret: Mapping[str, Any]) -> None:
        whole = {**secret, "apiVersion": "v1", "kind": "Secret"}
        status, answer = api.ask("update", path_of(whole), whole)
        if status == 404 and api.get(path_of(whole)):
            namespace = whole["metadata"]["namespace"]
            cure = f"its namespace was deleted by force. Run kubectl create namespace {namespace}, then run this again"
            raise ApiError(request_of("update", path_of(whole)), cure, status)
        # The last two: somebody else has deleted or written it.
        if status not in (200, 404, 409):
            raise ApiError(request_of("update", path_of(whole)), str(answer.get("message") or status), status)

    secrets = api.list(RESOURCES["Secret"].path(), SECRET_PAGE)
    problems = []
    while page := list(islice(secrets, SECRET_PAGE)):
        problems += [answer for answer in api.in_parallel(write, page) if isinstance(answer, ApiError)]
    if problems:
        raise RotationError("\n".join(["Not all Secrets could be encrypted again:", *problem_lines(problems[:20])]))
