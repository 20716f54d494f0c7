# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Kubeconfigs for people: the playbook and its action against a real API server."""

from __future__ import annotations

import json
import os
import subprocess
import sys
from dataclasses import replace
from pathlib import Path

import pytest
import yaml
from ansible_collections.plainkube.cluster.plugins.module_utils._access import grants, grants_io
from ansible_collections.plainkube.cluster.plugins.module_utils._access.grants import Grant, Terms
from ansible_collections.plainkube.cluster.plugins.module_utils._base.errors import PlainkubeError
from ansible_collections.plainkube.cluster.plugins.module_utils._kubernetes.api import RESOURCES
from api_servers import CHECKOUT
from permissions import becomes, creating, listing
from quota_runs import apply, document, get

# Without controllers, the built-in role view has no rules. It would get them from this one.
VIEW = "system:aggregate-to-view"
LATER = "2999-01-01T00:00:00Z"


@pytest.fixture
def server(api_server):
    yield api_server
    found = grants_io.read(api_server.api())
    grants_io.remove(api_server.api(), found.bindings, found.grants.values())
    for kind in ("ValidatingAdmissionPolicyBinding", "ValidatingAdmissionPolicy"):
        api_server.api().delete({**grants.POD_POLICY, "kind": kind})
    for role in grants.deployer_roles():
        api_server.api().delete(role)


def play(*arguments, home: Path) -> str:
    command = [sys.executable, "-m", "ansible.cli.playbook", "-i", "localhost,", "-c", "local", *arguments]
    environment = {**os.environ, "HOME": str(home)}
    done = subprocess.run(
        command, cwd=CHECKOUT, env=environment, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False
    )
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout + done.stderr


def results(server, folder: Path, *steps: dict) -> list[dict]:
    """Run the action once for each step, in one play."""
    tasks = [
        {
            "plainkube.cluster._step": {
                "do": "grants",
                "kubeconfig": str(server.kubeconfig),
                "cluster_name": "tests",
                **step,
            },
            "check_mode": check,
            "ignore_errors": True,
            "register": f"result_{number}",
        }
        for number, (check, step) in enumerate((step.pop("check", False), step) for step in map(dict, steps))
    ]
    content = f"{{{{ [{', '.join(task['register'] for task in tasks)}] | to_json }}}}"
    save = {"copy": {"content": content, "dest": str(folder / "results")}}
    (folder / "play.json").write_text(json.dumps([{"hosts": "all", "tasks": [*tasks, save]}]))
    play(str(folder / "play.json"), home=folder)
    return json.loads((folder / "results").read_text())


def test_a_kubeconfig_does_what_was_granted_until_the_grant_ends(server, make_namespaces, tmp_path):
    first, second, other = make_namespaces(3)
    playbook = ("playbooks/grant_access.yml", "-e", f"grant_access_kubeconfig={server.kubeconfig}", "-e")
    terms = f"grant_access_role={VIEW} grant_access_namespaces={first},{second} grant_access_hours=2"
    said = play(*playbook, f"grant_access_person=Alice@example.org {terms}", "-vvv", "--diff", home=tmp_path)

    file = tmp_path / "Alice@example.org.plainkube.kubeconfig"
    assert file.stat().st_mode & 0o777 == 0o600
    [user] = yaml.safe_load(file.read_text())["users"]
    assert list(user["user"]) == ["token"]
    assert user["user"]["token"].rpartition(".")[2][:20] not in said
    assert f"{user['name']}: Alice@example.org has {VIEW} in" in " ".join(said.split())
    alice = server.api(file)
    for namespace in (first, second):
        becomes(lambda namespace=namespace: listing(alice, "Pod", namespace), 200)
    assert f"No resources found in {min(first, second)}" in server.kubectl(f"--kubeconfig={file}", "get", "pods")
    assert listing(alice, "Pod", other) == listing(alice, "Pod") == 403
    assert listing(alice, "Secret", first) == creating(alice, "ConfigMap", first) == 403

    assert "changed=1" in play(*playbook, "grant_access_end=nobody,alice@example.org", home=tmp_path)
    assert listing(alice, "Pod", first) in (401, 403)
    # The server remembers a valid token for ten seconds.
    becomes(lambda: listing(alice, "Pod", first), 401)
    assert grants_io.read(server.api()) == grants_io.Found({}, [])


def test_runs_change_only_what_they_are_asked_to(server, namespace, tmp_path):
    expired = Grant("old-1", Terms("old", VIEW, (namespace,), 1), "2020-01-01T00:00:00Z")
    killed = Grant("killed-1", Terms("killed", VIEW, (namespace,), 1), LATER)
    server.apply(grants.namespace(), grants.account(expired), *grants.bindings(expired), grants.account(killed))
    server.apply(*grants.bindings(replace(killed, name="deleted-1")))
    (tmp_path / "mine").write_text("mine")
    bob = {"person": "bob", "role": VIEW, "whole_cluster": True}
    wrong = {"role": "veiw", "whole_cluster": False, "namespaces": ["none"], "server": "http://api", "file": "~/mine"}

    refused, checked, issued, again, longer, second, typo, checked_end, ended, renewed = results(
        server,
        tmp_path,
        {**bob, **wrong},
        {**bob, "check": True, "file": "~/checked"},
        bob,
        bob,
        {**bob, "hours": 9},
        {**bob, "file": "~/second", "server": "https://api.example.org"},
        {"end": "bop"},
        {"end": "bob", "check": True},
        {"end": "bob"},
        bob,
    )

    about = [fault.partition(":")[0].removeprefix("grant_access_") for fault in refused["faults"]]
    assert about == ["role", "namespaces", "server", "file"]
    assert (tmp_path / "mine").read_text() == "mine"
    words = ["removed after its expiry", "removed, as its grant is gone", "issued"]
    assert [line.partition(":")[0] for line in checked["report"]["would_be"]] == words
    assert [line.partition(":")[0] for line in issued["report"]["changes"]] == words
    assert not (tmp_path / "checked").exists()
    assert (again["changed"], again["report"]["grants"]) == (False, issued["report"]["grants"])
    assert "another grant that is still valid" in longer["faults"][0]
    assert "server: https://api.example.org" in (tmp_path / "second").read_text()
    assert (typo["changed"], typo["report"]["grants"]) == (False, second["report"]["grants"])
    assert len(ended["report"]["changes"]) == 2
    assert checked_end["report"]["would_be"] == ended["report"]["changes"]
    assert ended["report"]["grants"] == [killed.words]
    new = server.api(Path(renewed["report"]["kubeconfig"]))
    becomes(lambda: listing(new, "Pod"), 200)
    assert listing(new, "Secret") == 403
    assert len(grants_io.read(server.api()).bindings) == 1


def test_a_grant_that_cannot_be_delivered_is_taken_back(server, namespace):
    def deliver(grant, _token):
        assert grant.expires < LATER
        assert server.api().get(RESOURCES["RoleBinding"].path(namespace, grants.binding_name(grant.name)))
        raise PlainkubeError("The disk is full")

    with pytest.raises(PlainkubeError, match=r"The disk is full\. Nothing was granted"):
        grants_io.issue(server.api(), Grant("eve-1", Terms("eve", VIEW, (namespace,), 1), LATER), deliver)
    assert grants_io.read(server.api()) == grants_io.Found({}, [])


def test_a_grant_gives_a_deployer_s_rights_and_confines_its_namespaces(server, make_namespaces, tmp_path):
    team, plain, agents, watched = make_namespaces(4)
    tenants = document(team, profile={"disruption_budget": {"max_unavailable": 1}}, deployers={"users": ["zoe"]})
    assert "failed" not in apply(server, tenants).result
    critical = {"containers": [{"name": "a", "image": "a"}], "priorityClassName": "system-node-critical"}
    assert creating(server.api(), "Pod", agents, spec=critical) == 201
    terms = {"person": "dan", "role": "plainkube:deployers", "namespaces": [team, plain]}
    viewer = {"person": "vic", "role": VIEW, "namespaces": [watched]}
    steps = ({**terms, "namespaces": [agents]}, {**terms, "check": True}, terms, terms, viewer)
    refused, checked, issued, again, _viewer = results(server, tmp_path, *steps)
    assert "has the priority system-node-critical. To keep that, run: kubectl label" in refused["faults"][0]
    assert f"confined: namespace {plain}" in checked["report"]["would_be"]
    assert (f"confined: namespace {plain}" in issued["report"]["changes"], again["changed"]) == (True, False)

    dan = server.api(Path(issued["report"]["kubeconfig"]))
    becomes(lambda: creating(dan, "PodDisruptionBudget", plain), 201)
    becomes(lambda: creating(dan, "Secret", team), 201)
    assert creating(dan, "NetworkPolicy", team) == creating(dan, "PodDisruptionBudget", team) == 403
    [grant] = (name for name in grants_io.read(server.api()).grants if name.startswith("dan"))
    role = get(server, "RoleBinding", team, grants.binding_name(grant))["roleRef"]["name"]
    assert get(server, "ClusterRole", "", role)["rules"] == get(server, "Role", team, "plainkube:deployers")["rules"]
    becomes(lambda: creating(dan, "Pod", plain, spec=critical), 403)
    assert creating(dan, "Pod", plain, spec={"containers": critical["containers"]}) == 201
    assert [creating(server.api(), "Pod", name, spec=critical) for name in (agents, watched)] == [201, 201]
