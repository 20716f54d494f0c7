# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Gives a claim another directory, by replacing its PersistentVolume under the same name. The claim stays as it is.

Meanwhile, an admission policy refuses new pods with the claim. The policy is also the journal: it names the run that
works on the claim, and gets the new volume when its directory is complete. From then on, any run can finish the switch.
"""

from __future__ import annotations

import hashlib
import json
import uuid
from collections.abc import Callable, Collection, Sequence
from typing import Any

from ...module_utils._base.errors import PlainkubeError
from ...module_utils._base.waiting import attempts, wait_for
from ...module_utils._kubernetes.api import RESOURCES, Api, Object
from ...module_utils._lifecycle import drain, drain_io
from ...module_utils._volumes.claims import CLASS, FORMER_NODES, HOSTNAME, JOURNAL, former_nodes, notes_of
from .placement import claims_of

POLICIES, BINDINGS = RESOURCES["ValidatingAdmissionPolicy"], RESOURCES["ValidatingAdmissionPolicyBinding"]
VOLUMES, CLAIMS = RESOURCES["PersistentVolume"], RESOURCES["PersistentVolumeClaim"]
MANAGER = "plainkube-volumes"
# On a volume: the backup that it was filled with.
RESTORED = "plainkube.io/restored-from"
POLICY = "persistentVolumeReclaimPolicy"
REFUSAL = "its volume is being moved or restored"
API_SECONDS, PAUSE_SECONDS = 60, 0.1


def _name(claim: str) -> str:
    return f"plainkube-volume-{hashlib.sha256(claim.encode()).hexdigest()[:16]}"


def _write(api: Api, verb: str, path: str, thing: Object, accepted: Collection[int] = ()) -> Object:
    status, answer = api.ask(verb, path, thing, fieldManager=MANAGER)
    if status not in (200, 201, *accepted):
        raise PlainkubeError(f"The API refuses to {verb} {thing['metadata']['name']}: {answer.get('message')}")
    return answer


def journals(api: Api) -> dict[str, Any]:
    """Return the switches that have not ended, by claim. Those with "new" only have to be finished."""
    found = (json.loads(notes_of(one)[JOURNAL]) for one in api.list(POLICIES.path(), labelSelector=JOURNAL))
    return {journal["claim"]: journal for journal in found}


def _journal(api: Api, claim: str) -> tuple[Object, dict[str, Any]]:
    policy = api.get(POLICIES.path(name=_name(claim))) or {}
    return policy, json.loads(notes_of(policy).get(JOURNAL, "{}"))


def _replace_journal(api: Api, before: dict[str, Any], after: dict[str, Any]) -> None:
    """Raises PlainkubeError if another run has written it. A controller also writes the policy, for its status."""
    claim = before["claim"]
    for is_last in attempts(API_SECONDS, PAUSE_SECONDS):
        policy, found = _journal(api, claim)
        if found == after:
            return
        if found != before:
            raise PlainkubeError(f"Another run works on the volume of {claim}.")
        policy["metadata"]["annotations"][JOURNAL] = json.dumps(after)
        _write(api, "update", POLICIES.path(name=_name(claim)), policy, () if is_last else [409])


def begin(api: Api, claim: str, run: str) -> None:
    """Take a claim over, also from a run that has not got to its switch."""
    (namespace, name), journal, own = claim.split("/"), _journal(api, claim)[1], {"claim": claim, "run": run}
    if "new" in journal:
        raise PlainkubeError(f"Another run has begun to switch the volume of {claim}. Run this again.")
    if journal:
        _replace_journal(api, journal, own)
        return
    rule = {"apiGroups": [""], "apiVersions": ["v1"], "operations": ["CREATE"]}
    # A dry run with the ConfigMap shows whether the policy is in force.
    rules = [{**rule, "resources": ["pods"]}, {**rule, "resources": ["configmaps"], "resourceNames": [_name(claim)]}]
    mounts = (
        f"object.spec.?volumes.orValue([]).exists(one, one.?persistentVolumeClaim.claimName.orValue('') == '{name}')"
    )
    spec = {
        "matchConstraints": {"resourceRules": rules},
        "matchConditions": [{"name": "namespace", "expression": f"request.namespace == '{namespace}'"}],
        "validations": [
            {"expression": f"request.resource.resource == 'pods' && !{mounts}", "message": f"{claim}: {REFUSAL}"}
        ],
    }
    metadata = {"name": _name(claim), "labels": {JOURNAL: "true"}, "annotations": {JOURNAL: json.dumps(own)}}
    _write(api, "create", POLICIES.path(), {"metadata": metadata, "spec": spec})


def _await_gate(api: Api, claim: str, closed: bool) -> None:
    path, probe = RESOURCES["ConfigMap"].path(claim.partition("/")[0]), {"metadata": {"name": _name(claim)}}

    def differs() -> bool:
        return (REFUSAL in api.ask("create", path, probe, dryRun="All")[1].get("message", "")) != closed

    if wait_for(differs, API_SECONDS, PAUSE_SECONDS) and closed:
        raise PlainkubeError(
            f"The API server does not keep new pods away from {claim}. Does its namespace still exist?"
        )


def pods_of(api: Api, claims: Sequence[str]) -> list[Object]:
    """Return the pods that use these claims of one namespace, or are about to."""
    namespace = claims[0].partition("/")[0]
    pods = (pod for pod in api.list(RESOURCES["Pod"].path(namespace)) if not drain.has_ended(pod))
    return [pod for pod in pods if set(claims_of(pod["spec"], namespace)) & set(claims)]


def stop_pods(api: Api, claims: Sequence[str], seconds: float, say: Callable[[str], None]) -> None:
    """Evict the pods of these claims, and keep new ones from being created. Raises PlainkubeError."""
    for claim in claims:
        spec = {"policyName": _name(claim), "validationActions": ["Deny"]}
        _write(api, "create", BINDINGS.path(), {"metadata": {"name": _name(claim)}, "spec": spec}, [409])
    for claim in claims:
        _await_gate(api, claim, closed=True)
    last = ""
    for _is_last in attempts(seconds, 2 * PAUSE_SECONDS):
        if not (pods := pods_of(api, claims)):
            return
        refused = [said for pod in pods if not drain.is_leaving(pod) and (said := drain_io.evict(api, pod))]
        if (waits := "; ".join([f"the end of {', '.join(map(drain.title, pods))}", *refused])) != last:
            say(f"waiting for {(last := waits)}")
    raise PlainkubeError(f"The pods have not stopped within {seconds:g} s: waited for {last}. No volume was replaced.")


def _placed(volume: Object, node: str, path: str) -> Object:
    """Return a volume as it can be created, with another directory."""
    spec = {key: value for key, value in volume["spec"].items() if key != "hostPath"}
    term = {"matchExpressions": [{"key": HOSTNAME, "operator": "In", "values": [node]}]}
    spec |= {"local": {"path": path}, "nodeAffinity": {"required": {"nodeSelectorTerms": [term]}}}
    spec["claimRef"] = {key: value for key, value in spec["claimRef"].items() if key != "resourceVersion"}
    metadata = {key: value for key, value in volume["metadata"].items() if key in ("name", "labels", "finalizers")}
    notes = {key: value for key, value in notes_of(volume).items() if key != RESTORED}
    notes |= dict.fromkeys(notes.keys() & {"local.path.provisioner/selected-node"}, node)
    return {"metadata": {**metadata, "annotations": notes}, "spec": spec}


def _provisioned(api: Api, item: Object, claim: Object) -> Object:
    """Return a volume like those of the provisioner, reserved for a claim that may not exist yet."""
    (namespace, name), spec = item["claim"].split("/"), claim.get("spec", {})
    reference = {"apiVersion": "v1", "kind": "PersistentVolumeClaim", "namespace": namespace, "name": name}
    of_class = api.get(RESOURCES["StorageClass"].path(name=CLASS)) or {}
    notes = {"pv.kubernetes.io/provisioned-by": of_class.get("provisioner", "")}
    return {
        "metadata": {"name": spec.get("volumeName") or f"pvc-{uuid.uuid4()}", "annotations": notes},
        "spec": {
            "capacity": {"storage": spec["resources"]["requests"]["storage"] if claim else item["capacity"]},
            "accessModes": spec["accessModes"] if claim else item["modes"],
            "storageClassName": CLASS,
            POLICY: of_class.get("reclaimPolicy", "Retain"),
            "claimRef": {**reference, **({"uid": claim["metadata"]["uid"]} if claim else {})},
        },
    }


def commit(api: Api, item: Object, node: str, publish: Callable[[], str], run: str) -> None:
    """Decide that a claim gets the directory that publish() returns, unless anything differs from item, its plan."""
    name = item["claim"]
    journal, claim = _journal(api, name)[1], api.get(CLAIMS.path(*name.split("/"))) or {}
    bound_to = claim.get("spec", {}).get("volumeName")
    old = (api.get(VOLUMES.path(name=bound_to)) if bound_to else None) or {}
    if journal.get("run") != run or old.get("metadata", {}).get("uid", "") != item["volume_uid"]:
        raise PlainkubeError(f"Somebody else has changed the volume of {name} meanwhile. It was not replaced.")
    new, backup = _placed(old or _provisioned(api, item, claim), node, publish()), item["backup"]
    notes = {FORMER_NODES: " ".join(dict.fromkeys([*former_nodes(old), *item["repositories"]]))}
    new["metadata"]["annotations"] |= notes | ({RESTORED: backup["id"]} if backup else {})
    former = old and {"metadata": {"uid": item["volume_uid"]}, "spec": old["spec"]}
    _replace_journal(api, journal, {**journal, "new": new, "old": former})


def finish(api: Api, claim: str) -> None:
    """Replace the volume as commit() has decided, and wait until the claim is bound to it."""
    journal = _journal(api, claim)[1]
    new, old = journal["new"], journal["old"].get("metadata", {}).get("uid")
    path = VOLUMES.path(name=new["metadata"]["name"])
    for is_last in attempts(API_SECONDS, PAUSE_SECONDS):
        live = api.get(path)
        if live and live["metadata"]["uid"] == old and "deletionTimestamp" not in live["metadata"]:
            # The provisioner must not take this for the end of the data.
            _write(api, "update", path, {**live, "spec": {**live["spec"], POLICY: "Retain"}}, [404, 409])
            if (api.get(path) or live)["spec"][POLICY] == "Retain":
                api.delete({"metadata": {"uid": old}}, path=path)
        elif live and live["metadata"]["uid"] == old:
            _write(api, "update", path, {**live, "metadata": {**live["metadata"], "finalizers": []}}, [404, 409])
        elif not live:
            _write(api, "create", VOLUMES.path(), new, [409])
        elif _is_bound(api, claim, live):
            return
        if is_last:
            raise PlainkubeError(
                f"{claim} is not bound to its new volume {new['metadata']['name']} yet. Run this again."
            )


def _is_bound(api: Api, name: str, volume: Object) -> bool:
    claim, uid = api.get(CLAIMS.path(*name.split("/"))), volume["spec"]["claimRef"].get("uid")
    if not claim or claim["metadata"]["uid"] != uid:
        return True
    if claim["spec"].get("volumeName", volume["metadata"]["name"]) != volume["metadata"]["name"]:
        end(api, name)
        raise PlainkubeError(
            f"{name} has got another volume meanwhile. The restored one is {volume['metadata']['name']}."
        )
    return bool(claim["status"].get("phase") == "Bound")


def admit_pods(api: Api, claims: Sequence[str], stopped: Sequence[Object]) -> None:
    """Let pods use these claims again. stopped: the evicted pods, whose controllers then need not wait to retry."""
    for claim in [claim for claim in claims if api.delete({"metadata": {}}, path=BINDINGS.path(name=_name(claim)))]:
        _await_gate(api, claim, closed=False)
    for pod in stopped:
        owner, namespace = drain.owner_of(pod), pod["metadata"]["namespace"]
        resource = RESOURCES.get(owner.get("kind", ""))
        if resource and resource.api_version == owner["apiVersion"]:
            for notes in ({JOURNAL: "ended"}, {}):
                metadata = {"name": owner["name"], "uid": owner["uid"], "annotations": notes}
                thing = {"apiVersion": owner["apiVersion"], "kind": owner["kind"], "metadata": metadata}
                api.ask("patch", resource.path(namespace, owner["name"]), thing, fieldManager=MANAGER)


def give_up(api: Api, claims: Sequence[str], run: str, stopped: Sequence[Object]) -> None:
    """Return these claims to their pods, unless another run has taken them over, or their switch is decided."""
    own = [claim for claim in claims if _journal(api, claim)[1] == {"claim": claim, "run": run}]
    admit_pods(api, own, stopped)
    for claim in own:
        end(api, claim)


def keep_former(api: Api, claim: str, node: str, path: str) -> str:
    """Make a claim's former directory a released volume, which expires like any other. Return its name."""
    journal = _journal(api, claim)[1]
    volume, uid = (
        _placed({**journal["new"], "spec": journal["old"]["spec"]}, node, path),
        journal["old"]["metadata"]["uid"],
    )
    volume["metadata"]["name"] = name = f"{volume['metadata']['name'][:240]}-{uid[:8]}"
    # With a UID that no claim has, nothing binds to it.
    volume["spec"] |= {POLICY: "Retain", "claimRef": {**volume["spec"]["claimRef"], "uid": uid}}
    _write(api, "create", VOLUMES.path(), volume, [409])
    return name


def end(api: Api, claim: str) -> None:
    """Remove the journal of a claim."""
    for resource in (BINDINGS, POLICIES):
        api.delete({"metadata": {}}, path=resource.path(name=_name(claim)))
