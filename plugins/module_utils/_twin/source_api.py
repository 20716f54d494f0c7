# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Finds out whether another cluster's API servers run. It sends no credentials."""

from __future__ import annotations

import tempfile
from collections.abc import Sequence
from concurrent.futures import ThreadPoolExecutor

from .._base.http_client import Tls, ask

SECONDS = 3.0


def answering(urls: Sequence[str], ca: str) -> list[str]:
    """Return the URLs that answer, even with a refusal. ca: proves that the address does not have a new owner."""
    with tempfile.NamedTemporaryFile("w") as file, ThreadPoolExecutor() as threads:
        file.write(ca)
        file.flush()

        def answers(url: str) -> bool:
            try:
                ask(f"{url}/livez/ping", SECONDS, Tls(file.name))
            except (OSError, ValueError):
                return False
            return True

        return [url for url, has_answered in zip(urls, threads.map(answers, urls)) if has_answered]
