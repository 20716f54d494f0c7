# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Rollback of a change: the previous files are kept until the component is healthy with the new ones.

Hosts also run this at boot: after a power failure in the middle of a change, the previous files are restored before any
service starts.
"""

from __future__ import annotations

import contextlib
import json
import os
import re
import shutil
import stat
from collections.abc import Collection
from pathlib import Path
from typing import Any

from .._base.atomic_files import replace_link, sync_directory, write_atomically

FOLDER = "/var/lib/plainkube/undo"
JOURNAL = "journal.json"


def unfinished(directory: str = FOLDER) -> list[str]:
    """Return the components whose change is not finished."""
    return sorted(path.parent.name for path in Path(directory).glob(f"*/{JOURNAL}"))


def save(component: str, paths: list[str], directory: str = FOLDER, converters: Collection[str] = ()) -> None:
    """Save what is at these paths. Copies of an unfinished change are not replaced: they are the last that worked.

    converters: links to programs whose next minor release converts their data.
    """
    own = Path(directory, component)
    own.mkdir(mode=0o700, parents=True, exist_ok=True)
    entries = _entries(own)
    known = {entry["path"] for entry in entries}
    for path in paths:
        if path not in known:
            entries.append(_kept(own, len(entries), path))
    entries = [{**entry, "converts": True} if entry["path"] in converters else entry for entry in entries]
    write_atomically(str(own / JOURNAL), json.dumps(entries).encode(), 0o600)


def converted(component: str, directory: str = FOLDER) -> str:
    """Return why the saved program may be unable to read its data now, or an empty string."""
    for entry in _entries(Path(directory, component)):
        former, present = _version(entry), _version(_about(entry["path"]))
        if entry.get("converts") and former and present[:2] > former[:2]:
            name, old, new = Path(entry["path"]).name, ".".join(map(str, former)), ".".join(map(str, present))
            return f"{name} {new} may have converted its data, which {old} cannot read"
    return ""


def _version(entry: dict[str, Any]) -> tuple[int, ...]:
    """Return the version in the path that a link points to, or nothing."""
    found = re.search(r"/(\d+)\.(\d+)\.(\d+)[^/]*/[^/]+$", entry.get("target", ""))
    return tuple(map(int, found.groups())) if found else ()


def restore(component: str, directory: str = FOLDER) -> list[str]:
    """Restore everything that was saved and return its paths. The copies stay until forget()."""
    own = Path(directory, component)
    entries = _entries(own)
    # Remove what did not exist before, innermost first.
    for entry in reversed(entries):
        if entry["kind"] == "absent":
            _remove(Path(entry["path"]))
    for entry in entries:
        path = Path(entry["path"])
        if _stands(own, entry):
            continue
        if entry["kind"] == "link":
            replace_link(str(path), entry["target"])
        elif entry["kind"] == "file":
            path.parent.mkdir(parents=True, exist_ok=True)
            content = (own / entry["copy"]).read_bytes()
            write_atomically(str(path), content, entry["mode"], entry["uid"], entry["gid"])
        elif entry["kind"] == "directory":
            path.mkdir(parents=True, exist_ok=True)
            os.chown(path, entry["uid"], entry["gid"])
            path.chmod(entry["mode"])
    return [entry["path"] for entry in entries]


def forget(component: str, directory: str = FOLDER) -> None:
    """Finish a change by removing its copies. It cannot be rolled back any more."""
    own = Path(directory, component)
    # The journal goes first: without it, the copies are ignored.
    with contextlib.suppress(FileNotFoundError):
        (own / JOURNAL).unlink()
        sync_directory(str(own))
    shutil.rmtree(own, ignore_errors=True)


def _entries(own: Path) -> list[dict[str, Any]]:
    with contextlib.suppress(FileNotFoundError):
        entries: list[dict[str, Any]] = json.loads((own / JOURNAL).read_bytes())
        return entries
    return []


def _kept(own: Path, number: int, path: str) -> dict[str, Any]:
    entry = _about(path)
    if entry["kind"] == "file":
        entry["copy"] = f"{number}-{Path(path).name}"
        write_atomically(str(own / entry["copy"]), Path(path).read_bytes(), 0o600)
    return entry


def _stands(own: Path, entry: dict[str, Any]) -> bool:
    """Return whether a path is unchanged. Writing it again would only cause a restart."""
    if _about(entry["path"]) != {name: value for name, value in entry.items() if name not in ("copy", "converts")}:
        return False
    return bool(entry["kind"] != "file" or Path(entry["path"]).read_bytes() == (own / entry["copy"]).read_bytes())


def _about(path: str) -> dict[str, Any]:
    """Return what is at a path, without a file's content."""
    try:
        status = os.lstat(path)
    except (FileNotFoundError, NotADirectoryError):
        return {"path": path, "kind": "absent"}
    if stat.S_ISLNK(status.st_mode):
        return {"path": path, "kind": "link", "target": str(Path(path).readlink())}
    about = {"path": path, "mode": stat.S_IMODE(status.st_mode), "uid": status.st_uid, "gid": status.st_gid}
    return {**about, "kind": "directory" if stat.S_ISDIR(status.st_mode) else "file"}


def _remove(path: Path) -> None:
    with contextlib.suppress(FileNotFoundError, NotADirectoryError):
        if path.is_dir() and not path.is_symlink():
            # A directory stays if something else has been put into it since.
            with contextlib.suppress(OSError):
                path.rmdir()
        else:
            path.unlink()
            sync_directory(str(path.parent))


def main(directory: str = FOLDER) -> int:
    """Roll back every unfinished change, and print a line for each. Return 1 if that failed for any of them."""
    failed = 0
    for component in unfinished(directory):
        if why := converted(component, directory):
            print(f"{component}: a change was interrupted and stays, since {why}. Run site.yml to finish it.")
            continue
        try:
            restore(component, directory)
        except OSError as error:
            failed = 1
            print(f"{component}: a change was interrupted and cannot be rolled back: {error}. Fix it and run site.yml.")
            continue
        forget(component, directory)
        print(f"{component}: a change was interrupted and has been rolled back. Run site.yml to apply it again.")
    return failed
