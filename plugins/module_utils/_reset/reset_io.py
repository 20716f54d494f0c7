# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Finding and removing what an installation left on a host."""

from __future__ import annotations

import contextlib
import json
import os
import posixpath
import pwd
import re
import shutil
import signal
from collections.abc import Callable, Iterator, Sequence
from itertools import groupby
from pathlib import Path
from typing import Any

from .._base import commands, processes
from .._base.text_files import HEADER, is_rewritten
from .._base.waiting import wait_for
from .._contract import networks
from .._etcd.unit_file import data_directory
from .._host import units_io
from .._host.facts import FLANNEL_CONFIGURATION
from .._host.units import UnitError
from . import reset
from .moved import with_moved
from .reset import DirectoryFact, Process, ResetError, Step, UnitFact

# Long enough for an API server to drain its connections.
STOP_SECONDS = 20
POD_SECONDS = 60
DEATH_SECONDS = 10
UNMOUNT_SECONDS = 10
COMMAND_SECONDS = 30
HEAD_BYTES = 1024
# The options of ip(8) for both address families.
FAMILIES = ("-4", "-6")
CRICTL = ("/usr/local/bin/crictl", "--runtime-endpoint=unix:///run/containerd/containerd.sock")


def run(argv: Sequence[str], text: str = "", timeout: float = COMMAND_SECONDS) -> str:
    """Return the output of a command. Raises ResetError with the command's error message."""
    return commands.output(argv, ResetError, timeout, text, errors="surrogateescape")


def answer(argv: Sequence[str]) -> str:
    """Return the output of a command, or an empty string if it fails or does not exist."""
    try:
        return run(argv)
    except ResetError:
        return ""


def matching(pattern: str) -> list[str]:
    """Return the absolute paths that match a pattern, sorted."""
    return sorted(str(path) for path in Path("/").glob(pattern[1:]))


# Look


def gather(leavings: reset.Cleanups) -> reset.Facts:
    """Return what this collection left on this host. Raises UnitError if systemd does not answer."""
    headed, temporary = _our_files()
    links = dict(_our_links())
    store = os.path.lexists(reset.STORE)
    temporary += matching(reset.TEMPORARY_DIRECTORIES)
    if not (headed or temporary or links or store):
        return reset.Facts()
    leavings = with_moved(leavings)
    units = _units(headed)
    running = {unit.name for unit in units if unit.running}
    etcd_data = data_directory(_text(posixpath.join(reset.UNIT_DIRECTORY, "etcd.service")))
    sysusers = _text(reset.SYSUSERS)
    mounts = reset.mount_points(_text("/proc/self/mountinfo"))
    of_networks = "".join(_text(posixpath.join(reset.UNIT_DIRECTORY, unit)) for unit, _word in networks.UNITS.values())
    return reset.Facts(
        units=units,
        header_files=headed,
        temporary_files=temporary,
        links=links,
        store=store,
        folders=_directories(leavings, etcd_data, mounts),
        mounts=mounts,
        namespaces=matching("/run/netns/cni-*"),
        processes=list(_processes()),
        pods=_pods() if "containerd.service" in running else {},
        cgroups=matching("/sys/fs/cgroup/kubepods*") + matching("/sys/fs/cgroup/*/kubepods*"),
        interfaces={link["ifname"]: link.get("master", "") for link in _json(["ip", "-j", "link", "show"], [])},
        routes=reset.lasting_routes(_routes("proto", "76") + _flannel_routes()),
        learned_routes=reset.lasting_routes(_routes("proto", reset.KUBE_ROUTER_PROTOCOL)),
        tables=re.findall(r"^table (\S+) (\S+)$", answer(["nft", "list", "tables"]), re.MULTILINE),
        iptables=packet_filters(),
        ip_sets=ip_sets(),
        rules=[
            line.partition(":")[2].strip()
            for family in FAMILIES
            for line in answer(["ip", family, "-N", "rule", "show", "table", reset.KUBE_ROUTER_TABLE]).splitlines()
        ],
        users={entry.pw_name: entry.pw_gecos for entry in pwd.getpwall()},
        sysusers=sysusers,
        bridge=reset.bridge_name(of_networks),
        etcd_data=etcd_data,
        leavings=leavings,
    )


def packet_filters() -> dict[str, str]:
    """Return the output of iptables-save and ip6tables-save by the name of the command without -save."""
    return {name: answer([f"{name}-save"]) for name in ("iptables", "ip6tables")}


def ip_sets() -> list[str]:
    """Return the names of the kernel's IP sets."""
    return answer(["ipset", "list", "-name"]).split()


def _routes(*chosen: str) -> str:
    """Return the routes of both address families, as ip prints them."""
    return "".join(answer(["ip", family, "route", "show", *chosen]) for family in FAMILIES)


def _flannel_routes() -> str:
    """Return flannel's routes to pods on other hosts, as ip prints them. Only their destinations identify them."""
    networks = reset.pod_networks(_text(FLANNEL_CONFIGURATION))
    return "".join(answer(["ip", "route", "show", "root", network, "proto", "boot"]) for network in networks)


def _text(path: str) -> str:
    try:
        return Path(path).read_text(encoding="utf-8", errors="surrogateescape")
    except OSError:
        return ""


def _json(argv: Sequence[str], otherwise: Any) -> Any:
    try:
        return json.loads(answer(argv))
    except ValueError:
        return otherwise


def _our_files() -> tuple[list[str], list[str]]:
    """Return files with our header, and temporary files of killed runs."""
    headed, temporary = [], []
    for path in (path for place in reset.HEADER_PLACES for path in _files_at(place)):
        if reset.TEMPORARY.search(path):
            temporary.append(path)
        elif _has_header(path) or is_rewritten(path):
            headed.append(path)
    return headed, temporary


def _files_at(place: str) -> Iterator[str]:
    if os.path.isfile(place):  # noqa: PTH113 - one kind of path in this loop
        yield place
    for directory, _directories, names in os.walk(place):
        for path in (posixpath.join(directory, name) for name in names):
            # The target of a link is found in its own place.
            if not os.path.islink(path):  # noqa: PTH114
                yield path


def _has_header(path: str) -> bool:
    try:
        with open(path, "rb") as stream:
            return HEADER.encode() in b"".join(stream.read(HEAD_BYTES).splitlines(keepends=True)[:3])
    except OSError:
        return False


def _our_links() -> Iterator[tuple[str, str]]:
    for place in reset.LINK_PLACES:
        with contextlib.suppress(FileNotFoundError, NotADirectoryError):
            for entry in os.scandir(place):
                target = os.readlink(entry.path) if entry.is_symlink() else ""  # noqa: PTH115
                if reset.is_below(target, reset.STORE):
                    yield entry.path, target


def _units(headed: Sequence[str]) -> list[UnitFact]:
    names = [posixpath.basename(path) for path in headed if reset.is_unit_file(path)]
    names = [unit for name in names for unit in (_instances(name) if "@." in name else [name])]
    names += [unit for path, unit in reset.CONFIGURED_UNITS.items() if path in headed and unit not in names]
    units = units_io.show(names)
    return [
        UnitFact(
            name,
            running=units[name].active not in ("inactive", "failed"),
            enabled=units[name].unit_file in ("enabled", "enabled-runtime"),
        )
        for name in names
    ]


def _instances(template: str) -> list[str]:
    """Return the instances of a template unit."""
    pattern = template.replace("@.", "@*.")
    listed = run(["systemctl", "list-units", "--all", "--plain", "--no-legend", pattern])
    return [line.split()[0] for line in listed.splitlines()]


def _directories(leavings: reset.Cleanups, etcd_data: str, mounts: Sequence[str]) -> dict[str, DirectoryFact]:
    patterns = reset.places((path for left in leavings.values() for path in left.get("folders", ())), etcd_data)
    found = {}
    for path in sorted({path for pattern in patterns for path in matching(pattern)}):
        real = os.path.realpath(path)
        inside = os.listdir(real) if os.path.isdir(real) else [""]  # noqa: PTH112, PTH208
        found[path] = DirectoryFact(
            real=real,
            keep=real in mounts or os.path.islink(path),  # noqa: PTH114
            empty=not set(inside) - {reset.LOST_AND_FOUND} and os.stat(real).st_uid == 0,  # noqa: PTH116
        )
    return found


def _processes() -> Iterator[Process]:
    for one in processes.living():
        directory = f"/proc/{one.pid}"
        try:
            program = os.readlink(f"{directory}/exe").removesuffix(" (deleted)")  # noqa: PTH115
        except OSError:
            program = ""
        yield Process(one.pid, one.parent, program, _text(f"{directory}/cgroup"))


def _pods() -> dict[str, str]:
    """Return containerd's pods as namespace/name by their IDs."""
    items = _json([*CRICTL, "pods", "--output=json"], {}).get("items") or []
    return {item["id"]: f"{item['metadata']['namespace']}/{item['metadata']['name']}" for item in items}


# Act


def act(leavings: reset.Cleanups) -> None:
    """Remove everything that is ours. Raises ResetError with what is left and why."""
    complaints: list[str] = []
    for stage in reset.STAGES:
        facts = gather(leavings)
        require_removable(facts)
        if stage == "last":
            _prune()
        steps = [step for step in reset.make_plan(facts) if step.stage == stage]
        for kind, same in groupby(steps, key=lambda step: step.kind):
            complaints += _do(kind, list(same))
        if steps and stage == "evidence":
            complaints += _tried(lambda: units_io.systemctl("daemon-reload", []))
            # Clear the failed state of units that no longer exist.
            for unit in facts.units:
                _tried(lambda unit=unit: units_io.systemctl("reset-failed", [unit.name]))  # type: ignore[misc]
    left = reset.make_plan(gather(leavings))
    if left:
        names = "".join(f"\n  {step}" for step in left)
        errors = "".join(f"\n  {complaint}" for complaint in complaints)
        raise ResetError(f"Still there after the reset:{names}\nErrors:{errors or ' none'}")


def require_removable(facts: reset.Facts) -> None:
    """Raise ResetError if the user has to remove an obstacle first."""
    faults = reset.faults(facts)
    if faults:
        raise ResetError("\n".join(faults))


def _tried(action: Callable[[], Any]) -> list[str]:
    """Run an action and return its errors. Whether something is left is checked at the end."""
    try:
        action()
    except (ResetError, UnitError, OSError) as error:
        return [str(error)]
    return []


def _do(kind: str, steps: list[Step]) -> list[str]:
    """Carry out steps of one kind, with one command if possible. Return the errors."""
    targets = [step.target for step in steps]
    if kind == "stop":
        return _stop(targets)
    if kind == "disable":
        return _tried(lambda: units_io.systemctl("disable", targets))
    if kind == "pod":
        pods = [step.detail for step in steps]
        return _tried(lambda: run([*CRICTL, "--timeout=30s", "rmp", "--force", *pods], timeout=POD_SECONDS))
    if kind == "kill":
        return _kill([int(target) for target in targets])
    return [complaint for step in steps for complaint in _tried(lambda step=step: ONE[kind](step))]  # type: ignore[misc]


def _stop(names: list[str]) -> list[str]:
    try:
        units_io.systemctl("stop", names, timeout=STOP_SECONDS)
    except UnitError:
        # A unit that waits for a peer that no longer exists would not stop by itself.
        for name in names:
            _tried(lambda name=name: run(["systemctl", "kill", "--signal=SIGKILL", name]))  # type: ignore[misc]
        return _tried(lambda: units_io.systemctl("stop", names, timeout=STOP_SECONDS))
    return []


def _kill(pids: list[int]) -> list[str]:
    for pid in pids:
        with contextlib.suppress(ProcessLookupError):
            os.kill(pid, signal.SIGKILL)
    alive = wait_for(lambda: {process.pid for process in _processes()} & set(pids), DEATH_SECONDS, 0.1)
    return [f"cannot kill all of the processes {', '.join(map(str, pids))}"] if alive else []


def _unmount(step: Step) -> None:
    try:
        run(["umount", step.target], timeout=UNMOUNT_SECONDS)
    except ResetError:
        # It is in use, or its server does not answer: at least detach it.
        run(["umount", "--force", "--lazy", step.target], timeout=UNMOUNT_SECONDS)


def _remove_cgroup(step: Step) -> None:
    for directory, _directories, _files in os.walk(step.target, topdown=False):
        with contextlib.suppress(FileNotFoundError):
            Path(directory).rmdir()


def _stop_slice(step: Step) -> None:
    """Remove a cgroup. With the systemd driver it is a slice, which systemd has to stop."""
    if step.target.endswith(".slice"):
        units_io.systemctl("stop", [posixpath.basename(step.target)])
    _remove_cgroup(step)


def _remove_namespace(step: Step) -> None:
    # The file is a mount point. It may be unmounted already if its pod no longer exists.
    with contextlib.suppress(ResetError):
        run(["umount", "--lazy", step.target], timeout=UNMOUNT_SECONDS)
    Path(step.target).unlink()


def _remove(step: Step) -> None:
    path = Path(step.target)
    if path.is_symlink() or not path.is_dir():
        path.unlink()
        return
    _require_no_mounts(step.target)
    shutil.rmtree(path)


def _empty(step: Step) -> None:
    real = os.path.realpath(step.target)
    _require_no_mounts(real)
    for entry in os.scandir(real):
        if entry.is_dir(follow_symlinks=False):
            if entry.name != reset.LOST_AND_FOUND:
                shutil.rmtree(entry.path)
        else:
            Path(entry.path).unlink()
    # Its user is removed, and the next user with the same ID must not own this directory.
    os.chown(real, 0, 0)


def _require_no_mounts(directory: str) -> None:
    """Raise ResetError if something is still mounted inside: removing the directory would delete its contents."""
    inside = [point for point in reset.mount_points(_text("/proc/self/mountinfo")) if reset.is_below(point, directory)]
    if inside:
        raise ResetError(f"{directory} was not removed, since {', '.join(inside)} could not be unmounted")


def _prune() -> None:
    for pattern in reset.PRUNED:
        for directory in matching(pattern):
            with contextlib.suppress(OSError):
                Path(directory).rmdir()


ONE: dict[str, Callable[[Step], Any]] = {
    "unmount": _unmount,
    "namespace": _remove_namespace,
    "link": lambda step: run(["ip", "link", "delete", step.target]),
    # Only network, "via" and address: ip does not accept the rest of its own output.
    "route": lambda step: run(["ip", "route", "delete", *step.target.split()[:3]]),
    "rule": lambda step: run(["ip", "rule", "delete", *step.target.split()]),
    "set": lambda step: run(["ipset", "destroy", step.target]),
    "table": lambda step: run(["nft", "delete", "table", *step.target.split()]),
    "iptables": lambda step: run([f"{step.target}-restore", "--noflush"], text=step.detail),
    "cgroup": _stop_slice,
    "remove": _remove,
    "empty": _empty,
    "user": lambda step: run(["userdel", step.target]),
}
