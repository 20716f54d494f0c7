# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Kubeconfigs as people write them."""

from __future__ import annotations

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._base.errors import PlainkubeError
from ansible_collections.plainkube.cluster.plugins.module_utils._kubernetes.api import (
    DIRECT,
    Forbidden,
    configuration_of,
    problem_lines,
    request_of,
)
from ansible_collections.plainkube.cluster.plugins.module_utils._kubernetes.client_settings import credentials

GOOD = """\
current-context: 2024
contexts:
- name: "2024"
  context: {cluster: c, user: me}
clusters:
- name: c
  cluster:
    server: https://127.0.0.1:3
    insecure-skip-tls-verify: false
users:
- name: me
  user:
    token: s3cret
"""
BEARER = {"authorization": "Bearer s3cret"}


@pytest.fixture
def load(tmp_path):
    def loaded(text, encoding="utf-8", **options):
        (tmp_path / "config").write_text(text, encoding=encoding)
        return configuration_of({"kubeconfig": str(tmp_path / "config"), **options}, DIRECT)

    return loaded


@pytest.mark.parametrize("token", ["token: s3cret", "token: |\n      s3cret", "tokenFile: token"])
def test_a_token_loses_its_line_break(load, tmp_path, token):
    (tmp_path / "token").write_text("s3cret\n")
    configuration = load(GOOD.replace("token: s3cret", token) + "---\n", "utf-16")
    assert (configuration.host, configuration.verify_ssl) == ("https://127.0.0.1:3", True)
    assert credentials(configuration) == BEARER


def test_other_credentials_need_no_user(load):
    assert credentials(load(GOOD.replace("user: me", "user: you"), api_key="s3cret\n")) == BEARER


def test_a_plugin_runs_in_the_folder_of_the_kubeconfig(load, tmp_path):
    version = "client.authentication.k8s.io/v1"
    answer = f'{{"apiVersion": "{version}", "kind": "ExecCredential", "status": {{"token": "s3cret"}}}}'
    (tmp_path / "answer").write_text(answer)
    plugin = f"exec: {{apiVersion: {version}, command: cat, args: [answer]}}"
    assert credentials(load(GOOD.replace("token: s3cret", plugin))) == BEARER


def test_several_files_are_merged_and_keep_their_folders(tmp_path, monkeypatch):
    first, users = GOOD.replace("token: s3cret", "tokenFile: token").split("users:")
    (tmp_path / "own").mkdir()
    for name, text in {"first": first, "own/second": f"users:{users}", "own/token": "s3cret"}.items():
        (tmp_path / name).write_text(text)
    monkeypatch.setenv("KUBECONFIG", f"{tmp_path}/first:{tmp_path}/missing::{tmp_path}/own/second")
    assert credentials(configuration_of({}, DIRECT)) == BEARER


@pytest.mark.parametrize(
    ("old", "new", "message"),
    [
        ("false", '"false"', "config: line 9: clusters[0].cluster.insecure-skip-tls-verify: must be true or false"),
        ("user: me", "user: mee", "line 4: contexts[0].context.user: user 'mee' does not exist. The users are me."),
        ("cluster: c,", "", "line 4: contexts[0].context.cluster: must be the name of a cluster"),
        ("current-context: 2024", "", "current-context: must be the name of a context. The contexts are 2024."),
        ("token:", "tokn:", "line 12: users[0].user: has no credentials"),
        ("token: s3cret", "client-key-data: s3cret...", "line 13: users[0].user.client-key-data: is not base64"),
        ("s3cret", '"s3cret\\nmore"', "The token for the API has a line break"),
        ("s3cret", "[s3cret]", "users[0].user.token: must be text"),
        ("s3cret", "s3cret\n- {name: me, user: {token: other}}", "line 14: users[1].name: two users have this name"),
        ("- name: me", "  name: me", "line 10: users: must be a list"),
        ("https://", "https:/", "line 8: clusters[0].cluster.server: must be a URL"),
        (GOOD, "[" * 1000 + "]" * 1000, "nested more than 100 levels"),
        (GOOD, "", "the file is empty"),
    ],
    ids=lambda text: text[:20],
)
def test_a_mistake_is_named_without_the_token(load, old, new, message):
    with pytest.raises(PlainkubeError) as error:
        load(GOOD.replace(old, new))
    assert message in str(error.value)
    assert "s3cret" not in str(error.value)


def test_a_kubeconfig_s_text_is_not_shown_as_a_path():
    with pytest.raises(PlainkubeError, match=r"^kubeconfig must be a path or a mapping[^\n]*$"):
        configuration_of({"kubeconfig": GOOD}, DIRECT)


def test_nobody_is_told_to_grant_permissions_to_anonymous_users():
    refusal = Forbidden(request_of("list", "/api/v1/pods"), 'User "system:anonymous" cannot list resource "pods"')
    assert problem_lines([refusal])[0].startswith("list pods: the request had no credentials")
