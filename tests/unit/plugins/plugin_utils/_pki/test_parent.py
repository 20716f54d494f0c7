# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The company's CA is openssl, which also judges the chains."""

from __future__ import annotations

import subprocess
from datetime import timedelta

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._host.certificates import CertificateError, Leaf
from ansible_collections.plainkube.cluster.plugins.plugin_utils._pki import x509
from rotating_state import State, now

AUTHORITY = "basicConstraints=critical,CA:true\nkeyUsage=critical,keyCertSign\n"
NEW_KEY = "-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes"


class Company:
    """A root, and the CA below it that signs requests."""

    def __init__(self, path):
        self.path = path
        self.openssl(f"req -x509 {NEW_KEY} -subj /CN=Root -days 900 -keyout root.key -out root.crt")
        self.openssl(f"req {NEW_KEY} -subj /CN=Issuing -keyout issuing.key -out issuing.csr")
        (path / "issuing.crt").write_text(self.sign(path / "issuing.csr", by="root"))

    def openssl(self, words, check=True):
        return subprocess.run(["openssl", *words.split()], cwd=self.path, check=check, capture_output=True, text=True)

    def sign(self, request, by="issuing", extensions=AUTHORITY, words="-days 800"):
        (self.path / "extensions").write_text(extensions)
        return self.openssl(f"x509 -req -in {request} -CA {by}.crt -CAkey {by}.key -extfile extensions {words}").stdout

    def answer(self, state, **how):
        signed = self.sign(state.path / "parent-request.csr", **how)
        return [signed, *((self.path / f"{name}.crt").read_text() for name in ("issuing", "root"))]

    def accepts(self, trusted, chain):
        (self.path / "chain.pem").write_text(chain)
        return self.openssl(f"verify -CAfile {trusted} -untrusted chain.pem chain.pem", check=False).returncode == 0


@pytest.fixture
def company(tmp_path):
    return Company(tmp_path)


@pytest.fixture
def waiting(tmp_path):
    state = State(tmp_path / "state", parent=True)
    with pytest.raises(CertificateError, match=r"Have your CA sign .*parent-request\.csr"):
        state.converge()
    return state


def served_by(state):
    leaf = Leaf("api", "", "", "cluster", "api", ("server",), timedelta(days=9), dns_names=("api.example.org",))
    authority = state.folder.authority("cluster")
    return x509.certificate_pem(
        [x509.issue_leaf(leaf, x509.new_key().public_key(), authority, "", now()), *authority.chain]
    )


SPELLINGS = {
    "clean": lambda parts: "".join(parts).encode(),
    "root first, with notes": lambda parts: "".join(f"subject=Müller\n{part}\n" for part in parts[::-1]).encode(),
    "from Windows": lambda parts: "".join(parts).replace("\n", "\r\n").encode("utf-8-sig"),
}


@pytest.mark.parametrize("spelling", SPELLINGS)
def test_the_company_trusts_the_cluster_but_the_cluster_trusts_only_itself(company, waiting, spelling):
    (waiting.path / "parent-answer.pem").write_bytes(SPELLINGS[spelling](company.answer(waiting)))
    files = waiting.converge().files()
    own = waiting.path / "pki/cluster.crt"
    assert company.accepts("root.crt", served_by(waiting))
    assert company.accepts(own, served_by(waiting))
    assert not company.accepts(own, company.sign(company.path / "issuing.csr") + files["pki/cluster-chain.pem"])
    assert not [name for name in files if "parent" in name]
    assert (files["pki/format"], waiting.converge().files()) == ("3\n", files)


@pytest.mark.parametrize(
    ("how", "parts", "words"),
    [
        ({}, slice(1, 3), "has no certificate in PEM format for the key"),
        ({}, slice(2), "lacks the certificate of 'Root'"),
        ({"extensions": "basicConstraints=CA:false"}, slice(3), "is not that of a CA"),
        ({"extensions": AUTHORITY + "extendedKeyUsage=clientAuth"}, slice(3), "may not sign certificates of servers"),
        ({"words": "-days 9"}, slice(3), "has to be valid for the next 30 days"),
        ({"words": "-days 99 -subj /CN=Other"}, slice(3), "must keep the common name 'lab cluster'"),
    ],
)
def test_a_wrong_answer_is_refused_and_the_request_stays(company, waiting, how, parts, words):
    (waiting.path / "parent-answer.pem").write_text("".join(company.answer(waiting, **how)[parts]))
    before = waiting.files()
    with pytest.raises(CertificateError, match=words):
        waiting.converge()
    assert waiting.files() == before


def test_a_rotation_moves_a_cluster_below_the_company_and_away_again(company, tmp_path):
    state = State(tmp_path / "state").converge()
    state.parent = True
    with pytest.raises(CertificateError, match="Have your CA sign"):
        state.begin()
    assert state.folder.generations.rotation is None
    (state.path / "parent-answer.pem").write_text("".join(company.answer(state)))
    assert company.accepts("root.crt", served_by(state.rotate()))
    state.parent = False
    assert not company.accepts("root.crt", served_by(state.rotate(["cluster"])))
    assert "pki/cluster-chain.pem" not in state.files()
