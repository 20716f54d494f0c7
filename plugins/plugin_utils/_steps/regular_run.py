# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Plans the timer of the regular run, and tells the etcd hosts about each such run."""

from __future__ import annotations

import os
import sys
import time
from functools import partial
from pathlib import Path

from ansible import context
from ansible.errors import AnsibleError

from ...module_utils._base.errors import PlainkubeError
from ...module_utils._base.text_files import is_ours
from ...module_utils._record import regular_run
from .._procedures.task import Task
from .._run import jobs
from .._run.host_calls import HostError
from .._run.rendering import Renderer
from .._run.steps import Result
from .._status import timer
from .._status.asking import metrics_folder
from .._text.unwritable import Unwritable

DAY = 86400
# A monthly run is in time.
LONGEST_DAYS = 32


def plan(task: Task, *, cluster_name: str, calendar: str, wanted: bool) -> Result:
    """Return the units, and what the controller has of them."""
    name = timer.name_of(cluster_name)
    present = [path for kind in ("service", "timer") if (path := timer.FOLDER / f"{name}.{kind}").exists()]
    if foreign := [path for path in present if not is_ours(path)]:
        raise PlainkubeError(f"{foreign[0]} on the controller is not managed by plainkube.cluster. Move it away.")
    files = {}
    if wanted:
        words = timer.command(str(Path(sys.argv[0]).absolute()), context.CLIARGS)
        if jobs.is_job(task.variables) or not Path("/run/systemd/system").is_dir():
            raise PlainkubeError(
                "This controller does not run systemd. Let AWX, cron or your CI start site.yml: docs/status.md."
            )
        try:
            files = timer.files(cluster_name, calendar, words, os.getuid(), str(Path.cwd()), os.environ)
        except Unwritable as error:
            raise PlainkubeError(str(error)) from None
    # Without D-Bus, systemd only answers root.
    state = timer.state(f"{name}.timer")
    is_on = state == "active" if state else (timer.FOLDER / f"timers.target.wants/{name}.timer").exists()
    return {
        "changed": False,
        "name": name,
        "files": files,
        "present": [*map(str, present)],
        "is_on": is_on,
        "works": is_on and timer.state(f"{name}.service") != "failed",
    }


def note(task: Task, *, has_ended: bool, cluster_name: str, certificate_days: str) -> Result:
    """Note that the run begins, or that it has succeeded on all hosts. This is no change, and never stops the run."""
    try:
        folder, now = metrics_folder(Renderer(task.templar, task.variables)), int(time.time())
        if has_ended:
            # A certificate is renewed in the last third of its lifetime.
            seconds = int(min(LONGEST_DAYS, int(certificate_days) / 4) * DAY)
            task.call(partial(regular_run.succeed, now, seconds, folder))
        else:
            task.call(partial(regular_run.begin, cluster_name, now, folder))
    except (AnsibleError, HostError) as error:
        return {"changed": False, "warnings": [f"{task.host}: cannot note the regular run: {error}"]}
    return {"changed": False}


def forget(task: Task) -> Result:
    """Let the host expect no further regular run."""
    if task.check_mode:
        return {"changed": bool(task.call(partial(regular_run.read))[0])}
    return {
        "changed": task.call(partial(regular_run.forget, metrics_folder(Renderer(task.templar, task.variables))))[0]
    }
