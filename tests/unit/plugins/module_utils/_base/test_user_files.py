# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The reader of users' files."""

from __future__ import annotations

import json

import pytest
import yaml
from ansible_collections.plainkube.cluster.plugins.module_utils._base import file_nodes, user_files, yaml_nodes
from ansible_collections.plainkube.cluster.plugins.module_utils._base.user_files import (
    FileError,
    decoded,
    documents,
    one_document,
    read_bytes,
)
from hypothesis import given
from hypothesis import strategies as st

# JSON escapes a character with up to 12, and a key can have 1,024 with its quotes.
KEYS = st.text(max_size=1022 // 12)
DATA = st.recursive(
    st.none() | st.booleans() | st.integers(-(2**63), 2**63) | st.text(),
    lambda inner: st.lists(inner, max_size=4) | st.dictionaries(KEYS, inner, max_size=4),
    max_leaves=12,
)


def read(content, **options):
    return [document.data for document in documents(content, "f.yml", **options)]


def refusal(content, **options):
    with pytest.raises(FileError) as error:
        one_document(content, "f.yml", **options)
    return str(error.value)


@pytest.mark.parametrize(
    ("mark", "encoding"), [("", "utf-8"), ("\ufeff", "utf-8"), ("\ufeff", "utf-16-le"), ("\ufeff", "utf-16-be")]
)
@pytest.mark.parametrize("ending", ["\n", "\r\n", "\r"])
@pytest.mark.parametrize("text", ["#\na: |\n  Łódź €\n", '{\n\t"a": "Łódź €\\n"}'])
def test_encodings_and_line_endings(mark, encoding, ending, text):
    content = (mark + text.replace("\n", ending)).encode(encoding)
    assert read(content) == read(content.decode("utf-8", "surrogateescape")) == [{"a": "Łódź €\n"}]
    assert one_document(content, "f.yml").line_of("a") == 2
    if encoding == "utf-8":
        assert decoded(content, "f") == text


@pytest.mark.parametrize("reader", [documents, decoded])
@pytest.mark.parametrize("encoding", ["cp1250", "cp1252", "gb18030", "utf-16-le", "utf-16-be", "utf-32"])
@pytest.mark.parametrize("text", ["a: Köln", "a: 1 # Köln"])
def test_no_encoding_is_guessed(reader, encoding, text):
    with pytest.raises(FileError, match=r"^f: the file is not text in UTF-8.*save it as UTF-8"):
        reader(text.encode(encoding), "f")


def test_empty_documents_are_left_out():
    assert read("---\n# Source: x\n---\na: 1\n...\n---\n") == [{"a": 1}]
    assert one_document("# nothing", "f.yml").data is None


@pytest.mark.parametrize(
    ("written", "kubectl", "name"),
    [
        ("010", 8, "010"),
        ("08", 8, "08"),
        ("0x1F", 31, 31),
        ("1_000", 1000, 1000),
        ("1e3", 1000, "1e3"),
        ("1.50", 1.5, 1.5),
        ("12:30", "12:30", "12:30"),
        ("2027-03-31", "2027-03-31", "2027-03-31"),
        ("=", "=", "="),
        ("y", True, "y"),
        ("Off", False, False),
        ("~", None, None),
        ("'010'", "010", "010"),
        ("!!str 10", "10", "10"),
        ("!!int '10'", 10, 10),
    ],
)
def test_values_without_quotes(written, kubectl, name):
    assert json.dumps(read(f"a: {written}") + read(f"a: {written}", names=True)) == json.dumps(
        [{"a": kubectl}, {"a": name}]
    )


def test_keys_are_text():
    assert read("{4711: a, 010: b, on: c}") == [{"4711": "a", "8": "b", "true": "c"}]
    assert read("{4711: a, 010: b, on: c}", names=True) == [{"4711": "a", "010": "b", "on": "c"}]


def test_aliases_are_copies_and_own_keys_win_over_merged_ones():
    (data,) = read("a: &a {k: [1], m: 1}\nb: &b {m: 2, o: 2}\nc: {o: 3, <<: [*a, *b]}")
    assert data["c"] == {"k": [1], "m": 1, "o": 3}
    assert data["c"]["k"] is not data["a"]["k"]


def test_a_label_may_be_repeated_with_the_same_value():
    assert read("app: web\napp: web") == [{"app": "web"}]
    assert "duplicate key" in refusal("app: web\napp: web", names=True)


@pytest.mark.parametrize(
    "text", ["a: 1\n---\nb:\n  c:\n    - 1\n    - d: 2\n", '{"a": 1}\n---\n{"b":\n\t{"c": [\n1,\n{"d": 2}]}}']
)
def test_lines(text):
    first, second = documents(text, "f.yml")
    assert (first.line, second.line) == (1, 3)
    paths = [("b", "c"), ("b", "c", 0), ("b", "c", 1, "d"), ("b", "c", 7), ("b", "x", "y")]
    assert [second.line_of(*path) for path in paths] == [4, 5, 6, 4, 3]
    item = second.part("b", "c", 1)
    assert (item.data, str(item.error(("d",), "too small"))) == ({"d": 2}, "f.yml: line 6: d: too small.")


@pytest.mark.parametrize("parser", ["libyaml", "python"])
@pytest.mark.parametrize(
    ("content", "message"),
    [
        ("a:\n  b: 1\n  b: 2", "line 3: a.b: duplicate key (first in line 2)"),
        ("kind: A\nkind: B", "line 2: kind: duplicate key (first in line 1). If another object begins here"),
        ('{"a": 1,\n"a": 2}', "line 2: a: duplicate key"),
        ("a:\n  - b: {{ x }}", "line 2: a[0].b: {{ ... }} is not a value in YAML. If this is a template"),
        ("a: 1\n{% if x %}", "render it first"),
        ("a:\n  b: !vault |\n    x", "line 2: a.b: the tag !vault is not supported"),
        ("a: !!python/object:os.system {}", "line 1: a: the tag !!python/object:os.system is not supported"),
        ("a: !!int x", "does not fit its tag"),
        ("a: .inf", "line 1: a: .inf is not a number"),
        ("a:\xa01\nb: 2", "no-break spaces"),
        ("```yaml\na: 1\n```", "Remove the lines with ```"),
        ('// Ours\n{"a": 1}', "Remove the comment"),
        ('// Ours\n{\n "a": 1}', "Remove the comment"),
        ("a:\n\tb: 1", "Indent with spaces"),
        ("a: 1\nb: \x1b[0m", "line 2: not valid YAML: control character U+001B"),
        ("a: &a [*a]", "line 1: a[0]: an alias (*) without an anchor"),
        ("a: {<<: 1}", "must be a mapping"),
        ("a: 1\n---\nb: 2", "line 3: a second document"),
        ('{"a": 1}\n{"a": 2}', "put a line with --- before it"),
        ('{"a": 1,\n"b": 2\n"c": 3}', "line 3: not valid YAML"),
        ("a:\n\ufeffb: 2", "line 2: a byte order mark (U+FEFF) is inside the file"),
        ("$ANSIBLE_VAULT;1.1;AES256\n6162", "encrypted with Ansible Vault"),
        (b"\x1f\x8b\x08\0\0\0", "not text"),
        (b"\xff\xfea\0b", "save it as UTF-8"),
        ("[" * 1000 + "]" * 1000, "nested more than 100 levels"),
        ("- " * 200, "nested more than 100 levels"),
        ("a: &a " + "[" * 60 + "]" * 60 + "\nb: " + "[" * 60 + "*a" + "]" * 60, "line 2: b[0][0][0][0]: nested"),
        ("- &a0 x\n" + "".join(f"- &a{n + 1} [*a{n}, *a{n}]\n" for n in range(40)), "more than 1,000,000 values"),
        (f"- &a {'x' * 100_000}\n" + "- *a\n" * 400, "aliases of the file stand for more than 32 MiB"),
    ],
    ids=lambda value: repr(value[:24]),
)
def test_faults(content, message, parser, monkeypatch):
    if parser == "python":
        monkeypatch.setattr(yaml_nodes, "LOADER", yaml.SafeLoader)
    said = refusal(content)
    assert (said.startswith("f.yml: "), message in said) == (True, True), said


def test_a_syntax_error_does_not_show_the_text():
    assert "s3cret" not in refusal("token: s3cret: s3cret")


def test_json_may_escape_an_emoji():
    data = {"a": "\U0001f600", "b": "\\ud83d\\ude00"}
    assert read(json.dumps(data)) == [data]


def test_json_may_have_characters_that_yaml_would_misread():
    data = {"a": "b \x85 c \u2028 d\x7f\uffff"}
    assert read(json.dumps(data, ensure_ascii=False)) == [data]


@pytest.mark.parametrize("text", ['{{"a": 1,\n"{}": 2}}', 'a: 1\n"{}": 2'])
def test_the_longest_key(text):
    assert read(text.format("k" * 1022)) == [{"a": 1, "k" * 1022: 2}]
    assert "line 2" in refusal(text.format("k" * 1023))


def test_a_python_without_pyyaml_is_named(monkeypatch):
    monkeypatch.setattr(user_files, "LOADER", None)
    assert "PyYAML" in refusal("a: 1")


def test_files_that_cannot_be_read(tmp_path):
    with (tmp_path / "large").open("wb") as stream:
        stream.truncate(file_nodes.MAX_BYTES + 1)
    for name, message in (("large", "larger than 512 MiB"), ("missing", "does not exist"), (".", "Is a directory")):
        with pytest.raises(FileError, match=message):
            read_bytes(tmp_path / name)


@given(st.lists(st.lists(DATA, max_size=3), max_size=3), st.sampled_from(["utf-8-sig", "utf-16"]))
def test_what_was_written_is_read(values, encoding):
    assert read("\n---\n".join(json.dumps(value, indent=1) for value in values).encode(encoding)) == values
    assert read(yaml.safe_dump_all(values, default_style='"').encode(encoding)) == values
