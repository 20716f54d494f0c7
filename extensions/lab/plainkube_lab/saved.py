# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A saved copy of a lab of containers: their file systems, their volumes, and the lab's directory with its keys."""

from __future__ import annotations

import shutil
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from pathlib import Path

from . import podman
from .access import lab_cache, lab_folder
from .model import Lab, LabError
from .system import private_folder, run

OWN = "lab"
# Databases change without growing, so times are compared to the nanosecond.
RSYNC = ("rsync", "-aHAXSx", "--numeric-ids", "--delete", "--modify-window=-1")
FILE_VANISHED = 24


def directory(lab: Lab) -> Path:
    """Return where the copy lies. It outlives the lab."""
    return lab_cache() / "saved" / lab.name


def label(lab: Lab) -> str | None:
    """Return the label of the copy, or None if there is no whole one."""
    file = directory(lab) / "label"
    return file.read_text() if file.exists() else None


def _copy(source: Path, target: Path, *options: str) -> None:
    done = run([*RSYNC, *options, f"{source}/", target], check=False)
    if done.returncode not in (0, FILE_VANISHED):
        raise LabError(f"{source} could not be copied to {target}:\n{done.stderr[-2000:]}")


@contextmanager
def _parts(lab: Lab) -> Iterator[dict[str, Path]]:
    """Yield the directories that the lab consists of, by their names in the copy."""
    parts = {OWN: lab_folder(lab.name)}
    with ExitStack() as mounts:
        for node in lab.nodes:
            parts[node.container] = Path(podman.podman("mount", node.container).stdout.strip())
            mounts.callback(podman.podman, "unmount", node.container)
            for volume in (f"{node.container}-{name}" for name in podman.VOLUMES):
                place = podman.podman("volume", "inspect", "--format={{.Mountpoint}}", volume)
                parts[volume] = Path(place.stdout.strip())
        yield parts


def save(lab: Lab, text: str) -> None:
    """Replace the copy. The nodes only pause for what has changed while it was made, and then run on."""
    if absent := [node.name for node in lab.nodes if node.kind != "container" or not podman.is_running(node)]:
        raise LabError(f"only running containers can be saved, and these are none: {', '.join(absent)}")
    old, containers = directory(lab), [node.container for node in lab.nodes]
    new = private_folder(old.with_name(f"{lab.name}.new"))
    with _parts(lab) as parts:
        for name, path in parts.items():
            _copy(path, new / name, *([f"--link-dest={old / name}"] if (old / name).exists() else []))
        try:
            podman.podman("pause", *containers)
            for name, path in parts.items():
                _copy(path, new / name)
        finally:
            podman.podman("unpause", *containers, check=False)
    (new / "label").write_text(text)
    discard(lab)
    new.rename(old)


def restore_identities(lab: Lab) -> None:
    """Bring back the lab's own directory, from which new nodes get their keys."""
    _copy(directory(lab) / OWN, private_folder(lab_folder(lab.name)))


def restore_disks(lab: Lab) -> None:
    """Stop the nodes, and give them the saved files. They then start as after a power cut."""
    podman.podman("kill", *(node.container for node in lab.nodes))
    with _parts(lab) as parts:
        for name, path in parts.items():
            _copy(directory(lab) / name, path)


def discard(lab: Lab) -> None:
    """Remove the copy. Its label goes first, so that a remainder does not count as one."""
    if directory(lab).exists():
        (directory(lab) / "label").unlink(missing_ok=True)
        shutil.rmtree(directory(lab))
