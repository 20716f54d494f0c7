# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The image of F5's controller for a lab: the archive that NGINX_ARCHIVE names, or else the published one."""

from __future__ import annotations

import os
import subprocess
from pathlib import Path

import yaml
from ingress_changes import CHECKOUT
from mirror.fill import CACHE
from plainkube_lab.access import ssh_command
from plainkube_lab.cli import read_inventory

CATALOGUE = yaml.safe_load((CHECKOUT / "plugins/data/catalogue.yml").read_text())["artifacts"]
VERSION = next(entry["versions"][0] for entry in CATALOGUE if "nginx-ingress" in entry["names"])
IMAGE = f"docker.io/nginx/nginx-ingress:{VERSION}"
MISSING = f"{IMAGE} cannot be pulled. Set NGINX_ARCHIVE to an archive with an image of that name."
# Unless it is pinned, a kubelet deletes the image while Traefik runs.
IMPORT = """timeout 900 sh -c 'until crictl info; do sleep 5; done' </dev/null &&
ctr --namespace=k8s.io images import --label=io.cri-containerd.pinned=pinned -"""


def archive() -> Path | None:
    """Return the archive, or None if none is named and the registry does not answer."""
    if named := os.environ.get("NGINX_ARCHIVE"):
        return Path(named).resolve(strict=True)
    pulled = CACHE / "nginx-ingress.tar"
    pulled.unlink(missing_ok=True)
    copy = ["skopeo", "copy", f"docker://{IMAGE}", f"docker-archive:{pulled}:{IMAGE}"]
    return None if subprocess.run(copy, check=False, timeout=900).returncode else pulled


def give(file: Path, inventory: Path, hosts: list[str]) -> None:
    """Import the image on these hosts, as soon as their containerd runs."""
    for node in read_inventory(inventory).nodes:
        if node.name in hosts:
            with file.open("rb") as content:
                subprocess.run(ssh_command(node, IMPORT), stdin=content, capture_output=True, check=True)
