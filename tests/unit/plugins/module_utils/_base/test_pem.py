# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Certificates and keys as people paste them: what validation accepts, OpenSSL loads."""

from __future__ import annotations

import base64
import ssl
import textwrap
from datetime import datetime, timedelta, timezone

import pytest
from ansible.errors import AnsibleLookupError
from ansible.parsing.dataloader import DataLoader
from ansible.parsing.vault import VaultLib, VaultSecret
from ansible_collections.plainkube.cluster.plugins.lookup._compute import LookupModule
from ansible_collections.plainkube.cluster.plugins.module_utils._base import pem
from ansible_collections.plainkube.cluster.plugins.module_utils._base.user_files import FileError
from ansible_collections.plainkube.cluster.plugins.module_utils._contract import oidc, registries
from ansible_collections.plainkube.cluster.plugins.module_utils._extras.ingress_audit.ingresses_io import certificate_in
from ansible_collections.plainkube.cluster.plugins.plugin_utils._pki import x509
from ansible_collections.plainkube.cluster.plugins.plugin_utils._pki.server_certificates import pair_faults

NOW = datetime.now(timezone.utc)
SITE, ISSUER = (x509.make_authority("site", name, timedelta(days=30), 0, None, NOW) for name in ("shop", "issuer"))
CHAIN, KEY = x509.certificate_pem([SITE.certificate, ISSUER.certificate]), x509.key_pem(SITE.key).decode()
# Servers load these as they are.
HARMLESS = {
    "clean": str.encode,
    "crlf": lambda text: text.replace("\n", "\r\n").encode(),
    "text around": lambda text: text.replace("-----BEGIN", "Bag Attributes\n    name: Größe\n-----BEGIN").encode(),
}
HARMFUL = {
    "bom": lambda text: text.encode("utf-8-sig"),
    "cr": lambda text: text.replace("\n", "\r").encode(),
    "glued": lambda text: text.replace("-----\n-----", "----------").encode(),
    "spaces": lambda text: text.replace("\n", " ").encode(),
    "escaped": lambda text: text.replace("\n", "\\n").encode(),
    "indented": lambda text: textwrap.indent(text, "  ").encode(),
}
FORMS = {**HARMLESS, **HARMFUL}


def of_edge(pair, loader, there=()):
    return LookupModule(loader).run(["edge_certificates", {"certificates": [pair]}], there=there)[0]


def audited(certificate, key):
    return certificate_in({"tls.crt": base64.b64encode(certificate), "tls.key": base64.b64encode(key)}).fault


@pytest.mark.parametrize("form", FORMS)
def test_every_form_is_accepted_and_written_clean(form, tmp_path):
    pair = {"certificate": str(tmp_path / "crt"), "key": str(tmp_path / "key"), "path": "/site.pem"}
    (tmp_path / "crt").write_bytes(FORMS[form](CHAIN))
    (tmp_path / "key").write_bytes(FORMS[form](KEY))
    assert list(pair_faults(pair["certificate"], pair["key"], NOW, DataLoader())) == []
    (file,) = of_edge(pair, DataLoader())
    assert file["content"] == CHAIN + KEY
    (tmp_path / "site.pem").write_text(file["content"])
    ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER).load_cert_chain(tmp_path / "site.pem")
    # As the lookup file returns a clean file, so that no Secret changes.
    assert LookupModule(DataLoader()).run(["pem", pair["certificate"]], {}) == [CHAIN.rstrip()]


@pytest.mark.parametrize("is_encrypted", [False, True])
@pytest.mark.parametrize("text", [CHAIN + KEY, KEY + CHAIN], ids=["key last", "key first"])
def test_one_file_with_both_gives_each_input_only_its_part(text, is_encrypted, tmp_path):
    secrets, loader, path = [("default", VaultSecret(b"word"))], DataLoader(), str(tmp_path / "both")
    loader.set_vault_secrets(secrets)
    (tmp_path / "both").write_bytes(VaultLib(secrets).encrypt(text) if is_encrypted else text.encode())
    assert list(pair_faults(path, path, NOW, loader)) == []
    assert LookupModule(loader).run(["pem", path], {}) == [CHAIN.rstrip()]
    assert LookupModule(loader).run(["pem", path], {}, key=True) == [KEY.rstrip()]
    assert of_edge({"certificate": path, "key": path, "path": "/new"}, loader, ["/old", "/new"]) == [
        {"path": "/new", "content": CHAIN + KEY, "mode": "0600", "secret": True},
        {"path": "/old", "state": "absent"},
    ]


def test_one_text_with_both_gives_each_input_only_its_part():
    registry = {"name": "a.example.org", **dict.fromkeys(("ca", "client_certificate", "client_key"), KEY + CHAIN)}
    *_others, ca, client = registries.registry_hosts_files({}, [registry])
    assert (ca["content"], ca["mode"]) == (f"{registries.HEADER}\n{CHAIN}", "0644")
    assert (client["content"], client["mode"]) == (f"{registries.HEADER}\n{CHAIN}{KEY}", "0600")
    providers = [{"issuer_url": "https://login.example.org", "audiences": ["a"], "ca": KEY + CHAIN}]
    assert list(oidc.provider_faults(providers, "cluster.local")) == []
    assert oidc.authenticators(providers)[0]["issuer"]["certificateAuthority"] == CHAIN


def test_a_file_without_its_vault_password_is_named(tmp_path):
    loader, path = DataLoader(), str(tmp_path / "both")
    loader.set_vault_secrets([("default", VaultSecret(b"wrong"))])
    (tmp_path / "both").write_bytes(VaultLib().encrypt(CHAIN + KEY, VaultSecret(b"word")))
    problems = {words[1] for _option, words in pair_faults(path, path, NOW, loader)}
    assert problems == {"cannot be used: Ansible Vault cannot decrypt it"}
    with pytest.raises(AnsibleLookupError, match="/both: Ansible Vault cannot decrypt it"):
        of_edge({"certificate": path, "key": path, "path": "/new"}, loader)


@pytest.mark.parametrize("form", FORMS)
def test_the_audit_reports_secrets_that_servers_cannot_load(form):
    assert audited(FORMS[form](CHAIN), KEY.encode())[:7] == ("tls.crt" if form in HARMFUL else "")
    if form != "glued":
        assert audited(CHAIN.encode(), FORMS[form](KEY))[:7] == ("tls.key" if form in HARMFUL else "")


@pytest.mark.parametrize(
    ("text", "message"),
    [
        (CHAIN[:-100], r"line \d\d: block 2 \(CERTIFICATE\) is cut off: its END line is missing"),
        (CHAIN[:-3], "block 2 .* is cut off"),
        (CHAIN + "-----BEGIN CERT", "block 3 is cut off"),
        (CHAIN[100:], "block 1 .* its BEGIN line is missing"),
        (CHAIN[:100] + "..." + CHAIN[100:], "line 1: block 1 .* is not base64"),
        (KEY.replace("-----\n", "-----\nProc-Type: 4,ENCRYPTED\n", 1), "protected by a password"),
        ("chain", "no certificate in PEM format"),
        (KEY.replace("PRIVATE KEY", "CERTIFICATE"), "line 1: a certificate is damaged"),
    ],
    ids=range(8),
)
def test_damaged_files_are_refused(text, message):
    with pytest.raises(FileError, match=message):
        pem.certificates(text, "site.crt")
    assert audited(text.encode(), KEY.encode())
