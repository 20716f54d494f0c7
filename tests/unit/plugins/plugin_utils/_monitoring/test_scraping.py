# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The scrape jobs that follow from the records."""

from __future__ import annotations

from ansible_collections.plainkube.cluster.plugins.module_utils._artifacts.proxies import Proxy
from ansible_collections.plainkube.cluster.plugins.plugin_utils._monitoring import scraping

COLLECTOR = scraping.Collector("shop", "/etc/p", 9900)
HOSTS = [{"name": "alpha", "address": "192.0.2.1"}]


def jobs(**entry):
    return scraping.jobs([{**scraping.DEFAULTS, "hosts": HOSTS, **entry}], COLLECTOR)


def test_a_port_on_loopback_is_reached_through_the_proxy():
    [job] = jobs(job="etcd", port=2381)
    assert (job["scheme"], job["metrics_path"]) == ("https", "/etcd")
    assert job["tls_config"]["key_file"] == "/etc/p/collector.key"
    labels = {"cluster": "shop", "job": "etcd", "instance": "alpha", "node": "alpha"}
    assert job["static_configs"] == [{"targets": ["192.0.2.1:9900"], "labels": labels}]


def test_the_paths_of_the_kubelet_are_one_job_with_a_label():
    found = jobs(job="kubelet", port=10250, access="direct", paths=["/metrics", "/metrics/cadvisor"])
    assert [job["job_name"] for job in found] == ["shop/kubelet", "shop/kubelet/cadvisor"]
    [target] = found[1]["static_configs"]
    assert target["targets"] == ["192.0.2.1:10250"]
    assert (target["labels"]["job"], target["labels"]["metrics_path"]) == ("kubelet", "/metrics/cadvisor")


def test_each_node_is_asked_for_its_pods():
    [job] = jobs(job="dns", port=9153, namespace="kube-system", selector={"a": "b"})
    assert [search["url"] for search in job["http_sd_configs"]] == ["https://192.0.2.1:9900/targets/dns"]


def test_the_url_of_a_registry_has_no_password_and_no_path():
    assert (
        scraping.registry_url("https://me:s@cret@mirror.example.org:5000/k8s") == "https://mirror.example.org:5000/v2/"
    )


def test_each_url_is_probed_once_and_by_the_way_that_hosts_take():
    urls = ["https://a.example.org/", "https://in.example.net/", "https://a.example.org/"]
    job = scraping.probe_job("probe", urls, "shop", "127.0.0.1:9115", Proxy("http://proxy:3128", ("example.net",)))
    assert [target["labels"]["__param_module"] for target in job["static_configs"]] == ["probe_by_proxy", "probe"]
