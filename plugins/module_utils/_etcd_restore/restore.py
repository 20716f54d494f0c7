# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Plans the restore of one etcd member: what prevents it, which directories it uses, and the next step.

The data is restored into a directory next to the live one and swapped in with two renames. A journal on disk records
the progress before each visible step. If a run was killed in between, the journal together with the existing
directories tells what is left to do. Nothing here touches a disk.
"""

from __future__ import annotations

import hashlib
import json
import re
from collections.abc import Iterator, Mapping
from dataclasses import asdict, dataclass, replace
from typing import Any

from .._base.errors import accept
from .._etcd.cluster import View, data_agree, minor_of, problems
from .._etcd.proofs import SnapshotProof
from .restore_journal import (
    FINISHED,
    OPEN,
    ROLLED_BACK,
    ROLLING_BACK,
    STAGED,
    SWAPPED,
    SWAPPING,
    Existing,
    Journal,
    RestoreError,
)

# A new member allocates its log file in advance, and the next one when it runs.
LOG_BYTES = 64_000_000
# The restored copy, and as much again for its growth and for the following compaction.
COPIES = 2

# Since this release, the database contains the member list, and a restore writes the new members to it.
MEMBERS_IN_DATABASE = (3, 5)

TOKEN = re.compile(r"[A-Za-z0-9][A-Za-z0-9._-]{0,62}")


# --- The request and the host -----------------------------------------------------------------------------------------


@dataclass(frozen=True)
class Request:
    """What one member is to become. members: name to peer URLs, for the whole new cluster."""

    token: str
    name: str
    peer_urls: tuple[str, ...]
    members: Mapping[str, tuple[str, ...]]
    bump_revision: int
    # The file has no digest: it is a copy of a member's database instead of a snapshot.
    raw: bool = False

    def fingerprint(self, sha256: str) -> str:
        """Return a fingerprint of everything, except for the token, that decides what the restored data is."""
        parts = {**asdict(self), "token": None, "sha256": sha256}
        return hashlib.sha256(json.dumps(parts, sort_keys=True).encode()).hexdigest()

    @property
    def initial_cluster(self) -> str:
        return ",".join(f"{name}={url}" for name, urls in sorted(self.members.items()) for url in urls)


@dataclass(frozen=True)
class Expectation:
    """What the caller knows and wants to have confirmed. Empty or 0: unknown."""

    sha256: str = ""
    cluster_ids: tuple[str, ...] = ()
    # The newest revision that a client may have seen.
    revision: int = 0
    quota_bytes: int = 0


@dataclass(frozen=True)
class Tool:
    """The program that restores. can_bump: whether it can raise the revision."""

    program: str
    version: tuple[int, int]
    can_bump: bool


@dataclass(frozen=True)
class HostResources:
    """What the host offers. tool: None if no installed program can restore; tools_seen lists the programs found."""

    data_dir: str
    free_bytes: int
    server_version: tuple[int, int] | None
    tool: Tool | None
    tools_seen: str = ""
    # The data to restore is already on the disk.
    copied: bool = False


def parse_members(members: Mapping[str, Any]) -> dict[str, tuple[str, ...]]:
    """Return name to peer URLs; a single URL may be given as text. Raises RestoreError."""
    listed = {name: [urls] if isinstance(urls, str) else urls for name, urls in members.items()}
    for name, urls in listed.items():
        if not isinstance(urls, list) or not all(isinstance(url, str) for url in urls):
            raise RestoreError(f"members: {name}: must be a peer URL or a list of them, not {urls!r}")
    return {name: tuple(urls) for name, urls in listed.items()}


def request_faults(request: Request) -> list[str]:
    """Return what is wrong with the request itself."""
    faults = []
    if not TOKEN.fullmatch(request.token):
        faults.append(
            f"token: must have at most 63 letters, digits, dots, dashes and underscores, not {request.token!r}"
        )
    if request.bump_revision < 0:
        faults.append(f"bump_revision: must be 0 or more, not {request.bump_revision}")
    known = "; ".join(f"{name} at {', '.join(urls)}" for name, urls in sorted(request.members.items())) or "none"
    if request.name not in request.members:
        faults.append(f"name: {request.name} is not among the members ({known})")
    elif sorted(request.peer_urls) != sorted(request.members[request.name]):
        faults.append(
            f"peer_urls: {', '.join(request.peer_urls) or 'none'} differs from the URLs of {request.name} in members, "
            f"{', '.join(request.members[request.name])}"
        )
    owners: dict[str, list[str]] = {}
    for name, urls in sorted(request.members.items()):
        if not urls:
            faults.append(f"members: {name} needs a peer URL")
        for url in urls:
            owners.setdefault(url, []).append(name)
            if not re.fullmatch(r"https?://[^/,=\s]+:\d+", url):
                faults.append(f"members: {name}: {url!r} is not a URL such as https://192.0.2.11:2380")
    faults += [f"members: {url} is used for {' and '.join(names)}" for url, names in owners.items() if len(names) > 1]
    return faults


def proof_faults(
    request: Request,
    expected: Expectation,
    path: str,
    proof: SnapshotProof,
    manifest: Mapping[str, Any],
    host: HostResources,
) -> list[str]:
    """Return everything that prevents restoring this file on this host. manifest: recorded with the snapshot, or {}."""
    return [
        *_identity_faults(expected, path, proof, manifest),
        *_version_faults(request, path, proof, host),
        *_size_faults(expected, path, proof, host),
        *_revision_faults(request, expected, path, proof),
    ]


def _identity_faults(
    expected: Expectation, path: str, proof: SnapshotProof, manifest: Mapping[str, Any]
) -> Iterator[str]:
    if expected.sha256 and expected.sha256.lower() != proof.digest:
        yield (
            f"{path} has the SHA-256 {proof.digest} instead of {expected.sha256.lower()}: the other hosts have a "
            "different file, or it has changed since it was checked. Copy the same file to every host"
        )
    for key, found in (("sha256", proof.digest), ("size", proof.size), ("revision", proof.revision)):
        if manifest.get(key) and manifest[key] != found:
            yield (
                f"{path} has {key} {found}, but its manifest records {manifest[key]}: the manifest belongs to another "
                "file. Use the matching manifest or file"
            )
    cluster_id = plain_id(manifest.get("cluster_id") or "")
    wanted = [plain_id(known) for known in expected.cluster_ids]
    if wanted and cluster_id and cluster_id not in wanted:
        yield (
            f"{path} is a snapshot of the cluster {cluster_id}, not of {' or '.join(wanted)}: it is from another "
            "cluster, or older than an earlier restore. To restore it anyway, add "
            f"-e etcd_restore_cluster_id={cluster_id} (the module's option is cluster_ids)"
        )


def plain_id(text: str) -> str:
    """Return an ID as etcd's programs print it: hexadecimal without prefix and leading zeros."""
    return re.sub(r"^(0x)?0*", "", text.strip().lower())


def _version_faults(request: Request, path: str, proof: SnapshotProof, host: HostResources) -> Iterator[str]:
    data = data_version(proof)
    if host.server_version is None:
        yield (
            "etcd is not installed on this host, so its version cannot be compared with the data: install it, or set "
            "its path with etcd"
        )
    elif data and host.server_version < data:
        yield (
            f"{path} is from etcd {shown(data)}, which the older etcd {shown(host.server_version)} on this host "
            f"cannot read: install {shown(data)}"
        )
    elif data and (host.server_version[0] != data[0] or host.server_version[1] > data[1] + 1):
        yield (
            f"{path} is from etcd {shown(data)}, but this host has {shown(host.server_version)}, and data can only be "
            f"upgraded by one minor release at a time: restore with {shown(data)} or {data[0]}.{data[1] + 1}, then "
            "upgrade"
        )
    tool = host.tool
    if tool is None:
        yield (
            f"no program on this host can restore ({host.tools_seen}): install etcdutl, or an etcdctl older than 3.6, "
            "of the server's release"
        )
        return
    if request.bump_revision and not tool.can_bump:
        yield (
            f"{tool.program} {shown(tool.version)} cannot raise the revision, so clients with a watch would miss "
            "changes without an error: use etcdutl 3.5.10 or newer (or etcdctl 3.4.27 or newer), or set "
            "bump_revision to 0 if no client uses watches"
        )
    if data and tool.version < data:
        yield (
            f"{tool.program} {shown(tool.version)} is older than the data, which is from {shown(data)}: install the "
            "programs from the server's release"
        )


def data_version(proof: SnapshotProof) -> tuple[int, int] | None:
    """Return the release whose format the data has, or None if the file does not tell, because it was never served."""
    version = proof.storage_version or proof.cluster_version
    return minor_of(version) if version else None


def shown(version: tuple[int, int]) -> str:
    return f"{version[0]}.{version[1]}"


def needed_bytes(size: int) -> int:
    """Return the free space that the data's file system needs for a snapshot of this size."""
    return COPIES * (size + LOG_BYTES)


def _size_faults(expected: Expectation, path: str, proof: SnapshotProof, host: HostResources) -> Iterator[str]:
    needed = needed_bytes(proof.size)
    if host.free_bytes < needed and not host.copied:
        yield (
            f"{host.data_dir}: the restore needs {megabytes(needed)}, but only {megabytes(host.free_bytes)} are free. "
            f"A copy of {megabytes(proof.size)}, its log and its growth have to fit next to the old data: free space"
        )
    # The quota counts the whole file, including unused pages, and the restored file is as large as the snapshot.
    if expected.quota_bytes and proof.size >= expected.quota_bytes:
        yield (
            f"{path} has {megabytes(proof.size)}, but the quota of this member is {megabytes(expected.quota_bytes)}, "
            "so the restored cluster would refuse writes at once: raise the quota first, which is etcd_quota_bytes "
            "in the inventory and --quota-backend-bytes in etcd"
        )


def _revision_faults(request: Request, expected: Expectation, path: str, proof: SnapshotProof) -> Iterator[str]:
    if not request.bump_revision and proof.revision < expected.revision:
        yield (
            f"{path} would be restored at revision {proof.revision}, but clients have seen {expected.revision}: "
            "set bump_revision to more than 0"
        )


def with_whole_bump(request: Request, expected: Expectation, proof: SnapshotProof) -> Request:
    """Return the request with a full bump from the snapshot's own revision if clients have seen newer revisions.

    After an earlier restore, the running cluster is a full bump ahead of all snapshots from before it.
    """
    ahead = max(0, expected.revision - proof.revision)
    return replace(request, bump_revision=request.bump_revision + ahead) if request.bump_revision else request


def without_manifest(path: str) -> list[str]:
    """Return the refusal of a file that has no manifest."""
    return [
        f"{path} has no manifest, so it is unknown which cluster it is from. Put the manifest beside it, with .json "
        f"after its name. To restore it without one, add {accept('no_manifest')}"
    ]


def warnings(
    request: Request,
    expected: Expectation,
    path: str,
    proof: SnapshotProof,
    manifest: Mapping[str, Any],
    host: HostResources,
) -> list[str]:
    """Return what the operator should know although it does not prevent the restore."""
    found = []
    if request.raw:
        found.append(f"{path} has no digest: its pages and buckets are valid, but its values cannot be verified")
    if expected.cluster_ids and not manifest.get("cluster_id"):
        found.append(f"{path} has no manifest with its cluster, so it cannot be verified that it is from the right one")
    if not request.bump_revision:
        found.append(
            "the revision is not raised, so clients with a watch do not notice the restore: restart all of them"
        )
    if host.tool and host.tool.version < MEMBERS_IN_DATABASE:
        found.append(
            f"{host.tool.program} {shown(host.tool.version)} keeps the old members in the database; they return after "
            "an upgrade to 3.6: use etcdutl 3.5 or newer if the server allows it"
        )
    alarms = sorted({alarm["alarm"] for alarm in proof.alarms})
    if alarms:
        found.append(f"{path} contains the alarm {', '.join(alarms)}, which will be active again")
    return found


def megabytes(size: int) -> str:
    return f"{size / 1_000_000:.1f} MB"


# --- The restored copy ------------------------------------------------------------------------------------------------


def choose_tool(etcdutl: Tool | None, etcdctl: Tool | None) -> Tool | None:
    """Return the program to restore with, from those that are installed. etcdctl cannot restore since 3.6."""
    return etcdutl or (etcdctl if etcdctl and etcdctl.version < (3, 6) else None)


def restore_command(request: Request, tool: Tool, snapshot: str, directory: str) -> list[str]:
    """Return the command that restores a snapshot into a directory, which must not exist yet."""
    command = [
        tool.program,
        "snapshot",
        "restore",
        snapshot,
        f"--data-dir={directory}",
        f"--name={request.name}",
        f"--initial-cluster={request.initial_cluster}",
        f"--initial-cluster-token={request.token}",
        f"--initial-advertise-peer-urls={','.join(request.members[request.name])}",
    ]
    if request.bump_revision:
        command += [f"--bump-revision={request.bump_revision}", "--mark-compacted"]
    if request.raw:
        command.append("--skip-hash-check")
    return command


def copy_faults(request: Request, proof: SnapshotProof, tool: Tool, copy: Mapping[str, Any], path: str) -> list[str]:
    """Return what is wrong with a restored copy. copy: revision, entries and members of its database."""
    # Raising the revision adds one entry.
    wanted: dict[str, Any] = {
        "revision": proof.revision + request.bump_revision,
        "entries": proof.entries + bool(request.bump_revision),
    }
    # Before 3.5, the database does not define the members, and a restore leaves the old ones in it.
    if tool.version >= MEMBERS_IN_DATABASE:
        wanted["members"] = sorted(request.members)
    return [
        f"{path}: {key} is {copy[key]} after the restore instead of {value}"
        for key, value in wanted.items()
        if copy[key] != value
    ]


# --- The running cluster ----------------------------------------------------------------------------------------------


def cluster_faults(view: View) -> list[str]:
    """Return what is wrong with a cluster of restored members and cannot be fixed by waiting."""
    return problems(view) if data_agree(view) is False else []


def health_problem(view: View, members: int, journal: Journal) -> str:
    """Return what a restored cluster still lacks to be healthy, empty if nothing."""
    if len(view.answered) < members:
        silent = ", ".join(seen.endpoint or seen.title for seen in view.members if not seen.status)
        return f"{len(view.answered)} of {members} members answer" + (f", but not {silent}" if silent else "")
    found = problems(view)
    found += [
        f"{seen.title} has revision {seen.status.revision}, lower than the restored one, {journal.revision}"
        for seen in view.answered
        if seen.status and seen.status.revision < journal.revision
    ]
    if not found and not (data_agree(view) and all(seen.hash for seen in view.members)):
        found = ["the members' data could not be compared yet"]
    return "; ".join(found)


# --- The next step on this host --------------------------------------------------------------------------------------


def trial_key(token: str) -> str:
    """Return the name of the key that a restore writes through each member as a test."""
    return f"plainkube/restore/{token}"


def written_to(journal: Journal) -> str:
    """Return why the old data does not replace restored data that clients have written to."""
    return (
        f"the restore {journal.token} did not finish, but clients have written to its data since. The old data is not "
        "put back, because these writes would be lost. Run the same restore again to finish it with all writes. "
        "After that it can be undone like any other restore, which keeps this data on the hosts"
    )


def _other_restore(journal: Journal) -> str:
    return (
        f"the restore {journal.token} of the file with SHA-256 {journal.sha256} has not finished ({journal.phase}): "
        "finish it with the same file and token, or undo it (state rolled_back)"
    )


def is_copied(journal: Journal | None, fingerprint: str) -> bool:
    """Return whether the requested copy was already made by an unfinished restore."""
    return journal is not None and journal.fingerprint == fingerprint and journal.phase in (STAGED, SWAPPING, SWAPPED)


def must_stage(journal: Journal | None, token: str, fingerprint: str, there: Existing) -> bool:
    """Return whether the copy still has to be made. Raises RestoreError if another restore is in the way."""
    if journal is None:
        return True
    if journal.phase in OPEN and (journal.token, journal.fingerprint) != (token, fingerprint):
        raise RestoreError(_other_restore(journal))
    if journal.phase == ROLLING_BACK:
        raise RestoreError(f"the restore {token} is being undone: finish that first (state rolled_back)")
    if (journal.token, journal.fingerprint) != (token, fingerprint):
        if journal.token == token and journal.phase in (FINISHED, ROLLED_BACK):
            raise RestoreError(f"the token {token} was used for another restore: choose a new one")
        return True
    if journal.phase == ROLLED_BACK:
        raise RestoreError(f"the restore {token} was undone: choose a new token to restore again")
    return journal.phase == STAGED and not there.staged


# The remaining renames, by: had_data, and whether the directories live, restored, old and undone exist.
SWAP_STEPS: dict[tuple[bool, ...], tuple[str, ...]] = {
    (True, True, True, False, False): ("keep-old", "put-new"),
    (True, False, True, True, False): ("put-new",),
    (True, True, False, True, False): (),
    (False, False, True, False, False): ("put-new",),
    (False, True, False, False, False): (),
}
ROLLBACK_STEPS: dict[tuple[bool, ...], tuple[str, ...]] = {
    (True, True, True, False, False): (),
    (True, False, True, True, False): ("put-old",),
    (True, True, False, True, False): ("set-new-aside", "put-old"),
    (True, False, False, True, True): ("put-old",),
    (True, True, False, False, True): (),
    # Somebody removed the restored data by hand.
    (True, False, False, True, False): ("put-old",),
    (False, False, True, False, False): (),
    (False, True, False, False, False): ("set-new-aside",),
    (False, False, False, False, True): (),
    (False, False, False, False, False): (),
}


def swap_steps(journal: Journal | None, token: str, there: Existing) -> tuple[str, ...] | None:
    """Return the renames that are left until the restored data is live, None if it is and the journal records that.

    Raises RestoreError if the directories do not match the journal.
    """
    if journal is None or journal.token != token:
        if journal and journal.phase in OPEN:
            raise RestoreError(_other_restore(journal))
        raise RestoreError(f"there is no restored copy {token} on this host: create it first (state staged)")
    if journal.phase in (SWAPPED, FINISHED):
        return None
    if journal.phase == STAGED:
        journal = replace(journal, had_data=there.live)
    elif journal.phase != SWAPPING:
        raise RestoreError(f"the restore {token} is {journal.phase} and cannot be swapped in")
    steps = SWAP_STEPS.get((journal.had_data, there.live, there.staged, there.kept, there.undone))
    if steps is None or (journal.phase == STAGED and not there.staged):
        raise RestoreError(_unclear(journal, there))
    return steps


def rollback_steps(journal: Journal | None, there: Existing) -> tuple[str, ...] | None:
    """Return the renames that are left until the old data is live, None if there is nothing to undo.

    Raises RestoreError if the directories do not match the journal, or if clients may have seen the restored data.
    """
    if journal is None or journal.phase == ROLLED_BACK:
        return None
    if journal.phase == STAGED:
        return ()
    if journal.phase == FINISHED:
        raise RestoreError(
            f"the restore {journal.token} has finished, and clients have seen its revisions, so the old data cannot "
            "simply be put back: make a snapshot of the data that it kept (state salvaged), and restore that"
        )
    steps = ROLLBACK_STEPS.get((journal.had_data, there.live, there.staged, there.kept, there.undone))
    if steps is None and journal.phase == ROLLING_BACK and journal.had_data and there.live and not there.kept:
        # All renames were done, and the removal of the data set aside was interrupted.
        return ()
    if steps is None:
        raise RestoreError(_unclear(journal, there))
    return steps


def _unclear(journal: Journal, there: Existing) -> str:
    return (
        f"the restore {journal.token} is {journal.phase}, but only these of its folders exist: {there}. Somebody "
        "moved them: find out which data is which, move the right folder into place, then remove the journal"
    )


def may_finish(journal: Journal | None, token: str) -> bool:
    """Return whether there is a restore to finish. Raises RestoreError if the restored data is not live."""
    if journal is None or journal.token != token or journal.phase not in (SWAPPED, FINISHED):
        found = f"{journal.token} is {journal.phase}" if journal else "there is no restore"
        raise RestoreError(f"the restore {token} cannot be finished because its data is not live ({found})")
    return journal.phase == SWAPPED
