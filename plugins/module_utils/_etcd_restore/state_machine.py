# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The restore of a whole etcd cluster as a state machine: from the state of all hosts follows the next step.

All hosts are inspected again after each step. So the next run continues an interrupted one, and a step that failed on
one host makes all hosts roll back. Nothing here does any I/O.

    claim -> stage -> stop writers -> stop members -> swap -> start members -> check -> start writers -> finish
                                                        |                        |
                                                        +------- put back <------+        until clients are back

A run that asks for what the latest finished restore has restored only starts what is stopped.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import dataclass, replace

from .restore_journal import FINISHED, MIGRATION, OPEN, ROLLED_BACK, ROLLING_BACK, STAGED, SWAPPED, SWAPPING, UNDO

# The journal phases on the way to restored data.
FORWARD = (STAGED, SWAPPING, SWAPPED, FINISHED)


@dataclass(frozen=True)
class Command:
    """A state for the module etcd_restore, and its title in the log. writers: it concerns the writers, not the
    members."""

    title: str
    state: str = ""
    writers: bool = False


FIND = Command("Look for the backup, to compare it with the latest restore")
CLAIM = Command("Claim the hosts for this run", "claimed")
STAGE = Command("Restore the snapshot next to the live data", "staged")
STOP_WRITERS = Command("Stop the units that write to etcd", "stopped", writers=True)
STOP_MEMBERS = Command("Stop the members", "stopped")
SWAP = Command("Swap the data", "swapped")
START_MEMBERS = Command("Start all members together", "started")
CHECK = Command("Compare the members with each other and with the snapshot, and write through each", "checked")
START_WRITERS = Command("Start the API servers, controllers and schedulers", "started", writers=True)
FINISH = Command("Finish the restore and keep the old data", "finished")
PUT_BACK = Command("Roll back to the old data", "rolled_back")
# After a failed step.
LOOK = Command("Inspect all hosts again")
# The ends: success; refused before any change; failed after changes; replaced by a later run.
DONE = Command("The restore is over")
REFUSED = Command("Nothing was stopped or changed")
FAILED = Command("The restore failed")
TAKEN_OVER = Command("Another run has taken over")
ENDS = (DONE, REFUSED, FAILED, TAKEN_OVER)
# The start of the source when a restore brings back data that an earlier one kept.
KEPT = "kept "
# For Run.again: whichever restore is the latest.
ANY = "true"
# Steps that run only once, since what they start may need time, or fail again.
ONCE = (START_MEMBERS, START_WRITERS)

ORDER = (STAGE, STOP_WRITERS, STOP_MEMBERS, SWAP, START_MEMBERS, CHECK, START_WRITERS, FINISH)
COMMANDS = {command.title: command for command in (FIND, CLAIM, *ORDER, PUT_BACK, *ENDS)}
ORDER_BACK = (STOP_WRITERS, STOP_MEMBERS, PUT_BACK, START_MEMBERS, START_WRITERS)


@dataclass(frozen=True)
class Member:
    """The state of an etcd host. phase, token, source, cancelled, restored_revision: of its journal.

    finished_token: of the latest finished restore. written: clients wrote to the data of an unfinished restore, known
    only while the member is stopped. kept_revision: revision of the data that the finished restore kept, 0 if that is
    gone. revision: of the live data, 0 if unknown.
    """

    phase: str = ""
    token: str = ""
    source: str = ""
    finished_token: str = ""
    has_copy: bool = False
    has_data: bool = False
    running: bool = False
    written: bool = False
    kept_revision: int = 0
    finished_source: str = ""
    finished_sha256: str = ""
    cancelled: bool = False
    restored_revision: int = 0
    revision: int = 0

    @property
    def has_lost_data(self) -> bool:
        """Return whether the data is gone. A member that has started anew has a lower revision than was restored."""
        return not self.has_data or (self.phase == FINISHED and 0 < self.revision < self.restored_revision)


@dataclass(frozen=True)
class HostState:
    """The state of one host. member: None if it has none. writing: whether its API server or a controller is running,
    None if it is not a control-plane host. claim: of the run that controls it."""

    member: Member | None = None
    writing: bool | None = None
    claim: str = ""


@dataclass(frozen=True)
class Run:
    """What a run wants, and what it remembers between steps.

    source: what to restore, as text that is equal for equal requests. sha256: of that snapshot, if known. find: it is a
    backup that was not looked for yet. again: the finished restore that may be repeated. token: of the current restore.
    members: how many there are, with those that do not answer. copying: hosts were told to make the copy. touched:
    this run did more than that. clients: they may be back, so a rollback is no longer possible. faults: why it rolls
    back. done: steps that must not run again.
    """

    token: str
    source: str = ""
    undo: bool = False
    sha256: str = ""
    find: bool = False
    again: str = ""
    members: int = 0
    # Who started the run, for messages.
    who: str = ""
    claim: str = ""
    giver: str = ""
    copying: bool = False
    touched: bool = False
    clients: bool = False
    faults: tuple[str, ...] = ()
    done: tuple[str, ...] = ()

    def asks_for(self, member: Member) -> bool:
        """Return whether this run asks for what a member's latest finished restore has restored."""
        if self.sha256 and member.finished_sha256:
            return self.sha256 == member.finished_sha256
        return bool(member.finished_token) and self.source == member.finished_source

    def after(self, command: Command, faults: Mapping[str, str]) -> Run:
        """Return the run after a step that failed on these hosts, with the reasons."""
        reasons = sorted(set(faults.values()))
        said = tuple(f"{', '.join(host for host in sorted(faults) if faults[host] == why)}: {why}" for why in reasons)
        # The rollback starts without completed steps, and tries nothing twice.
        done = () if faults and not self.faults else self.done
        if self.faults or (command in ONCE and not faults):
            done = (*done, command.title)
        clients = self.clients or (command == CHECK and not faults)
        copying = self.copying or command == STAGE
        return replace(self, faults=self.faults + said, done=done, clients=clients, copying=copying)


@dataclass(frozen=True)
class Step:
    """The next step: a command, its hosts, and the run. reason: the last message of a run.

    token: of the restore that the step is for, if that is an earlier run's.
    """

    command: Command
    run: Run
    hosts: tuple[str, ...] = ()
    reason: str = ""
    token: str = ""


class _Cluster:
    """The hosts that answered, by role."""

    def __init__(self, hosts: Mapping[str, HostState | str], size: int) -> None:
        self.hosts = {name: host for name, host in sorted(hosts.items()) if isinstance(host, HostState)}
        self.silent = {name: host for name, host in sorted(hosts.items()) if isinstance(host, str)}
        self.members = {name: host.member for name, host in self.hosts.items() if host.member}
        self.size = size or len(self.members) + len(self.silent)
        self.writing = [name for name, host in self.hosts.items() if host.writing]
        self.idle = [name for name, host in self.hosts.items() if host.writing is False]
        self.running = [name for name, member in self.members.items() if member.running]
        self.stopped = [name for name, member in self.members.items() if member.has_data and not member.running]
        self.open = self.at(*OPEN)
        self.written = any(member.written for member in self.members.values())
        self.ended = {member.token for member in self.members.values() if member.phase == FINISHED}

    def at(self, *phases: str, token: str = "") -> list[str]:
        """Return the members whose journal is in one of these phases, of this restore or of any."""
        return [name for name, member in self.members.items() if member.phase in phases and token in ("", member.token)]

    def is_majority(self, members: Iterable[str]) -> bool:
        return 2 * len(set(members)) > self.size

    def step_for(self, command: Command, run: Run, members: list[str]) -> Step:
        """Return a step for those of these members that have the same restore as the first: a step has one token."""
        token = self.members[members[0]].token
        return Step(command, run, tuple(name for name in members if self.members[name].token == token), token=token)


def next_step(run: Run, hosts: Mapping[str, HostState | str], claims: bool = True) -> Step:
    """Return the next step. hosts: all etcd and control-plane hosts, or the error of those that did not answer.

    claims: whether the run first takes control of the hosts, so that runs that started before it stop.
    """
    cluster = _Cluster(hosts, run.members)
    newest = max((host.claim for host in cluster.hosts.values()), default="")
    if run.claim and newest > run.claim:
        return Step(TAKEN_OVER, run, reason=f"Another run has taken over: {newest.partition(' ')[2]}. This run ends.")
    if cluster.silent and not run.faults:
        # An unreachable host may write to etcd, or hold the newest data.
        run = run.after(LOOK, cluster.silent)
    step = _way_back(run, cluster) if run.faults else _decide(run, cluster)
    if step.command in (FIND, *ENDS):
        return step
    if run.claim or not claims:
        only_copies = step.command == STAGE or (step.command == PUT_BACK and not cluster.open)
        return step if only_copies else replace(step, run=replace(step.run, touched=True))
    number = int(newest.partition(" ")[0] or 0) + 1
    return Step(CLAIM, replace(run, claim=f"{number:06} {run.token} {run.who}".strip()), tuple(cluster.hosts))


def _decide(run: Run, cluster: _Cluster) -> Step:
    """Return the next step of a run without errors."""
    tokens = sorted({cluster.members[name].token for name in cluster.open})
    if any(token.startswith(MIGRATION) for token in tokens):
        return Step(
            REFUSED,
            run,
            reason="A migration from the v2 store has not finished: run plainkube.cluster.migrate_etcd again first.",
        )
    if tokens:
        if len(tokens) == 1 and _goes_on(run, tokens[0], cluster):
            return _forward(replace(run, token=tokens[0]), cluster)
        return _settle(run, cluster)
    if cluster.at(*FORWARD, token=run.token):
        return _forward(run, cluster)
    return _begin_undo(run, cluster) if run.undo else _begin(run, cluster)


def _begin(run: Run, cluster: _Cluster) -> Step:
    """Return the first step of a restore, or what is left of the latest finished one if that had the same source."""
    if run.find and any(member.finished_token for member in cluster.members.values()):
        return Step(FIND, run)
    holders = {name: one.finished_token for name, one in cluster.members.items() if run.asks_for(one)}
    holders = {name: token for name, token in holders.items() if not cluster.members[name].has_lost_data}
    token = max(holders.values(), default="")
    if not cluster.is_majority(holders) or run.again in (ANY, token):
        return _forward(run, cluster)
    if cluster.at(STAGED):
        # Of a run that was interrupted, and that this one replaces.
        return cluster.step_for(PUT_BACK, run, cluster.at(STAGED))
    said = f"The restore {token} has already restored this data, so it was not restored again"
    again = (
        f"To restore it again, which takes everything written since out of the cluster: -e etcd_restore_again={token}"
    )
    lacking = [name for name, one in cluster.members.items() if one.has_lost_data]
    lacking += cluster.at(ROLLED_BACK, token=token)
    if lacking:
        behind = f"{', '.join(lacking)}: the member does not have this data"
        remedy = "Rebuild it with plainkube.cluster.replace_etcd_member"
        end = Step(FAILED, run, reason=f"{said}. {behind}. {remedy}. {again}")
    else:
        started = " Services that were stopped have been started." if run.touched else ""
        end = Step(DONE, run, reason=f"{said}, and everything written since stays.{started} {again}")
    return _leave(replace(run, clients=True), cluster, end)


def _goes_on(run: Run, token: str, cluster: _Cluster) -> bool:
    """Return whether this run wants the unfinished restore, and every host can continue it."""
    if len(cluster.at(*FORWARD, token=token)) < len(cluster.members):
        return False
    if not all(cluster.members[name].has_copy for name in cluster.at(STAGED)):
        # A rollback has removed the copy, and could not record that.
        return False
    if token == run.token or run.undo or token.startswith(UNDO):
        return token == run.token or (run.undo and token.startswith(UNDO))
    # Journals from another release have no source.
    return {member.source for member in cluster.members.values()} <= {run.source, ""}


def _forward(run: Run, cluster: _Cluster) -> Step:
    """Return the next step towards the restored data."""
    if len(cluster.at(*FORWARD, token=run.token)) < len(cluster.members):
        if not run.source.startswith(KEPT) or run.giver:
            return Step(STAGE, run, tuple(cluster.members))
        kept = {member.kept_revision: name for name, member in cluster.members.items()}
        if max(kept):
            return Step(STAGE, replace(run, giver=kept[max(kept)]), tuple(cluster.members))
        gone = f"the data that the restore {run.source[len(KEPT) :]} kept is no longer on any host"
        return _way_back(replace(run, faults=(gone,)), cluster)
    behind = cluster.at(STAGED, SWAPPING)
    if behind:
        return _stop(run, cluster, cluster.running) or Step(SWAP, run, tuple(behind))
    if cluster.stopped and START_MEMBERS.title not in run.done:
        return Step(START_MEMBERS, run, tuple(cluster.stopped))
    if not run.clients and not cluster.at(FINISHED):
        return Step(CHECK, run, tuple(cluster.members)[:1])
    if cluster.idle and START_WRITERS.title not in run.done:
        return Step(START_WRITERS, run, tuple(cluster.idle))
    if cluster.at(SWAPPED):
        return Step(FINISH, run, tuple(cluster.at(SWAPPED)))
    return Step(DONE, run)


def _stop(run: Run, cluster: _Cluster, members: list[str]) -> Step | None:
    """Return the next step to stop everything: writers first, so that all members end with the same data."""
    if cluster.writing:
        return Step(STOP_WRITERS, run, tuple(cluster.writing))
    return Step(STOP_MEMBERS, run, tuple(members)) if members else None


def _settle(run: Run, cluster: _Cluster) -> Step:
    """Return the next step to end an unfinished restore that this run does not want."""
    swapped = cluster.at(SWAPPED)
    ended = [name for name in swapped if cluster.members[name].token in cluster.ended]
    if ended:
        return cluster.step_for(FINISH, run, ended)
    astray = [name for name in cluster.running if name in cluster.open]
    if not cluster.is_majority(set(cluster.running) - set(astray)):
        step = _stop(run, cluster, cluster.running)
        if step:
            return step
    elif astray:
        # The other members have a quorum with the old data.
        return Step(STOP_MEMBERS, run, tuple(astray))
    if cluster.written:
        # Clients were back, so the restore has finished, whatever its journal says, and can be undone.
        return cluster.step_for(FINISH, run, swapped)
    return cluster.step_for(PUT_BACK, run, cluster.open)


def _begin_undo(run: Run, cluster: _Cluster) -> Step:
    """Return the first step to undo the latest restore. If that has finished: to restore the data that it kept."""
    unused = {name: cluster.members[name] for name in cluster.at(STAGED, ROLLED_BACK)}
    unused = {name: one for name, one in unused.items() if one.token not in cluster.ended}
    unused = {name: one for name, one in unused.items() if not one.token.startswith(UNDO)}
    cancelled = [one for one in unused.values() if one.cancelled]
    if cancelled or (unused and (cluster.at(STAGED) or cluster.stopped or cluster.idle)):
        # The restore was interrupted before it changed the data, or after the old data was back.
        if cluster.at(STAGED) or not cancelled:
            return cluster.step_for(PUT_BACK, run, cluster.at(STAGED) or list(unused))
        said = f"The restore {cancelled[0].token} did not finish, and is undone: the data from before it is live."
        if cancelled[0].finished_token:
            said += (
                " To undo the restore before it too: "
                f"-e etcd_restore_from=kept -e etcd_restore_snapshot={cancelled[0].finished_token}"
            )
        return _leave(run, cluster, Step(DONE, run, reason=said))
    tokens = sorted({member.finished_token for member in cluster.members.values() if member.finished_token})
    if not tokens:
        return Step(REFUSED, run, reason="There is no restore to undo on these hosts.")
    if len(tokens) > 1:
        return Step(REFUSED, run, reason=f"The hosts have different latest restores ({', '.join(tokens)}).")
    if tokens[0].startswith(UNDO):
        if cluster.at(STAGED):
            return cluster.step_for(PUT_BACK, run, cluster.at(STAGED))
        end = Step(DONE, run, reason=f"The latest restore ({tokens[0]}) has already been undone.")
        return _leave(replace(run, clients=True), cluster, end)
    return _forward(replace(run, source=KEPT + tokens[0]), cluster)


def _leave(run: Run, cluster: _Cluster, end: Step, stays: bool = False) -> Step:
    """Return the next service to start before this end. stays: the data of an unfinished restore stays."""
    # A member whose data differs from that of the others would form a cluster of its own.
    apart = cluster.at(SWAPPING, ROLLING_BACK) if stays else cluster.open
    stopped = [name for name in cluster.stopped if name not in apart]
    if stopped and START_MEMBERS.title not in run.done:
        return Step(START_MEMBERS, run, tuple(stopped))
    # Otherwise, members that are apart or do not answer may have the quorum, and clients would write to their data.
    if cluster.idle and START_WRITERS.title not in run.done and cluster.is_majority(set(cluster.members) - set(apart)):
        return Step(START_WRITERS, run, tuple(cluster.idle))
    return end


def _way_back(run: Run, cluster: _Cluster) -> Step:
    """Return the next step of a run with errors."""
    why = f"Reason: {'; '.join(run.faults)}"
    stays = run.touched and _stays(run, cluster)
    step = None if stays or PUT_BACK.title in run.done else _roll_back(run, cluster)
    if step:
        return step
    if not run.touched:
        unfinished = " An earlier restore is still unfinished: fix the cause, then run this again." * bool(cluster.open)
        return Step(REFUSED, run, reason=f"Nothing was stopped or changed.{unfinished} {why}")
    return _leave(run, cluster, Step(FAILED, run, reason=f"{_aftermath(run, cluster, stays)} {why}"), stays)


def _stays(run: Run, cluster: _Cluster) -> bool:
    """Return whether clients have used the restored data, or can do so at any moment."""
    finished = cluster.ended & {run.token, *(cluster.members[name].token for name in cluster.open)}
    serving = cluster.is_majority(set(cluster.at(SWAPPED)) & set(cluster.running))
    return bool(run.clients or finished or cluster.written or (serving and cluster.writing))


def _roll_back(run: Run, cluster: _Cluster) -> Step | None:
    """Return the next step to the old data, None if there is no safe one."""
    if not (run.touched and cluster.open):
        # On all members: one that lost power while it made the copy has no journal of it.
        staged = run.copying or cluster.at(STAGED, token=run.token)
        members = tuple(name for name in cluster.members if name not in cluster.open)
        return Step(PUT_BACK, run, members) if staged and members else None
    # Every acknowledged write is on a majority. So only a majority of stopped members shows that there is none.
    if not cluster.is_majority(cluster.members):
        return None
    astray = [name for name in cluster.running if name in cluster.open]
    if astray and STOP_MEMBERS.title not in run.done:
        return Step(STOP_MEMBERS, run, tuple(astray))
    if not cluster.is_majority(set(cluster.members) - set(astray)):
        return None
    return cluster.step_for(PUT_BACK, run, [*cluster.open, *cluster.at(STAGED)])


def _aftermath(run: Run, cluster: _Cluster, stays: bool) -> str:
    """Return the state in which a failed run leaves the cluster, and what to do."""
    down = ", ".join(sorted({*cluster.stopped, *cluster.idle}))
    if stays:
        tokens = sorted({cluster.members[name].token for name in cluster.open} - {run.token})
        found = [f"The restored data{f' of {tokens[0]}' if tokens else ''} is live and stays."]
        found += ["Clients have written to it."] * cluster.written
    elif cluster.open:
        found = [f"{', '.join(cluster.open)}: the old data is not back yet."]
    elif cluster.silent:
        back = f" The old data is live on {', '.join(cluster.members)}." if cluster.members else ""
        found = [f"The restore failed.{back}"]
    elif down:
        found = ["The restore failed and was rolled back: the old data is live again."]
    else:
        return "The restore failed and was rolled back: the old data is live again, and all services were started."
    if down:
        found.append(f"Services are stopped on {down}.")
    if cluster.silent:
        found.append(f"The state of {', '.join(cluster.silent)} is unknown: services may be stopped, and data swapped.")
    return " ".join([*found, "Fix the cause, then run this again to finish the restore."])


def steps_ahead(command: Command) -> list[str]:
    """Return the titles of a step and of those that follow it if nothing fails."""
    order = ORDER if command in ORDER else ORDER_BACK
    return [one.title for one in order[order.index(command) :]] if command in order else []
