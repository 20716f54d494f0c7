# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The containers that use a volume, and the commands that their pods name for a backup. It asks the runtime."""

from __future__ import annotations

import contextlib
import json
import subprocess
import uuid
from collections.abc import Iterator, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from functools import cache, partial
from typing import IO, Any, NamedTuple

from .._base import commands
from .._base.commands import CannotRun
from .._base.errors import shortened
from .._etcd_backup.stored import BackupError
from .claims import Volume

PREFIX = "backup.plainkube.io/"
KEYS = ("before", "after", "container", "dump", "dump-of", "load", "skip")
ASK_SECONDS = 60
COMMAND_SECONDS, DUMP_SECONDS = 600, 3600
CHUNK = 1 << 20


class Pod(NamedTuple):
    """A running pod. container: the ID of the one for its commands, if it runs. notes: its annotations for backups.

    mounts: where its containers have the volume. has_others: it also mounts other local volumes.
    """

    name: str
    container: str
    notes: dict[str, str]
    mounts: list[str]
    has_others: bool

    def dumps(self) -> bool:
        """Return whether its dump stands for the volume. Raises BackupError if its annotations are incomplete."""
        if unknown := sorted(set(self.notes) - set(KEYS[:-1])):
            raise BackupError(f"the pod {self.name} has the annotation {PREFIX}{unknown[0]}, which pods do not take")
        if any("\0" in text for text in self.notes.values()):
            raise BackupError(f"a command of the pod {self.name} has a null character")
        if self.notes and not self.container:
            raise BackupError(f"the container for the commands of the pod {self.name} does not run")
        if "dump" not in self.notes:
            return False
        if not self.notes.get("load"):
            raise BackupError(
                f"nothing would load the dump of the pod {self.name}: name the init container that does in {PREFIX}load"
            )
        if self.has_others and "dump-of" not in self.notes:
            raise BackupError(f"the pod {self.name} has several volumes: name the mount of its dump in {PREFIX}dump-of")
        return not self.has_others or self.notes["dump-of"] in self.mounts


def _crictl(*words: str) -> Any:
    done = commands.run(["crictl", f"--timeout={ASK_SECONDS}s", *words], 2 * ASK_SECONDS)
    if done.rc:
        raise BackupError(f"the runtime does not tell which pods use it: {shortened(done.stderr)}")
    return json.loads(done.stdout)


@cache
def _mounts(container: str) -> list[dict[str, Any]]:
    return list(_crictl("inspect", "--output=json", container)["status"].get("mounts") or ())


def _mounts_of(container: Mapping[str, Any], volume: Volume) -> list[str]:
    """Return where a container has a volume, or a part of it."""
    # The kubelet names its mounts after the PersistentVolume.
    ways = (f"/volumes/kubernetes.io~local-volume/{volume.name}/", f"/volume-subpaths/{volume.name}/")
    paths = {mount["containerPath"]: mount["hostPath"] + "/" for mount in _mounts(container["id"])}
    return [
        inside for inside, path in paths.items() if path.startswith(f"{volume.path}/") or any(w in path for w in ways)
    ]


def _in_namespace(volume: Volume) -> str:
    return f"--label=io.kubernetes.pod.namespace={volume.claim.partition('/')[0]}"


def containers_of(volume: Volume) -> list[dict[str, Any]]:
    """Return the containers in the volume's namespace, also those that have ended. Raises BackupError."""
    return list(_crictl("ps", "--all", "--output=json", _in_namespace(volume))["containers"])


def users(containers: Sequence[Mapping[str, Any]], volume: Volume) -> dict[str, str]:
    """Return the state of each of these containers that mounts a volume, by ID."""
    found = {}
    for container in containers:
        try:
            if _mounts_of(container, volume):
                found[container["id"]] = container["state"]
        except BackupError:
            # The kubelet may just have removed it.
            if any(container["id"] == one["id"] for one in containers_of(volume)):
                raise
    return found


def pods_of(containers: Sequence[Mapping[str, Any]], volume: Volume, others: Sequence[Volume]) -> Iterator[Pod]:
    """Yield the pods that use a volume now. others: the other volumes of the node."""
    running = [one for one in containers if one["state"] == "CONTAINER_RUNNING"]
    using = users(running, volume)
    sandboxes = {one["podSandboxId"] for one in running if one["id"] in using}
    for pod in _crictl("pods", "--output=json", _in_namespace(volume))["items"] if sandboxes else ():
        if pod["id"] not in sandboxes:
            continue
        notes = {key[len(PREFIX) :]: text for key, text in pod["annotations"].items() if key.startswith(PREFIX)}
        own = sorted(
            (one for one in running if one["podSandboxId"] == pod["id"]), key=lambda one: int(one["createdAt"])
        )
        mounting = [one for one in own if one["id"] in using]
        named = (
            [one for one in own if one["metadata"]["name"] == notes["container"]] if "container" in notes else mounting
        )
        yield Pod(
            pod["metadata"]["name"],
            named[0]["id"] if named else "",
            notes,
            [path for one in mounting for path in _mounts_of(one, volume)],
            "dump" in notes and any(users(own, other) for other in others),
        )


def run(pod: Pod, which: str) -> None:
    """Run a pod's command before or after, if it has one. Raises BackupError."""
    if which not in pod.notes:
        return
    words = ["crictl", "exec", "--sync", f"--timeout={COMMAND_SECONDS}", pod.container, "sh", "-c"]
    # crictl would print the output of a command that fails, and may not pass its exit code on.
    proof = uuid.uuid4().hex
    try:
        done = commands.run([*words, f'sh -c "$0" >/dev/null && echo {proof}', pod.notes[which]], 2 * COMMAND_SECONDS)
    except CannotRun as error:
        raise BackupError(f"the command {which} of the pod {pod.name} has failed: {error}") from None
    if done.rc or proof not in done.stdout:
        raise BackupError(f"the command {which} of the pod {pod.name} has failed: {shortened(done.text)}")


def dump(pod: Pod, stream: IO[bytes]) -> None:
    """Write a pod's dump to a stream. Raises BackupError unless its command succeeds, and all of it arrives."""
    # The runtime can lose the end of a stream, and report success all the same.
    end = uuid.uuid4().hex.encode()
    script = f'sh -c "$0" && printf {end.decode()}'
    words = ["timeout", str(DUMP_SECONDS), "crictl", "exec", pod.container, "sh", "-c", script, pod.notes["dump"]]
    pipes: dict[str, Any] = {"stdin": subprocess.DEVNULL, "stdout": subprocess.PIPE, "stderr": subprocess.PIPE}
    with (
        subprocess.Popen(words, env={"PATH": commands.search_path()}, **pipes) as process,
        ThreadPoolExecutor(1) as one,
    ):
        said, held, size = one.submit(_end_of, process.stderr), b"", 0
        try:
            for chunk in _chunks(process.stdout):
                held += chunk
                size += stream.write(held[: -len(end)])
                held = held[-len(end) :]
            process.wait()
        finally:
            with contextlib.suppress(ProcessLookupError):
                process.terminate()
    if process.returncode or held != end or not size:
        reason = f"it took more than {DUMP_SECONDS} s" if process.returncode == 124 else said.result()
        raise BackupError(f"the dump of the pod {pod.name} has failed: {reason or 'it is empty or incomplete'}")


def _chunks(stream: Any) -> Iterator[bytes]:
    return iter(partial(stream.read1, CHUNK), b"")


def _end_of(stream: Any) -> str:
    last = b""
    for chunk in _chunks(stream):
        last = (last + chunk)[-300:]
    return shortened(last.decode("utf-8", "replace"))
