# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Compare the role's base container spec with the default of this containerd release."""

from __future__ import annotations

import json
import subprocess
from pathlib import Path
from typing import Any

import jinja2
import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._artifacts.catalogue import load
from ansible_collections.plainkube.cluster.plugins.module_utils._artifacts.versions import (
    component_versions,
    kubernetes_versions,
)
from api_servers import artifacts, extract
from role_templates import plain_jinja

TEMPLATE = Path(__file__).resolve().parents[2] / "roles/container_runtime/templates/etc/containerd/container.json.j2"


def ours(raw_packets: bool) -> dict[str, Any]:
    """Return the spec that the role renders."""
    environment = plain_jinja(undefined=jinja2.StrictUndefined)
    environment.filters["to_json"] = json.dumps
    text = environment.from_string(TEMPLATE.read_text(encoding="utf-8"))
    found: dict[str, Any] = json.loads(text.render(container_runtime_raw_packets=raw_packets))
    return found


@pytest.mark.parametrize("raw_packets", [False, True])
def test_containers_begin_as_containerd_has_it_but_for_raw_packets(tmp_path: Path, raw_packets: bool) -> None:
    version = component_versions(kubernetes_versions(load())[0])["containerd"]
    program = extract(artifacts({"containerd": version})["containerd"], "ctr", tmp_path)
    theirs = json.loads(subprocess.run([program, "oci", "spec"], check=True, capture_output=True).stdout)
    # Kubernetes sets these paths per container, and containerd's CRI plugin drops the default rlimits and /run mount.
    for part, key in (
        ("process", "rlimits"),
        ("linux", "maskedPaths"),
        ("linux", "readonlyPaths"),
        ("linux", "cgroupsPath"),
    ):
        theirs[part].pop(key)
    theirs["mounts"] = [mount for mount in theirs["mounts"] if mount["destination"] != "/run"]
    found = ours(raw_packets)
    for specification, without in ((found, set()), (theirs, set() if raw_packets else {"CAP_NET_RAW"})):
        for kind, names in specification["process"]["capabilities"].items():
            specification["process"]["capabilities"][kind] = {*names} - without
    keys = ("process", "root", "mounts", "linux")
    assert {key: found[key] for key in keys} == {key: theirs[key] for key in keys}
