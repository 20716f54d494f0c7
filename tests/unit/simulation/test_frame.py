# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The frame with the smallest procedure, a rolling restart: it notices a breach of each invariant."""

from __future__ import annotations

import pytest
from simulation.frame import End, Run, Step, World, simulate


class Roll(World):
    """Restarts three members with a new version. flaw: what it does wrong."""

    hosts = ("a", "b", "c")
    commands = ("new",)

    def __init__(self, flaw: str = "") -> None:
        super().__init__()
        self.flaw = flaw
        self.versions = dict.fromkeys(self.hosts, "old")
        self.down: set[str] = set()
        self.restarts = self.acknowledged = self.stored = 0

    def run(self, command: str) -> Run:
        for host in self.hosts:
            if self.versions[host] == command and self.flaw != "always restarts":
                continue
            if host in self.silent or (self.down - {host} and self.flaw != "no gate"):
                return End(False, f"{host} was not restarted")
            self.down.add(host)
            self.stored *= self.flaw != "deletes"
            yield Step(f"stop {host}")
            if self.flaw == "no gate":
                continue
            self.boot(host)
            self.versions[host] = "old" if self.flaw == "lies" else command
            yield Step(f"start {host}")
        return End(True, "all are new", self.short_of_goal(command) if self.flaw == "lies" else ())

    def boot(self, host: str) -> None:
        self.down.discard(host)
        self.restarts += 1

    def client_writes(self) -> None:
        self.acknowledged += self.has_quorum()
        self.stored += self.has_quorum()

    def has_quorum(self) -> bool:
        return len(self.down) < 2

    def lost(self) -> list[str]:
        return ["a write"] * (self.acknowledged - self.stored)

    def short_of_goal(self, command: str) -> list[str]:
        return [host for host, version in self.versions.items() if version != command]

    def state(self) -> object:
        return self.restarts


def test_a_sound_procedure_passes_and_times_multiplies_the_sequences(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("PLAINKUBE_TIMES", "3")
    counts = simulate(Roll, sequences=10)
    assert counts["sequences"] >= 30
    assert counts["steps"] > 6 * 30


@pytest.mark.parametrize(
    ("flaw", "found"),
    [
        ("no gate", "took away the quorum"),
        ("deletes", "data is lost"),
        ("lies", "the last message is not true"),
        ("always restarts", "once more"),
    ],
)
def test_each_invariant_is_checked(flaw: str, found: str) -> None:
    with pytest.raises(AssertionError, match=found):
        simulate(lambda: Roll(flaw), sequences=50, shrink=False)
