# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Tenants get neither system priorities nor control-plane hosts."""

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._extras.quotas.confinement import confine
from ansible_collections.plainkube.cluster.plugins.module_utils._kubernetes.api import RESOURCES, Api
from permissions import becomes, creating, listing
from quota_runs import apply, document, make_pod

CONTAINERS = {"containers": [{"name": "a", "image": "a"}]}
REFUSED = [
    {"priorityClassName": "system-node-critical"},
    {"priorityClassName": "system-cluster-critical"},
    {"tolerations": [{"operator": "Exists"}]},
    {"tolerations": [{"operator": "Exists", "effect": "NoSchedule"}]},
    {"tolerations": [{"key": "node-role.kubernetes.io/control-plane"}]},
    {"nodeName": "control-1"},
]


@pytest.fixture
def api(clean_server):
    yield clean_server.api()
    for kind in ("ValidatingAdmissionPolicyBinding", "ValidatingAdmissionPolicy"):
        clean_server.api().ask("delete", RESOURCES[kind].path("", "plainkube-tenants"))


def test_only_tenants_are_confined(clean_server, api, make_namespaces):
    own, agents, other = make_namespaces(3)
    tenants = document(
        own, {"name": agents, "profile": "agents"}, profile={"limit_range": {"container": {"min": {"cpu": "1m"}}}}
    )
    tenants["profiles"]["agents"] = {"pod_security": {"enforce": "privileged"}}
    assert [
        apply(clean_server, tenants, confinement="auto", check=check).result["changed"]
        for check in (True, False, False)
    ] == [True, True, False]
    assert apply(clean_server, tenants, confinement="auto").result["writes"] == 0
    becomes(lambda: creating(api, "Pod", own, spec={**CONTAINERS, **REFUSED[0]}), 403)
    for spec in REFUSED:
        assert [creating(api, "Pod", name, spec={**CONTAINERS, **spec}) for name in (own, agents, other)] == [
            403,
            201,
            201,
        ]
    assert creating(api, "Pod", own, spec={**CONTAINERS, "tolerations": [{"key": "gpu", "operator": "Exists"}]}) == 201

    make_pod(clean_server, own, "waiting")
    pod = api.get(path := RESOURCES["Pod"].path(own, "waiting"))
    pod["spec"].setdefault("tolerations", []).append({"operator": "Exists"})
    assert api.ask("update", path, pod)[0] == 403
    assert confine(api, "auto", [own], False) == (False, [])


def test_tenants_with_pods_are_only_confined_on_request(clean_server, api, namespace):
    api.ask(
        "create", RESOURCES["Pod"].path(namespace), {"metadata": {"name": "old"}, "spec": {**CONTAINERS, **REFUSED[2]}}
    )
    apply(clean_server, document(namespace, profile={"default_deny": ["ingress"]}), confinement="auto")
    assert "Set quota_confinement to deny" in confine(api, "auto", [], False)[1][0]
    becomes(lambda: creating(api, "Pod", namespace, spec={**CONTAINERS, **REFUSED[2]}), 201)
    assert confine(api, "deny", [], False) == (True, [])
    becomes(lambda: creating(api, "Pod", namespace, spec={**CONTAINERS, **REFUSED[2]}), 403)
    path = RESOURCES["Pod"].path(namespace, "old")
    assert api.ask("update", path, api.get(path))[0] == 200


def test_a_task_without_the_option_leaves_tenants_confined(clean_server, api, namespace):
    tenants = document(namespace, profile={"limit_range": {"container": {"min": {"cpu": "1m"}}}})
    apply(clean_server, tenants, confinement="deny")
    assert apply(clean_server, tenants).result["writes"] == 0
    no_policies = clean_server.kubeconfig_for("no-policies", [{"apiGroups": [""], "resources": ["*"], "verbs": ["*"]}])
    becomes(lambda: listing(Api({"kubeconfig": str(no_policies)}), "Namespace"), 200)
    assert apply(clean_server, tenants, kubeconfig=no_policies).result["writes"] == 0
    becomes(lambda: creating(api, "Pod", namespace, spec={**CONTAINERS, **REFUSED[0]}), 403)

    api.ask("delete", RESOURCES["ValidatingAdmissionPolicy"].path("", "plainkube-tenants"))
    assert [entry["kind"] for entry in apply(clean_server, tenants).result["outcomes"]["pruned"]] == ["Namespace"]
