# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""HTTP downloads with the standard library: timeouts, retries, and resuming of partial downloads."""

from __future__ import annotations

import http.client
import json
import posixpath
import re
import shutil
import ssl
import time
import urllib.error
import urllib.request
from collections.abc import Mapping
from pathlib import Path
from typing import Any
from urllib.parse import urlsplit

from .._base.errors import PlainkubeError
from .._base.http_client import Tls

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


class _Redirects(urllib.request.HTTPRedirectHandler):
    """Follows redirects, and remembers the last target."""

    target, only_tls = "", False

    def redirect_request(self, *arguments: Any) -> Any:
        self.target = arguments[-1]
        if self.only_tls and not self.target.startswith("https:"):
            raise ValueError("the redirect leads to a URL without TLS")
        return super().redirect_request(*arguments)


def _open(
    url: str,
    timeout: float,
    proxy: str,
    headers: Mapping[str, str],
    method: str = "GET",
    insecure: bool = False,
    only_tls: bool = False,
) -> Any:
    """Open a URL through a proxy. Without one, the environment's proxy settings apply. Raises DownloadError."""
    redirects = _Redirects()
    redirects.only_tls = only_tls
    proxies = urllib.request.ProxyHandler({"http": proxy, "https": proxy} if proxy else None)
    tls = urllib.request.HTTPSHandler(context=Tls(insecure=insecure).context())
    opener = urllib.request.build_opener(redirects, proxies, tls)
    try:
        request = urllib.request.Request(url, method=method)
        for name, value in headers.items():
            # A token is only for the server that has asked for it.
            (request.add_unredirected_header if name == "Authorization" else request.add_header)(name, value)
        return opener.open(request, timeout=timeout)
    except (OSError, http.client.HTTPException, ValueError) as error:
        # The rest of such a URL is a long signature.
        server = urlsplit(redirects.target).netloc.rpartition("@")[2]
        elsewhere = f", which redirects to {server}" if server and server != urlsplit(url).netloc else ""
        raise _explained(url + elsewhere, error, proxy) from error


def fetch_text(url: str, timeout: float = STALL_SECONDS, proxy: str = "") -> str:
    """Return a small text. That of an https URL has come over TLS all the way. Raises DownloadError."""
    return _text(_open(url, timeout, proxy, {}, only_tls=url.startswith("https:")), url, proxy)


def _text(answer: Any, url: str, proxy: str) -> str:
    try:
        with answer:
            return str(answer.read(_SMALL).decode("utf-8", "replace"))
    except (OSError, http.client.HTTPException) as error:
        raise _explained(url, error, proxy) from error


def look(url: str, timeout: float, proxy: str, headers: Mapping[str, str], method: str = "GET") -> str:
    """Return a small answer that only shows whether a server can be reached. Raises DownloadError.

    A new host may lack ca-certificates, which a run installs later. It cannot verify any server until then, so never
    install or trust this answer.
    """
    paths = ssl.get_default_verify_paths()
    has_authorities = paths.cafile or (paths.capath and any(Path(paths.capath).glob("*.0")))
    with _open(url, timeout, proxy, headers, method, insecure=not has_authorities) as answer:
        # After a redirect, older releases of Python ask for the whole file.
        return "" if method == "HEAD" else _text(answer, url, proxy)


def probe(url: str, timeout: float = STALL_SECONDS, proxy: str = "") -> None:
    """Check with a HEAD request that a URL is available. Raises DownloadError.

    Servers that do not support HEAD (405, 501) pass the check: the download itself will show it.
    """
    try:
        look(url, timeout, proxy, {}, "HEAD")
    except DownloadError as error:
        if error.status not in (405, 501):
            raise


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
        answer = _open(url, STALL_SECONDS, proxy, {"Range": f"bytes={start}-"} if start else {})
    except DownloadError as error:
        # Range not satisfiable: the file is complete or belongs to another download. The checksum will tell.
        if error.status == 416:
            return
        raise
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
