# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""HTTP requests from outside the cluster to a web site in it."""

from __future__ import annotations

import time
from collections.abc import Callable
from http.client import HTTPConnection, HTTPException

PATIENCE_SECONDS = 60.0


def site_of(namespace: str) -> str:
    """Return the host name of a test's site. That of the test before it goes on answering for a few seconds."""
    return f"{namespace}.example.org"


def ask(make: Callable[[], HTTPConnection], path: str, name: str = "example.org") -> tuple[int, str]:
    """Send one request and return the status and body, or 0 and the error if there is no response."""
    connection = make()
    try:
        connection.request("GET", path, headers={"Host": name})
        answer = connection.getresponse()
        return answer.status, answer.read().decode()
    except (OSError, HTTPException) as error:
        return 0, str(error)
    finally:
        connection.close()


def ask_until_well(make: Callable[[], HTTPConnection], path: str, name: str) -> tuple[int, str]:
    """Retry until the status is 200 or the timeout expires, and return the last response. New routes take a moment."""
    end = time.monotonic() + PATIENCE_SECONDS
    while True:
        answer = ask(make, path, name)
        if answer[0] == 200 or time.monotonic() > end:
            return answer
        time.sleep(0.2)
