# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Path matching of Traefik's own class: the audit's model against Traefik, and the role against a real API server."""

from __future__ import annotations

import json
import random
import subprocess
import sys
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._extras.ingress_audit.objects import TRAEFIK, ingress_of
from ansible_collections.plainkube.cluster.plugins.module_utils._extras.ingress_audit.path_types import Table, winners
from api_servers import CHECKOUT, ApiServer
from moved_ingresses import Moved, Object, backend, ingress
from server_ports import free_port
from traefik_objects import rendered
from traefik_process import until

LEGACY: dict[str, Any] = {"__ingress_traefik_strict_instances": []}
PATHS = ["/", "/api", "/api/", "/api/health", "/apiary", "/docs/", "/login", "/a/rather/long/path/to/a/single/page"]


def own(name: str, host: str, path: str, kind: str, **notes: str) -> Object:
    thing = ingress(name, host, name, path=path, kind=kind)
    thing["metadata"]["annotations"] = {f"{TRAEFIK}router.{key}": value for key, value in notes.items()}
    thing["spec"]["ingressClassName"] = "traefik"
    return thing


def generated() -> list[Object]:
    chance = random.Random(1)
    things = [own("everywhere", "", "/api/health/of/everything/that/runs", "Prefix"), own("default", "", "/", "Prefix")]
    things[1]["spec"] = {"ingressClassName": "traefik", "defaultBackend": backend("default")}
    for number in range(30):
        host = f"{chance.choice(['one', 'one', '*'])}.h{number % 4}.example.org"
        path, kind = chance.choice(PATHS), chance.choice(["Exact", "Prefix", "Prefix", "ImplementationSpecific"])
        notes = chance.choice([{}, {}, {}, {"priority": "60"}, {"pathmatcher": "Path"}, {"pathmatcher": "PathRegexp"}])
        things.append(own(f"i{number}", host, path, kind, **notes))
    return things


@pytest.mark.parametrize("strict", [False, True])
def test_the_model_answers_as_traefik_does(tmp_path: Path, strict: bool) -> None:
    paths = [("api", "/api", "Prefix"), ("docs", "/docs/", "Prefix"), ("home", "/", "Prefix")]
    paths += [("health", "/api/health", "Exact"), ("login", "/login", "Exact")]
    things = [*generated(), *(own(name, "shop.example.org", path, kind) for name, path, kind in paths)]
    things.append(own("first", "shop.example.org", "/api/first", "Exact", priority="1000"))
    table = Table(ingress_of(thing, {}) for thing in things)
    moved = Moved(tmp_path, [rendered()["IngressClass traefik"], *things], **({} if strict else LEGACY))
    try:
        until(lambda: moved.ask("shop.example.org").service == "home", "Traefik serves its own class")
        asked = ("/apiary", "/docs", "/api/health", "/login", "/api/first")
        seen = [moved.ask("shop.example.org", path).service for path in asked]
        assert seen == [*(["home", "docs", "api"] if strict else ["api", "home", "health"]), "home", "first"]
        samples = list(table.samples())
        assert len(samples) > 100
        for host, path in samples:
            expected = [route.path.owner[1] for route in winners(table.matching(host, path, strict), strict)]
            assert moved.ask(host, path).service in expected, (host, path)
    finally:
        moved.end()


def asked(folder: Path, kubeconfig: Path, *cases: tuple[list[str], str], check: bool = False) -> tuple[list[str], str]:
    """Return the strict instances for each case of names and setting, or FAILED, and Ansible's warnings."""
    lookup = "{{ lookup('plainkube.cluster._compute', 'strict_instances', instances, wanted) | join(',') }}"
    tasks = [
        {
            "ansible.builtin.debug": {"msg": f"strict={lookup};"},
            "vars": {"instances": [{"name": name, "class": name} for name in names], "wanted": wanted},
            "ignore_errors": True,
        }
        for names, wanted in cases
    ]
    variables = {"cluster_admin_kubeconfig": str(kubeconfig), "cluster_ingress_namespace": "plainkube-ingress"}
    play = folder / "play.yml"
    play.write_text(json.dumps([{"hosts": "all", "gather_facts": False, "vars": variables, "tasks": tasks}]))
    command = [str(Path(sys.executable).parent / "ansible-playbook"), "-i", "here,", str(play)]
    done = subprocess.run([*command, *(["--check"] * check)], cwd=CHECKOUT, capture_output=True, text=True, check=True)
    parts = done.stdout.split("TASK [")[1:]
    found = ["FAILED" if "FAILED!" in part else part.partition("strict=")[2].partition(";")[0] for part in parts]
    return found, " ".join(done.stderr.split())


def test_existing_instances_keep_their_matching_until_it_is_set(api_server: ApiServer, tmp_path: Path) -> None:
    api_server.make_namespaces(["plainkube-ingress"])
    things = [
        rendered({"name": "old"}, inputs=LEGACY)["DaemonSet old"],
        rendered({"name": "deleted"}, inputs=LEGACY)["IngressClass deleted"],
        rendered({"name": "recent"})["DaemonSet recent"],
    ]
    names = ["old", "deleted", "recent", "new"]
    api_server.apply(*things)
    try:
        found, warnings = asked(tmp_path, api_server.kubeconfig, (names, "auto"), (names, "strict"), (names, "legacy"))
    finally:
        for thing in things:
            api_server.api().delete(thing)
    assert found == ["recent,new", "old,deleted,recent,new", ""]
    assert [name for name in names if f"instance {name} keeps its legacy" in warnings] == ["old", "deleted"]


def test_an_api_that_does_not_answer_makes_no_instance_new(api_server: ApiServer, tmp_path: Path) -> None:
    kubeconfig = tmp_path / "kubeconfig"
    config = json.loads(api_server.kubectl("config", "view", "--raw", "-o", "json"))
    config["clusters"][0]["cluster"]["server"] = f"https://127.0.0.1:{free_port()}"
    kubeconfig.write_text(json.dumps(config))
    assert asked(tmp_path, kubeconfig, (["old"], "auto"))[0] == ["FAILED"]
    assert asked(tmp_path, kubeconfig, (["old"], "auto"), check=True)[0] == ["FAILED"]
