# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""HTTP downloads with the standard library: timeouts, retries, and resuming of partial downloads."""

from __future__ import annotations

import http.client
import json
import posixpath
import re
import shutil
import time
import urllib.error
import urllib.request
from pathlib import Path
from typing import Any

from ansible_collections.plainkube.cluster.plugins.module_utils._base.errors import PlainkubeError

STALL_SECONDS = 30
ATTEMPTS = 3
CHUNK = 1 << 20
# Several times the largest artifact: a server that never stops sending is not to fill the disk.
LARGEST = 1 << 30
_SMALL = 1 << 20
TAGGED = re.compile(r"\s*SHA2?-?256 ?\((.+)\) ?= ?(\S+)\s*")
CHECKSUM = re.compile(r"^[0-9a-f]{64}$")


class DownloadError(PlainkubeError):
    """A URL could not be fetched. status is the HTTP status, or 0 if there was no response."""

    def __init__(self, message: str, status: int = 0) -> None:
        """Set the message, which names the URL, and the HTTP status."""
        super().__init__(message)
        self.status = status


def _open(request: Any, timeout: float, proxy: str) -> Any:
    """Open a URL or request through a proxy. Without one, the environment's proxy settings apply."""
    if not proxy:
        return urllib.request.urlopen(request, timeout=timeout)
    opener = urllib.request.build_opener(urllib.request.ProxyHandler({"http": proxy, "https": proxy}))
    return opener.open(request, timeout=timeout)


def fetch_text(url: str, timeout: float = STALL_SECONDS, proxy: str = "") -> str:
    """Return a small text. Raises DownloadError."""
    try:
        with _open(url, timeout, proxy) as answer:
            return str(answer.read(_SMALL).decode("utf-8", "replace"))
    except (OSError, http.client.HTTPException, ValueError) as error:
        raise _explained(url, error, proxy) from error


def probe(url: str, timeout: float = STALL_SECONDS, proxy: str = "") -> None:
    """Check with a HEAD request that a URL is available. Raises DownloadError.

    Servers that do not support HEAD (405, 501) pass the check: the download itself will show it.
    """
    request = urllib.request.Request(url, method="HEAD")
    try:
        _open(request, timeout, proxy).close()
    except (OSError, http.client.HTTPException, ValueError) as error:
        if getattr(error, "code", 0) not in (405, 501):
            raise _explained(url, error, proxy) from error


def download(url: str, path: str, attempts: int = ATTEMPTS, pause: float = 1.0, proxy: str = "") -> None:
    """Download url to path, resuming a partial download.

    pause is the number of seconds before the second attempt; each further attempt waits that much longer.
    Raises DownloadError, and OSError for the local file.
    """
    target = Path(path)
    for attempt in range(1, attempts + 1):
        try:
            _attempt(url, target, proxy)
            return
        except DownloadError as error:
            if 400 <= error.status < 500 or attempt == attempts:
                tried = f" (tried {attempt} times)" if attempt > 1 else ""
                raise DownloadError(f"{error}{tried}", error.status) from error
        time.sleep(attempt * pause)


def _attempt(url: str, target: Path, proxy: str) -> None:
    start = target.stat().st_size if target.exists() else 0
    try:
        request = urllib.request.Request(url, headers={"Range": f"bytes={start}-"} if start else {})
        answer = _open(request, STALL_SECONDS, proxy)
    except (OSError, http.client.HTTPException, ValueError) as error:
        # Range not satisfiable: the file is complete or belongs to another download. The checksum will tell.
        if getattr(error, "code", 0) == 416:
            return
        raise _explained(url, error, proxy) from error
    with answer, target.open("ab" if start and answer.status == 206 else "wb") as stream:
        announced = answer.length
        received = 0
        while True:
            try:
                chunk = answer.read(CHUNK)
            except (OSError, http.client.HTTPException) as error:
                raise _explained(url, error, proxy) from error
            if not chunk:
                break
            stream.write(chunk)
            received += len(chunk)
            if start + received > LARGEST:
                # The status of a request that is too large: asking again changes nothing.
                raise DownloadError(f"{url}: the file is larger than any artifact ({LARGEST >> 20} MiB)", 413)
    if announced is not None and received != announced:
        raise DownloadError(f"{url}: the connection was lost after {received} of {announced} bytes")


def _explained(url: str, error: Exception, proxy: str) -> DownloadError:
    """Return the error of a request. It names the URL and the proxy, without the proxy's password."""
    if proxy:
        url = f"{url} through the proxy {proxy.partition('://')[2].rpartition('@')[2]}"
    if isinstance(error, urllib.error.HTTPError):
        return DownloadError(f"{url}: the server answered {error.code} {error.reason}", error.code)
    reason = getattr(error, "reason", None) or error
    return DownloadError(f"{url}: {getattr(reason, 'strerror', None) or str(reason) or type(error).__name__}")


def checksum_in(text: str, file: str) -> str | None:
    """Return the SHA-256 of file in the text of a published checksum file, or None.

    Publishers provide either the checksum alone, or lines in the format of sha256sum for one or all files of a release.
    Those of BSD and OpenSSL are accepted too. The GitHub API provides the digest of each file in the JSON description
    of a release.
    """
    if text.lstrip().startswith("{"):
        return _digest_in_release(text, posixpath.basename(file))
    lines = [
        [tagged[2], tagged[1]] if (tagged := TAGGED.fullmatch(line)) else line.strip().split(None, 1)
        for line in text.splitlines()
        if line.strip()[:1] not in ("", "#")
    ]
    if len(lines) == 1 and len(lines[0]) == 1 and CHECKSUM.match(lines[0][0].lower()):
        return lines[0][0].lower()
    for words in lines:
        if (
            len(words) == 2
            and CHECKSUM.match(words[0].lower())
            and posixpath.basename(words[1].lstrip("*").replace("\\", "/")) == posixpath.basename(file)
        ):
            return words[0].lower()
    return None


def _digest_in_release(text: str, name: str) -> str | None:
    try:
        assets = json.loads(text).get("assets", [])
        digests = [str(asset.get("digest")) for asset in assets if asset.get("name") == name]
    except (ValueError, AttributeError, TypeError, RecursionError):
        return None
    algorithm, _separator, digest = "".join(digests[:1]).partition(":")
    return digest if algorithm == "sha256" and CHECKSUM.match(digest) else None


def copy_file(source: str, target: str) -> None:
    """Copy the bytes of a file. Raises OSError."""
    shutil.copyfile(source, target)
