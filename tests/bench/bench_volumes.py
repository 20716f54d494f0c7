# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""make bench-volumes: backups, restores and moves of local volumes, beside plain restic. It needs root and no lab.

The nodes are directories of this machine, with a real API server, restic and rsync, and imitated pods. So the times
leave out Ansible, and the end and start of a pod. Both sides get a new repository, and end a restore with a sync.
"""

from __future__ import annotations

import os
import shutil
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable
from contextlib import closing
from functools import partial
from pathlib import Path
from typing import Any

CHECKOUT = Path(__file__).resolve().parents[2]
FOLDERS = ("collections", "tools", "tests/unit", "tests/integration", "tests/integration/api")
sys.path[:0] = [str(CHECKOUT / path) for path in FOLDERS]

from ansible_collections.plainkube.cluster.plugins.module_utils._volumes import transfer  # noqa: E402
from ansible_collections.plainkube.cluster.plugins.plugin_utils._volumes.plan import Plan  # noqa: E402
from volume_nodes import Cluster, Site, quick_repository  # noqa: E402

# The number of files, and the size of each.
SHAPES = {"large": (4, 1 << 28), "small": (100_000, 2000)}
CLAIMS = (5, 50)


def seconds(work: Callable[[], object]) -> float:
    """Return how long some work takes, once earlier writes are on the disk."""
    os.sync()
    begin = time.monotonic()
    work()
    return time.monotonic() - begin


def fill(path: Path, count: int, size: int) -> None:
    """Write files that cannot be compressed, a thousand to a directory."""
    for number in range(count):
        (path / str(number // 1000)).mkdir(exist_ok=True)
        (path / f"{number // 1000}/{number}").write_bytes(os.urandom(size))


def plain_restic(site: Site, data: Path) -> tuple[float, float]:
    """Return the times of a backup and of a verified restore."""
    opening, target = site.access("plain"), site.folder / "restored"
    quick_repository(opening, site.cluster.folder / "empty")
    variables = {**os.environ, "RESTIC_REPOSITORY": opening["repository"], "RESTIC_PASSWORD": opening["password"]}
    script = f'restic --cache-dir={site.folder}/cache "$@" && sync'

    def restic(*words: str) -> float:
        command = ["sh", "-c", script, "sh", *words]
        return seconds(partial(subprocess.run, command, env=variables, check=True, capture_output=True))

    return restic("backup", str(data)), restic("restore", "latest", f"--target={target}", "--verify")


def without_pod(site: Site) -> float:
    """Move the claim, and return the time from the end of the first copy until its pod runs again."""
    plan, copied = Plan(site.api), []
    plan.move([site.claim], site.b)

    def call(function: partial[Any]) -> Any:
        answer = function()
        if function.func is transfer.copy_live:
            copied.append(time.monotonic())
        return answer

    site.carry_out(plan, call=call)
    site.cluster.await_pod(site.claim, site.b)
    return time.monotonic() - copied[-1]


def measure_shape(site: Site, name: str) -> None:
    """Print the times for one volume."""
    data = site.cluster.add_claim(site.claim, site.a)
    fill(data, *SHAPES[name])
    plain = plain_restic(site, data)
    backup, plan = seconds(lambda: (site.program("backup"), os.sync())), Plan(site.api)
    restore = seconds(
        lambda: (plan.restore([site.claim], site.lister, (), "newest", site.a, True), site.carry_out(plan))
    )
    for work, own, other in zip(("backup", "restore"), (backup, restore), plain, strict=True):
        print(f"{name} files: {work} {own:.1f} s, restic {other:.1f} s: {own / other:.2f}", flush=True)
    site.cluster.add_workload(site.namespace, "db", "data")
    site.cluster.await_pod(site.claim, site.a)
    print(f"{name} files: a move stops the pod for {without_pod(site):.1f} s", flush=True)


def measure_claims(site: Site, count: int) -> None:
    """Print time and memory of one node's backup of small claims."""
    for number in range(count):
        fill(site.cluster.add_claim(f"{site.claim}-{number}", site.a), 10, 2000)
    begin = time.monotonic()
    with site.start("backup") as process:
        stored = process.stdout.read().count("stored")
        _pid, _status, usage = os.wait4(process.pid, 0)
    assert stored == count
    print(f"{count} claims: backup {time.monotonic() - begin:.1f} s, {usage.ru_maxrss >> 10} MiB", flush=True)


def main() -> None:
    """Measure each case on new nodes."""
    cases = [partial(measure_claims, count=count) for count in CLAIMS]
    cases += [partial(measure_shape, name=name) for name in SHAPES]
    with tempfile.TemporaryDirectory(dir="/var/tmp") as name, Cluster(Path(name)) as cluster:
        for number, case in enumerate(cases):
            (folder := Path(name, f"case{number}")).mkdir()
            with closing(Site(cluster, folder, folder.name)) as site:
                case(site)
            shutil.rmtree(folder)


if __name__ == "__main__":
    main()
