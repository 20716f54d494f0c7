# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Whether a reload of the host's firewall deletes other programs' rules."""

from __future__ import annotations

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._host.firewall import flushed_by

# As `systemctl show` prints the units of Debian and of the RHEL family.
DEBIAN = """\
ExecStart={ path=/usr/sbin/nft ; argv[]=/usr/sbin/nft -f /etc/nftables.conf ; ignore_errors=no ; pid=0 }
ExecReload={ path=/usr/sbin/nft ; argv[]=/usr/sbin/nft -f /etc/nftables.conf ; ignore_errors=no ; pid=0 }
"""
RHEL = """\
ExecStart={ path=/sbin/nft ; argv[]=/sbin/nft -f /etc/sysconfig/nftables.conf ; ignore_errors=no ; pid=0 }
ExecReload={ path=/sbin/nft ; argv[]=/sbin/nft flush ruleset; include "/etc/sysconfig/nftables.conf"; ; pid=0 }
"""
RUNS = "ActiveState=active\nUnitFileState=disabled\n"
ENABLED = "ActiveState=inactive\nUnitFileState=enabled\n"
UNUSED = "ActiveState=inactive\nUnitFileState=disabled\n"
DELETES_ALL = "#!/usr/sbin/nft -f\n\nflush ruleset\n\ntable inet filter {\n}\n"
DELETES_OWN = "# no `flush ruleset` here\ntable inet filter {}\ndelete table inet filter\n"


@pytest.mark.parametrize(
    ("unit", "files", "found"),
    [
        (DEBIAN + RUNS, {"/etc/nftables.conf": DELETES_ALL}, "/etc/nftables.conf"),
        (DEBIAN + ENABLED, {"/etc/nftables.conf": DELETES_ALL}, "/etc/nftables.conf"),
        (DEBIAN + UNUSED, {"/etc/nftables.conf": DELETES_ALL}, ""),
        (DEBIAN + RUNS, {"/etc/nftables.conf": DELETES_OWN}, ""),
        (DEBIAN + RUNS, {}, ""),
        # A drop-in that loads another file: Debian's own is not used.
        (
            DEBIAN.replace("/etc/nftables.conf", "/etc/site.nft") + RUNS,
            {"/etc/nftables.conf": DELETES_ALL, "/etc/site.nft": DELETES_OWN},
            "",
        ),
        (RHEL + RUNS, {}, "nftables.service"),
        ("", {"/etc/nftables.conf": DELETES_ALL}, ""),
    ],
)
def test_only_a_service_in_use_whose_reload_deletes_everything_is_found(
    unit: str, files: dict[str, str], found: str
) -> None:
    assert flushed_by(unit, lambda path: files.get(path, "")) == found
