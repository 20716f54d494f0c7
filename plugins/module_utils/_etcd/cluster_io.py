# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Asks all members of an etcd cluster about themselves in parallel, and sends them commands.

Calls go through the JSON gateway. If a server does not serve it, or refuses it to clients that authenticate with the
name in their certificate, etcdctl is used instead.
"""

from __future__ import annotations

import contextlib
import json
import threading
import time
from collections.abc import Callable, Iterable, Mapping
from dataclasses import replace
from typing import Any

from .._base.errors import EtcdError
from .._base.waiting import attempts
from .client import Connection, Etcdctl, Refused
from .cluster import (
    Alarm,
    Hash,
    Member,
    Position,
    Seen,
    Status,
    Unreadable,
    View,
    assemble,
    hash_revision,
    parse_alarms,
    parse_hash,
    parse_members,
    parse_status,
    revision_faults,
    unreached_key,
)
from .gateway import Gateway, decode, encode

# The share of the time for finding out who answers; the rest is for hashes.
SHARE_OF_STATUS = 0.5
PAUSE_SECONDS = 0.1
SAMPLES = 3
GRPC_PERMISSION_DENIED, GRPC_UNAUTHENTICATED = 7, 16
# The key that etcdctl also reads to check a member's health. It need not exist.
SOME_KEY = "health"
COMPACTED = "required revision has been compacted"


class MemberApi:
    """Calls to one member. Not thread-safe."""

    def __init__(self, connection: Connection, endpoint: str) -> None:
        self.endpoint = endpoint
        self._gateway = Gateway(connection, endpoint)
        self._etcdctl = Etcdctl(connection.only(endpoint))
        self._without_gateway: Refused | None = None

    def close(self) -> None:
        """Close the persistent connection."""
        self._gateway.close()

    def get(self, path: str, deadline: float | None = None) -> tuple[int, bytes]:
        """Return status and body of a plain HTTP page, such as /version."""
        return self._gateway.get(path, deadline)

    def status(self, deadline: float | None = None) -> Status:
        """Return the member's status."""
        return parse_status(self._call("maintenance/status", {}, ["endpoint", "status"], deadline))

    def members(self, deadline: float | None = None) -> tuple[Member, ...]:
        """Return the member list; over the gateway it is the one this member knows, which works without a quorum."""
        return parse_members(self._call("cluster/member/list", {}, ["member", "list"], deadline))

    def alarms(self, deadline: float | None = None) -> tuple[Alarm, ...]:
        """Return the alarms. Needs a quorum."""
        return parse_alarms(self._call("maintenance/alarm", {"action": "GET"}, ["alarm", "list"], deadline))

    def unreached(self, member_id: int, deadline: float | None = None) -> frozenset[int]:
        """Return the IDs of the members that a member's host has found silent. Needs no quorum."""
        found = self._gateway.call(
            "kv/range", {"key": encode(unreached_key(member_id)), "serializable": True}, deadline
        )
        return frozenset(int(word, 16) for item in found.get("kvs", ()) for word in decode(item.get("value")).split())

    def require_quorum(self, deadline: float | None = None) -> None:
        """Do a read that only succeeds with a leader and a quorum. Raises EtcdError if it fails.

        The page /health also reports a member as unhealthy that has run out of space, although it can still be used.
        """
        try:
            self._request("kv/range", {"key": encode(SOME_KEY), "count_only": True}, ["get", SOME_KEY], deadline)
        except Refused as error:
            if error.code != GRPC_PERMISSION_DENIED:
                raise

    def hash(self, revision: int, deadline: float | None = None) -> Hash:
        """Return HashKV at a revision."""
        words = ["endpoint", "hashkv", f"--rev={revision}"]
        # maintenance/hash covers the whole file, which differs between members; it is the only one in 3.4's gateway.
        return parse_hash(self._call("maintenance/hashkv", {"revision": revision}, words, deadline), revision)

    def compact(self, revision: int, deadline: float) -> None:
        """Drop the cluster's history before a revision, and wait until this member has removed it from its file."""
        words = ["compact", "--physical", str(revision)]
        try:
            self._request("kv/compaction", {"revision": revision, "physical": True}, words, deadline)
        except EtcdError as error:
            # The member also gives this answer only after its pending compactions.
            if COMPACTED not in str(error):
                raise

    def defragment(self, deadline: float) -> None:
        """Rewrite the database file. The member does not answer while this runs."""
        self._request("maintenance/defragment", {}, ["defrag"], deadline)

    def move_leader(self, target: int, deadline: float | None = None) -> None:
        """Transfer leadership to another member. Only the leader accepts this."""
        # The gateway takes 64-bit numbers as decimal text, etcdctl takes IDs in hexadecimal.
        words = ["move-leader", f"{target:x}"]
        self._request("maintenance/transfer-leadership", {"targetID": str(target)}, words, deadline)

    def add(self, peer_urls: Iterable[str], learner: bool, deadline: float | None = None) -> Member:
        """Add a member and return it. It has no name until it starts."""
        urls = list(peer_urls)
        body: dict[str, Any] = {"peerURLs": urls}
        words = ["member", "add", "new", f"--peer-urls={','.join(urls)}"]
        if learner:
            body["isLearner"] = True
            words.append("--learner")
        answer = self._call("cluster/member/add", body, words, deadline)
        return parse_members({"members": [answer["member"]]})[0]

    def promote(self, id: int, deadline: float | None = None) -> None:
        """Promote a learner to a voting member."""
        self._request("cluster/member/promote", {"ID": str(id)}, ["member", "promote", f"{id:x}"], deadline)

    def update(self, id: int, peer_url: str, deadline: float | None = None) -> None:
        """Change the URL at which the other members reach a member."""
        words = ["member", "update", f"{id:x}", f"--peer-urls={peer_url}"]
        self._request("cluster/member/update", {"ID": str(id), "peerURLs": [peer_url]}, words, deadline)

    def remove(self, id: int, deadline: float | None = None) -> None:
        """Remove a member."""
        self._request("cluster/member/remove", {"ID": str(id)}, ["member", "remove", f"{id:x}"], deadline)

    def _call(self, path: str, body: Mapping[str, Any], words: list[str], deadline: float | None) -> Mapping[str, Any]:
        """Return the answer to a call, or the output of the equivalent etcdctl command."""
        return self._either(path, body, deadline, lambda: _plain(self._etcdctl.json(*words, deadline=deadline)))

    def _request(self, path: str, body: Mapping[str, Any], words: list[str], deadline: float | None) -> None:
        """Make a call whose answer is not needed; etcdctl has no JSON output for some of these."""
        self._either(path, body, deadline, lambda: {"printed": self._etcdctl.text(*words, deadline=deadline)})

    def _either(
        self,
        path: str,
        body: Mapping[str, Any],
        deadline: float | None,
        by_etcdctl: Callable[[], Mapping[str, Any]],
    ) -> Mapping[str, Any]:
        if not self._without_gateway:
            try:
                return self._gateway.call(path, body, deadline)
            except Refused as error:
                if not gateway_unusable(error):
                    raise
                self._without_gateway = error
        try:
            return by_etcdctl()
        except EtcdError as error:
            raise EtcdError(f"{error} (the JSON gateway answered: {self._without_gateway.reason})") from error


def gateway_unusable(error: Refused) -> bool:
    """Return whether the call may succeed without the gateway: it is disabled, or hides who the client is."""
    off = error.status in (404, 405, 501) and error.code == 0
    return off or error.code == GRPC_UNAUTHENTICATED or "CommonName" in error.reason


def _plain(answer: Any) -> Mapping[str, Any]:
    """Return etcdctl's output in the shape of the gateway: without the list of endpoints around it."""
    if isinstance(answer, list):
        (entry,) = answer
        answer = entry.get("Status") or entry.get("HashKV") or entry
    if not isinstance(answer, dict):
        raise EtcdError(f"etcdctl printed {answer!r} instead of a JSON object")
    return answer


# --- Asking all members -----------------------------------------------------------------------------------------------


class Deadline:
    """A point in time, and the seconds until then."""

    def __init__(self, seconds: float) -> None:
        self.at = time.monotonic() + seconds

    @property
    def left(self) -> float:
        """Seconds left, never quite 0, so that the value can be used as a timeout."""
        return max(0.001, self.at - time.monotonic())

    @property
    def over(self) -> bool:
        """Whether the deadline has passed."""
        return time.monotonic() >= self.at


class _Survey:
    """Collects answers with one thread for each endpoint. Answers that come after the deadline are ignored."""

    def __init__(self, connection: Connection, seconds: float) -> None:
        self.connection = connection
        self.seconds = seconds
        self.deadline = Deadline(seconds)
        self.lock = threading.Lock()
        self.closed = False
        self.found: dict[str, Seen] = {}
        self.faults: list[Unreadable] = []
        self.cluster_versions: dict[str, str] = {}
        self.threads: list[threading.Thread] = []

    def run(self) -> None:
        """Ask the given endpoints and the other members that their lists name, until everything is known."""
        for endpoint in self.connection.endpoints:
            self.start(endpoint)
        for thread in self.threads:
            # The dictionary grows meanwhile: each member that answers adds others before its thread ends.
            thread.join(self.deadline.left)
        with self.lock:
            self.closed = True
            for endpoint, seen in self.found.items():
                if not seen.health_reason and not seen.healthy:
                    why = f"no answer within {round(self.seconds, 1):g} s"
                    self.found[endpoint] = replace(seen, health_reason=why)
                    self.faults.append(Unreadable("health" if seen.status else "status", endpoint, why))

    def start(self, endpoint: str) -> None:
        """Ask an endpoint in a thread of its own, unless that was done already."""
        with self.lock:
            if endpoint in self.found or self.closed:
                return
            self.found[endpoint] = Seen(endpoint)
            # A thread that hangs is abandoned.
            thread = threading.Thread(target=self._ask, args=(endpoint,), daemon=True)
            self.threads.append(thread)
            thread.start()

    def _ask(self, endpoint: str) -> None:
        """Ask a member for its status, member list, cluster version, connections and health."""
        api = MemberApi(self.connection, endpoint)
        try:
            try:
                status = api.status(self.deadline.left)
            except EtcdError as error:
                self._fault("status", endpoint, error, health_reason=_bare(error, endpoint))
                return
            self._note(endpoint, status=status)
            if status.learner:
                # A learner answers none of the other questions.
                self._note(endpoint, health_reason="it is a learner")
                self._ask_version(endpoint, api)
                return
            # Without a quorum the health check takes long.
            asking = threading.Thread(target=self._ask_health, args=(endpoint,), daemon=True)
            asking.start()
            for ask in (self._ask_list, self._ask_version, self._ask_alarms, self._ask_links):
                ask(endpoint, api)
            asking.join(self.deadline.left)
        finally:
            api.close()

    def _ask_list(self, endpoint: str, api: MemberApi) -> None:
        try:
            members = api.members(self.deadline.left)
        except EtcdError as error:
            self._fault("members", endpoint, error)
            return
        self._note(endpoint, known=members)
        with self.lock:
            answered = {seen.status.member_id for seen in self.found.values() if seen.status}
            asked = set(self.found)
        for member in members:
            urls = [url.rstrip("/") for url in member.client_urls]
            if urls and member.id not in answered and not asked & set(urls):
                self.start(urls[0])

    def _ask_version(self, endpoint: str, api: MemberApi) -> None:
        try:
            _status, body = api.get("/version", self.deadline.left)
            version = str(json.loads(body)["etcdcluster"])
        except (EtcdError, ValueError, KeyError, TypeError) as error:
            self._fault("cluster version", endpoint, error)
            return
        with self.lock:
            self.cluster_versions[endpoint] = version

    def _ask_alarms(self, endpoint: str, api: MemberApi) -> None:
        """Ask for alarms if the status does not include them (3.3)."""
        with self.lock:
            status = self.found[endpoint].status
        if status and status.alarms is None:
            try:
                self._note(endpoint, status=replace(status, alarms=api.alarms(self.deadline.left)))
            except EtcdError as error:
                self._fault("alarms", endpoint, error)

    def _ask_links(self, endpoint: str, api: MemberApi) -> None:
        # A cluster that the collection has not installed has no such notes, and may not let this user read keys.
        with contextlib.suppress(EtcdError):
            self._note(endpoint, unreached=api.unreached(self.found[endpoint].id, self.deadline.left))

    def _ask_health(self, endpoint: str) -> None:
        try:
            once(self.connection, endpoint, lambda api: api.require_quorum(self.deadline.left))
        except EtcdError as error:
            self._fault("health", endpoint, error, health_reason=_bare(error, endpoint))
            return
        self._note(endpoint, healthy=True)

    def _note(self, endpoint: str, **what: Any) -> None:
        with self.lock:
            if not self.closed:
                self.found[endpoint] = replace(self.found[endpoint], **what)

    def _fault(self, what: str, endpoint: str, error: Exception, **also: Any) -> None:
        with self.lock:
            if not self.closed:
                self.faults.append(Unreadable(what, endpoint, _bare(error, endpoint)))
                self.found[endpoint] = replace(self.found[endpoint], **also)


def _bare(error: Exception, endpoint: str) -> str:
    """Return an error's text without the leading endpoint, which the message names anyway."""
    text = str(error)
    return text[len(endpoint) :].lstrip(": ") if text.startswith(endpoint) else text


def survey(connection: Connection, hashes: bool = True, seconds: float | None = None) -> View:
    """Ask all members in parallel, including those that only the member list names. Returns within seconds.

    seconds: by default the connection's timeout. hashes: also compare the members' data; half the time is kept for
    that. Raises EtcdError if no endpoint answers.
    """
    seconds = connection.timeout if seconds is None else seconds
    whole = Deadline(seconds)
    asking = _Survey(connection, seconds * SHARE_OF_STATUS if hashes else seconds)
    asking.run()
    view = assemble(asking.found, connection.endpoints, asking.faults, asking.cluster_versions)
    if not view.answered:
        reasons = "; ".join(f"{fault.endpoint}: {fault.why}" for fault in view.unreadable)
        raise EtcdError(f"no etcd endpoint answers: {reasons}")
    view = _confirm_revisions(connection, view, whole)
    return _with_hashes(connection, view, whole) if hashes else view


def _each(
    seen: Iterable[Seen], deadline: Deadline, ask: Callable[[Seen], Any]
) -> tuple[dict[str, Any], dict[str, str]]:
    """Ask members in parallel. Returns the answers and the reasons for missing ones, both by endpoint."""
    lock = threading.Lock()
    answers: dict[str, Any] = {}
    reasons: dict[str, str] = {}

    def one(member: Seen) -> None:
        try:
            answer = ask(member)
        except EtcdError as error:
            with lock:
                reasons[member.endpoint] = _bare(error, member.endpoint)
        else:
            with lock:
                answers[member.endpoint] = answer

    asked = list(seen)
    threads = [threading.Thread(target=one, args=(member,), daemon=True) for member in asked]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join(deadline.left)
    with lock:
        missing = {member.endpoint: "no answer in time" for member in asked if member.endpoint not in answers}
        return dict(answers), {**missing, **reasons}


def once(connection: Connection, endpoint: str, ask: Callable[[MemberApi], Any]) -> Any:
    """Send one member a request over a connection that is closed afterwards."""
    api = MemberApi(connection, endpoint)
    try:
        return ask(api)
    finally:
        api.close()


def _confirm_revisions(connection: Connection, view: View, deadline: Deadline) -> View:
    """Return the view with those revision faults that remain when the members are asked again, twice.

    Between two answers, a member applies everything that the first answer's revision includes.
    """
    if not revision_faults([Position.at(seen) for seen in view.answered if seen.status]):
        return view

    def statuses() -> dict[str, Status]:
        return _each(view.answered, deadline, lambda seen: once(connection, seen.endpoint, MemberApi.status))[0]

    first = statuses()
    time.sleep(PAUSE_SECONDS)
    second = statuses()
    positions = [
        Position(seen.title, first[at].revision, first[at].applied_index, second[at].applied_index)
        for seen in view.answered
        for at in [seen.endpoint]
        if at in first and at in second
    ]
    return replace(view, revision_faults=tuple(revision_faults(positions)))


def _with_hashes(connection: Connection, view: View, deadline: Deadline) -> View:
    """Return the view with HashKV of all voting members that answer, at a revision that all of them have."""
    # A learner does not answer this call.
    asked = [seen for seen in view.answered if not seen.learner]
    if not asked or len(view.cluster_ids) > 1:
        return view
    revision = hash_revision(seen.status for seen in asked if seen.status)

    def hashes_at(at: int) -> tuple[dict[str, Hash], dict[str, str]]:
        return _each(
            asked, deadline, lambda seen: once(connection, seen.endpoint, lambda api: api.hash(at, deadline.left))
        )

    for _again in range(SAMPLES):
        found, reasons = hashes_at(revision)
        comparable = len({one.compact_revision for one in found.values()}) < 2
        if deadline.over or comparable:
            break
        # Members run a compaction at slightly different times.
        time.sleep(PAUSE_SECONDS)
    if not deadline.over and (not comparable or any(COMPACTED in why for why in reasons.values())):
        # A full database gets no write after its compaction. For the revision of a compaction, members refuse a hash
        # or return one from their cache, unless they are asked for the newest.
        newest, missing = hashes_at(0)
        if {one.revision for one in newest.values()} == {revision}:
            found, reasons = newest, missing
    return replace(
        view,
        members=tuple(replace(seen, hash=found.get(seen.endpoint)) for seen in view.members),
        unreadable=(*view.unreadable, *(Unreadable("hash", endpoint, why) for endpoint, why in reasons.items())),
    )


# --- Waiting and transferring leadership ------------------------------------------------------------------------------


def wait_for(
    connection: Connection, refusal: Callable[[View], str], seconds: float, hashes: bool = False, what: str = "waiting"
) -> View:
    """Ask all members repeatedly until refusal returns nothing, and return the last view.

    Raises EtcdError with the last refusal if that takes longer than seconds.
    """
    for _last in attempts(seconds, PAUSE_SECONDS):
        try:
            view = survey(connection, hashes)
            reason = refusal(view)
        except EtcdError as error:
            reason = str(error)
        if not reason:
            return view
    raise EtcdError(f"timeout after {seconds:g} s while {what}: {reason}")


def move_leader(connection: Connection, view: View, target: Seen, seconds: float) -> View:
    """Transfer leadership to another member and return the cluster's view afterwards."""
    leader = view.leader
    if leader is None:
        raise EtcdError("there is no leader to transfer leadership from")
    once(connection, leader.endpoint, lambda api: api.move_leader(target.id))
    return wait_for(
        connection,
        lambda seen: "" if seen.leader and seen.leader.id == target.id else f"{target.title} is not the leader yet",
        seconds,
        what=f"transferring leadership from {leader.title} to {target.title}",
    )
