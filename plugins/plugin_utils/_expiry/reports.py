# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The list of certificates as a table, and as metrics for Prometheus."""

from __future__ import annotations

import textwrap
from collections.abc import Iterator, Sequence
from datetime import datetime

from ...module_utils._base.errors import printable, shortened
from ...module_utils._base.plain_text import number_of
from .entries import API, PORT, STATE, TEXT
from .listing import FAILING, IGNORED, RENEWS, UNUSED, Line

# Ansible indents the table by eight, and the terminal has 120 columns.
WIDTH = 112
SUBJECT_WIDTH = 30
HOSTS_SHOWN = 3
OWNERS = frozendict({STATE: "state", API: "API", TEXT: "inventory"})
LEGEND = frozendict(
    {
        RENEWS: "the cluster renews it, and that is not due yet",
        UNUSED: "a former signer, or made up by a server and verified by nobody",
        IGNORED: "matches certificate_list_ignore",
    }
)
DIFFERS = "the port serves another certificate than its file has. Run site.yml, or restart the service"
PREFIX = "plainkube_certificate_list_"
METRICS = {
    "not_after_timestamp_seconds": "When a certificate expires.",
    "failing": "Whether a certificate fails the list, because it is not valid or expires soon.",
    "differs": "Whether a port serves another certificate than its file has.",
    "unknown": "Places that cannot be read, without the ignored ones.",
    "timestamp_seconds": "When the list was made.",
}


def _places(line: Line) -> Iterator[str]:
    """Yield each place of a line once, with the hosts that have it."""
    hosts: dict[tuple[str, str, bool], list[str]] = {}
    for one in line["places"]:
        hosts.setdefault((one["source"], one["place"], one["differs"]), []).append(one["host"])
    for (source, place, differs), names in hosts.items():
        more = len(names) - HOSTS_SHOWN + 1
        shown = f"{', '.join(names[: HOSTS_SHOWN - 1])} and {more} more" if more > 1 else ", ".join(names)
        if source == PORT and not place.startswith("port "):
            text = f"{place}, from {shown}"
        else:
            text = ": ".join(filter(None, (OWNERS.get(source, shown), place)))
        yield text + (" DIFFERS" if differs else "")


def _one_line(text: str) -> str:
    return printable(" ".join(text.split()))


def table(lines: Sequence[Line]) -> list[str]:
    """Return the table, with a legend for the states in it."""
    rows = [(["EXPIRES", "DAYS", "STATE", "SUBJECT"], ["WHERE"])]
    for line in lines:
        state = line["state"].upper() if line["state"] in FAILING else line["state"]
        if line["problem"]:
            rows.append(
                (["-", "-", state, "-"], [f"{place}: {shortened(line['problem'], 600)}" for place in _places(line)])
            )
        else:
            subject = _one_line(line["subject"])
            # The end of a name tells hosts apart.
            subject = subject if len(subject) <= SUBJECT_WIDTH else f"{subject[:12]}...{subject[15 - SUBJECT_WIDTH :]}"
            rows.append(([line["not_after"][:10], str(line["days_left"]), state, subject], list(_places(line))))
    widths = [max(len(cells[number]) for cells, _where in rows) for number in range(4)]
    text = []
    for (date, days, state, subject), where in rows:
        begin = f"{date:{widths[0]}} {days:>{widths[1]}} {state:{widths[2]}} {subject:{widths[3]}} "
        wrapper = textwrap.TextWrapper(
            WIDTH - len(begin), subsequent_indent="  ", break_long_words=False, break_on_hyphens=False
        )
        parts = [part for place in where for part in wrapper.wrap(_one_line(place))]
        text += [begin + parts[0], *(" " * len(begin) + part for part in parts[1:])]
    states = {line["state"] for line in lines}
    text += ["", number_of(sum(not line["problem"] for line in lines), "certificate") + ". Dates are in UTC."]
    text += [f"{state}: {meaning}." for state, meaning in LEGEND.items() if state in states]
    return text + [f"DIFFERS: {DIFFERS}."] * any(place["differs"] for line in lines for place in line["places"])


def metrics(lines: Sequence[Line], cluster: str, now: datetime) -> str:
    """Return the list in the text format of Prometheus, with a series for each certificate in each place."""

    def labels(**values: str) -> str:
        pairs = {"cluster": cluster, **values}.items()
        escaped = ((name, _one_line(value).replace("\\", "\\\\").replace('"', '\\"')) for name, value in pairs)
        return "{" + ",".join(f'{name}="{value}"' for name, value in escaped) + "}"

    series: dict[str, dict[str, int]] = {name: {} for name in METRICS}
    for line in (line for line in lines if not line["problem"]):
        for one in line["places"]:
            where = {key: one[key] for key in ("source", "host", "place")}
            key = labels(**where, subject=line["subject"], sha256=line["sha256"][:16])
            series["not_after_timestamp_seconds"][key] = int(datetime.fromisoformat(line["not_after"]).timestamp())
            series["failing"][key] = int(line["state"] in FAILING)
            if one["source"] == PORT:
                series["differs"][key] = int(one["differs"])
    unread = [line for line in lines if line["problem"] and line["state"] in FAILING]
    series["unknown"][labels()] = sum(len(line["places"]) for line in unread)
    series["timestamp_seconds"][labels()] = int(now.timestamp())
    text = []
    for name, description in METRICS.items():
        text += [f"# HELP {PREFIX}{name} {description}", f"# TYPE {PREFIX}{name} gauge"]
        text += [f"{PREFIX}{name}{key} {value}" for key, value in series[name].items()]
    return "\n".join(text) + "\n"
