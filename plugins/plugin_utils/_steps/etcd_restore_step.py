# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Decides on the next step of an etcd restore, from the state of all hosts."""

from __future__ import annotations

import hashlib
import secrets
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import asdict, fields, replace
from datetime import UTC, datetime
from pathlib import Path
from typing import Annotated, Any

from ...module_utils._base.errors import PlainkubeError, printable
from ...module_utils._contract.booleans import TRUE
from ...module_utils._etcd_restore.options import SOURCES, RestoreOptions
from ...module_utils._etcd_restore.restore_journal import OPEN, UNDO, RestoreError
from ...module_utils._etcd_restore.source_choice import best_backup
from ...module_utils._etcd_restore.state_machine import (
    ANY,
    CLAIM,
    COMMANDS,
    DONE,
    ENDS,
    FIND,
    KEPT,
    LOOK,
    STAGE,
    TAKEN_OVER,
    HostState,
    Member,
    Run,
    Step,
    next_step,
    steps_ahead,
)
from ...module_utils._preflight.preflight import missing_members
from .._pki.cluster_identity import foreign_host_faults, read_host
from .._pki.state_directory import StateDirectory
from .._procedures.task import Task
from .._run.steps import Registered, Result
from .._run.this_run import who

# The parts of a host's state on which the decision is based. After a step, only some of them are known.
OF_MEMBER = tuple(field.name for field in fields(Member))
SAID = (*OF_MEMBER, "writing", "run", "kept", "cluster_id")
AFTER_STEPS = tuple(key for key in SAID if key not in ("kept_revision", "revision", "cluster_id"))


def run(
    task: Task,
    *,
    answers: Registered,
    results: Registered,
    backups: Registered = "",
    proof: Registered = "",
    preparations: Sequence[Registered] = (),
    memory: dict[str, Any],
    cluster: str,
    confirm: str = "",
    state_dir: str,
    members: Sequence[str],
    addresses: Sequence[str] = (),
    control_plane: Sequence[str],
    nodes: Sequence[str] = (),
    absent: Sequence[str] = (),
    lost_nodes: Sequence[str] = (),
    source: Annotated[str, ("choices", list(SOURCES))] = "controller",
    snapshot: str = "",
    cluster_id: str = "",
    member: str = "",
    undo: bool = False,
    again: str = "",
    folder: str = "",
) -> Result:
    """Return the next step. It follows from the results of earlier tasks, so no host is asked.

    answers: each host's state. results: of the previous step. backups: what each host has found in its repository.
    proof: that the keys decrypt the snapshot. preparations: the tasks that bring the snapshot to the hosts, in order.
    """
    return Decision(locals(), task.variables, task.check_mode).result()


class Decision:
    """One decision. memory: what the previous decision has stored."""

    def __init__(self, arguments: dict[str, Any], task_vars: Mapping[str, Any], check: bool) -> None:
        self.arguments = arguments
        self.memory = arguments["memory"]
        self.check = check
        self.notes: list[str] = []
        self.backup: dict[str, Any] = {}
        self.hostvars = task_vars["hostvars"]
        self.who = who(task_vars).rstrip(",")
        self.names = sorted({*arguments["members"], *arguments["control_plane"]})
        left_out = [name for name in self.names if name not in task_vars["ansible_play_hosts_all"]]
        texts = ("cluster", "confirm", "source", "snapshot", "cluster_id", "member", "undo", "folder")
        asked: dict[str, Any] = {key: arguments[key] for key in texts}
        for key in ("members", "nodes", "absent", "lost_nodes"):
            asked[key] = tuple(arguments[key])
        self.options = RestoreOptions(**asked, left_out=tuple(left_out))

    def result(self) -> dict[str, Any]:
        """Return the next step as the result of a task. Raises PlainkubeError."""
        faults = [*self.options.faults(self.check), *([] if self.memory else [*self.strangers(), *self.missing()])]
        if faults:
            lines = "".join(f"\n- {fault}" for fault in faults)
            return {"failed": True, "msg": f"{self.options.announcement()}\nNothing has been changed yet.{lines}"}
        if not self.memory:
            step = next_step(self.begin(), self.hosts(), claims=not self.check)
            if step.command != DONE and not step.run.clients:
                self.notes.append(self.options.announcement())
            return self.result_of(step)

        run = run_from(self.memory["run"])
        if self.memory["command"] == FIND.title:
            return self.result_of(next_step(self.with_backup(run), self.hosts(), claims=not self.check))
        failed = self.failures(self.arguments["results"], self.memory["hosts"])
        if self.memory["command"] == STAGE.title and (failed := failed or self.failed_proof()):
            failed = self.failed_preparation() or failed
        if self.memory["hosts"]:
            run = run.after(COMMANDS[self.memory["command"]], failed)
        if failed and not self.memory["look"]:
            # Only the hosts know in which state the failed step has left them.
            return self.result_of(Step(LOOK, run))
        return self.result_of(next_step(run, self.hosts()))

    def failures(self, variable: str, hosts: Iterable[str]) -> dict[str, str]:
        """Return by host why the task that has registered this variable failed."""
        results = {name: self.hostvars[name].get(variable) or {} for name in hosts}
        return {name: why(result) for name, result in results.items() if is_bad(result)}

    def failed_proof(self) -> dict[str, str]:
        """Return why the snapshot's Secrets are not known to be readable, empty if they are."""
        first = self.options.members[0]
        proof = self.registered(first, "proof")
        reason = why(proof) if is_bad(proof) else proof.get("unproven")
        return {first: reason} if reason else {}

    def failed_preparation(self) -> dict[str, str]:
        """Return by host why the snapshot did not arrive. Only the first failure counts, as the others follow it."""
        for variable in self.arguments["preparations"]:
            if failed := self.failures(variable, self.options.members):
                return failed
        return {}

    def with_backup(self, run: Run) -> Run:
        """Return the run with the digest of the backup that the hosts have found."""
        try:
            self.backup = best_backup({name: self.registered(name, "backups") for name in self.options.members})
        except RestoreError as error:
            return replace(run, faults=(str(error),))
        return replace(run, find=False, sha256=self.backup.get("sha256", ""))

    def strangers(self) -> list[str]:
        """Return which hosts belong to another cluster: an inventory may have been copied from that one."""
        answers = {name: answer["identity"] for name, answer in self.answers().items() if "identity" in answer}
        hosts = [read_host(name, identity) for name, identity in answers.items()]
        return foreign_host_faults(StateDirectory(self.arguments["state_dir"]), self.options.cluster, hosts)

    def missing(self) -> list[str]:
        """Return which members would go on with the old data, because the inventory lacks their hosts."""
        peers = {address for answer in self.answers().values() for address in answer.get("peers", ())}
        return [
            f"{problem}. {remedy}" for problem, remedy in missing_members(self.arguments["addresses"], sorted(peers))
        ]

    def begin(self) -> Run:
        """Return a new run. Raises PlainkubeError."""
        options = self.options
        source = source_of(options)
        sha256 = source.removeprefix("file ") if options.source == "controller" else ""
        if options.source == "hosts" and not options.undo:
            answers = [answer for answer in self.answers().values() if answer.get("phase") in OPEN]
            if any(answer["other_snapshot"] for answer in answers):
                # Somebody has replaced the file, so an unfinished restore of the previous one must not go on.
                source += f" {secrets.token_hex(4)}"
            else:
                known = {answer["source"] for answer in answers if answer["source"].startswith(f"{source} ")}
                source = min(known, default=source)
            # If the hosts have different files, this equals no digest, and the copies refuse them.
            sha256 = " ".join(sorted({answer.get("snapshot_sha256", "") for answer in self.answers().values()})).strip()
        again = self.arguments["again"].strip()
        now = datetime.now(UTC).strftime("%Y%m%dT%H%M%SZ")
        return Run(
            token=f"{UNDO if options.undo else 'restore-'}{now}-{secrets.token_hex(2)}",
            source=source,
            undo=options.undo,
            sha256=sha256,
            find=options.source == "repository" and bool(self.arguments["backups"]),
            again=ANY if again.lower() in TRUE else again,
            members=len(options.members),
            who=f"of {self.who}",
            giver=options.member if options.source == "member" and not options.undo else "",
        )

    def end(self, run: Run, answers: Mapping[str, Mapping[str, Any]]) -> str:
        """Return the message at the end of a restore."""
        directories = sorted({str(answer["kept"]) for answer in answers.values() if answer.get("kept")})
        if not directories:
            return "The previous data has been restored."
        return (
            f"{', '.join(directories)} contains the previous data, including all secrets of the cluster. Remove it "
            "from every etcd host when nobody needs it any more. To restore it: "
            f"-e etcd_restore_from=kept -e etcd_restore_snapshot={run.token}"
        )

    def hosts(self) -> dict[str, HostState | str]:
        """Return the state of each host, or why it is unknown."""
        found: dict[str, HostState | str] = {}
        for name, answer in self.answers().items():
            if is_bad(answer) or not answer:
                found[name] = why(answer)
                continue
            member = Member(**{key: answer[key] for key in OF_MEMBER}) if name in self.options.members else None
            writing = bool(answer["writing"]) if name in self.arguments["control_plane"] else None
            found[name] = HostState(member, writing, answer["run"])
        return found

    def answers(self) -> dict[str, dict[str, Any]]:
        """Return the latest known state of each host."""
        if self.memory.get("look", True):
            return {name: self.registered(name, "answers") for name in self.names}
        known: dict[str, dict[str, Any]] = dict(self.memory["answers"])
        for name in self.memory["hosts"]:
            result = self.registered(name, "results")
            known[name] = {**known[name], **{key: result[key] for key in AFTER_STEPS if key in result}}
        return known

    def registered(self, name: str, option: str) -> dict[str, Any]:
        """Return the result that a task has registered for a host. option: the option that names the variable."""
        return dict(self.hostvars[name].get(self.arguments[option]) or {})

    def result_of(self, step: Step) -> dict[str, Any]:
        """Return a step as the result of a task."""
        command, run, answers = step.command, step.run, self.answers()
        result = {"msg": step.reason or command.title, "token": step.token or run.token, "over": command in ENDS}
        if command in ENDS and command != DONE:
            silent = [name for name, answer in answers.items() if answer.get("unreachable")]
            if silent and not self.memory and not any(answer.get("phase") in OPEN for answer in answers.values()):
                msg = f"Nothing was stopped or changed. No answer from {', '.join(silent)}: start these hosts."
                return {**result, "failed": True, "token": "", "msg": f"{msg} {self.options.if_lost(silent)}"}
            return {**result, "failed": True, "taken_over": command == TAKEN_OVER}
        if command == DONE:
            self.notes.append(printable(step.reason or self.end(run, answers)))
        elif self.check and run.clients:
            self.notes.append("This data has already been restored. The run would only start what is stopped.")
        elif self.check and command != FIND:
            self.notes += ["These steps would follow:", *steps_ahead(command)]
        # When a run takes over, the last step of the previous run may have changed the hosts.
        # The end of an earlier restore changes which data is kept.
        look = command in (CLAIM, LOOK, FIND) or bool(step.token and not run.faults)
        kept = {name: {key: answer[key] for key in SAID if key in answer} for name, answer in answers.items()}
        revisions = [answer.get(key) or 0 for answer in answers.values() for key in ("revision", "restored_revision")]
        clusters = {answer["cluster_id"] for answer in answers.values() if answer.get("cluster_id")}
        # A restore changes the cluster's ID. The snapshot that this cluster was restored from is not a stranger's.
        repeated = run.sha256 and any(answer.get("finished_sha256") == run.sha256 for answer in answers.values())
        return {
            **result,
            "notes": self.notes,
            "title": command.title,
            "state": command.state,
            "writers": command.writers,
            "hosts": list(step.hosts),
            "run": run.claim,
            "source": run.source,
            "giver": run.giver,
            "kept": run.source[len(KEPT) :] if run.source.startswith(KEPT) else "",
            # The restored data must get a higher revision than this, and should belong to this cluster.
            "revision": max(revisions, default=0),
            "cluster_ids": [] if repeated else sorted(clusters),
            "find": command == FIND,
            "backup": self.backup.get("id", ""),
            "look": look,
            "memory": {
                "run": asdict(run),
                "command": command.title,
                "hosts": list(step.hosts),
                "answers": kept,
                "look": look,
            },
        }


def is_bad(result: Mapping[str, Any]) -> bool:
    """Return whether a task failed on a host, or could not reach it."""
    return bool(result.get("failed") or result.get("unreachable"))


def why(result: Mapping[str, Any]) -> str:
    """Return why a task failed on a host."""
    # The message of a loop or of a command says only that it has failed.
    cause = next(filter(is_bad, result.get("results", ())), result)
    return str(cause.get("stderr") or cause.get("msg") or "it did not answer")


def run_from(found: Mapping[str, Any]) -> Run:
    """Return a run from its stored form."""
    stored: dict[str, Any] = {key: tuple(value) if isinstance(value, list) else value for key, value in found.items()}
    return Run(**stored)


def source_of(options: RestoreOptions) -> str:
    """Return a text that identifies the requested source. Raises PlainkubeError if the file cannot be read."""
    if options.undo:
        return ""
    if options.source == "repository":
        return f"repository {options.snapshot or 'newest'} {options.cluster_id}".strip()
    if options.source != "controller":
        return f"{options.source} {options.member if options.source == 'member' else options.snapshot}"
    digest = hashlib.sha256()
    try:
        with Path(options.snapshot).expanduser().open("rb") as stream:
            while chunk := stream.read(1 << 20):
                digest.update(chunk)
    except OSError as error:
        raise PlainkubeError(f"{options.snapshot} cannot be read on the controller: {error.strerror}") from error
    return f"file {digest.hexdigest()}"
