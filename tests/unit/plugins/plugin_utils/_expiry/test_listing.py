# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Which certificates fail the list, and how it is shown."""

from __future__ import annotations

from datetime import UTC, datetime

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._host.certificate_survey import in_files, in_text
from ansible_collections.plainkube.cluster.plugins.plugin_utils._evidence.findings import of_certificates
from ansible_collections.plainkube.cluster.plugins.plugin_utils._expiry import entries, listing, reports
from tls_servers import made, pem, with_key

KUBELET = "/var/lib/kubelet/pki/kubelet-client-current.pem"
BOOTSTRAP = "/etc/kubernetes/pki/kubelet-bootstrap.crt"
CLIENTS = "/etc/kubernetes/pki/client-ca.crt"


def seen(certificate, place, source="file", host="a"):
    return entries.of_certificate(source, place, certificate.certificate, host)


def listed(*found, ignore=()):
    return listing.lines_of(found, datetime.now(UTC), 14, ignore)


@pytest.mark.parametrize(
    ("source", "place", "left", "lifetime", "state"),
    [
        ("port", "registry r:443", 14, 90, "ok"),
        ("port", "registry r:443", 10, 11, "expires"),
        ("port", "registry r:443", -1, 90, "expired"),
        ("file", KUBELET, 9, 90, "renews"),
        ("file", KUBELET, 7, 90, "expires"),
        ("file", BOOTSTRAP, 20, 81, "ok"),
        ("file", BOOTSTRAP, 13, 90, "expires"),
        ("file", BOOTSTRAP, 5, 7, "renews"),
        ("file", "/etc/plainkube/edge/certificates/web-1.pem", 5, 7, "expires"),
        ("file", CLIENTS, -1, 365, "unused"),
        ("state", "pki/former/signer-1.crt", -1, 365, "unused"),
        ("state", "pki/ca.crt", 13, 3650, "expires"),
    ],
)
def test_state(source, place, left, lifetime, state):
    lines = listed(seen(made("x", left, lifetime), place, source))
    assert [line["state"] for line in lines] == [state]
    assert bool(listing.failure(lines, 14)) == state.startswith("expire")


def test_a_certificate_only_passes_if_all_its_places_are_unused_or_ignored():
    signer = made("signer", 3)
    assert listed(seen(signer, CLIENTS), seen(signer, "/etc/kubernetes/pki/signer.crt"))[0]["state"] == "expires"
    secrets = [seen(signer, f"Secret {namespace}/web", "api") for namespace in ("test", "shop")]
    assert listed(*secrets, ignore=["Secret test/*"])[0]["state"] == "expires"
    assert listed(*secrets, ignore=["Secret */web"])[0]["state"] == "ignored"


def test_equal_certificates_are_one_line_and_problems_come_last():
    shared = made("CA", 900, 1000)
    lines = listed(
        entries.unknown("file", "/gone", "No such file", "b"),
        *(seen(shared, "/ca.crt", host=host) for host in "abcde"),
        seen(made("evil\x1b[2J\nname", 20), "/own.crt"),
    )
    assert [line[11:] for line in reports.table(lines)[1:4]] == [
        "  20 ok      evil\\x1b[2J name a: /own.crt",
        " 900 ok      CA               a, b and 3 more: /ca.crt",
        "   - UNKNOWN -                b: /gone: No such file",
    ]
    assert listing.failure(lines, 14).startswith("Cannot be read: 1 place.")


def test_labels_of_metrics_are_escaped():
    text = reports.metrics(listed(seen(made('a"b\\', 3), "/x")), "lab", datetime.now(UTC))
    assert 'list_failing{cluster="lab",source="file",host="a",place="/x",subject="a\\"b\\\\",' in text


def test_a_host_returns_every_certificate_and_no_key(tmp_path):
    chain = made("one", 3), made("two", 4)
    path = str(with_key(tmp_path / "both.pem", *chain))
    assert in_files([f"{tmp_path}/*.pem", f"{tmp_path}/*.none", f"{tmp_path}/gone"]) == {
        path: {"pems": [pem(one).strip() for one in chain], "problem": ""},
        f"{tmp_path}/gone": {"pems": [], "problem": "No such file or directory"},
    }


@pytest.mark.parametrize("rest", ["AAAA", "AAAA\n-----END CERTIFICATE-----"])
def test_a_damaged_certificate_hides_no_other(rest):
    text = f"{pem(made('one', 3))}-----BEGIN CERTIFICATE-----\n{rest}"
    found = entries.of_bundle("file", "/x", in_text(text.encode()))
    assert [entry.get("subject") or entry["problem"] for entry in found] == ["one", "a certificate in it is damaged"]


def test_a_damaged_kubeconfig_is_not_quoted(tmp_path):
    (tmp_path / "pki").mkdir()
    (tmp_path / "pki/ca.crt").write_text(pem(made("CA", 3)))
    (tmp_path / "admin.conf").write_text("client-key-data: secret: [")
    authority, kubeconfig = entries.of_state(str(tmp_path))
    assert authority["subject"] == "CA"
    assert kubeconfig["problem"] == "it is damaged. Run site.yml to write it again"


def test_a_port_differs_if_its_leaf_is_in_none_of_its_files():
    one, two, other = (pem(made(name, 30)) for name in ("one", "two", "other"))
    files = {"/1": in_text((one + other).encode()), "/2": in_text(two.encode())}
    endpoint = {"name": "port 1", "files": ["/1", "/2"], "certificate": "", "self_signed": False}
    served = (entries.of_endpoint(endpoint, in_text(leaf.encode()), files, "a") for leaf in (one, two, other))
    assert [found[0]["differs"] for found in served] == [False, False, True]


def test_a_certificate_that_is_not_valid_yet_fails_where_it_is_used():
    ahead = made("x", 400)
    lines = listed(seen(ahead, BOOTSTRAP))
    assert " FUTURE " in reports.table(lines)[1]
    assert listing.failure(lines, 14).startswith(f"Not valid yet: 1 certificate. x ({BOOTSTRAP}) is not valid before")
    assert "is not valid before" in str(*of_certificates(lines))
    assert not listing.failure(listed(seen(ahead, CLIENTS), seen(ahead, "/x"), ignore=["/x"]), 14)
