# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Which versions of Kubernetes, etcd and containerd a host runs, and whether an upgrade of them is paused."""

from __future__ import annotations

import os
import re
from pathlib import Path
from typing import Any

from .._base.atomic_files import write_atomically
from .._base.text_files import our_text, text_of

# On control-plane hosts, during an upgrade to a patch release. A run of site.yml that was killed leaves the same mix of
# versions, and the next one must finish that.
PATCH_UPGRADE = Path("/var/lib/plainkube/patch-upgrade")


def version_behind(link: str) -> str:
    """Return the version to which the link of an installed artifact points, or an empty string."""
    path = Path(link)
    return path.readlink().parent.name if path.is_symlink() else ""


def installed_version(*programs: str) -> str:
    """Return the version of the first installed program, "unknown" if it is not ours, or an empty string."""
    links = (Path("/usr/local/bin", program) for program in programs)
    return next((version_behind(str(link)) or "unknown" for link in links if os.path.lexists(link)), "")


def api_server_argument(name: str) -> str:
    """Return the value of an argument of the running API server, or an empty string."""
    for path in sorted(Path("/proc").glob("[0-9]*/cmdline")):
        program, *arguments = text_of(str(path)).split("\0")
        if program == "/usr/local/bin/kube-apiserver":
            given = (word.partition("=") for word in arguments)
            return next((value for flag, _equals, value in given if flag == f"--{name}"), "")
    return ""


def emulated_version() -> str:
    """Return the minor release that the API server emulates: by its unit or, after a killed run, by its process."""
    found = re.search(r"--emulated-version=([0-9.]+)", our_text("/etc/systemd/system/kube-apiserver.service"))
    return found[1] if found else api_server_argument("emulated-version").rpartition("=")[2]


def versions(control_plane: bool) -> dict[str, Any]:
    """Return the facts of preflight that are about versions."""
    return {
        "kubernetes_version": version_behind("/usr/local/bin/kubelet"),
        "kube_proxy_version": version_behind("/usr/local/bin/kube-proxy"),
        "emulated_version": emulated_version() if control_plane else "",
        "_patch_upgrade": text_of(str(PATCH_UPGRADE)).strip(),
        "versions": {
            # API servers are upgraded first. After an interrupted upgrade, the kubelets are older.
            "kubernetes": installed_version("kube-apiserver", "kubelet"),
            "etcd": installed_version("etcd"),
            "containerd": installed_version("containerd"),
        },
    }


def note_patch_upgrade(target: str) -> None:
    """Note that an upgrade to this patch release has begun, or with an empty target, that none is under way."""
    if target:
        write_atomically(str(PATCH_UPGRADE), f"{target}\n".encode(), 0o644)
    else:
        PATCH_UPGRADE.unlink(missing_ok=True)
