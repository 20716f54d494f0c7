# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The files of the hardening that every host has. Labs skip the kernel's, since they share it."""

import pytest
from role_templates import rendered

LINES = {
    "etc/modprobe.d/plainkube-base.conf.j2": "install dccp /bin/false",
    "etc/sysctl.d/00-plainkube-base.conf.j2": "-kernel.kptr_restrict = 1",
    "etc/systemd/coredump.conf.d/00-plainkube-base.conf.j2": "Storage=none",
}


@pytest.mark.parametrize(("template", "line"), LINES.items())
@pytest.mark.parametrize("skip", [[], ["kernel"]])
def test_a_control_is_on_unless_it_is_skipped(template, line, skip, tmp_path):
    host = {"ansible_host": "198.51.100.1", **({"host_hardening_skip": skip} if skip else {})}
    assert (line in rendered("host", template, tmp_path, {"own": host}).splitlines()) == (not skip)
