# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What release 1.1.0 has installed stays as it is. It comes from the history, so this needs a full clone."""

import json
import os
import subprocess
import sys
from pathlib import Path

import pytest
from application_runs import CLAIM, KEY, LOGIN, custom, definition, job, thing, workload
from releases import checkout_of

pytestmark = pytest.mark.long
RUN = """import json, sys, types
from application_runs import Site
from ansible_collections.plainkube.cluster.plugins.module_utils._kubernetes import api
old, kubeconfig, version, directory, namespace, applications = sys.argv[1:]
assert api.__file__.startswith(old)
server = types.SimpleNamespace(kubeconfig=kubeconfig, version=version, api=lambda: api.Api({"kubeconfig": kubeconfig}))
assert Site(server, directory, namespace).run(*json.loads(applications)).changed
"""


def versions(site):
    listed = site.get("pods,secrets,configmaps,pvc,tills,deployments,jobs")["items"]
    return {one["metadata"]["uid"]: (one.get("spec"), one.get("data")) for one in listed}


def test_its_releases_converge_unchanged_and_no_pod_restarts(site, tmp_path_factory):
    old = checkout_of("4161572c", tmp_path_factory.mktemp("release"))
    environment = {**os.environ, "PYTHONPATH": f"{old}/collections:{Path(__file__).parents[1]}"}
    things = [KEY, LOGIN, thing("PersistentVolumeClaim", "data", spec=CLAIM), job("a:1", hook="pre-upgrade")]
    things += [custom("Till", "one", spec={"size": 1}), thing("Secret", "plain", stringData={"a": "b"})]
    for image in ("a:1", "a:2"):
        applications = [
            site.chart("shop", *things, workload("shop", image), crds=[definition("Till")]),
            site.chart("store", workload("store")),
            site.manifests("page", workload("page")),
        ]
        place = [old, site.server.kubeconfig, site.server.version, site.directory, site.namespace]
        subprocess.run([sys.executable, "-c", RUN, *place, json.dumps(applications)], env=environment, check=True)
    site.kubectl("rollout", "status", "deployment/shop")
    before = versions(site)
    assert [site.run(*applications, check=check).changed for check in (True, False)] == [False, False]
    assert (versions(site), len(site.names("pods")) >= 3) == (before, True)
