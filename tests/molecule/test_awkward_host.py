# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The hosts that molecule/default/awkward.yml has prepared keep what is theirs."""

from __future__ import annotations

import pytest
from lab_cluster import Host, connect, description, members

AWKWARD = "102"
ASK = """python3 -c 'import urllib.request as u; print(u.urlopen("http://127.0.0.1:8999").read().decode())'"""


@pytest.fixture
def awkward() -> Host:
    """Return the worker with the name 102."""
    if AWKWARD not in description():
        pytest.skip("only the scenario default has an awkward host")
    return connect(AWKWARD)


def test_their_haproxy_still_answers(awkward: Host) -> None:
    for host in (awkward, *map(connect, members("edge"))):
        assert host.check_output(ASK) == "theirs"
        assert host.file("/etc/haproxy/haproxy.cfg").content_string.startswith("frontend theirs")
        assert host.service("haproxy").is_enabled


def test_forwarding_stays_on_when_systemd_applies_all_files(awkward: Host) -> None:
    assert "net.ipv4.ip_forward=0" in awkward.check_output("cat /etc/sysctl.d/99-sysctl.conf")
    assert awkward.check_output("/usr/lib/systemd/systemd-sysctl && cat /proc/sys/net/ipv4/ip_forward") == "1"


def test_the_kubelet_accepts_swap(awkward: Host) -> None:
    assert "failSwapOn: false" in awkward.check_output("cat /var/lib/kubelet/config.yaml")


def test_the_second_network_is_still_reached_directly(awkward: Host) -> None:
    assert " dev storage " in awkward.check_output("ip route get 198.51.100.200")


@pytest.mark.on("control_plane")
def test_an_haproxy_that_we_have_installed_runs_only_as_our_unit(host: Host) -> None:
    assert host.run("systemctl is-active haproxy; systemctl is-enabled haproxy").stdout == "inactive\ndisabled\n"
