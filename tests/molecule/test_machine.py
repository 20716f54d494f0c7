# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Checks that need a VM with its own kernel. The vm scenario runs them after a reboot."""

from __future__ import annotations

import time

import pytest
from kubernetes import client
from lab_cluster import Host

pytestmark = pytest.mark.on("machines")
UNITS = ["containerd", "kubelet", "kube-proxy", "kube-router"]


def test_every_unit_came_back_by_itself(host: Host) -> None:
    for unit in UNITS:
        assert host.service(unit).is_running, unit


def test_modules_are_there_after_a_boot(host: Host) -> None:
    wanted = host.check_output("grep -v '^#' /etc/modules-load.d/plainkube.conf").split()
    assert wanted
    # Either loaded or built in.
    there = "test -d /sys/module/%s || grep -q /%s.ko /lib/modules/$(uname -r)/modules.builtin"
    assert [name for name in wanted if host.run(there, name.replace("-", "_"), name).failed] == []


def test_sysctls_have_their_values_after_a_boot(host: Host) -> None:
    lines = host.check_output("grep -v '^#' /etc/sysctl.d/95-plainkube.conf").splitlines()
    wanted = {name.strip(): value.split() for name, _equals, value in (line.partition("=") for line in lines) if name}
    assert wanted
    assert {name: host.check_output("sysctl -n %s", name).split() for name in wanted} == wanted


def test_pods_are_in_cgroups_that_systemd_made(host: Host, name: str, api: client.ApiClient, namespace: str) -> None:
    core = client.CoreV1Api(api)
    # Use an image that the VM already has, because unpacking one is slow.
    image = core.read_node(name).status.images[0].names[0]
    container = {"name": "any", "image": image, "imagePullPolicy": "IfNotPresent"}
    core.create_namespaced_pod(
        namespace, {"metadata": {"name": "any"}, "spec": {"nodeName": name, "containers": [container]}}
    )
    end = time.monotonic() + 180
    while core.read_namespaced_pod("any", namespace).status.phase != "Running":
        assert time.monotonic() < end, core.read_namespaced_pod("any", namespace).status
        time.sleep(2)
    assert host.check_output("stat --file-system --format=%T /sys/fs/cgroup") == "cgroup2fs"
    assert "cgroupDriver: systemd" in host.check_output("cat /var/lib/kubelet/config.yaml")
    assert host.check_output("find /sys/fs/cgroup/kubepods.slice -name 'cri-containerd-*.scope'")
