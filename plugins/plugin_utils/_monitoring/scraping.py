# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Prometheus' scrape configuration, from the endpoints under "metrics" in the components' records."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import Any, NamedTuple
from urllib.parse import urlsplit

from ansible_collections.plainkube.cluster.plugins.module_utils._artifacts.proxies import Proxy

# An entry of a record with DEFAULTS, and with the hosts of its component under "hosts".
Endpoint = Mapping[str, Any]
Job = dict[str, Any]

DEFAULTS = {"access": "loopback", "address": "127.0.0.1", "paths": ["/metrics"], "honor_labels": False, "namespace": ""}


class Collector(NamedTuple):
    """What a collector must know of a cluster. directory: where it has its certificate."""

    cluster: str
    directory: str
    proxy_port: int
    api_servers: Sequence[str]

    @property
    def tls(self) -> dict[str, str]:
        """The files with which it connects."""
        files = {"ca_file": "ca.crt", "cert_file": "collector.crt", "key_file": "collector.key"}
        return {key: f"{self.directory}/{name}" for key, name in files.items()}


def jobs(endpoints: Sequence[Endpoint], collector: Collector) -> list[Job]:
    """Return the scrape jobs of a cluster. Their labels are those of kube-prometheus."""
    return [
        {"scheme": "https", "honor_labels": endpoint["honor_labels"], "tls_config": collector.tls, **job}
        for endpoint in endpoints
        for job in (_of_pods if endpoint["namespace"] else _of_hosts)(endpoint, collector)
    ]


def _of_hosts(endpoint: Endpoint, collector: Collector) -> Iterator[Job]:
    name, is_direct = endpoint["job"], endpoint["access"] == "direct"
    port = endpoint["port"] if is_direct else collector.proxy_port
    for path in endpoint["paths"]:
        labels = {"cluster": collector.cluster, "job": name}
        if len(endpoint["paths"]) > 1:
            labels["metrics_path"] = path
        yield {
            "job_name": f"{collector.cluster}/{name}{path.removeprefix('/metrics')}",
            "metrics_path": path if is_direct else f"/{name}",
            "static_configs": [
                {
                    "targets": [f"{host['address']}:{port}"],
                    "labels": {**labels, "instance": host["name"], "node": host["name"]},
                }
                for host in endpoint["hosts"]
            ],
        }


def _of_pods(endpoint: Endpoint, collector: Collector) -> Iterator[Job]:
    """Yield a job that finds the pods in the API, and reaches each through the proxy of its node."""
    name = endpoint["job"]
    search = {
        "role": "pod",
        "namespaces": {"names": [endpoint["namespace"]]},
        "selectors": [{"role": "pod", "label": ",".join(map("=".join, endpoint["selector"].items()))}],
    }
    # Metrics that have their own labels describe other pods and nodes than the one that serves them.
    places = {} if endpoint["honor_labels"] else {"namespace": "namespace", "pod": "pod_name", "node": "pod_node_name"}
    yield {
        "job_name": f"{collector.cluster}/{name}",
        # Prometheus merges equal targets, so any one API server is enough.
        "kubernetes_sd_configs": [
            {"api_server": url, **search, "tls_config": collector.tls} for url in collector.api_servers
        ],
        "relabel_configs": [
            {"source_labels": [_meta("pod_ready")], "regex": "true", "action": "keep"},
            {"source_labels": [_meta("pod_container_port_number")], "regex": str(endpoint["port"]), "action": "keep"},
            _copy("pod_host_ip", "__address__", f"$1:{collector.proxy_port}"),
            _copy("pod_ip", "__metrics_path__", f"/{name}/$1"),
            *(_copy(source, label) for label, source in {**places, "instance": "pod_name"}.items()),
            {"target_label": "job", "replacement": name},
            {"target_label": "cluster", "replacement": collector.cluster},
        ],
    }


def _meta(name: str) -> str:
    return f"__meta_kubernetes_{name}"


def _copy(source: str, label: str, replacement: str = "$1") -> dict[str, Any]:
    return {"source_labels": [_meta(source)], "target_label": label, "replacement": replacement}


def registry_url(url: str) -> str:
    """Return the URL at which a registry says that it is there, without any credentials."""
    parts = urlsplit(url)
    return f"{parts.scheme}://{parts.netloc.rpartition('@')[2]}/v2/"


def probe_job(name: str, urls: Sequence[str], cluster: str, exporter: str, proxy: Proxy) -> Job:
    """Return a job that has the blackbox exporter ask each URL, with its module <name> or <name>_by_proxy."""
    return {
        "job_name": f"{cluster}/{name}",
        "metrics_path": "/probe",
        "static_configs": [
            {
                "targets": [exporter],
                "labels": {
                    "cluster": cluster,
                    "job": name,
                    "instance": url,
                    "__param_target": url,
                    "__param_module": f"{name}_by_proxy" if proxy.of(url) else name,
                },
            }
            for url in dict.fromkeys(urls)
        ],
    }
