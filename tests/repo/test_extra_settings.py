# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Extra settings are merged with the roles' own, or refused. The inputs come from the argument specifications."""

from __future__ import annotations

import json
import re
import tomllib
from collections.abc import Iterator
from functools import cache, reduce
from typing import Any

import pytest
import yaml
from ansible_collections.plainkube.cluster.plugins.module_utils._base.user_files import one_document
from ansible_collections.plainkube.cluster.plugins.module_utils._components import hooks
from ansible_collections.plainkube.cluster.plugins.plugin_utils._text import extra_settings
from hypothesis import given
from hypothesis import strategies as st
from template_variables import computed_once, rendered_with, variables_of
from test_templates import TEMPLATES, all_inputs, collection, monkeypatch_module, role_of  # noqa: F401

INPUTS = sorted(
    name
    for name, (_role, option) in all_inputs().items()
    if re.search(r"_(extra_\w+|config|options|middlewares)$", name)
    and option["type"] in ("dict", "str")
    and "options" not in option
)
TRAEFIK = "ingress_traefik_extra_config"
# Where an input's settings are among the objects of its role: the file in the ConfigMap, and the keys in that.
IN_CONFIG_MAP = {
    TRAEFIK: ("traefik.yml",),
    "ingress_traefik_ingress_nginx_options": ("traefik.yml", "providers", "kubernetesIngressNGINX"),
    "ingress_traefik_middlewares": ("dynamic.yml", "http", "middlewares"),
}
# The roles use these under another name, or in several templates.
TEMPLATE_OF = {"control_plane_apiserver_extra_arguments": "kube-apiserver.service"}


def written(name: str, settings: dict[str, Any]) -> Any:
    """Return settings in the format of an input."""
    if all_inputs()[name][1]["type"] == "dict":
        return settings
    return "\n".join(f"{'.'.join(map(json.dumps, path))} = {json.dumps(value)}" for path, value in leaves(settings))


def leaves(settings: Any, above: tuple[str, ...] = ()) -> Iterator[tuple[tuple[str, ...], Any]]:
    if isinstance(settings, dict) and (settings or not above):
        for key, value in settings.items():
            yield from leaves(value, (*above, key))
    else:
        yield above, settings


def nested(path: tuple[str, ...], value: Any) -> Any:
    return reduce(lambda inner, key: {key: inner}, reversed(path), value)


def refusals(**inputs: Any) -> list[str]:
    """Return what the validators of the kubelet's and of Traefik's record say."""
    validators = (hooks.records()[name]["validators"]["inputs"] for name in ("kubelet", "traefik"))
    return [str(fault) for path in validators for fault in hooks.function_at(path)({"a": inputs, "b": inputs})]


@cache
def variables(role: str) -> dict[str, Any]:
    found = {**next(iter(variables_of(role, "lab").values())), **computed_once("lab")}
    [instance] = found["cluster_facts"]["ingress_instances"]
    every = {**instance, "ingress_nginx": True, "gateway": True, "proxy_protocol": ["192.0.2.1"]}
    return {**found, f"{role}_instances": [every]}


def in_effect(name: str, settings: dict[str, Any], **more: Any) -> dict[str, Any]:
    """Return what a program reads with these extra settings. The readers refuse a duplicate key."""
    role = all_inputs()[name][0]
    own = [path for path in TEMPLATES if role_of(path) == role]
    [path] = [one for one in own if one.stem == TEMPLATE_OF.get(name) or name in one.read_text(encoding="utf-8")]
    text = rendered_with(path, {**variables(role), name: written(name, settings), **more})
    assert text.startswith("# Managed by plainkube.cluster")
    if ".service" in path.suffixes:
        return dict(re.findall(r"(?m)^  --([\w-]+)=(\S*)", text))
    if ".toml" in path.suffixes:
        return tomllib.loads(text)
    if "objects" not in path.parts:
        return dict(one_document(text, name).data)
    data = next(one["data"] for one in yaml.load_all(text, yaml.CSafeLoader) if one["kind"] == "ConfigMap")
    if name not in IN_CONFIG_MAP:
        return dict(data)
    file, *keys = IN_CONFIG_MAP[name]
    return dict(reduce(dict.__getitem__, keys, one_document(data[file], name).data))


def test_each_input_has_its_rules() -> None:
    assert sorted(yaml.safe_load(extra_settings.RULES.read_bytes())) == INPUTS


@pytest.mark.parametrize("name", INPUTS)
def test_a_new_key_in_each_section_arrives_and_the_role_s_keys_stay(name: str) -> None:
    own = dict(leaves(in_effect(name, {})))
    sections = {path[:length] for path in own for length in range(len(path))}
    added = {
        (*path, "added"): "x"
        for path in sections
        if not refusals(**{name: written(name, nested((*path, "added"), "x"))})
    }
    extra: dict[str, Any] = reduce(extra_settings.merged, (nested(path, "x") for path in added), {})
    assert ("added",) in added
    assert dict(leaves(in_effect(name, extra))) == own | added


@pytest.mark.parametrize("name", INPUTS)
def test_each_section_of_the_role_cannot_be_replaced(name: str) -> None:
    own = dict(leaves(in_effect(name, {})))
    for section in {path[:length] for path in own for length in range(1, len(path))}:
        assert refusals(**{name: written(name, nested(section, False))}), section


@pytest.mark.parametrize("name", INPUTS)
def test_a_key_of_the_role_gets_the_user_s_value(name: str) -> None:
    own = dict(leaves(in_effect(name, {})))
    free = [path for path in own if not refusals(**{name: written(name, nested(path, "x"))})]
    extra: dict[str, Any] = reduce(extra_settings.merged, (nested(path, "x") for path in free), {})
    found = dict(leaves(in_effect(name, extra)))
    # Snippets of NGINX are added to the role's.
    assert {path: str(found[path]).rpartition("\n")[2] for path in free} == dict.fromkeys(free, "x")
    assert found.keys() == own.keys()


def test_traefik_can_allow_external_names_in_any_spelling() -> None:
    extra = {"Providers": {"kubernetesingress": {"allowExternalNameServices": True}}}
    assert refusals(**{TRAEFIK: extra}) == []
    expected = in_effect(TRAEFIK, {})
    expected["providers"]["kubernetesIngress"]["allowExternalNameServices"] = True
    assert in_effect(TRAEFIK, extra) == expected


def test_an_access_log_from_extra_settings_has_no_queries() -> None:
    log = in_effect(TRAEFIK, {"accessLog": {"format": "common"}}, ingress_traefik_access_log=False)["accessLog"]
    assert (log["format"], log["fields"]["queryParameters"]) == ("common", {"defaultMode": "drop"})


@pytest.mark.parametrize(
    ("name", "value", "words"),
    [
        (TRAEFIK, {"entrypoints": {"web": {"http": {"middlewares": ["hush"]}}}}, "Use ingress_traefik_every_request."),
        (TRAEFIK, {"providers": {"kubernetesCRD": {}}}, "providers.kubernetesCRD cannot be set here"),
        (TRAEFIK, {"api.insecure": "hush"}, "Write a mapping for each part"),
        ("ingress_traefik_middlewares", {"try-again": {"retry": {}}}, "Choose another name."),
        ("ingress_traefik_every_request", ["missing"], '"missing" is not in ingress_traefik_middlewares'),
        ("node_extra_config", {"authentication": "hush"}, "authentication is not a mapping"),
        ("node_extra_config", {"seccompDefault": None}, "seccompDefault has no value"),
        ("control_plane_apiserver_extra_arguments", {"authorization_config": "hush"}, "locks removed hosts out"),
        ("container_runtime_extra_config", 'root = "/hush"', "Mount the disk"),
    ],
)
def test_a_refusal_has_the_remedy_and_no_value(name: str, value: Any, words: str) -> None:
    [said] = refusals(**{name: value})
    assert (said.startswith(f"inventory: {name}: "), words in said, "hush" in said) == (True, True, False), said


def test_other_checks_report_a_wrong_type() -> None:
    assert refusals(container_runtime_extra_config="[", node_extra_config=[1], ingress_traefik_every_request=1) == []


SCALARS = st.booleans() | st.integers(-(2**62), 2**62) | st.just(0.25) | st.sampled_from(["no", "1e3", "010", "\x7f"])
VALUES = st.recursive(
    SCALARS | st.text(max_size=5),
    lambda inner: st.lists(inner, max_size=2) | st.dictionaries(st.text(max_size=3), inner, max_size=2),
    max_leaves=5,
)


@given(VALUES)
def test_any_value_survives_both_formats(value: Any) -> None:
    expected = {"a": {"own": 1, "b": value}}
    assert one_document(extra_settings.in_yaml("# Ours\na: {own: 1}\n", {"a": {"b": value}}), "a").data == expected
    assert (
        tomllib.loads(extra_settings.in_toml("# Ours\na.own = 1\n", f"a.b = {extra_settings._toml(value)}")) == expected
    )
