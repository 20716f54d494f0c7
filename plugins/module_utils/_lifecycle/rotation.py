# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The rotation of keys: its stages, what each of them issues with and trusts, and which are left. Pure functions.

The state directory has the stage, and site.yml makes the hosts fit it. Hosts in neighbouring stages trust each other.
So the stage only moves to a neighbour, and only when all hosts are proven to be in the present one. The exception is
the stage that they come from, to which they can always return.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import asdict, dataclass, field, replace
from typing import Any

from .._base.errors import PlainkubeError

AUTHORITIES = ("cluster", "etcd", "front-proxy")
SIGNER, SERVICE_ACCOUNT, ENCRYPTION = "signer", "service-account", "encryption"
KEYS = (*AUTHORITIES, SIGNER, SERVICE_ACCOUNT, ENCRYPTION)
# A rotation begins after the first of these. It ends in the last, or in the first if it is taken back.
STAGES = {
    "withdraw": "stop trusting the new keys",
    "trust": "trust both generations, and issue with the old keys",
    "issue": "trust both generations, and issue with the new keys",
    "drop": "stop trusting the old keys",
}
ORDER = [*STAGES]
BOTH = ("trust", "issue")
END = "end"


class RotationError(PlainkubeError):
    """The rotation cannot go on."""


@dataclass(frozen=True)
class Key:
    """One generation of a key, as text. The secret of a lost CA is empty.

    public: a certificate or public key. parents: the company's chain for a CA. also: further certificates or public
    keys that are trusted for as long as this one is. name: of an encryption key, as etcd stores it with each Secret.
    """

    public: str = ""
    secret: str = field(default="", repr=False)
    parents: str = ""
    also: str = ""
    name: str = ""


@dataclass(frozen=True)
class Rotation:
    """A rotation that has not ended.

    since: the stage before. proven_at: when all hosts were first seen in this one. origin: the last stage with one
    generation. trusted_at: since when every pod finds both generations in its files.
    """

    old: Mapping[str, Key]
    new: Mapping[str, Key]
    stage: str = "trust"
    since: str = "withdraw"
    proven_at: str = ""
    origin: str = "withdraw"
    trusted_at: str = ""

    @property
    def issues_new(self) -> bool:
        return self.stage in ("issue", "drop")

    @property
    def has_way_back(self) -> bool:
        """Whether the old keys can still sign."""
        return all(key.secret for key in self.old.values())

    def leaves_origin(self, stage: str) -> bool:
        """Return whether a next stage leads away from the generation that older pods know."""
        return (ORDER.index(stage) > ORDER.index(self.stage)) == (self.origin == "withdraw")

    def issuing(self, kind: str) -> Key:
        return self.new[kind] if self.issues_new else self.old[kind]

    def trusted(self, kind: str) -> list[Key]:
        """Return the generations that hosts trust, in the order of their files."""
        if self.stage not in BOTH:
            return [self.issuing(kind)]
        # API servers encrypt with the first key. A new order also restarts all that read the cluster's CA, which
        # they need to present their new certificates at once. etcd does that by itself, and is spared the restart.
        old_first = kind in ("cluster", ENCRYPTION) and not self.issues_new
        return [self.old[kind], self.new[kind]] if old_first else [self.new[kind], self.old[kind]]


@dataclass(frozen=True)
class Generations:
    """What the state directory knows beyond the keys in use. It is one file, so that it changes in one step.

    number: grows with each stage; hosts keep it, and refuse a directory with a lower one. kubelets: the number at
    which kubelets last had to fetch new tokens. former: digests of replaced CAs. replaced: when each key last was.
    retired: former encryption keys by name, for backups. needed: those of them that restored Secrets still have.
    """

    number: int = 0
    kubelets: int = 0
    rotation: Rotation | None = None
    former: Sequence[str] = field(default_factory=list)
    replaced: Mapping[str, str] = field(default_factory=dict)
    encryption_name: str = "key1"
    retired: Mapping[str, str] = field(default_factory=dict, repr=False)
    needed: Sequence[str] = field(default_factory=list)

    def rotates(self, kind: str) -> bool:
        return self.rotation is not None and kind in self.rotation.new

    def begun(self, old: Mapping[str, Key], new: Mapping[str, Key]) -> Generations:
        """Return the state in the first stage of a new rotation."""
        return replace(self, number=self.number + 1, rotation=Rotation(old, new))

    def entered(self, stage: str) -> Generations:
        """Return the state in a neighbouring stage. Raises RotationError if the hosts might not trust each other."""
        now = self.rotation
        if now is None or abs(ORDER.index(stage) - ORDER.index(now.stage)) > 1:
            raise RotationError(f"the stage {stage} does not follow the present one")
        if stage == now.stage:
            return self
        if stage != now.since and not now.proven_at:
            raise RotationError(f"the stage {stage} cannot begin before all hosts are proven to be in {now.stage}")
        tokens_change = SERVICE_ACCOUNT in now.new and stage in BOTH and now.stage in BOTH
        # The census before this stage has found no Secret under another key.
        needed = [] if ENCRYPTION in now.new and stage not in BOTH else self.needed
        moved = replace(now, stage=stage, since=now.stage, proven_at="")
        moved = moved if stage in BOTH else replace(moved, origin=stage, trusted_at="")
        kubelets = self.number + 1 if tokens_change else self.kubelets
        return replace(self, number=self.number + 1, kubelets=kubelets, rotation=moved, needed=needed)

    def proven(self, number: int, now: str) -> Generations:
        """Return the state after all hosts were seen in the stage with this number. Raises RotationError."""
        if self.rotation is None or number != self.number:
            raise RotationError("Another run has moved the rotation to another stage. Wait until it has ended.")
        if self.rotation.proven_at:
            return self
        trusted_at = (self.rotation.trusted_at or now) if self.rotation.stage in BOTH else ""
        return replace(self, rotation=replace(self.rotation, proven_at=now, trusted_at=trusted_at))

    def ended(self, digests: Sequence[str], now: str) -> Generations:
        """Return the state without its rotation. digests: of the CAs that go. Raises RotationError if too early."""
        over = self.rotation
        if over is None or over.stage in BOTH or not over.proven_at:
            raise RotationError("the rotation cannot end while hosts may trust both generations")
        done = replace(self, rotation=None, former=[*self.former, *digests])
        if over.issues_new:
            done = replace(done, replaced={**self.replaced, **dict.fromkeys(over.new, now)})
        if ENCRYPTION not in over.new:
            return done
        # Also a new key that is withdrawn: a backup may have been taken while it was in use.
        going = (over.old if over.issues_new else over.new)[ENCRYPTION]
        retired = {**self.retired, going.name: going.secret}
        return replace(done, encryption_name=over.issuing(ENCRYPTION).name, retired=retired)

    def as_data(self) -> dict[str, Any]:
        return asdict(self)


def generations_of(data: Mapping[str, Any]) -> Generations:
    """Return the state that as_data() has described. Raises TypeError and KeyError for other data."""
    found = data["rotation"]
    if found:
        keys = {side: {kind: Key(**key) for kind, key in found[side].items()} for side in ("old", "new")}
        found = Rotation(**{**found, **keys})
    return Generations(**{**data, "rotation": found})


def stages_left(rotation: Rotation | None, stop_after: str, roll_back: bool) -> list[str]:
    """Return the stages that a run applies, in order. Unless hosts return, the first is the present one."""
    if rotation is None:
        return [] if roll_back else ORDER[1 : _place(stop_after) + 1]
    order = ORDER[::-1] if roll_back else ORDER
    here, goal = order.index(rotation.stage), len(order) - 1 if roll_back else _place(stop_after)
    if goal > here and order.index(rotation.since) == here + 1:
        here += 1
    return order[here : max(here, goal) + 1]


def stages_done(rotation: Rotation) -> list[str]:
    """Return the stages on the way forward that all hosts have been through."""
    return ORDER[1 : ORDER.index(rotation.stage) + bool(rotation.proven_at)]


def _place(stop_after: str) -> int:
    return ORDER.index("drop" if stop_after == END else stop_after)


def outcome(kinds: Sequence[str], stage: str, ends: bool) -> str:
    """Return the last message of a run that has reached a stage."""
    names = ", ".join(kind for kind in KEYS if kind in kinds)
    if not ends:
        return (
            f"The rotation of {names} is paused after the stage {stage}. site.yml keeps it there. To go on, run this "
            "again without rotate_keys_stop_after."
        )
    if stage == "withdraw":
        return (
            f"The rotation of {names} is taken back. The cluster has its old keys, and no longer trusts the new ones."
        )
    return f"These keys are replaced, and the old ones are no longer accepted: {names}."
