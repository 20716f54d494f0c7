# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Prometheus' scrape configuration, from the endpoints under "metrics" in the components' records."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import Any, NamedTuple
from urllib.parse import urlsplit

from ...module_utils._artifacts.proxies import Proxy
from ...module_utils._contract.topology import https_urls

# An entry of a record with DEFAULTS, and with the hosts of its component under "hosts".
type Endpoint = Mapping[str, Any]
type Job = dict[str, Any]

DEFAULTS = {"access": "loopback", "address": "127.0.0.1", "paths": ["/metrics"], "honor_labels": False, "namespace": ""}


class Collector(NamedTuple):
    """What a collector must know of a cluster. directory: where it has its certificate."""

    cluster: str
    directory: str
    proxy_port: int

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
    """Yield a job that asks each node for its pods. The answers have the paths and the labels."""
    urls = https_urls(endpoint["hosts"], collector.proxy_port, f"/targets/{endpoint['job']}")
    yield {
        "job_name": f"{collector.cluster}/{endpoint['job']}",
        "http_sd_configs": [
            {"url": url, "refresh_interval": "30s", "tls_config": collector.tls} for url in urls.values()
        ],
    }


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
