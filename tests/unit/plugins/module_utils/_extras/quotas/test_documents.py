# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Tenants documents as people write them."""

from __future__ import annotations

import difflib

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._extras.quotas.documents import load_document
from ansible_collections.plainkube.cluster.plugins.module_utils._extras.quotas.errors import DocumentError
from ansible_collections.plainkube.cluster.plugins.plugin_utils._run.data_files import document

SCHEMA = document("tenants.schema.json")
SHOP = "tenants: {shop: {profile: web, namespaces: [shop]}}\n"


def profile(text):
    return f"{SHOP}profiles:\n  web:\n    {text}\n"


def hard(text):
    return profile(f"quotas: {{q: {{hard: {{{text}}}}}}}")


@pytest.fixture
def load(tmp_path):
    def loaded(text, encoding="utf-8"):
        (tmp_path / "tenants.yml").write_text(text, encoding=encoding)
        return load_document(None, str(tmp_path / "tenants.yml"), SCHEMA)

    return loaded


def test_numbers_are_names_and_zeros_are_not_octal(load):
    text = "tenants: {4711: {profile: y, namespaces: [010]}}\nprofiles: {y: {quotas: {1: {hard: {pods: 010}}}}}\n---\n"
    read = load(text, "utf-16")
    assert read.tenants["4711"].entries[0].name == "010"
    assert [(quota.name, quota.hard) for quota in read.profiles["y"].quotas] == [("1", {"pods": "10"})]


@pytest.mark.parametrize(
    "text",
    [
        hard("requests.nvidia.com/gpu: 1, limits.nvidia.com/gpu: 1, count/jobs.batch: 1_000, count/pods: 01"),
        hard("gold.storageclass.storage.k8s.io/requests.storage: 0, hugepages-2Mi: 4Mi, cpu: 1k, limits.cpu: 1M"),
        hard("memory: 1288490188800m, limits.memory: 1.5e9, requests.storage: 512Ki"),
        profile("limit_range: {container: {min: {memory: 1}, max_limit_request_ratio: {memory: 2}}}"),
        profile("disruption_budget: {max_unavailable: 01}"),
        hard("pods: 1") + "reserve: {pods: 9, nvidia.com/gpu: 1}\novercommit: {cpu: 1.50, requests.nvidia.com/gpu: 1}",
    ],
)
def test_what_is_unusual_but_works_is_accepted(load, text):
    assert list(load(text).profiles) == ["web"]


@pytest.mark.parametrize(
    ("text", "place", "advice"),
    [
        (hard("nvidia.com/gpu: 1"), "line 4: profiles.web.quotas.q.hard[nvidia.com/gpu]", "requests.nvidia.com/gpu?"),
        (hard("limits.nvidia.com/gpu: 1, requests.nvidia.com/gpu: 2"), "line 4", "requests.nvidia.com/gpu?"),
        (hard("requests/cpu: 500m"), "line 4", "Did you mean requests.cpu?"),
        (hard("count/deployments: 5"), "line 4", "Did you mean count/deployments.apps?"),
        (hard("gold.storageclass/requests.storage: 1Gi"), "line 4", "<class>.storageclass.storage.k8s.io/"),
        (hard("memory: 512"), "line 4", "512 means 512 bytes. Did you mean 512Mi or 512Gi?"),
        (hard("limits.cpu: 500M"), "line 4", "Did you mean 500m?"),
        (hard("pods: '" + "1" * 5000 + "'"), "line 4", "more than 500 digits"),
        (hard("pods: {{ pods }}"), "line 4: profiles.web.quotas.q.hard.pods", "render it first"),
        (hard("pods: '{{ pods }}', cpu: 1"), "line 4", "Templates are not rendered here"),
        (hard("pods: !vault x"), "line 4: profiles.web.quotas.q.hard.pods", "write the value itself"),
        (hard("pods: 1, pods: 2"), "line 4", "duplicate key"),
        (profile("limit_range: {container: {default: {memory: 512m}}}"), "line 4", "Did you mean 512Mi?"),
        (profile("limit_range: {container: {default: {requests/cpu: 1}}}"), "line 4", "or a device"),
        (profile("disruption_budget: {maxUnavailable: 1}"), "line 4", "Rename it to max_unavailable."),
        (hard("pods: 1") + "reserve: {requests.memory: 4Gi}", "line 5: reserve[requests.memory]", "mean memory?"),
        (hard("pods: 1") + "reserve: {memory: 4}", "line 5: reserve.memory", "4Gi?"),
        (hard("pods: 1") + "overcommit: {limit.memory: 1}", "line 5", "Did you mean limits.memory?"),
        (hard("pods: 1") + "overcommit: {requests.storage: 1}", "line 5", "cannot be compared with the nodes"),
        (hard("pods: 1") + "overcommit: {cpu: 1, requests.cpu: 2}", "line 5", "differ, but mean the same"),
        (SHOP + "profiles: [{name: web}]", "line 2: profiles", "must be a mapping of names to profiles"),
        (hard("pods: 1").replace("[shop]", "[\n a,\n 2024]"), "line 3: tenants.shop.namespaces[1]", "in quotes"),
        (hard("pods: 1").replace("[shop]", '["shop\\n"]'), "line 1: tenants.shop.namespaces[0]", "at most 63"),
    ],
    ids=lambda text: text[-30:],
)
def test_one_mistake_is_one_fault_with_its_place_and_advice(load, text, place, advice):
    with pytest.raises(DocumentError) as error:
        load(text)
    head, fault = str(error.value).split("\n")
    assert head.endswith("tenants.yml has one fault; nothing was written.")
    assert fault.startswith(f"- {place}")
    assert advice in fault


def test_many_wrong_tenants_are_counted_without_a_search_for_each(monkeypatch):
    searches = []
    monkeypatch.setattr(difflib, "get_close_matches", lambda *given, **_options: searches.append(given))
    tenants = {f"t{number}": {"profile": "wbe", "namespaces": [f"a{number}", f"b{number}"]} for number in range(300)}
    with pytest.raises(DocumentError, match=r"has 300 faults(.*\n){101}- and 200 more$"):
        load_document({"tenants": tenants, "profiles": {"web": {}}}, None, SCHEMA)
    assert len(searches) == 100
