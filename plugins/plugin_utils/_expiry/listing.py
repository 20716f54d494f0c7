# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The list of certificates: one line for each, with its places and its state, soonest expiry first."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from datetime import datetime, timedelta
from fnmatch import fnmatchcase
from typing import Any

from ...module_utils._base.clock_skew import not_valid_yet
from ...module_utils._base.plain_text import number_of
from ...module_utils._contract.edge import CERTIFICATES as EDGE_CERTIFICATES
from ...module_utils._host.identity import TRUSTED_CLIENTS as TRUSTED_ON_HOSTS
from .._pki.state_directory import FORMER, TRUSTED_CLIENTS
from .entries import FILE, STATE, Entry

type Line = dict[str, Any]
OK, RENEWS, UNUSED, IGNORED, EXPIRES, EXPIRED, FUTURE, UNKNOWN = (
    "ok", "renews", "unused", "ignored", "expires", "expired", "future", "unknown",
)  # fmt: skip
FAILING = (EXPIRED, EXPIRES, FUTURE, UNKNOWN)
FACTS = ("subject", "issuer", "dns_names", "serial", "sha256", "not_before", "not_after")
KUBELET_DIRECTORY = "/var/lib/kubelet/pki/"
# The share of the lifetime below which a renewal is overdue. A kubelet renews with a tenth left at the latest.
SITE_SHARE, KUBELET_SHARE = 1 / 3, 1 / 12


def is_unused(entry: Entry) -> bool:
    """Return whether nothing breaks if a certificate expires in this place.

    Nobody verifies what a server signs for itself. A signer that is only in the lists of trusted ones was replaced.
    """
    place = entry["place"]
    listed = place in (TRUSTED_CLIENTS, *TRUSTED_ON_HOSTS) or place.startswith(f"{FORMER}/")
    return bool(entry.get("self_signed")) or (entry["source"] in (FILE, STATE) and listed)


def renewal_share(entry: Entry) -> float | None:
    """Return the share of its lifetime that is left when the cluster renews a certificate, None if it does not."""
    paths = [entry["place"]] if entry["source"] in (FILE, STATE) else entry.get("files", [])
    if not paths or paths[0].startswith(f"{EDGE_CERTIFICATES}/"):
        return None
    return KUBELET_SHARE if paths[0].startswith(KUBELET_DIRECTORY) else SITE_SHARE


def _state(entries: Sequence[Entry], now: datetime, minimum: timedelta, ignore: Sequence[str]) -> str:
    """Return the state of a certificate, or of a problem, that all these entries share."""
    heeded = [entry for entry in entries if not any(fnmatchcase(entry["place"], pattern) for pattern in ignore)]
    if entries[0]["problem"]:
        return UNKNOWN if heeded else IGNORED
    begin, end = (datetime.fromisoformat(entries[0][key]) for key in ("not_before", "not_after"))
    future = not_valid_yet(begin, now)
    if end - now >= minimum and not future:
        return OK
    used = [entry for entry in heeded if not is_unused(entry)]
    if not used:
        return UNUSED if heeded else IGNORED
    if future:
        return FUTURE
    if end <= now:
        return EXPIRED
    shares = [renewal_share(entry) for entry in used]
    return RENEWS if all(share and end - now > (end - begin) * share for share in shares) else EXPIRES


def lines_of(entries: Iterable[Entry], now: datetime, minimum_days: int, ignore: Sequence[str] = ()) -> list[Line]:
    """Return a line for each certificate, soonest expiry first, and then one for each problem."""
    equal: dict[tuple[str, ...], list[Entry]] = {}
    for entry in entries:
        key = (entry["place"], entry["problem"]) if entry["problem"] else (entry["sha256"],)
        equal.setdefault(key, []).append(entry)
    lines = []
    for group in equal.values():
        first = group[0]
        line = {"state": _state(group, now, timedelta(days=minimum_days), ignore), "problem": first["problem"]}
        if not first["problem"]:
            line |= {key: first[key] for key in FACTS}
            line["days_left"] = int((datetime.fromisoformat(first["not_after"]) - now) / timedelta(days=1))
        places = {(entry["source"], entry["host"], entry["place"], entry.get("differs", False)) for entry in group}
        line["places"] = [dict(zip(("source", "host", "place", "differs"), one, strict=True)) for one in sorted(places)]
        lines.append(line)
    return sorted(lines, key=lambda line: (bool(line["problem"]), line.get("not_after", ""), line.get("subject", "")))


def failure(lines: Sequence[Line], minimum_days: int) -> str:
    """Return why the run fails, empty if it does not."""
    expired, expiring, future, unread = ([line for line in lines if line["state"] == state] for state in FAILING)
    counts = [
        (len(expired), "Expired", "certificate"),
        (len(expiring), f"Less than {number_of(minimum_days, 'day')} left", "certificate"),
        (len(future), "Not valid yet", "certificate"),
        (sum(len(line["places"]) for line in unread), "Cannot be read", "place"),
    ]
    words = [f"{title}: {number_of(count, thing)}." for count, title, thing in counts if count]
    if due := expired + expiring:
        first = due[0]
        words.append(f"Soonest expiry: {first['subject']} ({first['places'][0]['place']}), {first['not_after']}.")
        words.append(
            "site.yml renews the cluster's own certificates, except for its CAs. Get others from their issuers."
        )
    if future:
        first = future[0]
        words.append(f"{first['subject']} ({first['places'][0]['place']}) is not valid before {first['not_before']}.")
        words.append("Check the clocks. If they are right, site.yml issues the cluster's own certificates again.")
    if unread:
        words.append("The lines UNKNOWN say why a place cannot be read.")
    if words:
        words.append("To accept a place as it is, add it to certificate_list_ignore. See docs/certificates.md")
    return " ".join(words)
