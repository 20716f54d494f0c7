# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The kernel that containers share with this machine: its swap, cgroups and modules."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

from ansible_collections.plainkube.cluster.plugins.module_utils._host import operating_system
from ansible_collections.plainkube.cluster.plugins.module_utils._host.facts import MODULE_OPTIONS
from ansible_collections.plainkube.cluster.plugins.module_utils._preflight.preflight import CGROUP_CONTROLLERS

from .model import Lab, LabError
from .system import find_program, run, say

BRIDGE_SETTINGS = Path("/proc/sys/net/bridge")


@dataclass(frozen=True)
class Kernel:
    """What a node finds. modules: the state of each that all nodes need. The kernel loads others on first use."""

    swap: list[str]
    modules: dict[str, str]
    cgroup_version: int
    cgroup_controllers: list[str]

    def modules_that_are(self, state: str) -> list[str]:
        return [name for name, found in self.modules.items() if found == state]


def inspect() -> Kernel:
    """Return the state of this machine's kernel."""
    modules = operating_system.kernel_module_states(MODULE_OPTIONS)
    return Kernel(operating_system.system_facts()["swap"], modules, **operating_system.control_groups())


def obstacles(kernel: Kernel, lab: Lab) -> Iterator[str]:
    """Yield what keeps a cluster from running in the lab's containers, each with what to do."""
    if missing := kernel.modules_that_are("missing"):
        yield f"this machine lacks the kernel modules {', '.join(missing)}: install them, or boot another kernel"
    if missing := [name for name in CGROUP_CONTROLLERS if name not in kernel.cgroup_controllers]:
        yield (
            f"this machine lacks the cgroup controllers {', '.join(missing)}: "
            "enable them on the kernel's command line (cgroup_enable=...)"
        )
    if kernel.swap and not any(node.allows_swap for node in lab.of_kind("container")):
        yield "containers see this machine's swap: add `preflight_allow_swap: true` to the inventory's group_vars"


def notes(kernel: Kernel) -> Iterator[str]:
    """Yield what the lab has found, and what it will change."""
    yield f"this machine has cgroup v{kernel.cgroup_version} and {'swap' if kernel.swap else 'no swap'}"
    if names := kernel.modules_that_are("available"):
        yield f"will load the kernel modules {', '.join(names)}"
    if names := kernel.modules_that_are("unknown"):
        yield f"cannot tell whether the kernel has {', '.join(names)}: if one is missing, pods will not work"


def load_modules(kernel: Kernel) -> None:
    """Load the modules that containers cannot load themselves. Raises LabError."""
    for name in kernel.modules_that_are("available"):
        modprobe = find_program("modprobe")
        if not modprobe:
            raise LabError("modprobe is missing: apt-get install kmod")
        say(f"loading the kernel module {name}")
        run([modprobe, name])
        if name == "br_netfilter":
            # It starts to send the traffic of all bridges through the firewall, which can cut off the user's virtual
            # machines. Each node has these settings for itself.
            for setting in BRIDGE_SETTINGS.glob("bridge-nf-call-*"):
                setting.write_text("0\n")
