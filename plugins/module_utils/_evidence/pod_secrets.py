# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What a container was given, so that it can be removed from the logs of its pod."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import Any

from .parts import LeftOut
from .redaction import credentials_in, suspects, with_lines

# What the runtime and the kubelet add to every environment.
HARMLESS = re.compile(r"(PATH|HOME|HOSTNAME|POD_(NAME|NAMESPACE|IP)|\w+_SERVICE_HOST|\w+_PORT(_\d+_\w+)?)=")
# The token of the service account is recognised by its form.
SECRET_VOLUME = re.compile(r"/volumes/kubernetes\.io~(secret|csi|projected(?!/kube-api-access-))/")
PART_OF_VOLUME = re.compile(r"(.*)/volume-subpaths/([^/]+)/.*")
# So are the earlier values of these.
RECOGNISED = ("eyJ", "-----BEGIN ")
# The most that a Secret can have.
FILE_BYTES = 1 << 20
GONE = "the Secrets of its pod are no longer on the node, so they cannot be removed from it"


def given_to(inspected: Mapping[str, Any], since: int) -> set[str]:
    """Return a container's environment, arguments and Secrets. Raises LeftOut if some are unknown.

    since: the time in nanoseconds at which the log begins.
    """
    process = inspected["info"]["runtimeSpec"]["process"]
    values = [entry.partition("=")[2] for entry in process.get("env", ()) if not HARMLESS.match(entry)]
    texts = [text for mount in inspected["status"].get("mounts", ()) for text in _mounted(mount["hostPath"], since)]
    return suspects(values, process["args"][1:]) | with_lines([*texts, *credentials_in("\n".join(texts))])


def _mounted(path: str, since: int) -> Iterator[str]:
    if part := PART_OF_VOLUME.fullmatch(path):
        if not Path(path).exists():
            raise LeftOut(GONE)
        for volume in Path(part[1]).glob(f"volumes/*/{part[2]}"):
            yield from _mounted(str(volume / "mount" if volume.parent.name.endswith("~csi") else volume), since)
        # An init container may have put a Secret into this file.
        yield from [_text(Path(path))] if Path(path).is_file() else ()
    elif kind := SECRET_VOLUME.search(path):
        data = Path(path, "..data")
        if data.exists():
            files = [one for one in data.glob("**/*") if one.is_file() and not one.is_symlink()]
            texts = [_text(file) for file in files if file.name not in ("namespace", "ca.crt")]
            if data.lstat().st_mtime_ns > since and not all(text.startswith(RECOGNISED) for text in texts):
                raise LeftOut("a Secret of its pod has changed, and its earlier value cannot be removed from it")
            yield from texts
        # A CSI volume is only a Secret if it has the kubelet's layout, as that of a secrets store has.
        elif kind[1] != "csi" or not Path(path).exists():
            raise LeftOut(GONE)


def _text(path: Path) -> str:
    with path.open("rb") as file:
        return file.read(FILE_BYTES).decode(errors="replace")
