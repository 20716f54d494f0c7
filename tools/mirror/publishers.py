# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Where artifacts are downloaded from, and whether those hosts answer."""

from __future__ import annotations

import subprocess
import urllib.parse
from collections.abc import Sequence
from concurrent.futures import ThreadPoolExecutor

from ansible_collections.plainkube.cluster.plugins.module_utils._artifacts.catalogue import Artifact
from ansible_collections.plainkube.cluster.plugins.module_utils._artifacts.download import DownloadError, fetch_text
from ansible_collections.plainkube.cluster.plugins.module_utils._artifacts.mirror import image_source

PROBE_SECONDS = 5
# For several requests: the registry's version, a token and the manifest.
REGISTRY_SECONDS = 15


def source_host(artifact: Artifact) -> str:
    """Return the host from which the artifact is downloaded, empty if it can only be built."""
    return _host(artifact.url) or artifact.reference.split("/")[0]


def unreachable_hosts(artifacts: Sequence[Artifact]) -> dict[str, str]:
    """Ask each host for the first of its artifacts. Return the hosts that do not serve it, with the reason."""
    samples: dict[str, Artifact] = {}
    for artifact in artifacts:
        samples.setdefault(source_host(artifact), artifact)
    with ThreadPoolExecutor(max(1, len(samples))) as pool:
        return {
            host: reason for host, reason in zip(samples, pool.map(_probe, samples.values()), strict=True) if reason
        }


def _probe(artifact: Artifact) -> str:
    if artifact.kind == "image":
        # Only skopeo knows the registry's real address, its mirrors and the user's credentials.
        source = f"docker://{image_source(artifact)}"
        command = ["skopeo", f"--command-timeout={REGISTRY_SECONDS}s", "inspect", "--raw", source]
        done = subprocess.run(command, capture_output=True, text=True, check=False)
        return f"skopeo: {done.stderr.strip()[-200:]}" if done.returncode else ""
    # The checksum is the smaller file, but says nothing about the download if another host serves it.
    url = artifact.published if _host(artifact.published) == source_host(artifact) else artifact.url
    try:
        fetch_text(url, PROBE_SECONDS)
    except DownloadError as error:
        return str(error)
    return ""


def _host(url: str) -> str:
    return urllib.parse.urlsplit(url).netloc
