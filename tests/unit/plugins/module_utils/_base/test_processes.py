# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What the kernel says about real processes."""

from __future__ import annotations

import os
import shutil
import subprocess

from ansible_collections.plainkube.cluster.plugins.module_utils._base.processes import living, stat_of


def test_a_process_with_an_odd_name_is_followed_from_its_start_to_its_end(tmp_path):
    program = tmp_path / "a) Z 1 (b"
    program.symlink_to(shutil.which("sh"))
    pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE}
    with subprocess.Popen([program, "-c", "echo; read -r line"], start_new_session=True, **pipes) as child:
        child.stdout.readline()
        found = stat_of(child.pid)
        assert (found.name, found.parent, found.group) == (program.name, os.getpid(), child.pid)
        assert found.started > stat_of(os.getpid()).started
        assert child.pid in [one.pid for one in living()]
        child.kill()
        os.waitid(os.P_PID, child.pid, os.WEXITED | os.WNOWAIT)
        assert stat_of(child.pid).state == "Z"
        assert child.pid not in [one.pid for one in living()]
    assert stat_of(child.pid) is None
