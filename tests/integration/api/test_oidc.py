# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Tokens of a real OpenID provider, at an API server with the role's authentication.yml and bindings."""

from __future__ import annotations

import json
import subprocess
import sys
import textwrap
import time
from dataclasses import dataclass
from pathlib import Path

import pytest
import yaml
from ansible_collections.plainkube.cluster.plugins.module_utils._kubernetes.api import RESOURCES, Api
from api_servers import CHECKOUT, ApiServer
from openid_provider import OpenIdProvider
from permissions import becomes, creating, listing
from quota_runs import FULL_PROFILE, apply, counts, document

pytestmark = pytest.mark.long

# Without controllers, the built-in role view has no rules. It would get them from this one.
VIEW = "system:aggregate-to-view"
USERS = {
    "alice": {"groups": ["auditors: all"], "site": "here"},
    "bob": {"groups": ["shop"], "site": "here"},
    "carol": {"site": "here"},
    "stranger": {"groups": ["auditors: all"], "site": "elsewhere"},
    "master": {"groups": ["shop", "system:masters"], "site": "here"},
}
# With the prefixes s for users and p for groups, the last two would get reserved names.
OTHERS = {"am": {"groups": ["eople"]}, "ystem:kube-scheduler": {}, "ue": {"groups": ["lainkube:host-admins"]}}
SHAPES = {
    "nested": {"realm_access": {"roles": ["dev", "/platform"]}},
    "single": {"realm_access": {"roles": "dev"}},
    "dotted": {"realm_access.roles": ["dev"]},
    "named": {},
    "other": {"realm_access": {"roles": ["guest"]}},
    "empty": {"realm_access": {}},
    "overage": {
        "_claim_names": {"groups": "src1"},
        "_claim_sources": {"src1": {"endpoint": "https://127.0.0.1:9"}},
        "realm_access": {"roles": ["/platform"]},
    },
}
TEMPLATES = {"authentication": "etc/kubernetes/authentication.yml.j2", "rights": "objects/control-plane.yml.j2"}
PODS = {"metadata": {"labels": {"app": "web"}}, "spec": {"containers": [{"name": "web", "image": "web"}]}}
DEPLOYMENT = {"selector": {"matchLabels": {"app": "web"}}, "template": PODS}


def render(folder: Path, providers: list[dict]) -> None:
    """Validate an inventory with these providers, and write the templates to files."""
    hosts = {"hosts": {"one": {"ansible_host": "192.0.2.1", "plainkube_oidc_providers": providers}}}
    (folder / "hosts.json").write_text(json.dumps(dict.fromkeys(("etcd", "control_plane", "workers"), hosts)))
    source = CHECKOUT / "roles/control_plane/templates"
    tasks = [{"template": {"src": f"{source}/{path}", "dest": f"{folder}/{name}"}} for name, path in TEMPLATES.items()]
    local = {"ansible_connection": "local", "ansible_python_interpreter": sys.executable}
    play = {"hosts": "all", "vars": local, "roles": ["plainkube.cluster.cluster"], "tasks": tasks}
    (folder / "play.json").write_text(json.dumps([play]))
    command = [sys.executable, "-m", "ansible.cli.playbook", "-i", folder / "hosts.json", folder / "play.json"]
    done = subprocess.run(command, cwd=CHECKOUT, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stdout + done.stderr


@dataclass
class Site:
    server: ApiServer
    provider: OpenIdProvider
    other: OpenIdProvider
    nesting: OpenIdProvider

    def client(self, token: str) -> Api:
        return Api({"host": self.server.url, "api_key": token, "ca_cert": str(self.server.folder / "ca.crt")})

    def user(self, name: str) -> Api:
        return self.client(self.provider.log_in(name, "kubernetes"))


@pytest.fixture(scope="module")
def site(tmp_path_factory):
    folder = tmp_path_factory.mktemp("oidc")
    provider = OpenIdProvider(folder, USERS, ["kubernetes", "wiki"])
    staff = {
        "issuer_url": provider.url,
        "audiences": ["kubernetes", "dashboard"],
        "ca": textwrap.indent(provider.ca, "  "),
        "required_claims": {"site": "here"},
        "cluster_roles": {VIEW: ["auditors: all"]},
    }
    other = OpenIdProvider(folder, OTHERS, ["kubernetes"])
    loose = {"issuer_url": other.url, "audiences": ["kubernetes"], "ca": other.ca}
    nesting = OpenIdProvider(folder, SHAPES, ["kubernetes"])
    nested = {"issuer_url": nesting.url, "audiences": ["kubernetes"], "ca": nesting.ca}
    nested |= {"username_prefix": "k:", "groups_prefix": "k:", "groups_claim": "realm_access.roles"}
    nested |= {"cluster_roles": {VIEW: ["dev", "/platform"]}, "user_cluster_roles": {VIEW: ["named"]}}
    render(folder, [staff, nested, {**loose, "username_prefix": "s", "groups_prefix": "p"}])
    server = ApiServer(folder, arguments=[f"--authentication-config={folder}/authentication"])
    try:
        server.apply(*yaml.safe_load_all((folder / "rights").read_text()))
        made = Site(server, provider, other, nesting)
        alice, sam = made.user("alice"), made.client(other.log_in("am", "kubernetes"))
        becomes(lambda: listing(alice, "Pod"), 200)
        becomes(lambda: listing(sam, "Pod"), 403)
        yield made
    finally:
        server.stop()
        provider.close()
        other.close()
        nesting.close()


def test_a_token_has_the_rights_of_its_groups_and_no_others(site):
    alice = site.user("alice")
    review = {"apiVersion": "authentication.k8s.io/v1", "kind": "SelfSubjectReview"}
    who = alice.ask("create", "/apis/authentication.k8s.io/v1/selfsubjectreviews", review)[1]["status"]["userInfo"]
    assert (who["username"], who["groups"]) == ("oidc:alice", ["oidc:auditors: all", "system:authenticated"])
    assert listing(alice, "Pod") == 200
    assert (listing(alice, "Secret"), creating(alice, "ConfigMap", "default")) == (403, 403)
    assert [listing(site.user(name), "Pod") for name in ("bob", "carol", "master")] == [403] * 3


def test_tokens_for_other_clients_or_without_a_required_claim_are_refused(site):
    assert listing(site.client(site.provider.log_in("alice", "wiki")), "Pod") == 401
    assert listing(site.user("stranger"), "Pod") == 401


def test_nested_claims_and_single_users_get_their_roles(site):
    clients = {name: site.client(site.nesting.log_in(name, "kubernetes")) for name in SHAPES}
    becomes(lambda: listing(clients["nested"], "Pod"), 200)
    expected = {**dict.fromkeys(SHAPES, 200), "other": 403, "empty": 403}
    assert {name: listing(client, "Pod") for name, client in clients.items()} == expected


def test_an_expired_token_is_refused(site):
    token = site.provider.log_in("alice", "kubernetes", seconds=1)
    time.sleep(2)
    assert listing(site.client(token), "Pod") == 401


@pytest.mark.parametrize("user", ["ystem:kube-scheduler", "ue"])
def test_no_token_becomes_one_of_the_cluster_s_own_users_or_groups(site, user):
    assert listing(site.client(site.other.log_in(user, "kubernetes")), "Pod") == 401


def test_a_tenant_s_group_deploys_in_its_own_namespaces_only(site):
    server, bob = site.server, site.user("bob")
    server.make_namespaces(["search"])
    deployers = {"groups": ["oidc:shop"], "users": ["oidc:zoe"], "service_accounts": ["ci/shop"]}
    tenants = document("shop", create_namespaces=True, deployers=deployers)
    assert counts(apply(server, tenants, check=True)) == counts(apply(server, tenants)) == {"created": 10}
    assert apply(server, tenants).result["writes"] == 0

    becomes(lambda: listing(bob, "Deployment", "shop"), 200)
    assert creating(bob, "Secret", "shop") == creating(bob, "ServiceAccount", "shop") == 201
    assert creating(bob, "Deployment", "shop", spec=DEPLOYMENT) == 201
    assert [creating(bob, "Deployment", place, spec=DEPLOYMENT) for place in ("search", "kube-system")] == [403] * 2
    assert listing(bob, "Secret", "search") == listing(bob, "Pod") == 403

    protected = {
        "ResourceQuota": "compute",
        "LimitRange": "tenant-limits",
        "NetworkPolicy": "default-deny",
        "Role": "plainkube:deployers",
        "RoleBinding": "plainkube:deployers",
        "PodDisruptionBudget": "any",
        "EndpointSlice": "any",
        "Namespace": "shop",
    }
    for kind, name in protected.items():
        path = RESOURCES[kind].path("shop", name)
        statuses = [bob.ask(verb, path, {})[0] for verb in ("update", "patch", "delete")]
        assert [*statuses, creating(bob, kind, "shop")] == [403] * 4, kind
    assert listing(bob, "ResourceQuota", "shop") == 200
    assert bob.ask("create", "/api/v1/namespaces/shop/endpoints", {})[0] == 403
    assert bob.ask("create", "/api/v1/namespaces/shop/serviceaccounts/default/token", {})[0] == 403
    # Allowed, but there is no such pod.
    for part in ("log", "exec", "portforward"):
        assert bob.ask("get", f"/api/v1/namespaces/shop/pods/web/{part}")[0] == 404, part
    as_pipeline = ("auth", "can-i", "create", "deployments", "--as=system:serviceaccount:ci:shop", "--namespace")
    assert [server.kubectl(*as_pipeline, place, check=False).strip() for place in ("shop", "search")] == ["yes", "no"]

    # Without budgets in the profile, they are the deployers' own.
    tenants["profiles"]["web"] = {key: value for key, value in FULL_PROFILE.items() if key != "disruption_budget"}
    assert counts(apply(server, tenants))["changed"] == 2
    becomes(lambda: creating(bob, "PodDisruptionBudget", "shop"), 201)

    del tenants["tenants"]["shop"]["deployers"]
    assert counts(apply(server, tenants))["pruned"] == 2
    becomes(lambda: listing(bob, "Deployment", "shop"), 403)
    assert apply(server, tenants).result["requests"] == 6
