# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Reading the evidence of a host. Only reads, and only what is listed here or in the plan."""

from __future__ import annotations

import os
import re
import stat
import time
from collections.abc import Callable, Mapping, Sequence
from functools import partial
from pathlib import Path
from typing import Any

from .._base import commands
from .._base.atomic_files import hash_file
from .._base.errors import PlainkubeError, shortened
from .._checks.health import report
from .._explain import node_io
from .._host.certificate_survey import in_files
from .._host.units import explain_down
from .._host.units_io import show
from .container_logs import container_logs
from .parts import FILE_BYTES, Collector, LeftOut

JOURNAL_LINES = 10000
# None of these may print the arguments or the environment of a process, as systemctl status and ps -f do.
COMMANDS = {
    "system/kernel.txt": "uname -a",
    "system/release.txt": "cat /etc/os-release",
    "system/uptime.txt": "uptime",
    "system/memory.txt": "cat /proc/meminfo",
    "system/pressure.txt": "grep -rs . /proc/pressure",
    "system/disks.txt": "df --local -Ph -x tmpfs -x devtmpfs",
    "system/inodes.txt": "df --local -Pi -x tmpfs -x devtmpfs",
    "system/mounts.txt": "findmnt --list --output TARGET,SOURCE,FSTYPE,VFS-OPTIONS",
    "system/processes.txt": "ps -eo pid,ppid,user,stat,pcpu,rss,etime,comm --sort=-rss",
    "system/clock.txt": "timedatectl show",
    "system/boots.txt": "journalctl --list-boots --quiet --no-pager",
    "system/units.txt": "systemctl list-units --all --plain --no-pager --type=service,timer",
    "system/failed-units.txt": "systemctl list-units --failed --plain --no-legend --no-pager",
    "system/programs.txt": r"find /usr/local/bin -type l -lname /opt/plainkube/* -printf %f\t%l\n",
    "network/addresses.txt": "ip -statistics address",
    "network/routes.txt": "ip route show table all",
    "network/rules.txt": "ip rule",
    "network/neighbours.txt": "ip neighbour",
    "network/listeners.txt": "ss -tulnp",
    "network/sockets.txt": "ss -s",
    "network/nftables.txt": "nft list ruleset",
    "network/conntrack.txt": "sysctl net.netfilter.nf_conntrack_count net.netfilter.nf_conntrack_max",
    "network/resolv.conf": "cat /etc/resolv.conf",
}
COMMANDS_BY_KIND = {
    "nodes": {
        "runtime/pods.txt": "crictl pods",
        "runtime/containers.txt": "crictl ps --all",
        "runtime/images.txt": "crictl images",
    },
    "etcd": {
        "etcd/status.txt": "etcdctl endpoint status --write-out=table",
        "etcd/members.txt": "etcdctl member list --write-out=table",
        "etcd/alarms.txt": "etcdctl alarm list",
    },
}
ETCDCTL_SETTINGS = Path("/etc/etcd/etcdctl.env")
# A pattern that matches no unit in the journal, and a host without D-Bus.
NOTHING_THERE = re.compile(r"filter for units: No data|to bus: No such file|system scope bus.*No such file")
# Keys and kubeconfigs, whatever their records say.
FORBIDDEN = re.compile(r'PRIVATE KEY|\b(current-context|client-key(-data)?)"?:')


def printed(argv: Sequence[str], seconds: float) -> str:
    """Return the output of a command. One that fails but has printed something still counts."""
    environment = {}
    if argv[0] == "etcdctl":
        environment = dict(re.findall(r"(?m)^(ETCDCTL_\w+)=(.*)", ETCDCTL_SETTINGS.read_text(encoding="utf-8")))
    try:
        done = commands.run(argv, seconds, environment=environment)
    except commands.CannotRun as error:
        raise LeftOut(str(error)) if "not installed" in str(error) else error from None
    if done.rc and done.stderr and not done.stdout:
        raise (LeftOut if NOTHING_THERE.search(done.stderr) else PlainkubeError)(f"{argv[0]}: {shortened(done.stderr)}")
    return done.text if done.rc else done.stdout


def journal(selection: str, hours: int, seconds: float) -> str:
    """Return the last entries of a part of the journal, oldest first."""
    # Without --reverse, some releases of systemd print the first lines since that time.
    options = f"--since=-{hours}h --lines={JOURNAL_LINES} --reverse --utc --output=short-iso-precise --quiet --no-pager"
    text = printed(["journalctl", selection, *options.split()], seconds)
    return "".join(reversed(re.findall(r"(?m)^\S.*\n(?:[ \t].*\n)*", text)))


def configuration(path: str) -> str:
    """Return the text of a file. Raises LeftOut if it may have a key, or leads to another file."""
    if not stat.S_ISREG(os.lstat(path).st_mode):
        raise LeftOut("it is not a regular file")
    with open(path, "rb") as file:
        text = file.read(FILE_BYTES + 1).decode(errors="replace")
    if FORBIDDEN.search(text):
        raise LeftOut("it is a key or a kubeconfig")
    if len(text) > FILE_BYTES:
        raise LeftOut("it is too large")
    return text


def listing(paths: Sequence[str], hashed: Sequence[str]) -> str:
    """Return mode, owner, size and time of each file. A checksum would let somebody guess a password in one."""
    lines = []
    for path in paths:
        try:
            found = os.lstat(path)
            changed = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(found.st_ctime))
            owner, digest = f"{found.st_uid}:{found.st_gid}", hash_file(path) if path in hashed else ""
            lines.append(
                f"{stat.filemode(found.st_mode)} {owner:9} {found.st_size:7} {changed} {path} {digest}".strip()
            )
        except OSError as error:
            lines.append(f"{path}: {error.strerror}")
    return "\n".join(lines) + "\n"


def unit_states(names: list[str]) -> dict[str, Any]:
    """Return the state of units as plain data."""
    return {
        name: {
            "running": unit.running or not unit.condition,
            "failed": unit.active == "failed",
            "state": explain_down(unit),
            "restarts": unit.crashes,
            "files": unit.files,
        }
        for name, unit in show(names).items()
    }


def _file_jobs(plan: Mapping[str, Any], units: Mapping[str, Any]) -> dict[str, Callable[[], str]]:
    seconds = plan["seconds"]
    lines = dict(COMMANDS)
    for kind in plan["kinds"]:
        lines.update(COMMANDS_BY_KIND.get(kind, {}))
    journals = {name.replace("*", ""): f"--unit={name}" for name in plan["journals"]}
    journals.update(kernel="_TRANSPORT=kernel", warnings="--priority=warning")
    drop_ins = [path for unit in units.values() for path in unit["files"] if path not in plan["files"]]
    return {
        "files.txt": partial(listing, sorted({*plan["files"], *drop_ins}), plan["hashed"]),
        **{f"files{path}": partial(configuration, path) for path in (*plan["copied"], *drop_ins)},
        **{f"journal/{name}.log": partial(journal, one, plan["hours"], seconds) for name, one in journals.items()},
        **{name: partial(printed, line.split(), seconds) for name, line in lines.items()},
    }


def collect(plan: Mapping[str, Any]) -> dict[str, Any]:
    """Return this host's files, the facts for its findings, and the log. The controller still has to filter them."""
    collector, seconds = Collector(), plan["seconds"]
    jobs: dict[str, Callable[[], Any]] = {
        "units": partial(unit_states, plan["units"]),
        "checks": partial(report, plan["checks"], 0, True),
        "certificates": partial(in_files, plan["certificates"]),
    }
    if "nodes" in plan["kinds"]:
        jobs["node"] = partial(node_io.facts, *plan["node"])
    facts = collector.gather(jobs, 2 * seconds)
    # The rest must not compete with a cluster that is in trouble.
    os.nice(10)
    files = collector.gather(_file_jobs(plan, facts.get("units", {})), 4 * seconds)
    if "nodes" in plan["kinds"]:
        files.update(container_logs(collector, plan["unready"], plan["application_logs"], seconds))
    files = collector.fitted({name: text for name, text in files.items() if text}, plan["bytes"])
    return {"files": files, "facts": facts, "log": collector.log}
