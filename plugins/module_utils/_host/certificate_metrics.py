# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Writes when the certificates of a host and of the ingress expire, for node_exporter's textfile collector.

The role host installs this file, and a timer runs it.
"""

from __future__ import annotations

import json
import sys
from collections.abc import Iterable, Mapping
from pathlib import Path

from .._base.atomic_files import write_atomically
from .._base.errors import PlainkubeError
from .._kubernetes import tls_secrets
from .._kubernetes.own_server import from_api
from .lifetimes import lifetime

FILE, SERVED_FILE = "plainkube-certificates.prom", "plainkube-ingress-certificates.prom"
# Among the paths: also read those that the ingress serves, from this host's API server.
SERVED = "ingress"
# What openssl calls each end of a certificate's lifetime -> the end of the metric's name, and its description.
METRICS = {
    "notBefore": ("certificate_not_before_timestamp_seconds", "When a certificate became valid."),
    "notAfter": ("certificate_not_after_timestamp_seconds", "When a certificate expires."),
}


def _write(file: Path, prefix: str, cluster: str, label: str, found: Mapping[str, Mapping[str, int]]) -> None:
    lines = []
    for name, (metric, description) in METRICS.items():
        lines += [f"# HELP {prefix}{metric} {description}", f"# TYPE {prefix}{metric} gauge"]
        for place, ends in found.items():
            labels = f"cluster={json.dumps(cluster)},{label}={json.dumps(place, ensure_ascii=False)}"
            lines.append(f"{prefix}{metric}{{{labels}}} {ends[name]}")
    write_atomically(str(file), "".join(f"{line}\n" for line in lines).encode(), 0o644)


def write_served(cluster: str, directory: str) -> None:
    """Write the metrics of the ingress. Without an answer of the API, the last ones stay."""
    try:
        contents = tls_secrets.served(from_api)
    except (OSError, ValueError, PlainkubeError) as error:
        print(f"The certificates of the ingress are unknown: {error}")
        return
    found = {}
    for name, content in contents.items():
        try:
            found[name] = lifetime(f"The Secret {name}", content)
        except ValueError as error:
            # What a tenant has stored must not fail a unit of the host.
            print(error)
    _write(Path(directory, SERVED_FILE), "plainkube_ingress_", cluster, "secret", found)


def main(arguments: Iterable[str] = (), root: str = "/") -> str | None:
    """Write the metrics. Return why certificates cannot be read, if any, for sys.exit.

    arguments: the cluster's name, the directory, and the paths or patterns of certificates that the host may have.
    """
    cluster, directory, *patterns = arguments or sys.argv[1:]
    if SERVED in patterns:
        patterns.remove(SERVED)
        write_served(cluster, directory)
    found, faults = {}, []
    for path in sorted(path for pattern in patterns for path in Path(root).glob(pattern.lstrip("/"))):
        try:
            found[str(path)] = lifetime(str(path))
        except ValueError as error:
            faults.append(str(error))
    _write(Path(directory, FILE), "plainkube_", cluster, "path", found)
    return "\n".join(faults) or None
