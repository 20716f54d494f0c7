# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The program volume-sizes: it limits local volumes to their size where project quotas allow that, and measures all.

It follows the kubelet's mounts, so it finds a volume before its pod starts, whoever has created the directory. With the
kubelet's certificate, it can read exactly the PersistentVolumes of this node's pods.
"""

from __future__ import annotations

import json
import math
import os
import re
import select
import sys
import threading
import time
from collections.abc import Callable
from contextlib import suppress
from pathlib import Path
from typing import Any, NamedTuple

from .._base import commands
from .._base.atomic_files import write_atomically
from .._base.errors import PlainkubeError
from .._base.http_client import Tls, ask
from .._base.mounts import MOUNTINFO, mount_of, mounts_in
from .._base.text_files import text_of
from .._kubernetes.quantities import parse_quantity
from . import project_quotas as quotas

MOUNTED = re.compile(r"/volumes/kubernetes\.io~local-volume/([^/]+)$")
# unit_metrics.py hands it to node exporter.
METRICS = "/run/plainkube-volume-sizes/metrics"
PAUSE_SECONDS, RETRY_SECONDS = 60, 1
ALMOST_FULL = 0.9
FAILURES = (OSError, ValueError, RecursionError, PlainkubeError)


class Volume(NamedTuple):
    """A volume of the class local. limit: 0 if there is none. used: None unless the quota counts it."""

    path: str
    size: int
    limit: int = 0
    used: int | None = None


# By the namespace and the name of their claim.
Volumes = dict[tuple[str, str], Volume]


def of_object(found: dict[str, Any]) -> Volumes:
    """Return the volume of a PersistentVolume, or nothing if it is not one of the cluster's."""
    spec = found["spec"]
    path, claim = spec.get("local", {}).get("path", ""), spec.get("claimRef")
    if not (claim and spec.get("storageClassName") == "local" and Path(path).name.startswith("pvc-")):
        return {}
    return {(claim["namespace"], claim["name"]): Volume(path, math.ceil(parse_quantity(spec["capacity"]["storage"])))}


def limit_for(size: int, quota: quotas.Quota) -> int:
    """Return the limit of a volume.

    One that is too full for its size gets twice what it has, once. Its next write would fail otherwise.
    """
    needed = max(quota.used, quota.files * quotas.BYTES_PER_FILE)
    if needed <= ALMOST_FULL * size:
        return size
    return max(size, quota.limit or 2 * needed)


def limited(volume: Volume, enforce: bool) -> Volume:
    """Set or lift the quota of a volume, if its file system has them and nobody else has set one."""
    if "prjquota" not in mount_of(volume.path, mounts_in(text_of(MOUNTINFO))).options:
        return volume
    directory = os.open(volume.path, os.O_RDONLY | os.O_DIRECTORY)
    try:
        project = quotas.project_of(directory) or (quotas.new_project(directory) if enforce else 0)
        if project not in quotas.OURS:
            return volume
        # The limit comes last, so without one, the tree may be incomplete.
        if enforce and not quotas.quota_of(directory, project).limit:
            quotas.assign(directory, project)
        quota = quotas.quota_of(directory, project)
        limit = limit_for(volume.size, quota) if enforce else 0
        if not 0 <= quota.limit - limit < quotas.BYTES_PER_FILE or (quota.limit and not limit):
            quotas.set_limit(directory, project, limit)
            print(f"{volume.path}: {f'limited to {limit} bytes' if limit else 'no longer limited'}.", flush=True)
        return volume._replace(limit=limit, used=quota.used)
    finally:
        os.close(directory)


def metrics_text(volumes: Volumes) -> str:
    """Return the metrics of the volumes that exist. Measures those that no quota counts."""
    rows = {}
    for (namespace, claim), volume in volumes.items():
        with suppress(*FAILURES, IndexError):
            # du fails if a file is deleted meanwhile, and still prints the sum.
            du = ["nice", "du", "--summarize", "--one-file-system", "--block-size=1", volume.path]
            used = int(commands.run(du, 3600).text.split()[0]) if volume.used is None else volume.used
            labels = f'{{namespace="{namespace}",persistentvolumeclaim="{claim}"}}'
            rows[labels] = {"used": used, "size": volume.size, "limit": volume.limit}
    return "".join(
        f"# TYPE plainkube_volume_{name}_bytes gauge\n"
        + "".join(f"plainkube_volume_{name}_bytes{labels} {row[name]}\n" for labels, row in rows.items())
        for name in ("used", "size", "limit")
    )


class Node:
    """The volumes of this node. One stays known without its pod, which may have been evicted for filling the disk."""

    def __init__(self, read: Callable[[str], dict[str, Any]], enforce: bool) -> None:
        """read: returns the PersistentVolume with a name."""
        self.read, self.enforce = read, enforce
        self.volumes: Volumes = {}
        self.due: dict[str, float] = {}
        self.failures: dict[str, int] = {}

    def look(self, mountinfo: str, now: float) -> float:
        """Handle the mounted volumes that are new or due. Return the seconds until the next one is due."""
        names = {found[1] for mount in mounts_in(mountinfo) if (found := MOUNTED.search(mount.point))}
        self.due = {name: self.due.get(name, now) for name in names}
        for name in sorted(name for name in names if self.due[name] <= now):
            try:
                for claim, volume in of_object(self.read(name)).items():
                    try:
                        volume = limited(volume, self.enforce)
                    finally:
                        self.volumes[claim] = volume
            except FAILURES as error:
                print(f"Cannot limit the volume {name}: {error}", file=sys.stderr, flush=True)
                self.failures[name] = self.failures.get(name, 0) + 1
                self.due[name] = now + min(PAUSE_SECONDS, RETRY_SECONDS * self.failures[name])
            else:
                self.failures.pop(name, None)
                self.due[name] = now + PAUSE_SECONDS
        return min(self.due.values(), default=now + PAUSE_SECONDS) - now

    def measure(self) -> None:
        """Write the metrics again and again, and spend at most a twentieth of the time on it."""
        while True:
            time.sleep(PAUSE_SECONDS / 4)
            began = time.monotonic()
            for claim, volume in list(self.volumes.items()):
                if not os.path.isdir(volume.path):  # noqa: PTH112
                    del self.volumes[claim]
            with suppress(OSError):
                write_atomically(METRICS, metrics_text(dict(self.volumes)).encode(), 0o644)
            time.sleep(20 * (time.monotonic() - began))


def main() -> None:
    """The arguments are the API's URL, its CA, the kubelet's certificate, and enforce or measure."""
    url, ca, certificate, mode = sys.argv[1:]

    def read(name: str) -> dict[str, Any]:
        status, text = ask(f"{url}/api/v1/persistentvolumes/{name}", 10, Tls(ca, certificate))
        if status != 200:
            raise OSError(f"the API answers {status}: {text[:300]}")
        return dict(json.loads(text))

    node = Node(read, mode == "enforce")
    threading.Thread(target=node.measure, daemon=True).start()
    with open(MOUNTINFO) as changes:
        while True:
            select.select([], [], [changes], node.look(text_of(MOUNTINFO), time.monotonic()))
