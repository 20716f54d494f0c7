#!/usr/bin/python3
# Managed by plainkube.cluster, role local_storage.
# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Has the provisioner delete the local volumes whose claim was deleted some days ago.

Usage: volume-expiry URL CA CERTIFICATE KEY

It only sets their reclaim policy to Delete. The days are an annotation of the StorageClass, without which all stay.
"""

from __future__ import annotations

import http.client
import json
import sys
from collections.abc import Sequence
from datetime import datetime, timedelta, timezone
from typing import Any

from api_watch import Api

CLASS, PROVISIONER = "local", "rancher.io/local-path"
DAYS, KEEP = "plainkube.io/keep-released-days", "plainkube.io/keep"
POLICY = "persistentVolumeReclaimPolicy"
VOLUMES = "/api/v1/persistentvolumes"


def is_due(volume: dict[str, Any], released_before: datetime) -> bool:
    """Return whether a volume of the provisioner has been without its claim for long enough."""
    metadata, spec, status = volume["metadata"], volume["spec"], volume.get("status", {})
    since = status.get("lastPhaseTransitionTime")
    return (
        metadata.get("annotations", {}).get("pv.kubernetes.io/provisioned-by") == PROVISIONER
        and (spec.get("storageClassName"), spec[POLICY], status.get("phase")) == (CLASS, "Retain", "Released")
        and KEEP not in metadata.get("labels", {})
        # A reference without a UID reserves the volume for a new claim.
        and bool(since and spec.get("claimRef", {}).get("uid"))
        and datetime.strptime(since, "%Y-%m-%dT%H:%M:%S%z") <= released_before
    )


def expire(api: Api, now: datetime) -> list[str]:
    """Hand the due volumes to the provisioner, and return what has failed. Raises OSError, HTTPException."""
    with api.get(f"/apis/storage.k8s.io/v1/storageclasses/{CLASS}", 30) as response:
        days = json.load(response)["metadata"].get("annotations", {}).get(DAYS, "")
    if not days.isdecimal():
        return []
    failures = []
    for name, volume in api.collection(f"{VOLUMES}?")[0].items():
        if not is_due(volume, now - timedelta(days=int(days))):
            continue
        # With the version, the API refuses this if somebody has just bound or labelled the volume.
        patch = {"metadata": {"resourceVersion": volume["metadata"]["resourceVersion"]}, "spec": {POLICY: "Delete"}}
        try:
            api.get(f"{VOLUMES}/{name}", 30, patch=patch).close()
        except OSError as error:
            failures.append(str(error))
        else:
            claim, since = volume["spec"]["claimRef"], volume["status"]["lastPhaseTransitionTime"]
            print(f"Deleting the volume {name}: its claim {claim['namespace']}/{claim['name']} is gone since {since}.")
    return failures


def main(arguments: Sequence[str]) -> int:
    """Run once. The timer's next start repeats what has failed."""
    server, ca, certificate, key = arguments
    try:
        failures = expire(Api([server], ca, certificate, key), datetime.now(timezone.utc))
    except (OSError, http.client.HTTPException) as error:
        failures = [f"Cannot read the volumes from {server}: {error}"]
    for failure in failures:
        print(failure, file=sys.stderr)
    return 1 if failures else 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
