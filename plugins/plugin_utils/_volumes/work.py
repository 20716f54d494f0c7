# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Carries out one group of a plan: fills the directories, and gives them to their claims."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from contextlib import suppress
from functools import partial
from typing import Any

from ...module_utils._base.errors import PlainkubeError
from ...module_utils._base.waiting import wait_for
from ...module_utils._kubernetes.api import Api, Object
from ...module_utils._lifecycle import drain
from ...module_utils._volumes import directories, repository, transfer
from . import switch

# Calls a function on a host, and returns its answer.
type Call = Callable[[partial[Any]], Any]
type Group = Mapping[str, Any]


def _claims(group: Group) -> list[str]:
    return [item["claim"] for item in group["items"]]


class Work:
    """call: reaches the node that gets the claims. seconds: how long their pods may take to stop."""

    def __init__(self, api: Api, call: Call, run: str, seconds: float, say: Callable[[str], None]) -> None:
        self.api, self.call, self.run, self.seconds, self.say = api, call, run, seconds, say
        self.stopped: list[Object] = []

    def move(self, group: Group, source: Mapping[str, Any]) -> None:
        """Copy the directories from their node. source: as transfer.copy_live() takes it."""
        arguments = (source, group["parent"], _claims(group))
        self.call(partial(transfer.copy_live, *arguments))
        self._switch(group, [], [partial(transfer.copy_rest, *arguments, self.run)])

    def restore(self, group: Group, access_to: Callable[[str], Mapping[str, Any]]) -> None:
        """Restore the backups. access_to: returns what opens a node's repository."""
        fills = [
            partial(
                repository.restore, access_to(item["repositories"][0]), item["backup"], group["parent"], claim, self.run
            )
            for item, claim in zip(group["items"], _claims(group), strict=True)
        ]
        self._switch(group, fills, [])

    def _switch(self, group: Group, running: Sequence[partial[Any]], stopped: Sequence[partial[Any]]) -> None:
        """running, stopped: the calls that fill the directories while the pods run, and after they have stopped."""
        claims, in_use = _claims(group), [item["claim"] for item in group["items"] if item["node"]]
        try:
            for call in running:
                self.call(call)
            for claim in claims:
                switch.begin(self.api, claim, self.run)
            if in_use:
                self.stopped = switch.pods_of(self.api, in_use)
                switch.stop_pods(self.api, in_use, self.seconds, self.say)
            for call in stopped:
                self.call(call)
            # Another API server may have learnt of the policy later.
            if in_use and (late := switch.pods_of(self.api, in_use)):
                raise PlainkubeError(f"The pod {drain.title(late[0])} has come in between.")
            for item in group["items"]:
                publish = partial(directories.publish, group["parent"], item["claim"], self.run)
                switch.commit(self.api, item, group["to"], partial(self.call, publish), self.run)
        except BaseException:
            switch.give_up(self.api, claims, self.run, self.stopped)
            for claim in claims:
                with suppress(PlainkubeError):
                    self.call(partial(directories.abandon, group["parent"], claim))
            raise
        self.finish(group)

    def finish(self, group: Group) -> None:
        """Replace the volumes whose switch is decided, and let their pods start."""
        for claim in _claims(group):
            switch.finish(self.api, claim)
        switch.admit_pods(self.api, _claims(group), self.stopped)
        for item in (item for item in group["items"] if not item["node"]):
            switch.end(self.api, item["claim"])

    def admit(self, group: Group) -> None:
        """Let pods use claims again that stay where they are."""
        for claim in _claims(group):
            switch.begin(self.api, claim, self.run)
        switch.give_up(self.api, _claims(group), self.run, ())


def keep_former(api: Api, call: Call, group: Group, node: str) -> list[str]:
    """Keep the directories that claims had on a node, end their switch, and return where they are."""
    lines = []
    for item in (item for item in group["items"] if item["node"] == node):
        if path := call(partial(directories.retire, item["path"], item["volume_uid"][:8])):
            name = switch.keep_former(api, item["claim"], node, path)
            lines.append(
                f"The former files of {item['claim']} stay in {path} on {node}, as the released volume {name}."
            )
        switch.end(api, item["claim"])
    return lines


def await_pods(api: Api, group: Group, count: int, seconds: float) -> None:
    """Wait until as many pods of the claims are ready as before. Raises PlainkubeError."""
    if wait_for(lambda: sum(map(drain.serves, switch.pods_of(api, _claims(group)))) < count, seconds, 0.5):
        raise PlainkubeError(
            f"The data of {' and '.join(_claims(group))} is on {group['to']}, but its pods are not ready after "
            f"{seconds:g} s. To see why, run: kubectl -n {_claims(group)[0].partition('/')[0]} describe pods"
        )


def outcome(group: Group) -> list[str]:
    """Return what a finished group has done."""
    lines = []
    for item in group["items"]:
        data = f", with the data of the backup {item['words']}" if item.get("backup") else ""
        lines.append(f"{item['claim']} is on {group['to']}{data}.")
        if not item.get("exists", True):
            lines.append(
                "The volume waits for its claim, so apply the application again. If its Secrets are gone too, they are "
                f"in the backups of etcd from around {item['backup']['time']}."
            )
    return lines
