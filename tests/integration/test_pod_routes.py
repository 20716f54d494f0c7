# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The pod-routes service with the real systemd-networkd, in a network namespace. Needs root."""

from __future__ import annotations

import json
import sys
from collections.abc import Iterator
from pathlib import Path

import pytest
from edge_parts import Process, wait_until
from network_namespaces import MARK, ip, namespaces

PROGRAM = Path(__file__).resolve().parents[2] / "roles/kube_proxy/files/pod_routes.py"
HOST, OTHERS = f"{MARK}-routes", f"{MARK}-link"
# As node-routes, kube-router and flannel add them.
ROUTES = {
    "10.244.1.0/24": "via 192.0.2.2 proto 76",
    "10.244.2.0/24": "via 192.0.2.3 proto 17",
    "10.244.3.0/24": "via 192.0.2.4",
    "10.244.4.0/24": "via 10.244.4.0 dev eth0 onlink",
    "fd00:10:244:1::/64": "via 2001:db8::2 proto 76",
}
NOT_TO_PODS = "198.51.100.0/24"
NETWORK = "[Match]\nName=eth0\n[Network]\nAddress=192.0.2.1/24\nAddress=2001:db8::1/64\nIPv6AcceptRA=no\n"
# It sees none of this machine's settings and sockets. The file in /run/udev says that udev has finished with the link.
NETWORKD = """
mount -t tmpfs none /run && mount -t tmpfs none /etc/systemd &&
mkdir -p /run/udev/data && echo I:1 > /run/udev/data/n$(cat /sys/class/net/eth0/ifindex) &&
mkdir -p /run/systemd/network && printf %s "$1" > /run/systemd/network/10-eth0.network &&
SYSTEMD_LOG_TARGET=console exec /lib/systemd/systemd-networkd
"""


def routes() -> dict[str, tuple[str, str]]:
    found = [route for family in ("-4", "-6") for route in json.loads(ip("-n", HOST, family, "-j", "route"))]
    return {route["dst"]: (route["gateway"], route.get("protocol", "")) for route in found if "gateway" in route}


@pytest.fixture
def unit(tmp_path: Path) -> Iterator[Process]:
    """The service on a host that got one of its routes before the service started, and the others afterwards."""
    with namespaces(HOST, OTHERS):
        ip("link", "add", "eth0", "netns", HOST, "type", "veth", "peer", "name", "eth0", "netns", OTHERS)
        for name in (HOST, OTHERS):
            ip("-n", name, "link", "set", "eth0", "up")
        ip("-n", HOST, "link", "set", "lo", "up")
        for address in ("192.0.2.1/24", "2001:db8::1/64"):
            ip("-n", HOST, "address", "add", address, "dev", "eth0")
        first, *later = (["-n", HOST, "route", "add", pods, *way.split()] for pods, way in ROUTES.items())
        ip(*first)
        command = ["ip", "netns", "exec", HOST, sys.executable, str(PROGRAM), "10.244.0.0/16", "fd00:10:244::/48"]
        process = Process(command, tmp_path / "pod-routes.log")
        try:
            wait_until(lambda: "Watching" in process.log.read_text(), f"the service runs, see {process.log}")
            for words in later:
                ip(*words)
            yield process
        finally:
            process.end()


def test_routes_to_pods_survive_a_start_of_networkd(unit: Process, tmp_path: Path) -> None:
    before = routes()
    ip("-n", HOST, "route", "add", NOT_TO_PODS, "via", "192.0.2.9")
    networkd = Process(["ip", "netns", "exec", HOST, "sh", "-c", NETWORKD, "sh", NETWORK], tmp_path / "networkd.log")
    try:
        wait_until(lambda: NOT_TO_PODS not in routes(), f"networkd removes foreign routes, see {networkd.log}")
        wait_until(lambda: all(pods in unit.log.read_text() for pods in ROUTES), f"all are restored, see {unit.log}")
        wait_until(lambda: routes() == before, "the routes to pods are as they were")
    finally:
        networkd.end()


@pytest.mark.parametrize(
    "commands",
    [
        ["address del 192.0.2.1/24 dev eth0", "address add 192.0.2.1/24 dev eth0"],
        ["link set eth0 down", "link set eth0 up", "address replace 2001:db8::1/64 dev eth0"],
    ],
    ids=["address", "link"],
)
@pytest.mark.usefixtures("unit")
def test_routes_return_with_their_link_unless_they_were_deleted_on_purpose(commands: list[str]) -> None:
    ip("-n", HOST, "route", "del", "10.244.2.0/24")
    ip("-n", HOST, "route", "replace", "10.244.3.0/24", "via", "192.0.2.5")
    before = routes()
    for command in commands:
        ip("-n", HOST, *command.split())
    wait_until(lambda: routes() == before, "the routes to pods are as they were")
    assert set(ROUTES) - set(before) == {"10.244.2.0/24"}
