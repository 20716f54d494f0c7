# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Runs over applications, as site.yml makes them, and the objects that tests put into them."""

from __future__ import annotations

import json
import subprocess
from pathlib import Path

import yaml
from ansible_collections.plainkube.cluster.plugins.module_utils._kubernetes.api import title
from ansible_collections.plainkube.cluster.plugins.plugin_utils._applications.cluster import Cluster
from ansible_collections.plainkube.cluster.plugins.plugin_utils._applications.deployment import Deployment
from ansible_collections.plainkube.cluster.plugins.plugin_utils._applications.sources import Files

CLAIM = {"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1Gi"}}}
ANYTHING = {"type": "object", "x-kubernetes-preserve-unknown-fields": True}
# A Secret that each installation generates anew, and one that a chart keeps if it finds it.
KEY = """apiVersion: v1
kind: Secret
metadata: {name: "{{ .Release.Name }}-key", annotations: {helm.sh/hook: pre-install}}
data: {key: {{ randAlpha 12 | b64enc }} }"""
LOGIN = """{{- $stored := lookup "v1" "Secret" .Release.Namespace "login" }}
apiVersion: v1
kind: Secret
metadata: {name: login}
data: {password: {{ if $stored }}{{ $stored.data.password }}{{ else }}{{ randAlpha 12 | b64enc }}{{ end }} }"""


def thing(kind, name, **fields):
    return {"apiVersion": "v1", "kind": kind, "metadata": {"name": name}, **fields}


def template(name, image, container=(), **pod):
    containers = [{"name": "one", "image": image, **dict(container)}]
    return {"metadata": {"labels": {"app": name}}, "spec": {"containers": containers, **pod}}


def workload(name, image="a:1", kind="Deployment", container=(), **spec):
    spec |= {"selector": {"matchLabels": {"app": name}}, "template": template(name, image, container)}
    return thing(kind, name, apiVersion="apps/v1", spec=spec)


def job(image, name="migrate", hook=""):
    spec = {"backoffLimit": 0, "template": template(name, image, restartPolicy="Never")}
    notes = {"annotations": {"helm.sh/hook": hook}} if hook else {}
    return thing("Job", name, apiVersion="batch/v1", metadata={"name": name, **notes}, spec=spec)


def definition(kind, schema=ANYTHING, **version):
    plural = f"{kind.lower()}s"
    versions = [{"name": "v1", "served": True, "storage": True, "schema": {"openAPIV3Schema": schema}, **version}]
    spec = {
        "group": "example.org",
        "names": {"kind": kind, "plural": plural},
        "scope": "Namespaced",
        "versions": versions,
    }
    return thing("CustomResourceDefinition", f"{plural}.example.org", apiVersion="apiextensions.k8s.io/v1", spec=spec)


def custom(kind, name, **fields):
    return thing(kind, name, apiVersion="example.org/v1", **fields)


def owned_by(owner, item, **more):
    reference = {key: (owner | owner["metadata"])[key] for key in ("apiVersion", "kind", "name", "uid")}
    metadata = {"namespace": owner["metadata"]["namespace"], "ownerReferences": [{**reference, **more}]}
    return {**item, "metadata": item["metadata"] | metadata}


def absent(name, **keys):
    return {"name": name, "state": "absent", **keys}


class Site:
    """Runs the applications of one namespace. notes: those of the last run."""

    def __init__(self, server, directory, namespace):
        self.server, self.directory, self.namespace = server, directory, namespace

    def run(self, *applications, check=False, deadline=90, early=False, has_backup=True):
        cluster, files = (
            Cluster(self.server.api(), check),
            Files([str(self.directory)], lambda path: Path(path).read_bytes()),
        )
        complete = [{"namespace": self.namespace, "deadline": deadline, **given} for given in applications]
        self.notes = cluster.notes
        kubeconfig = str(self.server.kubeconfig)
        Deployment(cluster, kubeconfig, files, self.server.version, has_backup=has_backup).converge(complete, early)
        return cluster.outcome

    def write(self, name, things):
        texts = [item if isinstance(item, str) else yaml.safe_dump(item) for item in things]
        (self.directory / name).parent.mkdir(parents=True, exist_ok=True)
        (self.directory / name).write_text("---\n" + "\n---\n".join(texts))

    def manifests(self, name, *things, **keys):
        self.write(f"{name}.yml", things)
        return {"name": name, "manifests": [f"{name}.yml"], **keys}

    def chart(self, name, *things, crds=(), **keys):
        self.write(f"{name}/Chart.yaml", [{"apiVersion": "v2", "name": name, "version": "1.0.0"}])
        self.write(f"{name}/templates/all.yaml", things)
        if crds:
            self.write(f"{name}/crds/all.yaml", crds)
        return {"name": name, "chart": name, **keys}

    def titles(self, things):
        return sorted(title(item).replace(f"{self.namespace}/", "") for item in things)

    def kubectl(self, *words, **more):
        return self.server.kubectl("-n", self.namespace, *words, **more)

    def helm(self, *words, check=True):
        command = ["helm", f"--kubeconfig={self.server.kubeconfig}", "-n", self.namespace, *words]
        return subprocess.run(command, cwd=self.directory, check=check, stdout=subprocess.PIPE, text=True).stdout

    def get(self, name):
        return json.loads(self.kubectl("get", name, "-o", "json", "--show-managed-fields"))

    def names(self, kinds):
        return self.kubectl("get", kinds, "-o", "name").split()

    def forget(self):
        """Leave the objects to nobody, so that the next test's runs do not look at them."""
        record = self.server.api().get("/api/v1/namespaces/kube-system/configmaps/plainkube-applications")
        if record:
            if kinds := [plural for plural, _namespaced in json.loads(record["data"]["kinds"]).values()]:
                self.kubectl("label", ",".join(kinds), "-l", "plainkube.io/part-of", "plainkube.io/part-of-")
            self.server.api().delete(record)
