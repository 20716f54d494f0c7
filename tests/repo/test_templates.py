# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Every template has a header that identifies its origin, and renders for every host of every inventory."""

from __future__ import annotations

import re
import subprocess
import sys
from functools import cache
from pathlib import Path
from typing import Any

import pytest
import yaml
from ansible.errors import AnsibleError
from ansible.parsing.dataloader import DataLoader
from ansible.parsing.vault import EncryptedString, VaultLib, VaultSecret, VaultSecretsContext
from ansible.plugins.loader import init_plugin_loader
from ansible.template import Templar, trust_as_template
from template_variables import (
    computed_once,
    of_run,
    rendered_with,
    role_variables,
    variables_of,
)

ROOT = Path(__file__).resolve().parents[2]
TEMPLATES = sorted((ROOT / "roles").glob("*/templates/**/*.j2"))
INVENTORIES = sorted(path.parent.name for path in (ROOT / "inventories").glob("*/hosts.yml"))
# JSON has no comments.
NO_COMMENTS = {".conflist", ".json"}


def role_of(template: Path) -> str:
    return template.relative_to(ROOT / "roles").parts[0]


@pytest.fixture(scope="module", autouse=True)
def collection(monkeypatch_module: pytest.MonkeyPatch, tmp_path_factory: pytest.TempPathFactory) -> None:
    # The state folder depends on HOME. Never read the user's real one.
    monkeypatch_module.setenv("HOME", str(tmp_path_factory.mktemp("home")))
    # Other tests import the collection as plain Python; Ansible finds its plugins only through its own importer.
    for name in [name for name in sys.modules if name.split(".")[0] == "ansible_collections"]:
        monkeypatch_module.delitem(sys.modules, name)
    init_plugin_loader([str(ROOT / "collections")])


@pytest.fixture(scope="module")
def monkeypatch_module() -> Any:
    with pytest.MonkeyPatch.context() as monkeypatch:
        yield monkeypatch


WITH_COMMENTS = [path for path in TEMPLATES if path.with_suffix("").suffix not in NO_COMMENTS]


@pytest.mark.parametrize("template", WITH_COMMENTS, ids=lambda path: str(path.relative_to(ROOT / "roles")))
def test_a_template_says_who_writes_the_file(template: Path) -> None:
    beginning = template.read_text(encoding="utf-8").splitlines()[:3]
    assert any(f"Managed by plainkube.cluster, role {role_of(template)}" in line for line in beginning)


@pytest.mark.parametrize("inventory", INVENTORIES)
@pytest.mark.parametrize("template", TEMPLATES, ids=lambda path: str(path.relative_to(ROOT / "roles")))
def test_a_template_renders_for_every_host(template: Path, inventory: str) -> None:
    for name, variables in variables_of(role_of(template), inventory).items():
        rendered = rendered_with(template, {**variables, **computed_once(inventory)})
        assert rendered.strip(), name
        # Prometheus fills labels into the texts of alerts.
        assert "{{" not in rendered.replace("{{ $labels.", ""), (name, rendered)
        assert "{%" not in rendered, (name, rendered)
        if template.with_suffix("").suffix in (".yml", ".yaml", ".conflist", ".json"):
            assert list(yaml.load_all(rendered, yaml.CSafeLoader)), (name, rendered)


@pytest.mark.parametrize(
    "role", ["cluster", "preflight", *sorted(path.parent.name for path in ROOT.glob("roles/*/component.yml"))]
)
def test_variables_and_records_have_the_values_that_ansible_gives_them(role):
    def outcome(render, text):
        try:
            return repr(render(text))
        except AnsibleError as error:
            return type(error)

    own, inventory = of_run("own_templates"), "shared-addresses"
    variables = {**next(iter(variables_of(role, inventory).values())), **computed_once(inventory)}
    templar = Templar(loader=DataLoader(), variables=variables)
    renderer = of_run("rendering").Renderer(templar, variables)
    files = [
        own.loaded(ROOT / "roles" / role / name) for name in ("defaults/main.yml", "vars/main.yml", "component.yml")
    ]
    for text in sorted(set(own.templates_in(files))):
        assert outcome(renderer.template, text) == outcome(templar.template, text), text


def watched_certificates(variables: dict[str, Any]) -> set[str]:
    """Return the certificates that a host's metrics cover."""
    (template,) = (path for path in TEMPLATES if path.name == "certificate-metrics.service.j2")
    return set(re.findall(r"^  (/\S+)", rendered_with(template, variables), flags=re.MULTILINE))


def test_metrics_cover_the_certificates_of_a_host_s_own_components() -> None:
    hosts = variables_of("host", "ha-external-etcd")
    member, worker = (watched_certificates(hosts[name]) for name in ("etcd-1", "worker-1"))
    assert {"/etc/etcd/pki/server.crt", "/etc/plainkube/etcd-backup/client.crt"} <= member - worker
    assert {"/etc/kubernetes/pki/kubelet.crt", "/var/lib/kubelet/pki/kubelet-client-current.pem"} <= worker - member
    # A pattern would also match files that do not belong to the cluster.
    assert [path for path in member | worker if "*" in path] == []


def test_metrics_cover_the_certificates_that_clients_of_the_edge_see() -> None:
    variables = next(iter(variables_of("host", "ha").values()))
    edge = watched_certificates({**variables, "cluster_kinds": ["and_edge", "edge"]})
    assert {"/etc/plainkube/edge/certificates/*.pem", "/etc/plainkube/edge/edge-backends.crt"} <= edge


def from_records(arguments: str, host: str, **variables: Any) -> Any:
    """Return the result of the lookup components on a host of the inventory with external etcd."""
    templar = Templar(loader=DataLoader(), variables={**variables_of("host", "ha-external-etcd")[host], **variables})
    call = f"lookup('plainkube.cluster._compute', 'record_entries', {arguments})"
    return templar.evaluate_expression(trust_as_template(call))


def test_a_host_gets_the_packages_of_its_own_components() -> None:
    def packages(host: str, family: str = "Debian", **variables: Any) -> set[str]:
        return set(from_records(f"'packages', family='{family}'", host, **variables))

    member = packages("etcd-1", plainkube_backup_repository="")
    assert packages("worker-1") - member == {"dbus", "ipset", "iptables"}
    assert packages("worker-1", plainkube_network_policy=False, node_shutdown_grace_period="0s") == member
    assert "iptables" in packages("worker-1", plainkube_network="none", kube_proxy_mode="iptables")
    assert "iptables" not in packages("worker-1", plainkube_network="none")
    assert packages("etcd-1", plainkube_backup_repository="/srv/backups") - member == {"restic"}
    assert {"iptables-nft", "iptables"} & packages("worker-1", "RedHat") == {"iptables-nft"}
    sftp = {"plainkube_backup_repository": "sftp:backup@192.0.2.9:/etcd"}
    assert {"openssh-client", "openssh-clients"} & packages("etcd-1", **sftp) == {"openssh-client"}
    assert {"openssh-client", "openssh-clients"} & packages("etcd-1", "RedHat", **sftp) == {"openssh-clients"}
    with pytest.raises(AnsibleError, match="family Suse is not supported: use Debian or RedHat"):
        packages("worker-1", "Suse")


@pytest.mark.parametrize(
    ("repository", "removed"),
    [
        ("sftp:backup@192.0.2.9:/etcd", set()),
        ("/srv/backups", {"ssh-key", "known-hosts"}),
        ("", {"ssh-key", "known-hosts", "password", "environment"}),
    ],
)
def test_the_credentials_of_an_earlier_repository_are_removed(repository, removed):
    variables = {**variables_of("etcd_backup", "ha-external-etcd")["etcd-1"], "plainkube_backup_repository": repository}
    files = Templar(loader=DataLoader(), variables=variables).template(variables["__etcd_backup_settings_files"])
    assert {Path(file["path"]).name for file in files if file.get("state") == "absent"} == removed


def test_a_key_for_ssh_is_written_without_carriage_returns():
    given = {"plainkube_backup_repository": "sftp:backup@192.0.2.9:/etcd", "etcd_backup_sftp_key": "one\r\ntwo\r\n"}
    variables = {**variables_of("etcd_backup", "ha-external-etcd")["etcd-1"], **given}
    key, hosts = Templar(loader=DataLoader(), variables=variables).template(variables["__etcd_backup_sftp_files"])
    assert (key["content"], hosts["content"]) == ("one\ntwo\n", "\n")


def test_a_host_imports_the_images_of_its_own_components() -> None:
    def archives(host: str, **variables: Any) -> set[str]:
        return {image["name"] for image in from_records("'archives'", host, **variables)}

    everywhere = {"pause", "coredns", "agnhost"}
    given: dict[str, Any] = {"plainkube_image_source": "archive", "cluster_kinds": ["nodes"]}
    assert archives("worker-1", **given) == everywhere
    given["cluster_kinds"] = ["nodes", "ingress"]
    assert archives("worker-1", **given, plainkube_ingress="traefik") == {*everywhere, "traefik"}
    assert archives("worker-1", **given, plainkube_ingress="nginx") == everywhere
    assert archives("worker-1", plainkube_image_source="registry") == set()
    assert archives("etcd-1", plainkube_image_source="archive") == set()


def test_the_crds_of_nginx_are_among_the_artifacts_only_if_they_are_used() -> None:
    def artifacts(**variables: Any) -> set[str]:
        given = {"cluster_kinds": ["first_control_plane"], "ingress_nginx_instances": [{"name": "public"}], **variables}
        return {artifact["name"] for artifact in from_records("'artifacts'", "worker-1", **given)}

    assert artifacts(ingress_nginx_custom_resources=True) - artifacts() == {"nginx-ingress"}


@pytest.mark.parametrize(
    ("network", "policies", "expected"),
    [
        ("bridge", True, {"node-routes", "kube-router"}),
        ("flannel", False, {"flanneld"}),
        ("kube_router", False, {"kube-router"}),
        ("none", True, set()),
    ],
)
def test_only_components_that_run_get_rights(network: str, policies: bool, expected: set[str]) -> None:
    paths = from_records("'rights'", "etcd-1", plainkube_network=network, plainkube_network_policy=policies)
    assert {Path(path) for path in paths} <= set(TEMPLATES)
    assert {Path(path).name.partition(".")[0] for path in paths} == {"control-plane", "nodes", *expected}


def test_every_user_of_a_unit_is_created() -> None:
    texts = "".join(path.read_text(encoding="utf-8") for path in TEMPLATES)
    created = [user["name"] for user in from_records("'users'", "worker-1")]
    # Prometheus' packages create their own, and systemd that of the logs.
    assert created == sorted(
        set(re.findall(r"^User=(.+)", texts, flags=re.MULTILINE)) - {"prometheus", "plainkube-log-shipping"}
    )


def test_the_weights_of_an_instance_count_against_the_other_services() -> None:
    texts = [path.read_text() for path in TEMPLATES if path.stem.endswith("@.service")]
    assert {"\nSlice=system.slice\n" in text for text in texts if "Weight=" in text} == {True}


def test_systemd_starts_our_programs_through_a_program_of_the_distribution() -> None:
    """Under SELinux, one from /usr/local/lib would stay in systemd's own domain, which may not reach the API."""
    units = {path.name.partition(".")[0]: path.read_text() for path in TEMPLATES if ".service" in path.suffixes}
    direct = {name for name, text in units.items() if re.search(r"(?m)^Exec\w+=[-+]*(/usr/local/lib/|{{ __)", text)}
    # These programs open no port, and a changed unit would interrupt the traffic or the firewall of every cluster.
    assert direct == {"plainkube-edge", "plainkube-load-balancer", "plainkube-firewall"}
    through_env = [text for text in units.values() if re.search(r"(?m)^ExecStart=-?/usr/bin/env ", text)]
    assert through_env and all("\nSyslogIdentifier=" in text for text in through_env)


@pytest.mark.parametrize("unit", ["node/*/kubelet.service.j2", "container_runtime/*/containerd.service.j2"])
def test_what_makes_files_for_pods_lets_every_user_read_them(unit: str) -> None:
    """The kubelet creates volume subdirectories with its umask, and pods may run as any user."""
    (template,) = (ROOT / "roles").glob(unit.replace("*", "templates/etc/systemd/system"))
    masks = re.findall(r"^UMask=(.*)", template.read_text(encoding="utf-8"), flags=re.MULTILINE)
    assert masks in ([], ["0022"])


@pytest.mark.parametrize("chosen", [{}, {"imageGCHighThresholdPercent": 60}])
def test_images_are_cleaned_well_before_a_full_disk_taints_the_node(chosen: dict[str, int]) -> None:
    (template,) = (path for path in TEMPLATES if path.name == "config.yaml.j2" and role_of(path) == "node")
    variables = {**next(iter(variables_of("node", "ha").values())), "node_extra_config": chosen}
    kubelet = yaml.safe_load(rendered_with(template, variables))
    full = 100 - max(int(kubelet["evictionHard"][f"{disk}.available"].rstrip("%")) for disk in ("imagefs", "nodefs"))
    assert kubelet["imageGCHighThresholdPercent"] == chosen.get("imageGCHighThresholdPercent", 75) <= full - 10


@pytest.mark.parametrize(
    ("given", "swap", "cgroup_v1"),
    [
        ({}, None, True),
        ({"preflight_allow_swap": "yes"}, False, True),
        ({"preflight_allow_swap": "false", "preflight_allow_cgroup_v1": True}, None, False),
        ({"preflight_allow_swap": True, "node_extra_config": {"failSwapOn": True}}, True, True),
        ({"preflight_allow_cgroup_v1": True, "node_fail_cgroup_v1": True}, None, True),
    ],
)
def test_the_kubelet_accepts_what_preflight_accepts(given: dict[str, Any], swap: bool | None, cgroup_v1: bool) -> None:
    (template,) = (path for path in TEMPLATES if path.name == "config.yaml.j2" and role_of(path) == "node")
    kubelet = yaml.safe_load(rendered_with(template, {**next(iter(variables_of("node", "ha").values())), **given}))
    assert (kubelet.get("failSwapOn"), kubelet["failCgroupV1"]) == (swap, cgroup_v1)


@pytest.mark.parametrize(
    ("extra", "seconds"),
    [
        ({}, 60),
        ({"shutdownGracePeriod": "1m30.5s"}, 91),
        ({"shutdownGracePeriodByPodPriority": [{"shutdownGracePeriodSeconds": 40}] * 2}, 80),
    ],
)
def test_logind_gives_the_kubelet_its_time(extra: dict[str, Any], seconds: int, tmp_path: Path) -> None:
    (template,) = (ROOT / "roles/node/templates/etc/systemd/logind.conf.d").iterdir()
    variables = {**next(iter(variables_of("node", "ha").values())), "node_extra_config": extra}
    for path, text in {
        f"etc/systemd/logind.conf.d/{template.stem}": rendered_with(template, variables),
        "usr/lib/systemd/logind.conf.d/unattended-upgrades-logind-maxdelay.conf": "[Login]\nInhibitDelayMaxSec=30\n",
        "etc/systemd/logind.conf": "[Login]\n",
    }.items():
        (tmp_path / path).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / path).write_text(text)
    command = ["systemd-analyze", f"--root={tmp_path}", "cat-config", "systemd/logind.conf"]
    merged = subprocess.run(command, capture_output=True, text=True, check=True).stdout
    assert re.findall(r"^InhibitDelayMaxSec=(.*)", merged, flags=re.MULTILINE) == ["30", str(seconds)]


@pytest.mark.parametrize(("inventory", "moves"), [("ha", True), ("single-node", False)])
def test_clients_move_to_another_api_server_from_time_to_time(inventory: str, moves: bool) -> None:
    (template,) = (path for path in TEMPLATES if path.name == "kube-apiserver.service.j2")
    unit = rendered_with(template, next(iter(variables_of("control_plane", inventory).values())))
    chances = [float(chance) for chance in re.findall(r"--goaway-chance=(\S+)", unit)]
    # The API server rejects values above 0.02. With a single server, clients would only reconnect to it.
    assert [0 < chance <= 0.02 for chance in chances] == [True] * moves


HARD = "50%h it's #1"
CHECKED = {"name": "web", "kind": "http", "port": 8080, "check_path": "/it's#1"}


@pytest.mark.parametrize(
    ("template", "given", "expected"),
    [
        *(
            (f"{program}.service", {f"{prefix}_extra_arguments": {"a": HARD}}, '\n  "--a=50%%h it\'s #1" \\\n')
            for program, prefix in {
                "etcd": "etcd",
                "kube-apiserver": "control_plane_apiserver",
                "kube-controller-manager": "control_plane_controller_manager",
                "kube-scheduler": "control_plane_scheduler",
                "kube-router": "kube_router",
                "kubelet": "node",
            }.items()
        ),
        (
            "kube-apiserver.service",
            {"control_plane_apiserver_extra_arguments": {"enable-admission-plugins": "AlwaysPullImages"}},
            "NodeRestriction",
        ),
        ("kube-apiserver.service", {"control_plane_audit_keep": {"days": 7}}, "--audit-log-maxage=7 "),
        ("event-rate-limit.yml", {"control_plane_event_rate": {"qps": 7}}, "qps: 7\n"),
        ("pod-security.yml", {"control_plane_pod_security": {"enforce": "restricted"}}, "enforce: restricted\n"),
        ("etcd.service", {"etcd_data_dir": "/my data"}, '\nReadWritePaths="/my data"\n'),
        ("etcd-backup@.service", {"etcd_backup_folder": "/my data"}, '\nReadWritePaths="-/my data"\n'),
        ("certificate-metrics.service", {"host_metrics_folder": "/my data"}, ' "/my data" ingress \\\n'),
        ("environment", {"etcd_backup_environment": {"X": "a${b}c"}}, "\nX='a${b}c'\n"),
        ("haproxy.cfg", {"plainkube_edge_services": [CHECKED]}, "httpchk GET '/it'\\''s#1'\n"),
        ("keepalived.conf", {"edge_router_password": "a!b"}, 'auth_pass "a!b"\n'),
        ("config.yaml", {"node_taints": [{"key": "gpu", "value": 1, "effect": "NoSchedule"}]}, '"value": "1"'),
        ("config.yaml", {"node_system_reserved": {"cpu": 1}}, 'systemReserved: {"cpu": "1"}'),
        ("admin.conf", {"plainkube_cluster_name": "2024"}, 'name: "2024"'),
    ],
)
def test_a_user_s_text_stays_text(template: str, given: dict[str, Any], expected: str) -> None:
    (path,) = (path for path in TEMPLATES if path.stem == template and role_of(path) != "local_volumes")
    assert expected in rendered_with(path, {**next(iter(variables_of(role_of(path), "ha").values())), **given})


@pytest.mark.parametrize(("template", "name"), [("coredns.yml", "dns_upstreams"), ("Corefile", "node_dns_upstreams")])
def test_an_upstream_with_a_comment_is_refused_by_its_name(template: str, name: str) -> None:
    (path,) = (path for path in TEMPLATES if path.stem == template)
    variables = {**next(iter(variables_of(role_of(path), "ha").values())), name: ["192.0.2.1#dns.example.org"]}
    with pytest.raises(AnsibleError, match=f"^.*{name} has '192.0.2.1#dns.example.org', which CoreDNS would misread"):
        rendered_with(path, variables)


@pytest.mark.parametrize(
    ("role", "name"),
    [
        ("control_plane", "control_plane_pod_security"),
        ("control_plane", "control_plane_event_rate"),
        ("control_plane", "control_plane_audit_keep"),
        ("preflight", "preflight_minimum_memory_mib"),
    ],
)
def test_a_key_that_is_left_out_keeps_its_default(role: str, name: str) -> None:
    variables = next(iter(variables_of(role, "ha").values()))
    templar = Templar(loader=DataLoader(), variables={**variables, name: {}})
    assert templar.template(variables[f"__{name}"]) == role_variables(role, "defaults")[name]


# Test values for mappings that are empty by default. MAPPINGS covers those that need a specific structure.
ANY_MAPPING = {"beta": "2", "alpha": "1"}
MAPPINGS: dict[str, Any] = {
    "container_runtime_registry_mirrors": {
        "b.example.org": ["https://192.0.2.2"],
        "a.example.org": ["https://192.0.2.1"],
    },
    "control_plane_audit_rules": [{"level": "None", "users": ["a"]}],
    "ingress_traefik_extra_config": {"beta": ANY_MAPPING, "alpha": ANY_MAPPING},
    "ingress_traefik_middlewares": {"beta": ANY_MAPPING, "alpha": ANY_MAPPING},
    "kube_proxy_extra_config": {"beta": ANY_MAPPING, "alpha": ANY_MAPPING},
    "node_extra_config": {"beta": ANY_MAPPING, "alpha": ANY_MAPPING},
    "plainkube_artifact_checksums": {"runc": {"1.4.99": {}, "1.4.98": {}}, "etcd": {"3.7.99": {}}},
    "plainkube_dns_hosts": {"b.example.org": ["192.0.2.2"], "a.example.org": ["192.0.2.1"]},
    "plainkube_dns_zones": {"b.example.org": ["192.0.2.2"], "a.example.org": ["192.0.2.1"]},
    "plainkube_node_taints": [{"key": "for", "value": "builds", "effect": "NoSchedule"}],
    "plainkube_tenants": {},
    "plainkube_versions": {},
}


def turned(value: Any) -> Any:
    """Return a value with the keys of all its mappings in the opposite order."""
    if isinstance(value, dict):
        return {key: turned(item) for key, item in reversed(value.items())}
    return [turned(item) for item in value] if isinstance(value, list) else value


def meaning(template: Path, rendered: str) -> Any:
    """Return what to compare: the parsed YAML for API objects, the exact text for other files."""
    return list(yaml.load_all(rendered, yaml.CSafeLoader)) if "objects" in template.parts else rendered


@pytest.mark.parametrize("template", TEMPLATES, ids=lambda path: str(path.relative_to(ROOT / "roles")))
def test_the_order_of_keys_changes_no_file(template: Path) -> None:
    """A changed file restarts the service that reads it, on every host."""
    role = role_of(template)
    variables = next(iter(variables_of(role, "lab").values()))
    inputs: dict[str, Any] = {}
    for owner in sorted({"cluster", role}):
        specification = yaml.load((ROOT / "roles" / owner / "meta/argument_specs.yml").read_text(), yaml.CSafeLoader)
        for name in specification["argument_specs"]["main"].get("options", {}):
            # Inputs without a default are only set by tasks.
            value = MAPPINGS.get(name, variables.get(name))
            if value == {} and name not in MAPPINGS:
                value = ANY_MAPPING
            if isinstance(value, (dict, list)):
                inputs[name] = value
    first, second = (rendered_with(template, {**variables, **given}) for given in (inputs, turned(inputs)))
    assert meaning(template, first) == meaning(template, second)


def plain_scalars(text: str) -> set[str]:
    """Return the keys and values of YAML that have no quotes."""
    return {token.value for token in yaml.scan(text) if isinstance(token, yaml.ScalarToken) and token.plain}


def test_names_that_look_like_numbers_or_booleans_stay_text(tmp_path: Path) -> None:
    # No template has these as numbers or booleans of its own.
    hosts, cluster, zone, label, taint, namespace = ["102", "1e3", "yes"], "0x1f", "1.5", "off", "0o17", "007"
    own = {
        "plainkube_zone": zone,
        "plainkube_node_labels": {label: label},
        "plainkube_node_taints": [{"key": taint, "value": taint, "effect": "PreferNoSchedule"}],
    }
    members = {name: {"ansible_host": f"192.0.2.{number}", **own} for number, name in enumerate(hosts, start=1)}
    groups = {group: {"hosts": members} for group in ("control_plane", "etcd", "workers")}
    shared = {"plainkube_cluster_name": cluster}
    (tmp_path / "hosts.yml").write_text(yaml.safe_dump({"all": {"children": groups, "vars": shared}}))
    names, seen = {*hosts, cluster, zone, label, taint, namespace}, ""
    for template in TEMPLATES:
        suffix = template.with_suffix("").suffix
        if suffix in (".yml", ".yaml", ".conflist", ".json") or "kind: Config\n" in template.read_text():
            variables = variables_of(role_of(template), str(tmp_path))[hosts[0]]
            rendered = rendered_with(template, {**variables, "__edge_namespaces": [namespace]})
            assert not names & plain_scalars(rendered), template
            seen += rendered
    assert [name for name in names if f'"{name}"' not in seen] == []


@pytest.mark.parametrize(("inventory", "keys"), [("ha", ["hostname", "zone"]), ("single-node", ["hostname"])])
def test_replicas_spread_over_zones_if_all_workers_have_one(inventory: str, keys: list[str]) -> None:
    (template,) = (path for path in TEMPLATES if path.name == "scheduler.yml.j2")
    text = rendered_with(template, next(iter(variables_of("control_plane", inventory).values())))
    assert re.findall(r'"topologyKey": "[a-z.]+/(\w+)"', text) == keys


@pytest.mark.parametrize(
    ("servers", "given", "expected"),
    [
        ([["192.0.2.53"], ["192.0.2.54"], None], {}, "/etc/resolv.conf"),
        ([[], ["192.0.2.53"], ["192.0.2.53", "192.0.2.54"]], {}, "192.0.2.53 192.0.2.54"),
        ([[], [], None], {}, "127.0.0.1:5300"),
        ([[]], {"dns_upstreams": ["192.0.2.9"]}, "192.0.2.9"),
    ],
)
def test_coredns_reads_the_resolver_file_only_if_it_has_servers(servers: Any, given: Any, expected: str) -> None:
    (template,) = (path for path in TEMPLATES if path.name == "coredns.yml.j2")
    hosts = variables_of("dns", "ha")
    facts = {name: {} if own is None else {"_pod_name_servers": own} for name, own in zip(hosts, servers, strict=False)}
    hostvars = {name: {"__preflight_facts": {"inspected": facts.get(name, {})}} for name in hosts}
    text = rendered_with(template, {**next(iter(hosts.values())), "hostvars": hostvars, **given})
    assert f"forward . {expected} {{" in text


@cache
def all_inputs() -> dict[str, tuple[str, dict[str, Any]]]:
    """Return the role and the specification of each input."""
    paths = (ROOT / "roles").glob("*/meta/argument_specs.yml")
    found = {path.parents[1].name: yaml.load(path.read_bytes(), yaml.CSafeLoader)["argument_specs"] for path in paths}
    return {name: (role, option) for role in found for name, option in found[role]["main"].get("options", {}).items()}


VAULT_SECRET = VaultSecret(b"only for this test")
SECRET_INPUTS: dict[str, Any] = {
    "kube_monitoring_heartbeat_url": "https://pager.example.org/beat/1",
    "kube_monitoring_receivers": [{"name": "🚨", "pagerduty_configs": [{"routing_key": "1e3"}]}],
    "kube_monitoring_routes": [{"receiver": "🚨"}],
    "kube_monitoring_rule_groups": [{"name": "own", "rules": []}],
}


@cache
def encrypted(text: str) -> EncryptedString:
    return EncryptedString(ciphertext=VaultLib().encrypt(text, VAULT_SECRET).decode())


def in_vault(value: Any) -> Any:
    """Return a value in which each text is a value of Ansible Vault."""
    if isinstance(value, dict):
        return {key: in_vault(item) for key, item in value.items()}
    if isinstance(value, list):
        return [in_vault(item) for item in value]
    return encrypted(value) if isinstance(value, str) and value and "{" not in value else value


@pytest.mark.parametrize("role", sorted(set(map(role_of, TEMPLATES))))
def test_vault_values_and_booleans_as_text_change_no_file(role: str) -> None:
    if not VaultSecretsContext.current(optional=True):
        VaultSecretsContext.initialize(VaultSecretsContext([("default", VAULT_SECRET)]))
    plain = {**next(iter(variables_of(role, "single-node").values())), **MAPPINGS, **SECRET_INPUTS}
    names = [name for name, (owner, _option) in all_inputs().items() if owner in ("cluster", role) and name in plain]
    plain |= {name: ANY_MAPPING for name in names if plain[name] == {} and name not in MAPPINGS}
    other = {
        name: str(plain[name]).lower() if isinstance(plain[name], bool) else in_vault(plain[name]) for name in names
    }
    for template in (path for path in TEMPLATES if role_of(path) == role):
        assert rendered_with(template, {**plain, **other}) == rendered_with(template, plain), template.name


def test_nothing_uses_the_filters_that_write_ciphertext() -> None:
    files = [*TEMPLATES, *ROOT.glob("roles/**/*.yml"), *ROOT.glob("playbooks/**/*.yml")]
    assert [path for path in files if re.search(r"\bto_(nice_)?yaml\b", path.read_text(encoding="utf-8"))] == []


@pytest.mark.parametrize(
    ("there", "mode"), [("pvc-1_a_b", 0o700), ("lost+found", 0o700), ("etcd", 0o755), (".a", 0o755)]
)
def test_a_new_volume_only_closes_a_directory_that_is_for_volumes(there: str, mode: int, tmp_path: Path) -> None:
    (template,) = (ROOT / "roles/local_storage/templates/objects").iterdir()
    objects = yaml.safe_load_all(rendered_with(template, next(iter(variables_of("local_storage", "ha").values()))))
    (script,) = (thing["data"]["setup"] for thing in objects if thing["kind"] == "ConfigMap")
    (tmp_path / there).mkdir()
    tmp_path.chmod(0o755)
    subprocess.run(["env", f"VOL_DIR={tmp_path}/pvc-2_a_b", "sh", "-c", script], check=True)
    assert [path.stat().st_mode & 0o777 for path in (tmp_path, tmp_path / "pvc-2_a_b")] == [mode, 0o777]


def test_no_two_sections_of_an_haproxy_have_one_name():
    """HAProxy 3.3 refuses that."""
    names = [
        (path, name)
        for path in TEMPLATES
        for name in re.findall(r"(?m)^(?:frontend|backend|listen) (.+)", path.read_text())
    ]
    assert len(set(names)) == len(names) > 5
