# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Trying whether a host could pull images, before it has containerd. No layer is downloaded."""

from __future__ import annotations

import json
import re
from collections.abc import Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from typing import Any, TypedDict
from urllib.parse import urlencode

from .._artifacts.download import DownloadError, look
from .._artifacts.proxies import Proxy

SECONDS = 10
MANIFESTS = (
    "application/vnd.oci.image.index.v1+json, application/vnd.oci.image.manifest.v1+json, "
    "application/vnd.docker.distribution.manifest.list.v2+json, application/vnd.docker.distribution.manifest.v2+json"
)


class Image(TypedDict):
    """The URLs of a repository and its mirrors, a digest or tag, and the digest of one of its blobs if it is known."""

    name: str
    urls: list[str]
    version: str
    blob: str


class Repository:
    """An image's repository, as an anonymous client sees it."""

    def __init__(self, url: str, proxy: Proxy) -> None:
        self.url, self.proxy, self.headers = url, proxy, {"Accept": MANIFESTS}

    def ask(self, path: str, method: str = "GET") -> str:
        """Return an answer, with a token if the registry wants one. Raises DownloadError."""
        url = f"{self.url}/{path}"
        try:
            return look(url, SECONDS, self.proxy.of(url), self.headers, method)
        except DownloadError as error:
            challenge = getattr(error.__cause__, "headers", {}).get("WWW-Authenticate", "")
            fields = dict(re.findall(r'(\w+)="([^"]*)"', challenge))
            realm = fields.pop("realm", "")
            if error.status != 401 or not realm.startswith(("http://", "https://")):
                raise
        granted = json.loads(look(f"{realm}?{urlencode(fields)}", SECONDS, self.proxy.of(realm), {}))
        self.headers["Authorization"] = f"Bearer {granted.get('token') or granted['access_token']}"
        return look(url, SECONDS, self.proxy.of(url), self.headers, method)

    def small_blob(self, version: str) -> str:
        """Return the digest of an image's configuration. Docker Hub counts these requests as a pull."""
        manifest = json.loads(self.ask(f"manifests/{version}"))
        if "manifests" in manifest:
            manifest = json.loads(self.ask(f"manifests/{manifest['manifests'][0]['digest']}"))
        return str(manifest["config"]["digest"])


def _try(image: Image, proxy: Proxy) -> dict[str, str]:
    blob, problems = image["blob"], []
    for url in image["urls"]:
        repository = Repository(url, proxy)
        try:
            if blob:
                repository.ask(f"manifests/{image['version']}", "HEAD")
            blob = blob or repository.small_blob(image["version"])
            # Only a GET is sure to be redirected to the host that has the layers.
            repository.ask(f"blobs/{blob}")
        except DownloadError as error:
            problems.append(re.sub(r"/(blobs|manifests)/[\w.-]+(:[0-9a-f]+)?", "", str(error)))
        except (ValueError, LookupError, TypeError, AttributeError):
            problems.append(f"{url}: the answer is not that of a registry")
        else:
            return {"blob": blob, "problem": ""}
    return {"blob": blob, "problem": "; ".join(problems)}


def try_images(images: Sequence[Image], proxy: Mapping[str, Any]) -> dict[str, dict[str, str]]:
    """Return for each image one of its blobs, and the problem if none of its places serves it."""
    with ThreadPoolExecutor(len(images) or 1) as pool:
        found = pool.map(lambda image: _try(image, Proxy(**proxy)), images)
        return {image["name"]: result for image, result in zip(images, found)}
