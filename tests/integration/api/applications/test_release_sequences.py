# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Seeded sequences of what people do with two charts, with the real Helm. SEED and TIMES choose further ones."""

from __future__ import annotations

import base64
import contextlib
import copy
import os
import random

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._base import commands
from ansible_collections.plainkube.cluster.plugins.module_utils._base.errors import PlainkubeError
from ansible_collections.plainkube.cluster.plugins.module_utils._kubernetes.api import RESOURCES, Api, Resource
from ansible_collections.plainkube.cluster.plugins.plugin_utils._applications import history
from application_runs import CLAIM, KEY, LOGIN, Site, custom, definition, job, thing, workload

FIRST, TIMES = int(os.environ.get("SEED") or 0), int(os.environ.get("TIMES") or 1)
NAMES = ("shop", "store")
MOVABLE = {
    ("Secret", "login"): LOGIN,
    ("PersistentVolumeClaim", "data"): thing("PersistentVolumeClaim", "data", spec=CLAIM),
    ("ConfigMap", "page"): thing("ConfigMap", "page"),
}
KINDS = {**RESOURCES, "Till": Resource("example.org/v1", "tills")}


class Killed(BaseException):
    """The controller has died."""


class World:
    """wishes: the features of each chart, and which one has each movable object. green: those of the last good run."""

    def __init__(self, site, seed, kills_helm):
        self.site, self.dice, self.kills_helm = site, random.Random(seed), kills_helm
        self.wishes = {**{name: ["a"] for name in NAMES}, **dict.fromkeys(MOVABLE, "shop")}
        self.green, self.is_green, self.precious, self.free = copy.deepcopy(self.wishes), False, {}, {}

    def chart(self, name, failing=False):
        features = self.wishes[name]
        things = [
            KEY,
            workload(name, container={"env": [{"name": one, "value": "1"} for one in features]}),
            custom("Till", name, spec={"size": len(features), **dict.fromkeys(features, 1)}),
            thing("Secret", name, stringData={one: one for one in ("always", *features)}),
            *(thing("ConfigMap", f"{name}-{one}") for one in features),
            *(item for place, item in MOVABLE.items() if self.wishes[place] == name),
        ]
        if failing:
            # The API refuses it, which fails faster than a Job.
            refused = job("", "check", self.dice.choice(["post-install,post-upgrade", "pre-install,pre-upgrade"]))
            things.append(refused)
        return self.site.chart(name, *things, crds=[definition("Till")], rollback=failing and self.dice.random() < 0.3)

    def run(self, failing=""):
        return self.site.run(*(self.chart(name, name == failing) for name in NAMES if name not in self.free))

    def get(self, kind, name):
        return self.site.server.api().get(KINDS[kind].path(self.site.namespace, name))

    def install_by_hand(self):
        name = self.dice.choice(NAMES)
        self.chart(name, failing=self.dice.random() < 0.5)
        self.site.helm("install", "--create-namespace", name, f"./{name}", check=False)

    def edit(self):
        self.wishes[self.dice.choice(NAMES)] = sorted(self.dice.sample("abc", self.dice.randint(0, 3)))

    def move(self):
        if not self.free:
            place = self.dice.choice(list(MOVABLE))
            self.wishes[place] = NAMES[self.wishes[place] == NAMES[0]]

    def revert(self):
        self.wishes = copy.deepcopy(self.green)

    def fail(self):
        self.dice.choice([self.edit, self.move])()
        self.is_green = False
        with pytest.raises(PlainkubeError, match=r"helm (install|upgrade) failed"):
            self.run(self.dice.choice([name for name in NAMES if name not in self.free]))

    def interrupt(self):
        """End a run at one of its writes or calls of Helm. It cannot clean up."""
        self.dice.choice([self.edit, self.move])()
        self.is_green, left, ask, run = False, [self.dice.randint(1, 14)], Api.ask, commands.run
        seconds = self.dice.uniform(0.05, 0.5) if self.kills_helm and self.dice.random() < 0.5 else 0

        def count():
            left[0] -= 1
            if left[0] < 0:
                raise Killed

        def asking(api, verb, path, *given, **query):
            # The imitated node goes on.
            if "/pods/" not in path and "dryRun" not in query:
                count()
            return ask(api, verb, path, *given, **query)

        def running(argv, limit, *given, **more):
            if argv[1] not in ("install", "upgrade") or "--dry-run=server" in argv:
                return run(argv, limit, *given, **more)
            count()
            try:
                return run(argv, seconds or limit, *given, **more)
            except commands.CannotRun:
                left[0] = 0
                raise Killed from None

        with pytest.MonkeyPatch.context() as patch, contextlib.suppress(Killed):
            patch.setattr(Api, "ask", asking)
            patch.setattr(commands, "run", running)
            self.run()

    def let_go(self):
        """Hand an application over, or list it again."""
        if self.free:
            self.free = {}
            return
        if not self.is_green or self.wishes != self.green:
            self.converge()
        name = self.dice.choice(NAMES)
        self.site.run(*({"name": one, "unmanaged": True} if one == name else self.chart(one) for one in NAMES))
        self.free = {name: self.wishes[name]}

    def converge(self):
        self.run()
        self.green, self.is_green = copy.deepcopy(self.wishes), True
        for name in NAMES:
            features = self.free.get(name, self.wishes[name])
            [container] = self.get("Deployment", name)["spec"]["template"]["spec"]["containers"]
            assert sorted(one["name"] for one in container.get("env", ())) == features
            assert self.get("Till", name)["spec"] == {"size": len(features), **dict.fromkeys(features, 1)}
            data = {one: base64.b64decode(text).decode() for one, text in self.get("Secret", name)["data"].items()}
            assert data == {one: one for one in ("always", *features)}
            assert [one for one in "abc" if self.get("ConfigMap", f"{name}-{one}")] == features
        for place in MOVABLE:
            assert self.get(*place)["metadata"]["annotations"]["meta.helm.sh/release-name"] == self.wishes[place]
        assert not self.run().changed

    def require_nothing_replaced(self):
        keys = [("Secret", f"{name}-key") for name in NAMES if self.get("Deployment", name)]
        for place in (*MOVABLE, *keys):
            live = self.get(*place)
            now = live and (live["metadata"]["uid"], live.get("data"), live["metadata"].get("deletionTimestamp"))
            assert now == (self.precious.setdefault(place, now) if now else self.precious.get(place)), place


def play(site, seed, kills_helm, monkeypatch):
    # The next run need not wait for a Helm that this test has killed.
    monkeypatch.setattr(history, "_age", lambda _revision: float("inf"))
    world = World(site, seed, kills_helm)
    troubles = [world.fail, world.fail, world.interrupt, world.interrupt]
    first = world.dice.choice([world.install_by_hand, world.install_by_hand, world.converge, *troubles[1:3]])
    choices = [*troubles, world.edit, world.move, world.revert, world.revert, world.let_go, world.converge]
    for step in (first, *world.dice.choices(choices, k=5), world.converge):
        print(step.__name__, world.wishes)
        step()
        world.require_nothing_replaced()


@pytest.mark.parametrize("seed", range(2))
def test_a_few_sequences(site: Site, seed, monkeypatch):
    play(site, seed, False, monkeypatch)


def test_an_object_that_has_moved_is_taken_back_from_a_rollback_of_its_former_chart(site: Site):
    world = World(site, 0, False)
    world.wishes |= dict.fromkeys(MOVABLE, "store")
    world.converge()
    world.wishes |= dict.fromkeys(MOVABLE, "shop")
    with pytest.raises(PlainkubeError, match="was rolled back"):
        site.run(world.chart("shop"), {**world.chart("store", failing=True), "rollback": True})
    world.converge()


@pytest.mark.long
@pytest.mark.parametrize("seed", range(FIRST + 2, FIRST + 2 + 20 * TIMES))
def test_sequences_in_which_helm_is_killed_too(site: Site, seed, monkeypatch):
    play(site, seed, True, monkeypatch)
