# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The lab faults-monitoring: its Prometheus, its receiver of alerts and its registry."""

from __future__ import annotations

import json
from pathlib import Path
from urllib.parse import urlencode

from faults_lab import fill_mirror

HOST = "watch"
PORTS = {"receiver": 8091, "registry": 8092}


def prepare(lab):
    """Download or build the images that only monitoring needs, and start the receiver and the registry."""
    fill_mirror("metrics-server", "kube-state-metrics")
    for name in PORTS:
        serve(lab, name)


def serve(lab, name):
    """Start the receiver or the registry, unless it runs."""
    lab.send(HOST, Path(__file__).with_name("outsider.py").read_bytes(), "/run/outsider.py")
    start = f"systemd-run --collect --unit={name} python3 /run/outsider.py {PORTS[name]} /run/alerts.json"
    lab.ssh(HOST, f"touch /run/alerts.json; systemctl is-active {name} || {start}")


def get(lab, path, **parameters):
    """Return the data of an answer of Prometheus' API."""
    url = f"http://127.0.0.1:9090{path}?{urlencode(parameters)}"
    return json.loads(lab.ssh(HOST, f"curl --silent --show-error --fail-with-body '{url}'"))["data"]


def query(lab, expression):
    """Return the labels of the series that an expression yields now."""
    return [series["metric"] for series in get(lab, "/api/v1/query", query=expression)["result"]]


def received(lab):
    """Return the firing alerts that have reached the receiver."""
    alerts = map(json.loads, lab.ssh(HOST, "cat /run/alerts.json").splitlines())
    return [alert for alert in alerts if alert["status"] == "firing"]
