# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Where an artifact comes from, and which checksum applies."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._artifacts.artifacts import ArtifactsError
from ansible_collections.plainkube.cluster.plugins.module_utils._artifacts.catalogue import Artifact
from ansible_collections.plainkube.cluster.plugins.module_utils._artifacts.proxies import Proxy
from ansible_collections.plainkube.cluster.plugins.module_utils._artifacts.sources import (
    NoChecksumError,
    no_checksum,
    supply,
)

SUM, OTHER = "a" * 64, "b" * 64


def artifact(**changes: Any) -> Artifact:
    values: dict[str, Any] = {
        "name": "tool",
        "version": "1",
        "arch": "amd64",
        "kind": "file",
        "file": "linux/amd64/tool",
        "url": "https://example.com/tool",
        "published": "",
        "sha256": SUM,
        "members_in": "",
        "members": ("tool",),
        "links": "",
    }
    return Artifact(**{**values, **changes})


def mirror(folder: Path, note: str, built: bool) -> Path:
    path = folder / "tool/1/linux/amd64/tool"
    path.parent.mkdir(parents=True)
    path.write_bytes(b"x")
    path.with_name("tool.sha256").write_text(note)
    if built:
        path.with_name("tool.built").write_text("module v1\n")
    return path


def test_upstream_trusts_the_pinned_sum_without_asking() -> None:
    supplied = supply(artifact(), "upstream", "")
    assert (supplied["url"], list(supplied["sums"])) == ("https://example.com/tool", [SUM])


def test_upstream_asks_the_publisher_for_what_is_not_pinned(web: Any) -> None:
    published = f"{web.url}/SHA256SUMS"
    wanted = artifact(sha256="", published=published)
    web.files["/SHA256SUMS"] = f"{OTHER}  tool\n".encode()
    assert supply(wanted, "upstream", "")["sums"] == {OTHER: f"published at {published}"}
    web.files["/SHA256SUMS"] = f"{OTHER}  another\n".encode()
    with pytest.raises(ArtifactsError, match="contains no SHA-256 for linux/amd64/tool"):
        supply(wanted, "upstream", "")
    web.files.clear()
    with pytest.raises(ArtifactsError, match=r"tool 1: cannot get its checksum: .*404.*has been released"):
        supply(wanted, "upstream", "")


def test_host_and_controller_use_the_same_proxy(web: Any) -> None:
    published = "http://publisher.invalid/SHA256SUMS"
    web.files[published] = f"{OTHER}  tool\n".encode()
    proxy = Proxy(web.url, ("mirror.example.com",))
    supplied = supply(artifact(sha256="", published=published), "upstream", "", proxy)
    assert (supplied["proxy"], list(supplied["sums"])) == (web.url, [OTHER])
    assert supply(artifact(), "https://mirror.example.com/m", "", proxy)["proxy"] == ""


SOURCES = ["push", "https://mirror.example.com/m/", "file:///srv/mirror"]


@pytest.mark.parametrize("source", SOURCES)
@pytest.mark.parametrize(
    ("pinned", "built", "sums"),
    [(SUM, False, [SUM]), (SUM, True, [SUM, OTHER]), ("", False, [OTHER]), ("", True, [OTHER])],
)
def test_what_the_controller_noted_counts_for_what_it_built_and_for_what_is_not_pinned(
    tmp_path: Path, source: str, pinned: str, built: bool, sums: list[str]
) -> None:
    mirror(tmp_path, f"{OTHER}  tool\n", built)
    supplied = supply(artifact(sha256=pinned), source, str(tmp_path))
    assert list(supplied["sums"]) == sums
    assert supplied["built"] == ([OTHER] if built else [])


def test_where_a_file_is_in_each_form_of_a_mirror(tmp_path: Path) -> None:
    path = mirror(tmp_path, "", False)
    found = [supply(artifact(), source, str(tmp_path)) for source in SOURCES]
    assert found[0]["local"] == str(path)
    assert found[1]["url"] == "https://mirror.example.com/m/tool/1/linux/amd64/tool"
    assert found[2]["path"] == "/srv/mirror/tool/1/linux/amd64/tool"


@pytest.mark.parametrize("source", SOURCES[1:])
@pytest.mark.parametrize("folder", ["", "/nowhere"])
def test_a_mirror_is_not_asked_for_the_checksum_that_the_controller_lacks(source: str, folder: str) -> None:
    with pytest.raises(NoChecksumError, match="tool 1: no checksum is known, and those of a mirror are not trusted"):
        supply(artifact(sha256=""), source, folder)


def test_one_message_names_all_that_no_checksum_proves() -> None:
    text = no_checksum([artifact(), artifact(name="other", version="2")])
    assert text.startswith("tool 1, other 2: no checksum is known")
    assert "Run plainkube.cluster.fill_mirror on a machine" in text


def test_an_image_is_pushed_when_the_rest_comes_from_upstream(tmp_path: Path) -> None:
    image = artifact(kind="image", url="", sha256="", image={"reference": "example.com/tool:1"})
    path = mirror(tmp_path, f"{OTHER}  tool\n", True)
    assert supply(image, "upstream", str(tmp_path))["local"] == str(path)


@pytest.mark.parametrize(
    ("note", "said"),
    [
        (None, r"tool does not exist on the controller. Run plainkube.cluster.fill_mirror"),
        ("", r"tool.sha256 contains no SHA-256 for tool. Run plainkube.cluster.fill_mirror"),
    ],
)
def test_what_the_folder_lacks_is_said_with_the_command_that_brings_it(
    tmp_path: Path, note: str | None, said: str
) -> None:
    if note is not None:
        mirror(tmp_path, note, False)
    with pytest.raises(ArtifactsError, match=said):
        supply(artifact(sha256=""), "push", str(tmp_path))


def test_no_folder_is_said() -> None:
    with pytest.raises(ArtifactsError, match="set plainkube_artifact_folder"):
        supply(artifact(), "push", "")
