# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Planning what a systemd unit needs, from its state and the change times of its inputs.

A running process uses the present inputs if none of them has changed since it started. No state is kept between runs:
if a run is killed after writing a file and before the restart, the next run does the restart.

About clocks: both the change time of a file and the start time that systemd records come from the realtime clock. While
that clock only steps forward (as NTP usually does after boot), both times stay in order. If it steps back, a file that
was written after the start may have an earlier time than the start. To detect this, the start is also calculated from
the monotonic clock, and the earlier of both times counts. At worst, this causes one unnecessary restart, for files that
were written shortly before the start. The alternative would be a process that keeps old inputs unnoticed.
"""

from __future__ import annotations

from dataclasses import dataclass, replace
from datetime import datetime, timedelta, timezone
from typing import Any

from .._base.errors import PlainkubeError

SUFFIXES = (".service", ".timer", ".socket")
OWN_FILES = "/etc/systemd/system/"
# The CAs that the system trusts, on Debian and in the RHEL family. These are the only inputs that may be missing.
SYSTEM_CAS = ("/etc/ssl/certs/ca-certificates.crt", "/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem")

# The clock for change times of files ticks only every 1 to 10 ms: a change just after a start may seem to be before it.
FILE_CLOCK_TICK_US = 10_000

PROPERTIES = (
    "LoadState",
    "ActiveState",
    "SubState",
    "UnitFileState",
    "NeedDaemonReload",
    "FragmentPath",
    "DropInPaths",
    "Type",
    "MainPID",
    "Result",
    "ReloadResult",
    "ConditionResult",
    "NRestarts",
    "Job",
    "InvocationID",
    "ExecMainStartTimestamp",
    "ExecMainStartTimestampMonotonic",
    "ActiveEnterTimestamp",
    "ActiveEnterTimestampMonotonic",
    "StateChangeTimestamp",
    "StateChangeTimestampMonotonic",
)

# After this many crashes following a restart, the unit is considered failed: its dependencies were available.
CRASHES_AT_MOST = 3

# Without a readiness notification (Type=simple), even a process that fails immediately is "active" for a moment.
STABLE_AFTER_US = 1_000_000

NOT_ENABLED = ("", "disabled", "linked", "linked-runtime", "enabled-runtime")

# Arguments of the units plugin, for the module and its action plugin.
ITEM_ARGUMENTS = {
    "name": {"type": "str", "required": True},
    "inputs": {"type": "list", "elements": "path", "default": []},
    "ready": {"type": "list", "elements": "str", "default": []},
    "before_start": {"type": "list", "elements": "str", "default": []},
    "before_restart": {"type": "list", "elements": "str", "default": []},
    "defer": {"type": "list", "elements": "str", "default": []},
    "state": {"type": "str", "choices": ["started", "stopped"], "default": "started"},
    "enabled": {"type": "bool"},
    "reload": {"type": "bool", "default": False},
}
# Only the record of a component can have these as well. docs/component-records.md explains them.
RECORD_LISTS = (
    *("stays_ready", "cluster_ready", "before_rollback", "before_downgrade"),
    *("trial", "converters", "restart_unless"),
)
RECORD_ARGUMENTS = {
    **ITEM_ARGUMENTS,
    **{key: {"type": "list", "elements": "str", "default": []} for key in RECORD_LISTS},
}
ARGUMENTS = {
    "items": {"type": "list", "elements": "dict", "options": ITEM_ARGUMENTS, "required": True},
    "take_turns": {"type": "str"},
    "deadline": {"type": "int", "default": 120},
    "definitions": {"type": "dict"},
    "look": {"type": "bool", "default": False},
}

_EPOCH = datetime(1970, 1, 1, tzinfo=timezone.utc)


class UnitError(PlainkubeError):
    """A unit cannot be brought into its desired state."""


# The keys of an item that name checks.
CHECK_LISTS = ("ready", "before_start", "before_restart", "defer")


@dataclass(frozen=True)
class Wanted:
    """One item of the units plugin. failed: why its process has to restart although its inputs are unchanged."""

    name: str
    inputs: tuple[str, ...] = ()
    ready: tuple[str, ...] = ()
    before_start: tuple[str, ...] = ()
    before_restart: tuple[str, ...] = ()
    defer: tuple[str, ...] = ()
    state: str = "started"
    enabled: bool = True
    reload: bool = False
    stays_ready: tuple[str, ...] = ()
    cluster_ready: tuple[str, ...] = ()
    before_rollback: tuple[str, ...] = ()
    before_downgrade: tuple[str, ...] = ()
    trial: tuple[str, ...] = ()
    converters: tuple[str, ...] = ()
    restart_unless: tuple[str, ...] = ()
    failed: tuple[str, ...] = ()

    @property
    def repaired_by_restart(self) -> tuple[str, ...]:
        """The checks whose failure restarts it. A member of a quorum may fail its checks because of the others."""
        return () if self.before_restart else (*self.ready, *self.restart_unless)

    @property
    def checks(self) -> list[str]:
        """The names of all checks that this unit uses."""
        before = [*self.before_start, *self.before_restart, *self.before_rollback, *self.before_downgrade]
        return [*self.ready, *self.stays_ready, *self.cluster_ready, *before, *self.defer]


@dataclass(frozen=True)
class Clock:
    """Both clocks of the host at the same moment, in microseconds."""

    realtime: int
    monotonic: int


@dataclass(frozen=True)
class Moment:
    """The time of an event according to systemd, by both clocks, in microseconds."""

    realtime: int
    monotonic: int

    def by(self, clock: Clock) -> int:
        """Return the realtime in microseconds to compare with change times of files (see the module's docstring)."""
        return min(self.realtime, self.monotonic + clock.realtime - clock.monotonic)


@dataclass(frozen=True)
class Unit:
    """The state of one unit, from `systemctl show`."""

    load: str = "not-found"
    active: str = "inactive"
    sub: str = "dead"
    unit_file: str = ""
    need_daemon_reload: bool = False
    files: tuple[str, ...] = ()
    kind: str = ""
    main_pid: int = 0
    result: str = "success"
    reload_result: str = "success"
    condition: bool = True
    crashes: int = 0
    job: str = ""
    invocation: str = ""
    main_start: Moment | None = None
    active_enter: Moment | None = None
    state_change: Moment | None = None

    @property
    def running(self) -> bool:
        """Whether the unit is up, so that stopping it would interrupt its work."""
        return self.active in ("active", "reloading", "refreshing")

    @property
    def starting(self) -> bool:
        """Whether the unit is starting. False while it waits for an automatic restart after a crash."""
        return self.active == "activating" and not self.sub.startswith("auto-restart")

    @property
    def started(self) -> Moment | None:
        """The start time of the process, or for a unit without one (timer, socket) the time when it became active."""
        return self.main_start or self.active_enter

    @property
    def loaded(self) -> Moment | None:
        """The time when the process last read its inputs, at its start or in a reload."""
        # Only a reload changes the state of an active unit without a new ActiveEnterTimestamp.
        if self.running and self.state_change and self.state_change != self.active_enter:
            return self.state_change
        return self.started

    def __str__(self) -> str:
        if self.load != "loaded" and self.active == "inactive":
            return {"not-found": "no unit file"}.get(self.load, self.load)
        return self.active if self.active == self.sub else f"{self.active} ({self.sub})"


@dataclass(frozen=True)
class Change:
    """The newest change time of an input: of the path itself, a link in it, or a file inside a directory."""

    path: str
    time: int


@dataclass(frozen=True)
class Plan:
    """What one unit needs. action: none, start, restart, reload or stop; enablement: none, enable or disable."""

    wanted: Wanted
    unit: Unit
    action: str = "none"
    enablement: str = "none"
    daemon_reload: bool = False
    reasons: tuple[str, ...] = ()
    deferred: bool = False

    @property
    def changed(self) -> bool:
        return self.action != "none" or self.enablement != "none"

    @property
    def disturbs(self) -> bool:
        """Whether the action interrupts a running process."""
        return self.unit.running and self.action in ("restart", "reload")

    @property
    def gate(self) -> tuple[str, ...]:
        """The checks that must pass before the action."""
        if self.disturbs:
            return self.wanted.before_restart
        return self.wanted.before_start if self.action == "start" else ()

    @property
    def waits(self) -> bool:
        """Whether the unit is already starting and only has to become ready."""
        return self.wanted.state == "started" and self.action == "none" and self.unit.starting

    def left_for_later(self) -> Plan:
        """Return the plan without its action, for a process that should not be interrupted yet."""
        return replace(self, action="none", deferred=True)

    def result(self) -> dict[str, object]:
        """Return what the plugin reports about this unit."""
        return {
            "name": self.wanted.name,
            "action": self.action,
            "enablement": self.enablement,
            "reasons": list(self.reasons),
            "interrupts": self.disturbs,
            "waits": self.waits,
            "deferred": self.deferred,
            "changed": self.changed,
        }


def full_name(name: str) -> str:
    """Return the unit's name with its suffix, by default .service."""
    return name if name.endswith(SUFFIXES) else name + ".service"


def wanted_units(items: list[dict[str, Any]]) -> list[Wanted]:
    """Return the items of the plugin (validated by ITEM_ARGUMENTS) with defaults. Raises UnitError with all faults."""
    wanted: list[Wanted] = []
    faults = []
    for item in items:
        name = full_name(item["name"])
        if name in [other.name for other in wanted]:
            faults.append(f"{name} is listed twice")
        faults += [
            f"{name}: input '{path}' is not an absolute path" for path in item["inputs"] if not path.startswith("/")
        ]
        started = item["state"] == "started"
        enabled = started if item["enabled"] is None else item["enabled"]
        names = {key: tuple(item.get(key, ())) for key in ("inputs", "failed", *CHECK_LISTS, *RECORD_LISTS)}
        wanted.append(Wanted(name, **names, state=item["state"], enabled=enabled, reload=item["reload"]))
    if faults:
        raise UnitError("; ".join(faults))
    return wanted


def parse_timestamp(text: str) -> int:
    """Return a time from `systemctl show --timestamp=us+utc` in microseconds since the epoch, or 0 for "never".

    Raises UnitError.
    """
    if not text or text == "n/a":
        return 0
    try:
        _weekday, day, time, zone = text.split()
        moment = datetime.strptime(f"{day} {time}", "%Y-%m-%d %H:%M:%S.%f").replace(tzinfo=timezone.utc)
    except ValueError:
        zone = ""
    if zone != "UTC":
        raise UnitError(f"systemctl printed the time '{text}', not one such as 'Sat 2026-11-21 13:24:01.123456 UTC'")
    return (moment - _EPOCH) // timedelta(microseconds=1)


def _moment(properties: dict[str, str], name: str) -> Moment | None:
    monotonic = properties.get(name + "Monotonic", "")
    if monotonic in ("", "0"):
        return None
    return Moment(parse_timestamp(properties.get(name, "")), int(monotonic))


def parse_show(text: str, names: list[str]) -> dict[str, Unit]:
    """Return the units in the output of `systemctl show --timestamp=us+utc --property=... NAMES`, in this order.

    Raises UnitError if the output has another number of units.
    """
    blocks = [block for block in text.split("\n\n") if block.strip()]
    if len(blocks) != len(names):
        raise UnitError(f"systemctl show printed {len(blocks)} units instead of {len(names)}: {', '.join(names)}")
    units = {}
    for name, block in zip(names, blocks):
        properties = dict(line.split("=", 1) for line in block.strip().splitlines() if "=" in line)
        units[name] = Unit(
            load=properties.get("LoadState", ""),
            active=properties.get("ActiveState", ""),
            sub=properties.get("SubState", ""),
            unit_file=properties.get("UnitFileState", ""),
            need_daemon_reload=properties.get("NeedDaemonReload") == "yes",
            files=tuple(f"{properties.get('FragmentPath', '')} {properties.get('DropInPaths', '')}".split()),
            kind=properties.get("Type", ""),
            main_pid=int(properties.get("MainPID") or 0),
            result=properties.get("Result") or "success",
            reload_result=properties.get("ReloadResult") or "success",
            condition=properties.get("ConditionResult") != "no",
            crashes=int(properties.get("NRestarts") or 0),
            job=properties.get("Job", ""),
            invocation=properties.get("InvocationID", ""),
            main_start=_moment(properties, "ExecMainStartTimestamp"),
            active_enter=_moment(properties, "ActiveEnterTimestamp"),
            state_change=_moment(properties, "StateChangeTimestamp"),
        )
    return units


def with_files_there(unit: Unit, fragment: str, drop_ins: list[str]) -> Unit:
    """Return the unit, taking into account its present files below /etc/systemd/system.

    systemd does not notice drop-ins in a new directory, or a new unit file that overrides one of the distribution.
    fragment: the unit file there, or ""; drop_ins: all drop-ins there.
    """
    known = set(unit.files)
    replaced = bool(fragment) and not any(path.startswith(OWN_FILES) and path.endswith(SUFFIXES) for path in known)
    there = {*drop_ins, fragment}
    gone = {path for path in known if path.startswith(OWN_FILES) and path.endswith(".conf")} - there
    unread = set(drop_ins) - known
    if unit.load != "loaded" or not (replaced or gone or unread):
        return unit
    return replace(unit, need_daemon_reload=True, files=(*unit.files, *sorted(there - known - {""})))


def own_unit_files(unit: Unit) -> list[str]:
    """Return the unit's files below /etc/systemd/system, without those that packages install elsewhere."""
    return [path for path in unit.files if path.startswith(OWN_FILES)]


def _later(changes: list[Change], since: Moment, clock: Clock, what: str) -> list[str]:
    moment = since.by(clock)
    return [
        f"{change.path} changed at {show_time(change.time)}, after {what} at {show_time(moment)}"
        for change in changes
        if change.time + FILE_CLOCK_TICK_US > moment
    ]


def show_time(microseconds: int) -> str:
    """Return a time in the format of journalctl."""
    return (_EPOCH + timedelta(microseconds=microseconds)).strftime("%Y-%m-%d %H:%M:%S.%f")[:-3] + " UTC"


def make_plan(wanted: Wanted, unit: Unit, changes: list[Change], unit_file_changes: list[Change], clock: Clock) -> Plan:
    """Return what brings a unit into its desired state.

    changes: the newest change of each input; unit_file_changes: those of the unit files, which a reload does not apply.
    """
    enablement = "none"
    reasons: list[str] = []
    if wanted.enabled and unit.unit_file in NOT_ENABLED:
        enablement = "enable"
        if unit.load != "not-found":
            reasons.append("it is not enabled")
    elif not wanted.enabled and unit.unit_file in ("enabled", "enabled-runtime"):
        enablement = "disable"
        reasons.append(f"it is {unit.unit_file}")

    if wanted.state == "stopped":
        up = unit.active not in ("inactive", "failed")
        return Plan(
            wanted,
            unit,
            "stop" if up else "none",
            enablement,
            False,
            (*reasons, f"it is {unit}") if up else tuple(reasons),
        )

    action, why = _action(wanted, unit, changes, unit_file_changes, clock)
    stale = unit.need_daemon_reload or unit.load != "loaded"
    return Plan(wanted, unit, action, enablement, stale, (*reasons, *why))


def _action(
    wanted: Wanted, unit: Unit, changes: list[Change], unit_file_changes: list[Change], clock: Clock
) -> tuple[str, list[str]]:
    started = unit.started
    if not (unit.running or unit.starting) or started is None:
        return "start", [f"it is {unit}" if unit.load != "not-found" else "its unit file does not exist yet"]
    if unit.need_daemon_reload:
        return "restart", ["its unit files changed since systemd read them"]
    if wanted.failed and unit.running:
        return "restart", list(wanted.failed)
    own_files = {change.path for change in unit_file_changes}
    if wanted.reload and unit.running:
        why = _later(unit_file_changes, started, clock, "the process started")
        if why:
            return "restart", why
        loaded = unit.loaded or started
        why = _later(
            [change for change in changes if change.path not in own_files], loaded, clock, "the process last read it"
        )
        if unit.reload_result != "success":
            why.append(f"its last reload failed ({unit.reload_result})")
        return ("reload", why) if why else ("none", [])
    every = unit_file_changes + [change for change in changes if change.path not in own_files]
    why = _later(every, started, clock, "the process started")
    return ("restart", why) if why else ("none", [])


def problem(wanted: Wanted, unit: Unit) -> str | None:
    """Return why systemd cannot run or enable this unit, and what to do, or None. Unit files must be up to date."""
    if wanted.state == "stopped":
        return None
    if unit.load == "not-found":
        return (
            f"{wanted.name}: no such unit file. Create /etc/systemd/system/{wanted.name} or install its package first."
        )
    if unit.load == "masked":
        return f"{wanted.name} is masked, so it cannot start. To allow it again: systemctl unmask {wanted.name}"
    if unit.load != "loaded":
        return f"{wanted.name} cannot be read by systemd ({unit.load}). See: systemd-analyze verify {wanted.name}"
    if wanted.enabled and unit.unit_file == "static":
        return (
            f"{wanted.name} cannot be enabled, so it would not start after a reboot: its unit file has no [Install] "
            "section. Add one, or set 'enabled: false' if something else starts the unit."
        )
    return None


def progress(unit: Unit, old_invocation: str) -> str:
    """Return the progress of a start: up, down (it will not start by itself any more) or pending.

    old_invocation: the InvocationID before a restart, or "", to distinguish the old process from the new one.
    """
    if old_invocation and unit.crashes >= CRASHES_AT_MOST:
        return "down"
    if unit.running and not unit.job and not (old_invocation and unit.invocation == old_invocation):
        return "up"
    if not unit.job and unit.active in ("inactive", "failed"):
        return "down"
    return "pending"


def stable(unit: Unit, monotonic: int) -> bool:
    """Return whether a unit without checks has been active long enough (monotonic: now, in microseconds)."""
    if unit.kind not in ("simple", "exec", "idle") or unit.active_enter is None:
        return True
    return monotonic - unit.active_enter.monotonic >= STABLE_AFTER_US


def explain_down(unit: Unit) -> str:
    """Return the state of a unit that should be up, with the reason that systemd gives."""
    if not unit.condition:
        return f"{unit}, because a Condition...= in its unit file is not met"
    if unit.kind == "oneshot" and unit.active == "inactive" and unit.result == "success":
        return f"{unit}, because it has already ended: a oneshot unit needs RemainAfterExit=yes to count as started"
    return f"{unit}" if unit.result == "success" else f"{unit}, result: {unit.result}"


def make_diff(plans: list[Plan]) -> dict[str, str]:
    """Return the diff of the units that change."""
    before, after = [], []
    for plan in plans:
        if not plan.changed:
            continue
        name = plan.wanted.name
        before.append(f"{name}: {plan.unit}, {plan.unit.unit_file or 'not installed'}\n")
        verbs = " and ".join(verb for verb in (plan.enablement, plan.action) if verb != "none")
        after.append(f"{name}: {verbs}\n" + "".join(f"  because {reason}\n" for reason in plan.reasons))
    return {"before_header": "units", "after_header": "units", "before": "".join(before), "after": "".join(after)}
