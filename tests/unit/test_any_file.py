# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Whatever a user's file contains, its reader returns something usable or raises one of our own errors."""

from __future__ import annotations

import base64
import contextlib
import copy
import json
from datetime import UTC, datetime
from pathlib import Path

import pytest
import yaml
from ansible.parsing.dataloader import DataLoader
from ansible_collections.plainkube.cluster.plugins.module_utils._artifacts.sources import recorded_checksum
from ansible_collections.plainkube.cluster.plugins.module_utils._base import pem
from ansible_collections.plainkube.cluster.plugins.module_utils._base.errors import PlainkubeError
from ansible_collections.plainkube.cluster.plugins.module_utils._base.user_files import FileError, documents
from ansible_collections.plainkube.cluster.plugins.module_utils._extras.ingress_audit.ingresses_io import certificate_in
from ansible_collections.plainkube.cluster.plugins.module_utils._extras.quotas import tenant_objects, tenants
from ansible_collections.plainkube.cluster.plugins.module_utils._extras.quotas.documents import load_document
from ansible_collections.plainkube.cluster.plugins.module_utils._kubernetes.api import DIRECT, Api, secrets_in
from ansible_collections.plainkube.cluster.plugins.plugin_utils._api import manifests, objects
from ansible_collections.plainkube.cluster.plugins.plugin_utils._pki.server_certificates import pair_faults
from ansible_collections.plainkube.cluster.plugins.plugin_utils._run.data_files import document
from hypothesis import given, settings
from hypothesis import strategies as st

ROOT = Path(__file__).resolve().parents[2]
PKI = ROOT / "tests/released/c5ab7aa2/stored/state/pki"
CERTIFICATE, KEY = (PKI / "etcd.crt").read_text(), (PKI / "etcd.key").read_text()
SCHEMA = document("tenants.schema.json")
TENANTS = yaml.safe_load((ROOT / "docs/tenants.md").read_text().split("```yaml")[1].split("```")[0])
KUBECONFIG = {
    "current-context": "c",
    "contexts": [{"name": "c", "context": {"cluster": "c", "user": "u"}}],
    "clusters": [{"name": "c", "cluster": {"server": "https://127.0.0.1:3", "insecure-skip-tls-verify": False}}],
    "users": [{"name": "u", "user": {"token": "t"}}],
}
MANIFEST = {"kind": "List", "items": [{"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "a", "labels": {}}}]}
YAML = "---\na: &a {b: [1, 0x1F, 'c', \"\\u00e9\"]}\nd:\n  <<: *a\n  ? e\n  : !!str 1\n  f: |\n    g\n---\n- ~\n"
SUM = "ab" * 32

PIECES = r"""{{ }} {% [ ] { } , : - ? &a *a <<: !vault !!binary !!int !!null | > " ' # --- ... %YAML .inf 1e999 010 0x _
\ud800 \U99999999 -----BEGIN -----END = ( )"""
SPACES = [b"\n", b"\r", b"\t", b" ", b"\xef\xbb\xbf"]
BYTES = st.sampled_from([*PIECES.encode().split(), *SPACES]) | st.binary(max_size=3)
WORDS = """name labels cpu memory requests.cpu pods count/x a/b 512m 1Gi 1e3 0 25% web min default hard scopes version
guaranteed max_limit_request_ratio items namespace server proxy-url tls-server-name client-key-data username password
a[0] a.b"""
TEXT = st.sampled_from(WORDS.split()) | st.text(max_size=4)
VALUES = st.recursive(
    st.none() | st.booleans() | st.integers() | st.floats() | TEXT,
    lambda inner: st.lists(inner, max_size=2) | st.dictionaries(TEXT, inner, max_size=2),
    max_leaves=3,
)
few = settings(max_examples=60)


@st.composite
def damaged(draw, *texts):
    """Return one of the texts in some encoding, with a few bytes replaced."""
    text = draw(st.sampled_from(texts))
    content = text if isinstance(text, bytes) else text.encode(draw(st.sampled_from(["utf-8"] * 7 + ["utf-16"])))
    for _number in range(draw(st.integers(0, 4))):
        start = draw(st.integers(0, len(content)))
        content = content[:start] + draw(BYTES) + content[start + draw(st.sampled_from([0, 1, 1, 3, 50])) :]
    return content


def places(data):
    """Yield each mapping or list in some data, with each of its keys."""
    for key in data if isinstance(data, dict) else range(len(data)) if isinstance(data, list) else ():
        yield data, key
        yield from places(data[key])


@st.composite
def changed(draw, original):
    """Return data with a few values replaced, added, renamed or removed."""
    data = copy.deepcopy(original)
    for _number in range(draw(st.integers(1, 3))):
        place, key = draw(st.sampled_from(list(places(data)) or [({"a": 1}, "a")]))
        change = draw(st.sampled_from(["replace", "add", "rename", "remove"]))
        old = place.pop(key) if change in ("rename", "remove") else None
        if change == "replace":
            place[key] = draw(VALUES)
        elif change != "remove" and isinstance(place, dict):
            place[draw(TEXT)] = old if change == "rename" else draw(VALUES)
    return data


def files(original):
    return damaged(yaml.safe_dump(original), json.dumps(original)) | changed(original).map(json.dumps).map(str.encode)


@pytest.fixture(scope="module")
def file(tmp_path_factory):
    return tmp_path_factory.mktemp("any") / "kubelet.sha256"


@given(damaged(YAML, f"{json.dumps(MANIFEST, indent=1)}\n---\n" * 2, ""), st.booleans())
def test_yaml_and_json(content, names):
    with contextlib.suppress(FileError):
        for read in documents(content, "f", names=names):
            assert json.loads(json.dumps(read.data, allow_nan=False, ensure_ascii=False).encode()) == read.data
            assert read.line >= 1


@few
@given(files(MANIFEST))
def test_manifests(content):
    with contextlib.suppress(FileError):
        things = manifests.objects_in([("f", content)])
        assert len(objects.wanted(things, "set")) == len(things)


@few
@given(files(TENANTS) | changed(TENANTS))
def test_tenants(file, content):
    is_file = isinstance(content, bytes)
    file.write_bytes(content if is_file else b"")
    with contextlib.suppress(PlainkubeError):
        read = load_document(None if is_file else content, str(file) if is_file else None, SCHEMA)
        found, double = tenants.members(read.tenants.values(), read.profiles, None)
        assert double == []
        json.dumps([tenant_objects.objects(member) for member in found], allow_nan=False)


@few
@given(files(KUBECONFIG) | changed(KUBECONFIG))
def test_kubeconfigs(file, content):
    """Api sends no request here."""
    is_file = isinstance(content, bytes)
    file.write_bytes(content if is_file else b"")
    options = {"kubeconfig": str(file) if is_file else content}
    assert all(isinstance(secret, str) for secret in secrets_in(options))
    with contextlib.suppress(PlainkubeError):
        assert Api(options, route=DIRECT).url.startswith(("https://", "http://"))


def with_damaged_content(text):
    (block,) = pem.blocks(text, "")
    return damaged(block.der).map(lambda der: pem.Block(block.label, der, 1).text.encode())


@few
@pytest.mark.filterwarnings("ignore")
@given(damaged(CERTIFICATE * 2 + KEY) | st.builds(bytes.__add__, *map(with_damaged_content, (CERTIFICATE, KEY))))
def test_pem(file, content):
    file.write_bytes(content)
    faults = list(pair_faults(str(file), str(file), datetime.now(UTC), DataLoader()))
    certificate_in(dict.fromkeys(("tls.crt", "tls.key"), base64.b64encode(content).decode()))
    try:
        written = pem.certificates(content, "f")
    except FileError:
        assert faults
    else:
        assert pem.certificates(written, "f") == written
        assert len(pem.strict_labels(written.encode())) == written.count("-----BEGIN ")
        assert "KEY-----" not in written


@few
@given(damaged(SUM, f"{SUM}  kubelet\n", f"SHA256 (kubelet) = {SUM}\n", '{"assets": [{"name": "kubelet"}]}'))
def test_checksums(file, content):
    file.write_bytes(content)
    with contextlib.suppress(FileError):
        found = recorded_checksum(file.with_suffix(""))
        assert found is None or len(bytes.fromhex(found)) == 32


def test_a_checksum_that_windows_saved(file):
    file.write_text(f"{SUM.upper()}  kubelet\r\n", encoding="utf-8-sig")
    assert recorded_checksum(file.with_suffix("")) == SUM
    file.write_text(SUM, encoding="utf-16")
    with pytest.raises(FileError, match=r"kubelet\.sha256: .*save it as UTF-8"):
        recorded_checksum(file.with_suffix(""))
