# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Installing artifacts on a host atomically."""

from __future__ import annotations

import contextlib
import errno
import hashlib
import json
import os
import posixpath
import shutil
import tarfile
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

from .._base.atomic_files import hash_file, locked_within, replace_link, sync_directory, write_atomically
from .._base.errors import PlainkubeError
from .._base.present import present
from .artifacts import MANIFEST, STAGING_SUFFIX, ArtifactsError, compare, title, version_directory
from .download import CHUNK, DownloadError, copy_file, download, probe
from .installed_artifacts import artifact_lock, ctr, inspect, leftovers, loaded_images

AT_ONCE = 4
LOCK_SECONDS = 300
IMPORT_SECONDS = 300
# With this label, containerd tells the kubelet not to remove the image.
PINNED = "io.cri-containerd.pinned=pinned"
EXECUTABLE, PLAIN, DIRECTORY = 0o755, 0o644, 0o755


def install(root: str, items: list[dict[str, Any]], arch: str) -> list[str]:
    """Install items for all users of the host, whatever the umask of the session is. Return all faults."""
    os.umask(0o022)
    try:
        return act(root, items, arch)
    except (PlainkubeError, OSError) as error:
        return [f"{root}: {error}"]


def act(root: str, items: list[dict[str, Any]], arch: str, only_beside: bool = False) -> list[str]:
    """Install missing items in parallel. If all succeed, set the links and load the images.

    only_beside: install new versions next to those in use, and leave links and images to set_links() and a later call.

    An item to install has sums (each accepted SHA-256 with its origin) and one of url, path (a file on this host) or
    pushed (a temporary copy, which is removed). Returns all faults. Raises ArtifactsError and OSError.
    """
    Path(root).mkdir(mode=DIRECTORY, parents=True, exist_ok=True)
    with file_lock(posixpath.join(root, ".lock")):
        return act_without_host_lock(root, items, arch, only_beside)


def act_without_host_lock(root: str, items: list[dict[str, Any]], arch: str, only_beside: bool) -> list[str]:
    """Like act(), but only locks these artifacts, so that the host can be changed meanwhile."""
    with contextlib.ExitStack() as locks:
        for name in sorted({item["name"] for item in items}):
            Path(root, name).mkdir(mode=DIRECTORY, exist_ok=True)
            locks.enter_context(artifact_lock(root, name))
        # Another run may have changed something while this one waited for the lock: look again.
        plans = [compare(root, item, state, arch) for item, state in zip(items, inspect(root, items))]
        faults = [fault for plan in plans for fault in plan["faults"]]
        if faults:
            return faults
        for item in items:
            for leftover in leftovers(root, item["name"]):
                shutil.rmtree(leftover)
        with ThreadPoolExecutor(AT_ONCE) as pool:
            found = pool.map(
                lambda pair: _try_install(root, pair[0]) if pair[1]["install"] else None, zip(items, plans)
            )
            faults = [fault for fault in found if fault]
        if faults or only_beside:
            return faults
        set_links({path: target for plan in plans for path, target in plan["links"].items()})
        images = [item for item, plan in zip(items, plans) if plan["load"]]
        with ThreadPoolExecutor(AT_ONCE) as pool:
            return [fault for loaded in pool.map(lambda item: _load(root, item), images) for fault in loaded]


@contextlib.contextmanager
def file_lock(path: str) -> Iterator[None]:
    """Hold the lock that keeps other runs from installing on this host at the same time."""
    with open(path, "w", encoding="utf-8") as stream:
        if not locked_within(stream, LOCK_SECONDS):
            raise ArtifactsError(
                f"another run has held the lock {path} for {LOCK_SECONDS} s: "
                f"find the process with `fuser {path}`, end it, and run again"
            )
        yield


def _try_install(root: str, item: dict[str, Any]) -> str | None:
    """Install one item. Return what went wrong, or None."""
    staging = version_directory(root, item) + STAGING_SUFFIX
    try:
        Path(staging).mkdir(mode=DIRECTORY, parents=True)
        _install(root, item, staging)
    except PlainkubeError as error:
        return f"{title(item)}: {error}"
    except OSError as error:
        if error.errno == errno.ENOSPC:
            free = shutil.disk_usage(root).free
            return (
                f"{title(item)}: no space left on the disk of {root} ({free // 1_000_000} MB free): "
                "free some space, for example by removing old versions there, and run again"
            )
        return f"{title(item)}: cannot write to {root}: {error}"
    finally:
        shutil.rmtree(staging, ignore_errors=True)
    return None


def _install(root: str, item: dict[str, Any], staging: str) -> None:
    fetched = posixpath.join(staging, ".download")
    _fetch(item, fetched)
    found = hash_file(fetched)
    if found not in item["sums"]:
        wanted = " or ".join(f"{sha256} ({proof})" for sha256, proof in item["sums"].items())
        raise ArtifactsError(
            f"{_origin(item)} has SHA-256 {found} instead of {wanted}. "
            "Nothing of it was installed: download the file again, or find out who changed it"
        )
    if item["kind"] == "archive":
        hashes = _extract(item, fetched, staging)
        Path(fetched).unlink()
    else:
        name = item["members"][0]
        Path(fetched).rename(posixpath.join(staging, name))
        hashes = {name: found}
    files = {name: _finish(item, posixpath.join(staging, name), sha256) for name, sha256 in sorted(hashes.items())}
    manifest = {
        "name": item["name"],
        "version": item["version"],
        "source": _origin(item),
        "sha256": found,
        "built": found in item["built"],
        "files": files,
    }
    _show(staging, version_directory(root, item), files, manifest)


def _origin(item: dict[str, Any]) -> str:
    """Return the source of an item for messages and the manifest."""
    return str(item.get("origin") or item.get("url") or item.get("path"))


def _fetch(item: dict[str, Any], target: str) -> None:
    """Copy the item's file to target, where nobody else can change it after its checksum was verified."""
    if item.get("pushed"):
        copy_file(item["pushed"], target)
        Path(item["pushed"]).unlink()
    elif item.get("path"):
        _see_file(item)
        copy_file(item["path"], target)
    elif item.get("url"):
        try:
            download(item["url"], target, proxy=item.get("proxy", ""))
        except DownloadError as error:
            raise ArtifactsError(f"{error}. {item['advice']}") from error
    else:
        raise ArtifactsError("was complete at the start of this run and no longer is: run again")


def _see_file(item: dict[str, Any]) -> None:
    """Check that a file exists in a mirror directory on this host."""
    if not Path(item["path"]).is_file():
        raise ArtifactsError(f"{item['path']} does not exist on this host. {item['advice']}")


def unavailable(items: list[dict[str, Any]]) -> list[str]:
    """Return what is wrong with the sources of items that this host reads or downloads itself. Installs nothing."""

    def fault(item: dict[str, Any]) -> str | None:
        try:
            if item.get("url"):
                probe(item["url"], proxy=item.get("proxy", ""))
            else:
                _see_file(item)
        except DownloadError as error:
            return f"{item['name']} {item['version']}: {error}. {item['advice']}"
        except ArtifactsError as error:
            return f"{item['name']} {item['version']}: {error}"
        return None

    with ThreadPoolExecutor(AT_ONCE) as pool:
        return [text for text in pool.map(fault, items) if text]


def _extract(item: dict[str, Any], archive_path: str, staging: str) -> dict[str, str]:
    """Extract the item's members into staging. Return their SHA-256 by name."""
    hashes: dict[str, str] = {}
    single = {posixpath.normpath(item["members_in"] + name): name for name in item["members"] if not name.endswith("/")}
    directories = [
        posixpath.normpath(item["members_in"] + name) + "/" for name in item["members"] if name.endswith("/")
    ]
    prefix = len(posixpath.normpath(item["members_in"])) + 1 if posixpath.normpath(item["members_in"]) != "." else 0
    try:
        with tarfile.open(archive_path, "r:*") as archive:
            for entry in archive:
                # A normalized path cannot leave the directory that it starts with, and only listed directories are
                # extracted.
                path = posixpath.normpath(entry.name)
                if not entry.isreg():
                    continue
                if path in single:
                    name = single[path]
                elif any(path.startswith(directory) for directory in directories):
                    name = path[prefix:]
                else:
                    continue
                source = present(archive.extractfile(entry))
                target = Path(staging, name)
                target.parent.mkdir(mode=DIRECTORY, parents=True, exist_ok=True)
                digest = hashlib.sha256()
                with target.open("wb") as stream:
                    for chunk in iter(lambda: source.read(CHUNK), b""):  # noqa: B023
                        stream.write(chunk)
                        digest.update(chunk)
                hashes[name] = digest.hexdigest()
    except (tarfile.TarError, EOFError, ValueError) as error:
        raise ArtifactsError(f"{_origin(item)} is not a complete tar archive: {error}") from error
    lacking = [name for name in single.values() if name not in hashes]
    lacking += [
        name for name in item["members"] if name.endswith("/") and not any(found.startswith(name) for found in hashes)
    ]
    if lacking:
        raise ArtifactsError(f"{_origin(item)} does not contain {', '.join(sorted(lacking))}")
    return hashes


def _finish(item: dict[str, Any], path: str, sha256: str) -> dict[str, Any]:
    """Set a file's mode, sync it to disk, and return its entry in the manifest."""
    mode = (
        EXECUTABLE
        if item["kind"] != "image" and Path(path).name in {Path(name).name for name in item["members"]}
        else PLAIN
    )
    with open(path, "rb") as stream:
        os.fchmod(stream.fileno(), mode)
        os.fsync(stream.fileno())
        found = os.fstat(stream.fileno())
    return {"size": found.st_size, "mtime_ns": found.st_mtime_ns, "mode": mode, "sha256": sha256}


def _show(staging: str, directory: str, files: dict[str, Any], manifest: dict[str, Any]) -> None:
    """Move a complete version into place: with one rename, or file by file if a damaged one is in use."""
    text = (json.dumps(manifest, indent=1, sort_keys=True) + "\n").encode()
    if not os.path.lexists(directory):
        write_atomically(posixpath.join(staging, MANIFEST), text, PLAIN)
        for path in Path(staging).rglob("*"):
            if path.is_dir():
                sync_directory(str(path))
        sync_directory(staging)
        Path(staging).rename(directory)
        sync_directory(str(Path(directory).parent))
        return
    note = Path(directory, MANIFEST)
    with contextlib.suppress(FileNotFoundError):
        note.unlink()
    for name in files:
        target = Path(directory, name)
        target.parent.mkdir(mode=DIRECTORY, parents=True, exist_ok=True)
        Path(staging, name).replace(target)
        sync_directory(str(target.parent))
    write_atomically(str(note), text, PLAIN)


def set_links(links: dict[str, str]) -> None:
    """Create or replace links, each in one step."""
    for path, target in links.items():
        Path(path).parent.mkdir(mode=DIRECTORY, parents=True, exist_ok=True)
        replace_link(path, target)


def _load(root: str, item: dict[str, Any]) -> list[str]:
    """Import an image archive into containerd. Return what went wrong."""
    archive = posixpath.join(version_directory(root, item), item["members"][0])
    try:
        ctr(["images", "import", archive], IMPORT_SECONDS)
        if item["reference"] not in (loaded_images() or ()):
            return [
                f"{title(item)}: {archive} was imported, but containerd has no image {item['reference']}: "
                "the archive contains another image"
            ]
        # No registry may offer this image: the kubelet must not remove it when the disk fills up.
        ctr(["images", "label", item["reference"], PINNED], IMPORT_SECONDS)
    except ArtifactsError as error:
        return [
            f"{title(item)}: containerd cannot import {archive}: {error}. "
            "Check that containerd is running (systemctl status containerd) and run again"
        ]
    return []
