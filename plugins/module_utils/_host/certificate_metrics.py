# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Writes when the certificates of a host expire, for node_exporter's textfile collector.

The role host installs this file, and a timer runs it.
"""

from __future__ import annotations

import json
import ssl
import sys
from collections.abc import Iterable, Mapping
from pathlib import Path

from .._base import commands
from .._base.atomic_files import write_atomically
from .._base.errors import PlainkubeError

FILE = "plainkube-certificates.prom"
# What openssl calls each end of a certificate's lifetime -> the metric, and its description.
METRICS = {
    "notBefore": ("plainkube_certificate_not_before_timestamp_seconds", "When a certificate became valid."),
    "notAfter": ("plainkube_certificate_not_after_timestamp_seconds", "When a certificate expires."),
}


def lifetime(path: str) -> dict[str, int]:
    """Return the ends of the lifetime of the first certificate in a file. Raises ValueError if there is none."""
    command = ["openssl", "x509", "-in", path, "-noout", "-startdate", "-enddate"]
    try:
        printed = commands.output(command, PlainkubeError, 60)
    except PlainkubeError as error:
        raise ValueError(f"{path}: openssl cannot read a certificate: {error}") from None
    lines = (line.partition("=") for line in printed.splitlines())
    return {name: ssl.cert_time_to_seconds(time) for name, _equals, time in lines}


def metrics_text(cluster: str, found: Mapping[str, Mapping[str, int]]) -> str:
    """Return the lifetimes of certificates, by path, as metrics."""
    lines = []
    for name, (metric, description) in METRICS.items():
        lines += [f"# HELP {metric} {description}", f"# TYPE {metric} gauge"]
        lines += [
            f"{metric}{{cluster={json.dumps(cluster)},path={json.dumps(path, ensure_ascii=False)}}} {ends[name]}"
            for path, ends in found.items()
        ]
    return "\n".join(lines) + "\n"


def main(arguments: Iterable[str] = (), root: str = "/") -> str | None:
    """Write the metrics. Return why certificates cannot be read, if any, for sys.exit.

    arguments: the cluster's name, the directory, and the paths or patterns of certificates that the host may have.
    """
    cluster, directory, *patterns = arguments or sys.argv[1:]
    found, faults = {}, []
    for path in sorted(str(path) for pattern in patterns for path in Path(root).glob(pattern.lstrip("/"))):
        try:
            found[path] = lifetime(path)
        except ValueError as error:
            faults.append(str(error))
    write_atomically(str(Path(directory, FILE)), metrics_text(cluster, found).encode(), 0o644)
    return "\n".join(faults) or None
