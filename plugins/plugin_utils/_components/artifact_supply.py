# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The sources of a host's artifacts, and copying files from the controller."""

from __future__ import annotations

import time
from collections.abc import Mapping
from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace
from typing import Any

from ansible.plugins.action import ActionBase
from ansible.utils.display import Display

from ...module_utils._artifacts import pins
from ...module_utils._artifacts.artifacts import refuse
from ...module_utils._artifacts.catalogue import describe, fault_of, load, resolve, with_checksums
from ...module_utils._artifacts.download import DownloadError, fetch_text
from ...module_utils._artifacts.proxies import NONE, Proxy
from ...module_utils._artifacts.sources import NoChecksumError, no_checksum, supply
from ...module_utils._artifacts.versions import shipped_catalogue
from ...module_utils._base.errors import PlainkubeError
from .._run import facts_cache, jobs

display = Display()
CHECKSUMS_AT_ONCE = 8
# A failure counts for the hosts that have waited for the same answer, but not for a task that tries again.
FAILURE_SECONDS = 3
# The installer of the user's own pod network may replace these programs, as those of Calico and Cilium do.
SHARED_BY_NETWORK = {"none": ["cni-plugins"]}
OF_CHECKSUMS = (
    "plainkube_artifact_checksums",
    "plainkube_kubernetes_version",
    "plainkube_versions",
    "plainkube_checksums_file",
)


def _checksums(action: ActionBase, task_vars: Mapping[str, Any]) -> Any:
    values = (action._templar.template(task_vars.get(name)) for name in OF_CHECKSUMS)
    given, kubernetes, overrides, file = values
    return pins.of_inventory(given, kubernetes, overrides, file, task_vars.get("ansible_inventory_sources") or ())


def settings(action: ActionBase, arguments: Mapping[str, Any], task_vars: Mapping[str, Any]) -> dict[str, Any]:
    """Return source, directory, proxy, checksums and catalogue, from the arguments or the contract's variables."""

    def variable(name: str) -> Any:
        value = task_vars.get(name)
        return None if value is None else action._templar.template(value)

    proxy = str(variable("plainkube_http_proxy") or "")
    # The pins and the versions of the inventory are about the collection's catalogue.
    own = arguments.get("catalogue")
    file = pins.place(variable("plainkube_checksums_file"), task_vars.get("ansible_inventory_sources") or ())
    return {
        "source": str(arguments.get("source") or variable("plainkube_artifact_source") or "upstream"),
        "folder": str(arguments.get("folder") or variable("plainkube_artifact_folder") or ""),
        "proxy": Proxy(proxy, tuple((variable("cluster_facts") or {}).get("no_proxy", ()))) if proxy else NONE,
        "checksums": arguments.get("checksums")
        or (variable(OF_CHECKSUMS[0]) if own else _checksums(action, task_vars)),
        "pins": None if own else file,
        "loses_pins": jobs.is_lost(file, task_vars),
        "dry_run": action._task.check_mode or task_vars.get("ansible_check_mode"),
        "network": variable("plainkube_network"),
        "catalogue": load(own) if own else shipped_catalogue(),
    }


def catalogue_for(where_from: Mapping[str, Any]) -> dict[str, Any]:
    """Return the catalogue with the user's checksums. where_from: the result of settings()."""
    catalogue = with_checksums(where_from["catalogue"], where_from["checksums"])
    return {**catalogue, "shared": SHARED_BY_NETWORK.get(where_from["network"], [])}


def catalogue_of(action: ActionBase, task_vars: Mapping[str, Any]) -> dict[str, Any]:
    """Return the shipped catalogue with the user's checksums, for a task that may not need the other settings."""
    checksums, network = _checksums(action, task_vars), action._templar.template(task_vars.get("plainkube_network"))
    return catalogue_for({"catalogue": shipped_catalogue(), "checksums": checksums, "network": network})


def fetch_once(url: str, proxy: str) -> str:
    """Return a publisher's text, with one request for the whole run: GitHub allows an address 60 in an hour."""

    def ask() -> dict[str, Any]:
        try:
            return {"text": fetch_text(url, proxy=proxy)}
        except DownloadError as error:
            return {"error": str(error), "status": error.status, "at": time.time()}

    attempt = 0
    while "error" in (answer := facts_cache.made_once(f"request {attempt} for {url} through {proxy}", ask)):
        if time.time() - answer["at"] < FAILURE_SECONDS:
            raise DownloadError(answer["error"], answer["status"])
        attempt += 1
    return str(answer["text"])


def keep_pins(where_from: Mapping[str, Any], sums: Mapping[str, str]) -> list[str]:
    """Add checksums to the file beside the inventory, unless this is a dry run. Return the paths of the new ones."""
    if sums and (where_from["loses_pins"] or not where_from["pins"]):
        raise pins.PinsError(
            "A release that the catalogue lacks needs pinned checksums, and this run cannot keep a file. Run "
            "plainkube.cluster.pin_checksums where your project is, commit the file, and name it in "
            "plainkube_checksums_file (docs/upgrade.md)"
        )
    return sorted(sums) if where_from["dry_run"] or not sums else pins.add(where_from["pins"], sums)


def supplies(where_from: Mapping[str, Any], plans: list[Any], artifacts: list[Any]) -> list[dict[str, Any]]:
    """Return the source of each item that has to be installed, and an empty mapping for the others.

    A release that nobody has pinned yet is pinned first. where_from: the result of settings().
    """
    places = where_from["source"], where_from["folder"], where_from["proxy"]
    pinned: set[str] = set()

    def where(index: int) -> dict[str, Any] | PlainkubeError:
        artifact = artifacts[index]
        if not plans[index]["install"]:
            return {}
        try:
            if where_from["pins"] is not None and pins.is_new(artifact):
                artifact = replace(artifact, sha256=pins.checksum_to_pin(artifact, *places, fetch_once))
                if artifact.sha256 and keep_pins(where_from, {artifact.mirror_path: artifact.sha256}):
                    pinned.add(artifact.version)
            return supply(artifact, *places, fetch_once)
        except PlainkubeError as error:
            return error

    with ThreadPoolExecutor(CHECKSUMS_AT_ONCE) as pool:
        found = list(pool.map(where, range(len(artifacts))))
    # Only the warnings of this thread reach the summary.
    for version in sorted(pinned):
        done = "would be pinned in {}." if where_from["dry_run"] else "are now pinned in {}. Review and commit it."
        display.warning(f"The catalogue lacks the release {version}. Its checksums {done.format(where_from['pins'])}")
    unproven = [fault.artifact for fault in found if isinstance(fault, NoChecksumError)]
    others = [
        str(fault) for fault in found if isinstance(fault, PlainkubeError) and not isinstance(fault, NoChecksumError)
    ]
    refuse([*dict.fromkeys(others), no_checksum(unproven) if unproven else None])
    return [supplied for supplied in found if isinstance(supplied, dict)]


def requests(
    action: ActionBase, items: list[Any], found: list[dict[str, Any]], artifacts: list[Any]
) -> list[dict[str, Any]]:
    """Return what the host needs to install the items, after copying files to it that come from the controller."""
    whole = []
    for item, artifact, supplied in zip(items, artifacts, found, strict=True):
        if "local" in supplied:
            supplied["pushed"] = _push(action, artifact.title, supplied["local"], artifact.mirror_path)
        whole.append(_request(item, artifact, supplied))
    return whole


def _request(item: Mapping[str, Any], artifact: Any, supplied: Mapping[str, Any]) -> dict[str, Any]:
    return {**item, "members_in": artifact.members_in, **supplied}


def fetched_by_host(action: ActionBase, task_vars: Mapping[str, Any], wanted: list[Any], arch: str) -> list[Any]:
    """Return requests for those artifacts that the host reads or downloads itself. Raises PlainkubeError."""
    where_from = settings(action, {}, task_vars)
    catalogue, pairs = catalogue_for(where_from), [(item["name"], item["version"]) for item in wanted]
    refuse([fault_of(catalogue, *pair) for pair in pairs])
    artifacts = [resolve(catalogue, *pair, arch) for pair in pairs]
    found = supplies(where_from, [{"install": True}] * len(pairs), artifacts)
    return [
        _request(describe(catalogue, *pair), artifact, supplied)
        for pair, artifact, supplied in zip(pairs, artifacts, found, strict=True)
        if "local" not in supplied
    ]


def _push(action: ActionBase, title: str, local: str, name: str) -> str:
    """Copy a file to the host's temporary directory. The module removes it after the installation."""
    shell = action._connection._shell
    if not shell.tmpdir:
        action._make_tmp_path()
    remote: str = shell.join_path(shell.tmpdir, name.replace("/", "-"))
    display.vv(f"artifacts: sending {title}")
    action._transfer_file(local, remote)
    action._fixup_perms2((shell.tmpdir, remote))
    return remote
