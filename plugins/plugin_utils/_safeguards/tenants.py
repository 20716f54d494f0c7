# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What the isolation, the quotas and the confinement of tenants would cut."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import Any, NamedTuple

from ...module_utils._extras.quotas import in_use, tenants
from ...module_utils._extras.quotas.documents import load_document
from ...module_utils._kubernetes.api import RESOURCES, Api
from .._procedures.in_use import Cluster, Cut
from .._run import data_files


class Found(NamedTuple):
    """The namespaces of a document in a cluster, and those that are about to get safeguards."""

    members: list[tenants.Member]
    new: in_use.Pending


def read(document: Mapping[str, Any], file: str) -> tenants.Document:
    """Return the document of the role quota. Raises DocumentError."""
    path = str(Path(file).expanduser()) if file else ""
    return load_document(document, path, data_files.document("tenants.schema.json"))


def find(api: Api, document: tenants.Document, mode: str) -> Found:
    """Compare a document with the namespaces of a cluster, in one request. Raises ApiError."""
    namespaces = (thing["metadata"] for thing in api.list_metadata(RESOURCES["Namespace"].path()))
    labels = {namespace["name"]: namespace.get("labels", {}) for namespace in namespaces}
    members, _faults = tenants.members(document.tenants.values(), document.profiles, labels)
    return Found(members, in_use.pending(members, labels, mode))


def cuts(cluster: Cluster) -> Iterator[Cut]:
    """Yield the losses of tenants, if this run applies them. The role quota has found that out."""
    variables = cluster.task.variables
    if not (cluster.api and variables.get("__quota_found", {}).get("may_cut")):
        return
    raw, file = cluster.setting("quota", "quota_document"), cluster.setting("quota", "quota_file")
    document = read(raw, file)
    members, new = find(cluster.api, document, cluster.setting("quota", "quota_confinement"))
    hosts = [variables["hostvars"][host] for host in variables["ansible_play_hosts"]]
    connections = [pair for host in hosts for pair in host.get("__quota_connections", {}).get("connections", ())]
    losses = [*in_use.Sight(cluster.api, document, members, new).losses(connections), *_of_edge(cluster, new)]
    if file:
        yield from (Cut(f"{loss} in {file}", {}) for loss in losses)
    elif losses:
        name = "plainkube_tenants" if raw == cluster.setting("cluster", "plainkube_tenants") else "quota_document"
        keep = {name: in_use.kept(raw, losses)}
        yield from (Cut(str(loss), keep) for loss in losses)


def _of_edge(cluster: Cluster, new: in_use.Pending) -> Iterator[in_use.Loss]:
    """Yield the services for which edge hosts connect to pods directly."""
    facts = cluster.task.variable("cluster_facts")
    addresses = [f"{host['address']}/32" for host in facts["topology"]["edge"]]
    for service in facts["all_edge_services"]:
        member = new.isolated.get((service.get("service") or "").partition("/")[0])
        if member and service.get("reach") == "pods" and not any("/" in peer for peer in member.allow_from):
            what = f"The edge's service {service['name']} would no longer reach the pods of {service['service']}"
            yield in_use.Loss(what, member.tenant, {"allow_from": addresses})
