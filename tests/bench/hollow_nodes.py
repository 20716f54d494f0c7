# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Hollow nodes: kubelets that talk to the API as real ones do, and only pretend to run containers.

The program is kubemark, built from the same Go module as the kubelet.
"""

from __future__ import annotations

import sys
from dataclasses import replace
from pathlib import Path

CHECKOUT = Path(__file__).resolve().parents[2]
sys.path[:0] = [str(CHECKOUT / path) for path in ("collections", "tools")]

from ansible_collections.plainkube.cluster.plugins.module_utils._artifacts.catalogue import load, resolve  # noqa: E402
from mirror.fill import CACHE, HOST_ARCH, Builder, Mirror, alone, missing_tools  # noqa: E402
from mirror.progress import Progress  # noqa: E402
from mirror.recipes import group_builds  # noqa: E402

# Both a label and a taint on hollow nodes, so that only pods that opt in run there.
MARK = "plainkube.io/hollow"
FIRST_PORT = 20250
PROGRAM = "/usr/local/bin/kubemark"
KUBECONFIG = "/etc/kubernetes/hollow.conf"


def kubemark(version: str) -> Path:
    """Return the path of kubemark for a Kubernetes release, building it if necessary."""
    kubelet = resolve(load(), "kubelet", version, HOST_ARCH)
    build = {**kubelet.build, "packages": {"kubemark": "k8s.io/kubernetes/cmd/kubemark"}}
    wanted = replace(kubelet, name="kubemark", file="kubemark", build=build)
    mirror = Mirror(CACHE / "scale")
    if not mirror.checksum(wanted):
        builds = group_builds([wanted])
        with alone():
            faults = missing_tools(builds) or Builder(mirror, Progress(1)).run(builds)
        if faults:
            sys.exit("\n".join(faults))
    return mirror.path(wanted)


def names(count: int) -> list[str]:
    """Return the names of `count` hollow nodes."""
    return [f"hollow-{number:03}" for number in range(count)]


def arguments(number: int, kubeconfig: str = KUBECONFIG) -> list[str]:
    """Return the arguments of one hollow node's process."""
    return [
        "--morph=kubelet",
        f"--name=hollow-{number:03}",
        f"--kubeconfig={kubeconfig}",
        f"--kubelet-port={FIRST_PORT + number}",
        "--kubelet-read-only-port=0",
        "--use-host-image-service=false",
        f"--node-labels={MARK}=true",
        f"--register-with-taints={MARK}=true:NoSchedule",
    ]


def start_command(numbers: list[int]) -> str:
    """Return the shell command that starts hollow nodes on a control-plane host.

    They reach the API through the host's proxy, like its kubelet. They run at low priority, since real nodes have their
    own CPUs. Their logs are discarded: hollow pods have no cgroup, which causes two errors each time one is checked.
    """
    lines = [
        "set -e",
        f"sed 's|server: .*|server: https://127.0.0.1:6443|' /etc/kubernetes/admin.conf > {KUBECONFIG}",
        f"chmod 0600 {KUBECONFIG}",
    ]
    lines += [
        f"systemd-run --quiet --collect --unit=hollow-{number:03} --slice=hollow.slice "
        f"--property=StandardError=null --nice=19 {PROGRAM} "
        + " ".join(f"'{argument}'" for argument in arguments(number))
        for number in numbers
    ]
    return "\n".join(lines)


STOP_COMMAND = f"systemctl stop hollow.slice; rm -rf {KUBECONFIG} {PROGRAM} /tmp/hollow-kubelet.*"
