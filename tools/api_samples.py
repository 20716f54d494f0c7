# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Part of tools/stored-samples: stores the collection's records in an API server, with the code of a release.

The arguments are a kubeconfig, the version of its server, and a new folder for the files of the applications.
"""

import json
import sys
from pathlib import Path
from types import SimpleNamespace

from ansible_collections.plainkube.cluster.plugins.module_utils._access import grants, grants_io
from ansible_collections.plainkube.cluster.plugins.module_utils._kubernetes.api import Api
from ansible_collections.plainkube.cluster.plugins.module_utils._lifecycle import workloads_io
from ansible_collections.plainkube.cluster.plugins.plugin_utils._twin import record
from application_runs import LOGIN, Site, template, thing


def write_applications(site: Site) -> None:
    """Install manifests, and two revisions of a chart."""
    for colour in ("red", "blue"):
        applications = [
            site.chart("till", LOGIN, thing("ConfigMap", "till", data={"colour": colour})),
            site.manifests("page", thing("ConfigMap", "page", data={"colour": colour})),
        ]
        site.run(*applications)
    (site.directory / "applications.json").write_text(json.dumps(applications) + "\n")


def write_interruption(api: Api) -> None:
    """Note the workload of a ready pod, as a drain does before it begins."""
    owner = {"apiVersion": "apps/v1", "kind": "ReplicaSet", "name": "web", "uid": "uid-of-web", "controller": True}
    spec = template("web", "example.org/web:1", nodeName="node1", automountServiceAccountToken=False)["spec"]
    api.apply(thing("ServiceAccount", "default", metadata={"name": "default", "namespace": "shop"}), "samples")
    metadata = {"name": "web-1", "namespace": "shop", "ownerReferences": [owner]}
    pod = api.apply(thing("Pod", "web-1", metadata=metadata, spec=spec), "samples")[0]
    status = {"phase": "Running", "conditions": [{"type": "Ready", "status": "True"}]}
    api.ask("update", "/api/v1/namespaces/shop/pods/web-1/status", {**pod, "status": status})
    workloads_io.note(api, ["node1"])


if __name__ == "__main__":
    kubeconfig, version, folder = sys.argv[1:]
    api = Api({"kubeconfig": kubeconfig})
    write_applications(
        Site(SimpleNamespace(kubeconfig=kubeconfig, version=version, api=lambda: api), Path(folder), "shop")
    )
    terms = grants.Terms("alice@example.org", "view", ("shop",), 8)
    grants_io.issue(api, grants.Grant("alice-example-org-1", terms, "2999-01-01T00:00:00Z"), lambda grant, token: None)
    record.write(api, record.Record(record.HELD, "production", "uid-of-production", "0a1b2c3d", "2027-01-01T00:00:00Z"))
    write_interruption(api)
