# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What an auditor with a shell on a host would check: processes, users, ports, files and certificates."""

from __future__ import annotations

import json
import re
from datetime import datetime, timedelta
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._components.host_ports import expected_on
from ansible_collections.plainkube.cluster.plugins.module_utils._explain.host_views import has_port
from cryptography import x509
from cryptography.hazmat.primitives.serialization import Encoding, PublicFormat
from lab_cluster import Host, connect, description, members

UNITS = {
    "etcd": ["etcd"],
    "control_plane": ["plainkube-etcd-proxy", "kube-apiserver", "kube-controller-manager", "kube-scheduler"],
    "nodes": [
        "containerd",
        "kubelet",
        "kube-proxy",
        "kube-router",
        "node-dns",
        "node-dns-address",
        "plainkube-api-proxy",
    ],
}
SANDBOXED = ["etcd", "kube-apiserver", "kube-controller-manager", "kube-scheduler", "node-dns"]
# systemd-analyze security: 0 is fully sandboxed, 10 is unprotected.
EXPOSURE_AT_MOST = 2.0
# Of the HAProxy in molecule/default/awkward.yml.
THEIR_PORT = 8999
EVERY_ADDRESS = ("*", "0.0.0.0", "[::]")


def properties(host: Host, units: list[str], *names: str) -> list[dict[str, str]]:
    """Return properties of units."""
    output = host.check_output(f"systemctl show {' '.join(units)} -p Id,{','.join(names)}")
    return [dict(line.split("=", 1) for line in unit.splitlines()) for unit in output.split("\n\n")]


def assert_well(host: Host, units: list[str]) -> None:
    """Assert that all units are active, enabled and need no daemon-reload. Show the unit's journal on failure."""
    for found in properties(host, units, "ActiveState", "UnitFileState", "NeedDaemonReload"):
        name = found.pop("Id")
        if found != {"ActiveState": "active", "UnitFileState": "enabled", "NeedDaemonReload": "no"}:
            pytest.fail(f"{name}: {found}\n{host.run('journalctl -u %s -n 20 --no-pager', name).stdout}")


@pytest.mark.on("etcd")
def test_etcd_runs(host: Host) -> None:
    assert_well(host, UNITS["etcd"])


@pytest.mark.on("control_plane")
def test_control_plane_runs(host: Host) -> None:
    assert_well(host, UNITS["control_plane"])


@pytest.mark.on("nodes")
def test_node_runs(host: Host, facts: dict[str, Any]) -> None:
    assert_well(host, [*UNITS["nodes"], *facts["network"]["units"]])


@pytest.mark.on("nodes")
def test_pods_are_told_to_ask_their_node_s_cache_first(host: Host) -> None:
    told = host.check_output("grep ^clusterDNS: /var/lib/kubelet/config.yaml")
    assert json.loads(told.partition(":")[2])[0] in host.check_output("ip -4 -o address show label lo:node-dns")


@pytest.mark.on("all")
def test_units_are_readable_by_root_alone(host: Host) -> None:
    ours = "grep -l 'Managed by plainkube.cluster' /etc/systemd/system/*.service"
    modes = host.check_output(f"stat -c '%U %G %a %n' $({ours})").splitlines()
    assert modes
    assert not [line for line in modes if not line.startswith("root root 600 ")]


@pytest.mark.on("all")
def test_services_run_sandboxed_as_their_own_users(host: Host) -> None:
    # The output has a score for every running service: kubelet.service  9.6 UNSAFE
    notes = [line.split()[:2] for line in host.check_output("systemd-analyze security --no-pager").splitlines()]
    exposures = {name.removesuffix(".service"): note for name, note in notes[1:]}
    ours = [unit for unit in SANDBOXED if unit in exposures]
    assert [unit for unit in ours if float(exposures[unit]) > EXPOSURE_AT_MOST] == []
    for unit, found in zip(ours, properties(host, ours, "MainPID") if ours else [], strict=True):
        assert host.check_output("stat -c %%U /proc/%s", found["MainPID"]) == unit


@pytest.mark.on("control_plane")
def test_only_the_api_and_the_metrics_proxy_listen_to_the_network(host: Host, facts: dict[str, Any]) -> None:
    listening = host.check_output("ss -ltnpH")
    for process, addresses in {
        "kube-apiserver": {f"{facts['address']}:6443"},
        "kube-controller": {"127.0.0.1:10257"},
        "kube-scheduler": {"127.0.0.1:10259"},
        "haproxy": {
            "127.0.0.1:2378",
            "127.0.0.1:6443",
            *(f"{address}:6443" for address in [facts["traffic"]["_api_address"]] if address),
            *([f"{facts['address']}:9900"] if "metrics-proxy" in facts["traffic"]["_states"] else []),
        },
    }.items():
        found = {line.split()[3] for line in listening.splitlines() if f'"{process}' in line}
        assert found == addresses, process


def records_of(listener: str, expected: dict[str, Any]) -> list[str]:
    """Return the purposes that the component records give for a listener (a line of ss output)."""
    protocol, _state, _received, _sent, local, _peer, *processes = listener.split()
    address, _colon, port = local.rpartition(":")
    # Kernel sockets have no process.
    programs = re.findall(r'\("([^"]+)"', " ".join(processes)) or [""]
    found = [
        row["what_for"]
        for row in expected["ports"]
        # containerd picks a random port, and ss truncates process names to 15 characters.
        if (row["protocol"], row["program"][:15]) in {(protocol, program) for program in programs}
        and (not row["port"] or has_port(row, int(port)))
        and (address == row["listens_at"] or (address in EVERY_ADDRESS and not row["local"]))
    ]
    return found or [expected["listeners"][program][1] for program in programs if program in expected["listeners"]]


def test_every_listener_is_in_exactly_one_record() -> None:
    """The component records are the only source of ports for preflight, explain_host and the firewall page."""
    purposes = {}
    for name in [*members("all"), *members("edge")]:
        expected = expected_on(description()[name]["traffic"], name)
        for line in connect(name).check_output(f"ss -Htulpn 'not sport = :{THEIR_PORT}'").splitlines():
            purposes[f"{name}: {line}"] = records_of(line, expected)
    assert ["etcd peer traffic"] in purposes.values(), "the search finds nothing, so it proves nothing"
    assert {listener: found for listener, found in purposes.items() if len(found) != 1} == {}


@pytest.mark.on("etcd")
def test_etcd_data_is_its_own(host: Host) -> None:
    folder = host.file("/var/lib/etcd")
    assert (folder.user, folder.group, folder.mode) == ("etcd", "etcd", 0o700)
    listening = host.check_output("ss -ltnpH")
    plain = {line.split()[3] for line in listening.splitlines() if '"etcd"' in line and ":2381" in line}
    assert plain == {"127.0.0.1:2381"}


def public_key(certificate: x509.Certificate) -> str:
    """Return a certificate's public key in the form that openssl prints it."""
    return certificate.public_key().public_bytes(Encoding.PEM, PublicFormat.SubjectPublicKeyInfo).decode().strip()


@pytest.mark.on("all")
def test_no_authority_key_is_on_any_host(host: Host, facts: dict[str, Any]) -> None:
    state = Path(facts["state_dir"]) / "pki"
    # The signer key is allowed on control-plane hosts: the controller manager signs kubelet certificates with it.
    names = {"etcd", "cluster", "front-proxy"}
    on_control_plane = host.file("/usr/local/bin/kube-apiserver").exists
    if not on_control_plane:
        names.add("signer")
    authorities = {public_key(x509.load_pem_x509_certificate((state / f"{name}.crt").read_bytes())) for name in names}
    folders = "/etc /home /opt /root /run /srv /usr/local /var"
    found = host.run(
        f"grep -rlIs --exclude-dir=containerd --exclude-dir=plainkube-mirror 'PRIVATE KEY' {folders}"
    ).stdout.split()
    keys = {path: host.run("openssl pkey -in %s -pubout", path).stdout.strip() for path in found}
    assert keys, "the search finds no private key at all, so it proves nothing"
    assert not [path for path, public in keys.items() if public in authorities]


@pytest.mark.on("all")
def test_private_keys_are_readable_by_their_owner_alone(host: Host) -> None:
    modes = host.check_output(
        "find /etc/kubernetes /etc/etcd /var/lib/kubelet/pki -name '*.key' -printf '%m %p\\n' || true"
    )
    assert modes
    assert not [line for line in modes.splitlines() if not line.startswith("600 ")]


@pytest.mark.on("all")
def test_leaf_certificates_live_a_year_at_most(host: Host, facts: dict[str, Any]) -> None:
    authorities = {path.read_bytes().strip() for path in (Path(facts["state_dir"]) / "pki").glob("*.crt")}
    pems = host.check_output("cat $(find /etc/kubernetes/pki /etc/etcd/pki -name '*.crt' 2>/dev/null)").encode()
    certificates = x509.load_pem_x509_certificates(pems)
    leaves = [item for item in certificates if item.public_bytes(Encoding.PEM).strip() not in authorities]
    assert leaves
    for leaf in leaves:
        assert leaf.not_valid_after_utc - leaf.not_valid_before_utc <= timedelta(days=365, minutes=10), leaf.subject


@pytest.mark.on("nodes")
def test_kubelets_rotate_their_own_client_certificate(host: Host) -> None:
    pem = host.check_output("cat /var/lib/kubelet/pki/kubelet-client-current.pem").encode()
    certificate = x509.load_pem_x509_certificates(pem)[0]
    lifetime: timedelta = certificate.not_valid_after_utc - certificate.not_valid_before_utc
    assert lifetime <= timedelta(days=90, minutes=10)
    assert "signer" in certificate.issuer.rfc4514_string()
    assert certificate.not_valid_after_utc > datetime.now(certificate.not_valid_after_utc.tzinfo)


@pytest.mark.on("nodes")
def test_the_kubelet_never_clears_an_image_of_ours_away(host: Host) -> None:
    images = json.loads(host.check_output("crictl images -o json"))["images"]
    pinned = {tag: image["pinned"] for image in images for tag in image["repoTags"]}
    assert len(pinned) >= 3
    assert all(pinned.values()), pinned


@pytest.mark.on("all")
def test_no_half_written_file_is_left(host: Host) -> None:
    assert host.run("find /etc /opt /usr/local /var/lib/kubelet -name '*plainkube-new*'").stdout == ""
