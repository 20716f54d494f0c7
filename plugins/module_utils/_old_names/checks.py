# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The types of health checks that only earlier releases used. They are frozen: do not change them."""

from __future__ import annotations

import json
from pathlib import Path
from typing import Callable

from .._base.errors import shortened
from .._checks.results import Definition, Result, reason_of
from .notice import notice

Get = Callable[[str, Definition], "tuple[int, str]"]
DIAL = (notice("The check type dial", "http, tcp or dns with the key source"),)
FIRST_START = (notice("The check type etcd_first_start", "the role etcd, which makes this check before each start"),)


def attempt_dial(get: Get, definition: Definition) -> Result:
    """Check that the pod at via, which runs agnhost's netexec, reaches target and gets the expected answer."""
    from urllib.parse import urlencode

    host, _colon, port = str(definition["target"]).rpartition(":")
    contains = str(definition.get("contains") or "")
    wanted = f" with '{contains}'" if contains else ""
    expected = f"the pod at {definition['via']} reaches {definition['target']} and is answered{wanted}"
    query = urlencode({"host": host.strip("[]"), "port": port, "request": "hostname", "protocol": "http", "tries": 1})
    try:
        status, body = get(f"http://{definition['via']}/dial?{query}", definition)
    except (OSError, ValueError) as error:
        return Result(False, f"the pod does not answer this host: {reason_of(error)}", expected, warnings=DIAL)
    try:
        answer = json.loads(body)
        said = [str(line) for line in answer.get("responses") or ()]
        faults = [str(line) for line in answer.get("errors") or ()]
    except (ValueError, AttributeError):
        return Result(False, f"the pod answers with {status}: {shortened(body)}", expected, warnings=DIAL)
    seen = shortened("; ".join(said or faults)) or "no answer in time"
    return Result(any(contains in line for line in said), seen, expected, warnings=DIAL)


def attempt_etcd_first_start(get: Get, definition: Definition) -> Result:
    """Check that a member has its data, or that no running cluster remembers that it had some."""
    expected = f"{definition['data_dir']} has the data of member {definition['member']}, or the member never ran"
    return Result(*_first_start(get, definition), expected, warnings=FIRST_START)


def _first_start(get: Get, definition: Definition) -> tuple[bool, str]:
    member = definition["member"]
    if Path(definition["data_dir"], "member", "wal").exists():
        return True, "the data is there"
    for endpoint in definition["endpoints"]:
        try:
            status, body = get(f"{str(endpoint).rstrip('/')}/v3/cluster/member/list", {**definition, "body": "{}"})
        except (OSError, ValueError):
            # A new cluster does not answer yet.
            continue
        if status == 200:
            own = next((item for item in json.loads(body).get("members", []) if item.get("name") == member), None)
            if own is None:
                return False, f"the running cluster has no member {member}"
            if own.get("clientURLs"):
                return False, f"member {member} has run before, and its data is gone"
            return True, "the cluster waits for it"
    return True, "no cluster answers yet"
