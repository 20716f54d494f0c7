# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Downloads from a loopback server that simulates the failures of real servers."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._artifacts import download as downloads
from ansible_collections.plainkube.cluster.plugins.module_utils._artifacts.download import (
    DownloadError,
    checksum_in,
    download,
    fetch_text,
    probe,
)

SUM, OTHER = "a" * 64, "b" * 64
CONTENT = bytes(range(256)) * 40


def test_a_file_arrives_whole(web: Any, tmp_path: Path) -> None:
    web.files["/file"] = CONTENT
    download(f"{web.url}/file", str(tmp_path / "file"))
    assert (tmp_path / "file").read_bytes() == CONTENT


@pytest.mark.parametrize("ranges", [True, False])
def test_a_connection_that_breaks_off_once_is_gone_on_with(web: Any, tmp_path: Path, ranges: bool) -> None:
    web.files["/file"], web.break_off["/file"], web.ranges = CONTENT, 1, ranges
    download(f"{web.url}/file", str(tmp_path / "file"), pause=0)
    assert (tmp_path / "file").read_bytes() == CONTENT
    assert len(web.asked) == 2


def test_one_that_always_breaks_off_is_said_with_numbers(web: Any, tmp_path: Path) -> None:
    web.files["/file"], web.break_off["/file"], web.ranges = CONTENT, 9, False
    with pytest.raises(DownloadError, match=r"/file: the connection was lost after 5120 of 10240 bytes \(tried 3"):
        download(f"{web.url}/file", str(tmp_path / "file"), pause=0)


def test_an_answer_that_will_not_change_is_not_asked_for_again(web: Any, tmp_path: Path) -> None:
    with pytest.raises(DownloadError, match="/file: the server answered 404 Not Found") as caught:
        download(f"{web.url}/file", str(tmp_path / "file"))
    assert caught.value.status == 404
    assert len(web.asked) == 1


def test_a_server_that_sends_and_sends_does_not_fill_the_disk(
    web: Any, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(downloads, "CHUNK", 1024)
    monkeypatch.setattr(downloads, "LARGEST", 4096)
    web.files["/file"] = CONTENT
    with pytest.raises(DownloadError, match="/file: the file is larger than any artifact"):
        download(f"{web.url}/file", str(tmp_path / "file"))
    assert (tmp_path / "file").stat().st_size <= 4096 + 1024
    assert len(web.asked) == 1


def test_a_server_that_is_not_there_is_named() -> None:
    with pytest.raises(DownloadError, match=r"http://127.0.0.1:9/x: Connection refused"):
        fetch_text("http://127.0.0.1:9/x")


def test_a_proxy_is_asked_for_what_only_it_reaches(web: Any, tmp_path: Path) -> None:
    url = "http://publisher.invalid/file"
    web.files[url] = CONTENT
    probe(url, proxy=web.url)
    download(url, str(tmp_path / "file"), proxy=web.url)
    assert (tmp_path / "file").read_bytes() == CONTENT


@pytest.mark.parametrize(
    ("url", "said"),
    [
        ("http://publisher.invalid/file", "the server answered 404 Not Found"),
        # HTTPS needs a CONNECT tunnel, which this server does not support.
        ("https://publisher.invalid/file", "501"),
    ],
)
def test_a_fault_behind_a_proxy_names_it_without_its_password(web: Any, url: str, said: str) -> None:
    proxy = web.url.replace("//", "//me:hush@")
    with pytest.raises(DownloadError, match=f"{url} through the proxy 127.0.0.1:[0-9]+: .*{said}") as caught:
        fetch_text(url, proxy=proxy)
    assert "hush" not in str(caught.value)


@pytest.mark.parametrize(
    ("text", "found"),
    [
        (f"{SUM}\n", SUM),
        (SUM.upper(), SUM),
        (f"{SUM}  etcd.tgz\n", SUM),
        (f"{SUM} *etcd.tgz\n", SUM),
        (f"{OTHER}  other.tgz\n{SUM}  ./release/etcd.tgz\n", SUM),
        (f"{OTHER}  other.tgz\n", None),
        (f"SHA256 (other.tgz) = {OTHER}\nSHA256 (etcd.tgz) = {SUM}\n", SUM),
        (f"SHA2-256(etcd.tgz)= {SUM}\n", SUM),
        (f"# From the release page\n{SUM}\n", SUM),
        (f"{SUM} *C:\\My files\\etcd.tgz\r\n", SUM),
        ('{"assets": 1}', None),
        (f'{{"assets": [{{"name": "other.tgz"}}, {{"name": "etcd.tgz", "digest": "sha256:{SUM}"}}]}}', SUM),
        ('{"assets": [{"name": "etcd.tgz", "digest": null}]}', None),
        ('{"message": "Not Found"}', None),
        ("{", None),
        ("<html>Not found</html>", None),
        ("", None),
    ],
)
def test_a_checksum_is_found_as_publishers_write_it(text: str, found: str | None) -> None:
    assert checksum_in(text, "linux/etcd.tgz") == found
