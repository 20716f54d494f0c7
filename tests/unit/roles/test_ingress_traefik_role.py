# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The objects that the role renders for an instance match docs/ingress.md."""

from __future__ import annotations

from typing import Any

import pytest
import yaml
from ansible_collections.plainkube.cluster.plugins.module_utils._contract import ingress_instances as ingress
from traefik_objects import HOSTS, configuration, rendered


def test_the_sentinel_is_where_the_checks_ask_for_it() -> None:
    [rule] = rendered()["Ingress traefik-ready"]["spec"]["rules"]
    assert rule["host"] == ingress.SENTINEL_HOST
    assert rule["http"]["paths"][0]["path"] == ingress.SENTINEL_PATH


@pytest.mark.parametrize(
    ("inputs", "seconds"),
    [
        ({}, "7s"),
        ({"ingress_traefik_accept_seconds": 30}, "15s"),
        ({"ingress_traefik_keep_alive_seconds": 8}, "8s"),
        ({"ingress_traefik_keep_alive_seconds": 0}, None),
        # Without a grace period, there is no time to tell clients to close their connections.
        ({"ingress_traefik_accept_seconds": 0}, None),
    ],
)
def test_busy_connections_are_told_to_end_before_their_pod_closes_them(
    inputs: dict[str, Any], seconds: str | None
) -> None:
    points = configuration(rendered(inputs=inputs))["entryPoints"]
    assert {points[name]["transport"].get("keepAliveMaxTime") for name in ("web", "websecure")} == {seconds}


def test_the_pod_has_all_the_time_that_its_connections_may_take() -> None:
    objects = rendered()
    points = configuration(objects)["entryPoints"]
    for name in ("web", "websecure"):
        cycle = points[name]["transport"]["lifeCycle"]
        assert cycle == {"requestAcceptGraceTimeout": "15s", "graceTimeOut": "300s"}
    # The ping endpoint must report the shutdown for as long as requests are still accepted.
    assert points["ping"]["transport"]["lifeCycle"]["requestAcceptGraceTimeout"] == "15s"
    pod = objects["DaemonSet traefik"]["spec"]["template"]["spec"]
    assert pod["terminationGracePeriodSeconds"] == 15 + 300 + 15


def test_some_middlewares_are_for_every_request() -> None:
    def middlewares(**inputs: Any) -> list[Any]:
        points = configuration(rendered(inputs=inputs))["entryPoints"]
        return [points[name].get("http", {}).get("middlewares") for name in ("web", "websecure", "ping")]

    assert middlewares() == [["try-again@file"]] * 2 + [None]
    both = middlewares(ingress_traefik_every_request=["hsts"], ingress_traefik_middlewares={"hsts": {"headers": {}}})
    assert both == [["hsts@file", "try-again@file"]] * 2 + [None]


def test_traefik_can_write_where_it_keeps_what_it_buffers() -> None:
    pod = rendered(inputs={"ingress_traefik_buffers_size": "1Gi"})["DaemonSet traefik"]["spec"]["template"]["spec"]
    (mount,) = [item for item in pod["containers"][0]["volumeMounts"] if not item.get("readOnly")]
    (volume,) = [item for item in pod["volumes"] if item["name"] == mount["name"]]
    assert (mount["mountPath"], volume["emptyDir"]) == ("/tmp", {"sizeLimit": "1Gi"})


@pytest.mark.parametrize(("hosts", "floor"), [(["a", "b"], 1), (["a"], 0)])
def test_all_hosts_but_one_are_kept_from_being_disturbed(hosts: list[str], floor: int) -> None:
    objects = rendered({"name": "traefik", "hosts": hosts})
    assert objects["PodDisruptionBudget traefik"]["spec"]["minAvailable"] == floor
    assert ("affinity" in objects["DaemonSet traefik"]["spec"]["template"]["spec"]) == (len(hosts) < len(HOSTS))


def test_what_is_read_at_the_start_rolls_out_and_a_certificate_does_not() -> None:
    def pod(**instance: Any) -> Any:
        objects = rendered({"name": "traefik", **instance}, roles=["ingress_traefik"])
        return objects["DaemonSet traefik"]["spec"]["template"]

    files = {"certificate": "/c.pem", "certificate_key": "/k.pem"}
    assert pod() == pod(**files)
    assert pod() != pod(proxy_protocol=["192.0.2.1"])


def test_an_instance_for_some_namespaces_may_read_no_others() -> None:
    objects = rendered({"name": "inside", "namespaces": ["stock"], "http_port": 8080})
    assert configuration(objects, "inside")["providers"]["kubernetesIngress"]["namespaces"] == [
        "stock",
        "plainkube-ingress",
    ]
    assert "ClusterRoleBinding plainkube:ingress-traefik:inside:every-namespace" not in objects
    assert configuration(objects, "inside")["entryPoints"]["web"]["address"] == ":8080"
    assert "ClusterRoleBinding plainkube:ingress-traefik:traefik:every-namespace" in rendered()


def test_without_a_gateway_there_is_no_provider_for_it() -> None:
    objects = rendered({"name": "traefik", "gateway": False})
    assert not [name for name in objects if name.startswith("Gateway")]
    assert "kubernetesGateway" not in configuration(objects)["providers"]


def test_one_class_is_the_default() -> None:
    both = [{"name": "one"}, {"name": "two", "http_port": 81, "https_port": 82, "ping_port": 83}]
    objects = rendered(*both, default_class="two")
    notes = {name: objects[f"IngressClass {name}"]["metadata"]["annotations"] for name in ("one", "two")}
    assert {name: note["ingressclass.kubernetes.io/is-default-class"] for name, note in notes.items()} == {
        "one": "false",
        "two": "true",
    }


def test_a_legacy_instance_keeps_its_matching() -> None:
    legacy = configuration(rendered(inputs={"__ingress_traefik_strict_instances": []}))
    assert "strictPrefixMatching" not in legacy["providers"]["kubernetesIngress"]
    assert configuration(rendered())["providers"]["kubernetesIngress"]["strictPrefixMatching"] is True


def test_the_redirect_is_turned_off_without_new_pods() -> None:
    on, off = rendered(), rendered(inputs={"ingress_controller_https_redirect": False})
    assert "ConfigMap traefik.redirects" in on.keys() - off.keys()
    assert on["DaemonSet traefik"] == off["DaemonSet traefik"]


@pytest.mark.parametrize("name", ["2024", "true", "010"])
def test_names_stay_text(name: str) -> None:
    def objects(text: str) -> str:
        found = rendered({"name": text, "namespaces": [text]}, inputs={"ingress_traefik_middlewares": {text: {}}})
        data = found[f"ConfigMap {text}"]["data"]
        data |= {key: yaml.safe_load(value) for key, value in data.items()}
        del found[f"DaemonSet {text}"]["spec"]["template"]["metadata"]["annotations"]
        return repr(found)

    assert objects(name) == objects("plain-name").replace("plain-name", name)
