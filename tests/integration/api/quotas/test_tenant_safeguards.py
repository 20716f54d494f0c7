# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What a tenant cannot do with the smallest document, and what stops a run that would cut something in use."""

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._extras.quotas import in_use, object_limits
from ansible_collections.plainkube.cluster.plugins.module_utils._extras.quotas.tenants import document_of
from ansible_collections.plainkube.cluster.plugins.module_utils._kubernetes.api import RESOURCES, path_of
from ansible_collections.plainkube.cluster.plugins.plugin_utils._safeguards.tenants import find
from permissions import becomes, creating, listing
from quota_runs import apply, counts, get, make_pod, snapshot

CONTAINERS = {"containers": [{"name": "a", "image": "a"}]}
REFUSED = [
    {"priorityClassName": "system-node-critical"},
    {"priorityClassName": "system-cluster-critical"},
    {"tolerations": [{"operator": "Exists"}]},
    {"tolerations": [{"operator": "Exists", "effect": "NoSchedule"}]},
    {"tolerations": [{"key": "node-role.kubernetes.io/control-plane"}]},
    {"nodeName": "control-1"},
]
POLICIES = ("plainkube-tenants", "plainkube-tenant-sizes")


@pytest.fixture
def server(clean_server):
    yield clean_server
    for kind in ("ValidatingAdmissionPolicyBinding", "ValidatingAdmissionPolicy"):
        for name in POLICIES:
            clean_server.api().ask("delete", RESOURCES[kind].path("", name))


def teams(*namespaces, **keys):
    """Return the smallest document with a tenant for each namespace. The first one gets the keys."""
    return {"tenants": {name: {"namespaces": [name], **(keys if name == namespaces[0] else {})} for name in namespaces}}


def thing(kind, namespace, name, **content):
    metadata = {"namespace": namespace, "name": name}
    return {"apiVersion": RESOURCES[kind].api_version, "kind": kind, "metadata": metadata, **content}


def deployment(namespace, name, **pod):
    template = {"metadata": {"labels": {"app": name}}, "spec": {**CONTAINERS, **pod}}
    return thing("Deployment", namespace, name, spec={"selector": {"matchLabels": {"app": name}}, "template": template})


def service(namespace, name, **spec):
    return thing("Service", namespace, name, spec={"selector": {"app": name}, "ports": [{"port": 80}], **spec})


def with_variable(value):
    return {"containers": [{"name": "a", "image": "a", "env": [{"name": "A", "value": value}]}]}


def test_tenants_get_neither_system_priorities_nor_control_plane_hosts(server, make_namespaces):
    api = server.api()
    exempt, own, agents, other = make_namespaces(4)
    tenants = {**teams(exempt, own, agents, confined=False), "profiles": {"plain": {}}}
    tenants["profiles"]["agents"] = {"pod_security": {"enforce": "privileged"}}
    for name, entry in tenants["tenants"].items():
        entry["profile"] = "agents" if name == agents else "plain"
    assert [apply(server, tenants, check=check).result["changed"] for check in (True, False, False)] == [1, 1, 0]
    becomes(lambda: creating(api, "Pod", own, spec={**CONTAINERS, **REFUSED[0]}), 403)
    for spec in REFUSED:
        statuses = [creating(api, "Pod", name, spec={**CONTAINERS, **spec}) for name in (own, exempt, agents, other)]
        assert statuses == [403, 201, 201, 201]
    assert creating(api, "Pod", own, spec={**CONTAINERS, "tolerations": [{"key": "gpu", "operator": "Exists"}]}) == 201

    make_pod(server, own, "waiting")
    pod = api.get(path := RESOURCES["Pod"].path(own, "waiting"))
    pod["spec"].setdefault("tolerations", []).append({"operator": "Exists"})
    assert api.ask("update", path, pod)[0] == 403

    assert apply(server, tenants, confinement="warn").result["changed"]
    becomes(lambda: creating(api, "Pod", own, spec={**CONTAINERS, **REFUSED[0]}), 201)
    assert "has the priority system-node-critical" in apply(server, tenants).message


def test_one_team_cannot_fill_etcd(server, make_namespaces):
    api, rule = server.api(), {"apiGroups": ["*"], "resources": ["*"], "verbs": ["*"]}
    a, b = make_namespaces(2)
    team = server.api(server.kubeconfig_for("team-b", [rule], b))
    server.apply(large := deployment(b, "large", **with_variable("x" * 140_000)))
    with server.controllers("resourcequota-controller"):
        assert f"Deployment {b}/large is larger than 128 KiB" in apply(server, teams(a, b)).message
        assert not apply(server, teams(a, b), deadline=60, cut_in_use=True).result.get("warnings")
        becomes(lambda: listing(team, "ConfigMap", b), 200)
    # Without the controller, nothing counts again while the objects are created.
    ports = [{"name": f"p{port}", "port": port} for port in range(1, 32)]
    many = thing("Service", b, "many", spec={"type": "NodePort", "ports": ports})
    becomes(lambda: team.ask("create", RESOURCES["Service"].path(b), many, dryRun="All")[0], 403)
    assert creating(team, "Service", b, spec={"type": "NodePort", "ports": ports[:2]}) == 201
    assert [creating(team, "ConfigMap", b) for _number in range(101)] == [201] * 100 + [403]
    assert creating(api, "ConfigMap", a, data={"a": "x" * 900_000}) == 201

    def pod(text):
        return creating(team, "Pod", b, spec=with_variable(text))

    def event(size):
        return creating(team, "Event", b, involvedObject={"namespace": b}, message="x" * size)

    becomes(lambda: pod("x" * 140_000), 403)
    assert [pod("\N{GRINNING FACE}" * 40_000), pod("x" * 100_000), event(20_000), event(2000)] == [403, 201, 403, 201]
    for size, status in ((150_000, 403), (135_000, 200)):
        live = api.get(path_of(large))
        live["spec"]["template"]["spec"] |= with_variable("x" * size)
        live["metadata"]["managedFields"] = [{}]
        assert team.ask("update", path_of(large), live)[0] == status


def test_the_limit_on_sizes_admits_ordinary_objects_of_all_shapes(server, namespace):
    api, spec = server.api(), deployment(namespace, "a")["spec"]
    apply(server, teams(namespace))
    becomes(lambda: creating(api, "Pod", namespace, spec=with_variable("x" * 140_000)), 403)
    job = {"template": {"spec": {**CONTAINERS, "restartPolicy": "Never"}}}
    claim = {"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1Gi"}}}
    scaled = {"scaleTargetRef": {"apiVersion": "apps/v1", "kind": "Deployment", "name": "a"}, "maxReplicas": 2}
    contents = {
        "StatefulSet": {"spec": {**spec, "volumeClaimTemplates": [{"metadata": {"name": "a"}, "spec": claim}]}},
        "ControllerRevision": {"data": {"spec": {"a": None, "b": 1.5}}, "revision": 1},
        "CronJob": {"spec": {"schedule": "@daily", "jobTemplate": {"spec": job}}},
        "Job": {"spec": job},
        "PersistentVolumeClaim": {"spec": claim},
        "HorizontalPodAutoscaler": {"spec": scaled},
        "PodDisruptionBudget": {"spec": {"maxUnavailable": "50%"}},
        "EndpointSlice": {"addressType": "IPv4"},
        "Lease": {"spec": {"renewTime": "2026-01-01T00:00:00.000000Z"}},
        "Role": {},
    }
    for kind, content in contents.items():
        path = RESOURCES[kind].path(namespace)
        status, answer = api.ask("create", path, thing(kind, namespace, "a", **content), dryRun="All")
        assert status == 201, answer


def test_every_kind_that_a_team_may_create_is_counted(server, namespace):
    apply(server, teams(namespace, deployers={"users": ["zoe"]}))
    roles = [get(server, "ClusterRole", "", f"system:aggregate-to-{name}") for name in ("edit", "admin")]
    roles.append(get(server, "Role", namespace, "plainkube:deployers"))
    created = {
        f"count/{plural}.{group}".rstrip(".")
        for rule in (rule for role in roles for rule in role["rules"] if "create" in rule["verbs"])
        for group in set(rule["apiGroups"]) - {"extensions", "authorization.k8s.io"}
        for plural in rule["resources"]
        if "/" not in plural and plural != "events"
    }
    assert len(created) > 20
    assert created - get(server, "ResourceQuota", namespace, object_limits.QUOTA_NAME)["spec"]["hard"].keys() == set()


def test_drift_is_found_and_repaired(server, namespace):
    api, tenants = server.api(), teams(namespace)
    server.apply(service(namespace, "web", type="NodePort"), service(namespace, "db"))
    assert counts(apply(server, tenants)) == {"created": 3, "changed": 1}
    published = get(server, "NetworkPolicy", namespace, "tenant-service-web")["spec"]
    assert published["ingress"] == [{"ports": [{"port": 80, "protocol": "TCP"}]}]
    closed = get(server, "NetworkPolicy", namespace, "tenant-connections")["spec"]
    api.delete(thing("ResourceQuota", namespace, object_limits.QUOTA_NAME))
    api.delete(service(namespace, "web"))
    server.apply(thing("NetworkPolicy", namespace, "tenant-connections", spec={"ingress": [{}]}), force=True)
    policy = get(server, "ValidatingAdmissionPolicy", "", POLICIES[0])
    never = {**policy["spec"], "matchConditions": [{"name": "never", "expression": "false"}]}
    assert api.ask("update", path_of(policy), {**policy, "spec": never})[0] == 200

    before = snapshot(server)
    tried = apply(server, tenants, check=True)
    assert (snapshot(server), tried.result["writes"]) == (before, 0)
    assert counts(apply(server, tenants)) == counts(tried) == {"created": 1, "changed": 1, "pruned": 1, "unchanged": 1}
    assert get(server, "NetworkPolicy", namespace, "tenant-connections")["spec"] == closed
    assert get(server, "ValidatingAdmissionPolicy", "", POLICIES[0])["spec"] == policy["spec"]
    again = apply(server, tenants).result
    # Namespaces, quotas, LimitRanges, NetworkPolicies and Services, and two admission policies with their bindings.
    assert (again["changed"], again["writes"], again["requests"]) == (False, 0, 5 + 4)


def test_a_run_names_all_that_it_would_cut_and_passes_with_the_keys_that_keep_it(server):
    api = server.api()
    names = server.make_namespaces(["shop", "search", "agents", "strict", "routed", "quiet"])
    server.make_namespaces(["billing", "jobs", "tools"])
    backend = {"service": {"name": "web", "port": {"number": 80}}}
    server.apply(
        service("shop", "db"),
        service("shop", "web", type="NodePort"),
        deployment("search", "indexer", **with_variable("postgres://db-0.db.shop.svc.cluster.local:5432/a")),
        thing("ConfigMap", "billing", "settings", data={"a": "hosts:\ndb.shop\n"}),
        thing("ConfigMap", "tools", "harmless", data={"a": "http://web.shop db.shop.example.org old-db.shop"}),
        deployment("shop", "own", **with_variable("db.shop")),
        deployment("agents", "agent", **REFUSED[2]),
        thing("NetworkPolicy", "strict", "default-deny", spec={"podSelector": {}}),
        thing("Ingress", "routed", "web", spec={"ingressClassName": "theirs", "defaultBackend": backend}),
        *(deployment("search", f"more-{number}") | {"kind": "DaemonSet"} for number in range(6)),
    )
    for place, address in (("shop", "10.244.0.2"), ("jobs", "10.244.0.3")):
        server.apply(pod := thing("Pod", place, "one", spec={**CONTAINERS, "nodeName": "worker-1"}))
        server.set_status(pod, {"phase": "Running", "podIP": address, "podIPs": [{"ip": address}]})
    tenants, before = teams(*names), snapshot(server)
    for check in (True, False):
        refused = apply(server, tenants, check=check).message
        assert "has 6 faults; nothing was written" in refused
    assert snapshot(server) == before
    assert (
        "Deployment search/indexer names Service shop/db, but namespace search would no longer reach shop. "
        'To keep it, add to tenants.shop: {"allow_from": ["namespace:search"]}'
    ) in refused

    def losses(raw):
        document = document_of(raw)
        connections = [["10.244.0.2", "10.244.0.3"], ["10.244.0.3", "10.244.0.2"], ["10.244.0.2", "10.0.0.1"]]
        return in_use.Sight(api, document, *find(api, document, "deny")).losses(connections)

    kept = in_use.kept(tenants, losses(tenants))
    assert {name: {**entry, "namespaces": None} for name, entry in kept["tenants"].items()} == {
        name: {"namespaces": None, **keys}
        for name, keys in {
            "shop": {"allow_from": ["namespace:billing", "namespace:jobs", "namespace:search"]},
            "search": {"objects": {"count/daemonsets.apps": 12}},
            "agents": {"confined": False},
            "strict": {"isolated": False},
            "routed": {"isolated": False},
            "quiet": {},
        }.items()
    }
    assert losses(kept) == []
    assert "failed" not in apply(server, kept).result
    assert creating(api, "Pod", "agents", spec={**CONTAINERS, **REFUSED[2]}) == 201
    # What comes into use later does not stop the runs.
    server.apply(thing("ConfigMap", "tools", "late", data={"a": "db.shop"}))
    assert apply(server, kept).result["changed"] is False
