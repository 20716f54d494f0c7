# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The kernel's values for each interface, and logins that would expire."""

from datetime import date

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._hardening.controls import SYSCTLS, needs_of
from ansible_collections.plainkube.cluster.plugins.module_utils._hardening.effects import (
    kernel_differences,
    set_in_kernel,
)
from ansible_collections.plainkube.cluster.plugins.module_utils._host.accounts import coming_lockouts, exempt_key_logins
from ansible_collections.plainkube.cluster.plugins.plugin_utils._inputs.hardening_data import shipped

PAM = "# pam_unix.so\naccount\t[success=1 new_authtok_reqd=done default=ignore]\tpam_unix.so \n"


def test_each_interface_is_repaired_unless_the_site_has_made_an_exception(tmp_path):
    files = {f"proc/sys/net/ipv4/conf/{name}/rp_filter": "2\n" for name in ("all", "eth0.100", "eth1")}
    files["usr/lib/sysctl.d/50-default.conf"] = "net.ipv4.conf.*.rp_filter = 2\n"
    files["etc/sysctl.d/10-site.conf"] = "net.ipv4.conf.eth1.rp_filter = 2\nnet.ipv4.conf.all.rp_filter = 2\n"
    for name, text in files.items():
        (tmp_path / name).parent.mkdir(parents=True)
        (tmp_path / name).write_text(text)
    wanted = needs_of(shipped("controls")["network"], "12", {}).settings[SYSCTLS]
    repairs, others = kernel_differences(wanted, str(tmp_path))
    assert others == ["net.ipv4.conf.eth1.rp_filter is 2, not 1: /etc/sysctl.d/10-site.conf sets that"]
    assert (len(repairs), list(set_in_kernel(repairs))) == (2, [])
    assert kernel_differences(wanted, str(tmp_path)) == ({}, others)


@pytest.mark.parametrize(("live", "is_repaired"), [("0", True), ("2", False)])
def test_a_filter_that_network_manager_loosens_is_named_and_left(tmp_path, live, is_repaired):
    for folder in ("proc/sys/net/ipv4/conf/eth0", "run/NetworkManager"):
        (tmp_path / folder).mkdir(parents=True)
    (tmp_path / "proc/sys/net/ipv4/conf/eth0/rp_filter").write_text(live)
    repairs, others = kernel_differences({"net.ipv4.conf.*.rp_filter": "1"}, str(tmp_path))
    assert (bool(repairs), "mptcp-flags" in str(others)) == (is_repaired, not is_repaired)


def test_the_option_for_keys_is_added_once():
    assert exempt_key_logins(exempt_key_logins(PAM)) == PAM.replace(".so \n", ".so no_pass_expiry \n")


@pytest.mark.parametrize(
    ("line", "before", "after"),
    [
        ("new:!:20000:0:365:7:45::", "new stops working on 2025-10-04", ""),
        ("me:!:19650:0:360:7:::", "expires on 2024-10-14", ""),
        ("me:$y$a:19650:0:365:7:45::", "The password of", "The password of"),
        ("me:*:20000:0:99999:7::20010:", "me expires on 2024-10-14", "me expires on"),
        ("me:$y$a:20000:0:99999:7:::", "", ""),
        ("other:$y$a:1:0:365:7:45:1:", "", ""),
    ],
)
def test_coming_lockouts_are_named(line, before, after):
    for pam, words in ((PAM, before), (exempt_key_logins(PAM), after)):
        assert [words in one for one in coming_lockouts(line, pam, "me", date(2024, 10, 4))] == [True] * bool(words)
