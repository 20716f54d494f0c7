# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What a twin knows about itself: whose copy it is, from which backup, and whether it was activated."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import asdict, dataclass, field, fields

from ...module_utils._base.errors import PlainkubeError
from ...module_utils._kubernetes.api import RESOURCES, Api, Object, path_of
from .._api.objects import key
from .portable import MANAGER, RECORD

# A refresh is running, or has not copied everything.
INCOMPLETE = "incomplete"
HELD = "held"
ACTIVE = "active"


@dataclass(frozen=True)
class Record:
    """state: empty in a cluster that never was a twin. uid: of kube-system in the cluster that it is a copy of.

    servers, ca: the URLs of that cluster's API, and what proves its identity.
    answered: the time of the last backup during whose refresh that API has answered.
    volumes: as JSON, the UID and the nodes of each local claim of that cluster that needs a backup.
    """

    state: str = ""
    of: str = ""
    uid: str = ""
    backup: str = ""
    time: str = ""
    servers: str = ""
    ca: str = ""
    answered: str = ""
    volumes: str = ""
    version: str = field(default="", compare=False)

    @property
    def words(self) -> str:
        """Its origin, for messages."""
        return f"backup {self.backup} of {self.of}, taken at {self.time}"


def among(things: Iterable[Object]) -> Record:
    """Return the record among the objects of a cluster."""
    for thing in things:
        if key(thing) == key(RECORD):
            known = {item.name: (thing.get("data") or {}).get(item.name, "") for item in fields(Record)}
            return Record(**{**known, "version": thing["metadata"]["resourceVersion"]})
    return Record()


def read(api: Api) -> Record:
    """Return the record of a cluster. Raises ApiError."""
    return among(filter(None, [api.get(path_of(RECORD))]))


def write(api: Api, record: Record) -> Record:
    """Replace the record with this one's version, and return the new one. Raises PlainkubeError if that is gone."""
    data = asdict(record)
    version = data.pop("version")
    thing = {**RECORD, "metadata": {**RECORD["metadata"], "resourceVersion": version}, "data": data}
    verb, path = ("update", path_of(RECORD)) if version else ("create", RESOURCES["ConfigMap"].path("kube-system"))
    status, answer = api.ask(verb, path, thing, fieldManager=MANAGER)
    if status == 409:
        raise RecordConflict
    if status not in (200, 201):
        raise PlainkubeError(f"The twin cannot record its state: {answer.get('message')}")
    return among([answer])


class RecordConflict(PlainkubeError):
    """Another run has written the record."""

    def __init__(self) -> None:
        super().__init__("Another run has begun to refresh or activate the twin, so this one has stopped.")
