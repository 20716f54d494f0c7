# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Any text of an application reaches the API unchanged, from each kind of source."""

from __future__ import annotations

import json
import random
import sys
from itertools import batched
from pathlib import Path

import pytest
import yaml
from ansible_collections.plainkube.cluster.plugins.plugin_utils._applications.charts import Chart
from ansible_collections.plainkube.cluster.plugins.plugin_utils._applications.sources import Capabilities, Files
from application_runs import Site, thing
from hypothesis import Phase, given, settings, strategies

CHARACTERS = [chr(code) for code in range(sys.maxunicode + 1) if not 0xD800 <= code <= 0xDFFF]
# What means something in JSON or YAML.
PIECES = [
    *" \t\n\r\0\x1b\x7f\x80\x85\x9f\xa0\u2028\u2029\ufeff\ufffd\ufffe\uffff\U0010ffffä€🔥",
    *"!\"#%&'*,-:<>?@[\\]`{|}~",
    *("\\n", "\\ud83d", "\\ud83d\\udd25", ": ", " #", " \u2028 ", "\n---\n", "no", "null", "1e3", "<<"),
]
# kustomize itself reads JSON as YAML, so its output lacks these, or it refuses them.
NOT_IN_KUSTOMIZE = frozenset("\ufffe\uffff" + "".join(map(chr, range(0x7F, 0xA0))))
FROM_VALUES = """apiVersion: v1
kind: ConfigMap
metadata: {name: texts}
data:
{{- range $key, $text := .Values.texts }}
  {{ $key }}: {{ $text | quote }}
{{- end }}"""


def texts(seed):
    dice = random.Random(seed)
    mixed = ("".join(dice.choices(PIECES, k=dice.randint(2, 6))) for _number in range(300))
    anything = ("".join(dice.choices(CHARACTERS, k=8)) for _number in range(100))
    return {f"text-{number}": text for number, text in enumerate([*PIECES, *mixed, *anything])}


def quoted(data):
    """Return YAML. Otherwise PyYAML would write 1e3 so that Kubernetes reads a number."""
    return yaml.safe_dump(data, default_style='"')


def manifest(name, write):
    def source(site, data):
        (site.directory / name).write_bytes(write(thing("ConfigMap", "texts", data=data)).encode())
        return {"name": "texts", "manifests": [name]}

    return source


def kustomization(site, data):
    site.write("base/texts.yml", [quoted(thing("ConfigMap", "texts", data=data))])
    site.write("base/kustomization.yaml", [{"resources": ["texts.yml"]}])
    return {"name": "texts", "kustomize": "base"}


def values_file(site, data):
    site.write("values.yml", [quoted({"texts": data})])
    return site.chart("texts", FROM_VALUES, values_files=["values.yml"], helm_release=False)


SOURCES = {
    "YAML": manifest("texts.yml", quoted),
    "JSON with escapes": manifest("texts.json", json.dumps),
    "JSON without escapes": manifest("texts.json", lambda data: json.dumps(data, ensure_ascii=False)),
    "kustomization": kustomization,
    "rendered chart": values_file,
    "release": lambda site, data: site.chart("texts", FROM_VALUES, values={"texts": data}),
}


@pytest.mark.parametrize("source", SOURCES)
def test_texts_arrive_and_an_edit_is_reverted(site, source, monkeypatch):
    monkeypatch.setenv("PATH", str(site.server.kubectl_program.parent), prepend=":")

    @settings(max_examples=2, phases=[Phase.generate])
    @given(seed=strategies.integers())
    def arrive(seed):
        data = texts(seed)
        if source == "kustomization":
            data = {name: text for name, text in data.items() if NOT_IN_KUSTOMIZE.isdisjoint(text)}
        application = SOURCES[source](site, data)
        site.run(application)
        assert (site.get("configmap/texts")["data"].items() ^ data.items(), site.notes) == (set(), [])
        site.kubectl("patch", "configmap/texts", '-p={"data": {"text-0": "edited"}}')
        site.run(application)
        assert site.get("configmap/texts")["data"] == data
        assert not site.run(application).changed

    arrive()


def test_the_api_gets_every_character(api_server, namespace):
    for part in batched(CHARACTERS, 200_000, strict=False):
        wanted = thing("ConfigMap", "", metadata={"name": "all", "namespace": namespace}, data={"all": "".join(part)})
        stored, _word = api_server.api().apply(wanted, "tests", dry_run=True, live={})
        assert set(stored["data"]["all"]) ^ set(part) == set()


def test_an_object_with_other_line_breaks_leaves_a_release(site):
    # Helm's toYaml writes them as they are.
    leaving = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: old}\ndata:\n  text: 'a\u2028    b'\n"
    site.run(site.chart("shop", thing("ConfigMap", "page"), leaving))
    assert site.titles(site.run(site.chart("shop", thing("ConfigMap", "page"))).removed) == ["ConfigMap old"]


@pytest.mark.usefixtures("with_helm")
def test_a_chart_knows_21_000_kinds(tmp_path):
    kinds = [f"service{number // 10:04}.aws.example.org/v1beta1/BucketAccessPolicy{number}" for number in range(21_000)]
    asked = " ".join(f'{{{{ .Capabilities.APIVersions.Has "{kind}" }}}}' for kind in (*kinds[::6999], "other/v1"))
    shop = Site(None, tmp_path, "").chart("shop", f"# {asked}\nkind: ConfigMap", namespace="default")
    with Chart(shop, Files([str(tmp_path)], lambda path: Path(path).read_bytes())) as chart:
        assert "# true true true true false\n" in chart.rendered(Capabilities("1.37.3", frozenset(kinds)))
