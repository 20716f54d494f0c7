#!/usr/bin/python
# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: etcd_migrate
short_description: Migrate the keys of etcd from v2 to v3, with a write freeze of seconds
description:
  - Copies all keys of C(/v2/keys) from a running cluster to a scratch server of the new version, while clients keep
    writing, and follows their changes. Compares the copy key by key, verifies its snapshot, and reads and compares the
    store a second time.
  - Then freezes the writers for a moment. The index of the store, and the logs of the stopped members, prove that
    nothing writes any more. The members switch to restored data folders. The last changes are written to the new
    cluster, read back and compared, and all members must have the same data.
  - Any failure before that restores the old cluster. The old data folders are always kept, with C(.before-) and the ID
    of the migration at the end of their names.
  - A journal in O(work_dir) records the progress. The next run undoes an interrupted one and starts again. If most
    members already had the new data, it finishes the migration instead, and keeps what clients have written to the new
    cluster since. If there is nothing left to migrate, nothing changes.
  - The source can be etcd 3.3, or 3.4 and 3.5 with C(--enable-v2). The programs of the new version must be 3.5.10 or
    newer.
  - Revisions of the new store are higher than the index of the old one, and all earlier ones are marked as compacted,
    so that every client with a watch notices the change.
version_added: 0.2.0
author: Plainkube contributors (@plainkube)
options:
  phase:
    description:
      - V(all) does the whole migration, for a cluster with all members on this host.
      - The others are for members on several hosts, as in C(plainkube.cluster.migrate_etcd). There, C(etcd_restore)
        switches the data folders.
      - V(known) returns the progress of the latest migration, and does nothing.
      - V(census) reads everything and returns what prevents a migration. It changes nothing.
      - V(copy) creates the verified snapshot in O(work_dir). Clients can keep writing.
      - V(freeze) compares the store with the snapshot, freezes the writers, checks that, and saves the last changes.
      - V(check_stopped) checks in the log of a stopped member that nothing was written after the freeze.
      - V(finish) writes the last changes to the new cluster, and compares.
      - V(undo) returns to the old data on the members of this host, and starts the writers of the old cluster again.
        What was written to the new cluster of an interrupted run is kept in a folder next to the data.
    type: str
    choices: [all, known, census, copy, freeze, check_stopped, finish, undo]
    default: all
  work_dir:
    description:
      - Folder for the journal, the scratch server and the snapshot. It is created if needed, and readable only by root.
      - It needs about three times the space of all keys and values.
    type: path
    default: /var/lib/etcd-migration
  members:
    description:
      - Members whose data is on this host. O(phase=all) needs all members of the cluster.
      - V(census), V(copy) and V(freeze) search the data folder of a member for hidden keys.
    type: list
    elements: dict
    default: []
    suboptions:
      name:
        description: The member's name.
        type: str
        required: true
      data_dir:
        description: Its data folder.
        type: path
        required: true
      stop_command:
        description: Command that stops the member and waits until it has stopped. Must succeed if it is not running.
        type: list
        elements: str
        default: []
      start_command:
        description: Command that starts the member with its old data. Must also succeed if it is running.
        type: list
        elements: str
        default: []
      new_stop_command:
        description: Command that stops the member with its new data. By default O(members[].stop_command).
        type: list
        elements: str
      new_start_command:
        description:
          - Command that starts the member with its new data and the new version. By default O(members[].start_command).
        type: list
        elements: str
  freeze_command:
    description:
      - Command that stops everything that writes to etcd. Without it, nothing may write once O(phase=freeze) or
        O(phase=all) starts.
    type: list
    elements: str
    default: []
  thaw_command:
    description:
      - Command that starts the writers again. It only runs after the old cluster was restored. Starting the clients of
        the new cluster is up to you.
    type: list
    elements: str
    default: []
  still_seconds:
    description: Seconds for which the index must not change. Keys that expire do not count.
    type: float
    default: 0.3
  profile:
    description:
      - How to handle TTLs. V(plain) gives each key with a TTL a lease for the remaining seconds.
      - V(kubernetes) gives events one hour and the API servers' own addresses (C(masterleases)) 15 seconds. All
        other keys never expire.
    type: str
    choices: [plain, kubernetes]
    default: plain
  hidden_keys:
    description:
      - How to handle keys with a path component that starts with an underscore. The API does not list them, but they
        are in a member's files. V(copy) copies them, V(refuse) refuses to migrate if there are any, V(leave) does not
        copy them.
    type: str
    choices: [copy, refuse, leave]
    default: copy
  allow_replacement_characters:
    description:
      - Migrate even if keys or values contain U+FFFD, which the v2 API also returns for bytes that are not UTF-8.
    type: bool
    default: false
  max_request_bytes:
    description: Maximum size of a request to the new servers (C(--max-request-bytes)).
    type: int
    default: 1572864
  quota_bytes:
    description: Quota of the new servers (C(--quota-backend-bytes)).
    type: int
    default: 2147483648
  revision_slack:
    description: Distance between the index of the old store and the first revision of the new one.
    type: int
    default: 1000000000
  raft_index:
    description: The RV(raft_index) that V(freeze) returned. For V(check_stopped).
    type: int
  etcd:
    description: Name or path of the new server program. O(etcdctl) and O(etcdutl) must have the same version.
    type: str
    default: etcd
  deadline:
    description: Seconds to wait until the members are healthy after a start.
    type: float
    default: 60
extends_documentation_fragment:
  - plainkube.cluster.etcd_connection
attributes:
  check_mode:
    support: full
    description: Reads everything and returns what prevents a migration in RV(faults). Does not fail because of it.
  diff_mode:
    support: none
    description: The whole store changes.
"""

EXAMPLES = r"""
- name: Check what prevents a migration
  plainkube.cluster.etcd_migrate:
    phase: census
    endpoints: [http://127.0.0.1:2379]
    members:
      - {name: alpha, data_dir: /var/lib/etcd}

- name: Migrate the only member
  plainkube.cluster.etcd_migrate:
    endpoints: [http://127.0.0.1:2379]
    members:
      - name: alpha
        data_dir: /var/lib/etcd
        stop_command: [systemctl, stop, etcd2]
        start_command: [systemctl, start, etcd2]
        new_stop_command: [systemctl, stop, etcd]
        new_start_command: [systemctl, start, etcd]
    freeze_command: [systemctl, stop, kube-apiserver]
    thaw_command: [systemctl, start, kube-apiserver]
    profile: kubernetes
    etcd: /opt/etcd/3.5.35/etcd
    etcdctl: /opt/etcd/3.5.35/etcdctl
    etcdutl: /opt/etcd/3.5.35/etcdutl
"""

RETURN = r"""
state:
  description:
    - Progress of the latest migration, C(copying), C(copied), C(staged), C(freezing), C(frozen), C(swapping),
      C(swapped), C(done), C(undoing) or C(undone). Empty if there was none.
  returned: always
  type: str
  sample: done
id:
  description: ID of the migration, which is also the token of the new cluster.
  returned: always
  type: str
  sample: migration-5f2a9b0c1d
to_undo:
  description: Whether that migration was interrupted, and has to be finished or undone.
  returned: always
  type: bool
  sample: false
to_do:
  description: Whether the endpoints have a v2 store with keys.
  returned: with V(all), V(census) and V(copy)
  type: bool
  sample: true
faults:
  description: What prevents a migration.
  returned: with V(census), and in check mode
  type: list
  elements: str
census:
  description: Contents of the old store.
  returned: when it was read
  type: dict
  sample: {keys: 100000, bytes: 104600000, largest_key: /registry/a, largest_bytes: 1046, expiring_keys: 12,
    hidden_keys: [], replaced_values: 0, too_large_keys: 0}
undone:
  description: The state of an interrupted run that was undone. Empty if there was none.
  returned: with V(all), V(copy) and V(undo)
  type: str
  sample: ""
snapshot:
  description: The verified snapshot.
  returned: with V(copy), if there was something to copy
  type: dict
  sample: {path: /var/lib/etcd-migration/snapshot.db, sha256: 9f86d081884c7d65, size: 137850912, revision: 783,
    key_count: 100000, bump_revision: 1000100003}
members:
  description: Peer URLs of the members by name, in the form that C(etcd_restore) needs.
  returned: with V(copy), if there was something to copy
  type: dict
  sample: {alpha: ["https://192.0.2.11:2380"]}
leader:
  description:
    - Name of the leader. Stop it last, because a leader that stops waits for another member to take over.
  returned: with V(freeze)
  type: str
  sample: alpha
raft_index:
  description: The raft index up to which the members' logs contain no further writes.
  returned: with V(freeze)
  type: int
  sample: 100233
last_changes:
  description: Number of keys that were copied while the writers were frozen.
  returned: with V(all) and V(freeze), when they were frozen
  type: int
  sample: 412
key_count:
  description: Keys in the new cluster.
  returned: with V(all) and V(finish), when it was finished
  type: int
  sample: 100000
revision:
  description: Revision of the new cluster.
  returned: with V(all) and V(finish), when it was finished
  type: int
  sample: 1000101234
freeze_seconds:
  description: How long the writers were frozen.
  returned: with V(all), when it was finished
  type: float
  sample: 2.1
total_seconds:
  description: How long everything took.
  returned: with V(all), when it was finished
  type: float
  sample: 11.8
seconds:
  description: Duration of each part of the migration.
  returned: always
  type: dict
  sample: {copy: 4.6, compare: 0.9, look_again: 1.6, stage: 1.2, freeze: 0.4, stop: 0.3, start: 0.9, verify: 0.2}
"""

from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils._base.errors import PlainkubeError
from ..module_utils._etcd.client import CONNECTION_ARGUMENTS, connection_from
from ..module_utils._extras.etcd_migration import migration as run
from ..module_utils._extras.etcd_migration import phases, states
from ..module_utils._extras.etcd_migration.census import Rules
from ..module_utils._extras.etcd_migration.write_requests import REQUEST_BYTES

COMMAND = {"type": "list", "elements": "str"}
MEMBER_ARGUMENTS = {
    "name": {"type": "str", "required": True},
    "data_dir": {"type": "path", "required": True},
    "stop_command": {**COMMAND, "default": []},
    "start_command": {**COMMAND, "default": []},
    "new_stop_command": COMMAND,
    "new_start_command": COMMAND,
}
ARGUMENTS: dict[str, dict[str, Any]] = {
    "phase": {
        "type": "str",
        "choices": ["all", "known", "census", "copy", "freeze", "check_stopped", "finish", "undo"],
        "default": "all",
    },
    "work_dir": {"type": "path", "default": "/var/lib/etcd-migration"},
    "members": {"type": "list", "elements": "dict", "options": MEMBER_ARGUMENTS, "default": []},
    "freeze_command": {**COMMAND, "default": []},
    "thaw_command": {**COMMAND, "default": []},
    "still_seconds": {"type": "float", "default": 0.3},
    "profile": {"type": "str", "choices": ["plain", "kubernetes"], "default": "plain"},
    "hidden_keys": {"type": "str", "choices": ["copy", "refuse", "leave"], "default": "copy", "no_log": False},
    "allow_replacement_characters": {"type": "bool", "default": False},
    "max_request_bytes": {"type": "int", "default": REQUEST_BYTES},
    "quota_bytes": {"type": "int", "default": 2 * 1024**3},
    "revision_slack": {"type": "int", "default": 1_000_000_000},
    "raft_index": {"type": "int"},
    "etcd": {"type": "str", "default": "etcd"},
    "deadline": {"type": "float", "default": 60},
    **CONNECTION_ARGUMENTS,
}
REQUIRED_IF = [("phase", "check_stopped", ["raft_index", "members"])]


def settings_from(params: dict[str, Any]) -> run.Settings:
    """Return the settings from the module's parameters. Raises PlainkubeError with all faults at once."""
    members = tuple(
        run.LocalMember(
            name=member["name"],
            data_dir=member["data_dir"].rstrip("/"),
            stop_command=tuple(member["stop_command"]),
            start_command=tuple(member["start_command"]),
            new_stop_command=tuple(member["new_stop_command"] or member["stop_command"]),
            new_start_command=tuple(member["new_start_command"] or member["start_command"]),
        )
        for member in params["members"]
    )
    connection = connection_from(params)
    faults = []
    if params["phase"] == "all":
        if len(members) != len(connection.endpoints):
            faults.append(
                f"members: {len(members)} members and {len(connection.endpoints)} endpoints are given, but they must "
                "match: phase all is for a cluster with all members on this host"
            )
        for member in members:
            faults += [
                f"members: {member.name}: {name} is required"
                for name in ("stop_command", "start_command")
                if not getattr(member, name)
            ]
    for name, least in (("still_seconds", 0.1), ("deadline", 1), ("quota_bytes", 1), ("revision_slack", 1)):
        if params[name] < least:
            faults.append(f"{name}: must be at least {least}, not {params[name]}")
    if faults:
        raise states.MigrationError("; ".join(faults))
    return run.Settings(
        connection=connection,
        work_dir=params["work_dir"].rstrip("/"),
        etcd=params["etcd"],
        rules=Rules(
            profile=params["profile"],
            hidden_keys=params["hidden_keys"],
            allow_replacement_characters=params["allow_replacement_characters"],
            max_request_bytes=params["max_request_bytes"],
            quota_bytes=params["quota_bytes"],
        ),
        members=members,
        freeze_command=tuple(params["freeze_command"]),
        thaw_command=tuple(params["thaw_command"]),
        still_seconds=params["still_seconds"],
        revision_slack=params["revision_slack"],
        deadline=params["deadline"],
    )


class Call:
    """One call of the module."""

    def __init__(self, module: AnsibleModule) -> None:
        self.module = module
        self.migration = run.Migration(settings_from(module.params))
        self.answer: dict[str, Any] = {"changed": False}

    def run(self) -> dict[str, Any]:
        """Run the phase and return the result. Raises PlainkubeError."""
        phase = self.module.params["phase"]
        if self.module.check_mode or phase in ("census", "known"):
            self.migration.entry = self.migration.workspace.read()
            if phase != "known":
                self.inspect(phase)
        else:
            with self.migration.locked():
                getattr(self, "phase_" + phase)()
        return {**self.answer, **self.known()}

    def known(self) -> dict[str, Any]:
        """Return the facts that are available in every phase."""
        migration = self.migration
        known: dict[str, Any] = {
            "id": migration.entry.id,
            "state": migration.entry.state,
            "to_undo": migration.entry.state in states.TO_UNDO,
            "seconds": migration.seconds,
        }
        if migration.census.keys:
            known["census"] = migration.census.facts()
        return known

    def inspect(self, phase: str) -> None:
        """Return what the phase would do, without changing anything."""
        if phase not in ("all", "census", "copy"):
            # In check mode, the results of earlier phases do not exist.
            self.answer.update(changed=True, faults=[])
            return
        migration = self.migration
        to_do = migration.served()
        faults = migration.examine() if to_do else []
        if to_do and migration.source:
            faults += migration.take_census()
        self.answer.update(to_do=to_do, faults=faults, changed=to_do and phase != "census")

    def recover(self, back: bool = False) -> None:
        """Finish or undo an interrupted run. back: undo it in any case."""
        found = phases.recover(self.migration, back)
        for directory in self.migration.set_aside:
            self.module.warn(
                f"{directory} has the data that was written to the new cluster of the interrupted migration"
            )
        self.answer["changed"] = found in states.TO_UNDO
        self.answer["undone"] = found if self.answer["changed"] and self.migration.entry.state == states.UNDONE else ""

    def begin(self) -> bool:
        """Finish or undo an interrupted run, and return whether there is something to migrate."""
        self.recover()
        to_do = self.migration.served()
        self.answer["to_do"] = to_do
        self.answer["changed"] = to_do or self.answer["changed"]
        if self.migration.entry.state == states.DONE:
            self.migration.close_members()
        return to_do

    def phase_all(self) -> None:
        if self.begin():
            self.answer.update(phases.migrate(self.migration))
            self.answer["last_changes"] = self.migration.entry.facts["last_changes"]

    def phase_copy(self) -> None:
        if self.begin():
            proof = phases.copy(self.migration)
            self.answer["snapshot"] = {
                "path": self.migration.workspace.snapshot,
                "sha256": proof.digest,
                "size": proof.size,
                "revision": proof.revision,
                "key_count": proof.key_count,
                "bump_revision": self.migration.entry.facts["bump_revision"],
            }
            self.answer["members"] = self.migration.peer_urls

    def phase_freeze(self) -> None:
        phases.freeze(self.migration)
        facts = self.migration.entry.facts
        names = ("raft_index", "last_changes", "leader")
        self.answer.update(changed=True, **{name: facts[name] for name in names})

    def phase_check_stopped(self) -> None:
        for member in self.migration.settings.members:
            self.migration.require_unchanged(member, self.module.params["raft_index"])

    def phase_finish(self) -> None:
        self.answer.update(phases.finish(self.migration))

    def phase_undo(self) -> None:
        self.recover(back=True)


def main() -> None:
    module = AnsibleModule(argument_spec=ARGUMENTS, required_if=REQUIRED_IF, supports_check_mode=True)
    call = None
    try:
        call = Call(module)
        answer = call.run()
    except PlainkubeError as error:
        module.fail_json(msg=str(error), **(call.known() if call else {}))
    module.exit_json(**answer)


if __name__ == "__main__":
    main()
