# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What counts is the value in the kernel, not the one in our file."""

from __future__ import annotations

from pathlib import Path

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._checks import checks
from ansible_collections.plainkube.cluster.plugins.module_utils._host import files, files_io, sysctls

WANTED = {"net.ipv4.ip_forward": "1", "kernel.panic": "10"}


def write(root: Path, path: str, text: str) -> None:
    (root / path).parent.mkdir(parents=True, exist_ok=True)
    (root / path).write_text(text)


@pytest.fixture
def host(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """A host with our file, on which something has switched forwarding off."""
    write(tmp_path, "zz-plainkube.conf", "net.ipv4.ip_forward = 1\nnet.not.loaded = 1\n")
    write(tmp_path, "proc/net/ipv4/ip_forward", "0\n")
    monkeypatch.setattr(sysctls, "OUR_FILE", str(tmp_path / "zz-plainkube.conf"))
    monkeypatch.setattr(sysctls, "KERNEL", str(tmp_path / "proc"))
    monkeypatch.setattr(sysctls, "LEGACY_FILE", str(tmp_path / "sysctl.conf"))
    return tmp_path


def test_a_value_is_locked_only_if_it_is_wrong_and_cannot_be_written(host: Path, monkeypatch) -> None:
    assert sysctls.locked(WANTED) == []
    monkeypatch.setattr(sysctls.os, "access", lambda *_arguments: False)
    assert sysctls.locked(WANTED) == ["net.ipv4.ip_forward is 0, not 1"]
    assert sysctls.locked({"net.ipv4.ip_forward": "0"}) == []


def test_all_spellings_of_a_setting_are_read() -> None:
    text = "# a = 1\n; b = 2\n-net/ipv4/ip_forward=1\n  net.ipv4.ip_forward =\t0 \r\nrange = 1\t2\n-excluded.key\n"
    assert sysctls.parse(text) == {"net.ipv4.ip_forward": "0", "range": "1 2"}


def test_our_file_counts_as_changed_until_the_kernel_has_its_values(host: Path) -> None:
    def reasons() -> list[str]:
        found = files_io.inspect(files.Wanted(sysctls.OUR_FILE, files.FILE))
        same = files.Wanted(
            sysctls.OUR_FILE, files.FILE, found.mode, uid=found.uid, gid=found.gid, content=found.content
        )
        return files.reasons(same, found)

    assert reasons() == ["net.ipv4.ip_forward is 0, not 1"]
    write(host, "proc/net/ipv4/ip_forward", "1\n")
    assert reasons() == []


def test_the_health_check_names_the_file_that_sets_another_value(host: Path) -> None:
    write(host, "sysctl.conf", "net.ipv4.ip_forward=0\n")
    result = checks.attempt({"type": "sysctls"})
    assert (result.ok, result.seen) == (False, "net.ipv4.ip_forward is 0, not 1")
    assert result.advice == f"remove net.ipv4.ip_forward = 0 from {host}/sysctl.conf, then run site.yml"
    write(host, "proc/net/ipv4/ip_forward", "1\n")
    assert checks.attempt({"type": "sysctls"}).ok


def test_only_files_that_are_applied_after_ours_contradict_it(tmp_path: Path) -> None:
    write(tmp_path, "etc/sysctl.d/99-hardening.conf", "net.ipv4.ip_forward=0")
    write(tmp_path, "etc/sysctl.d/zzz-last.conf", "kernel.panic=0\nnet.ipv4.ip_forward=1\nvm.swappiness=1")
    write(tmp_path, "usr/lib/sysctl.d/zzz-masked.conf", "kernel.panic=0")
    write(tmp_path, "etc/sysctl.d/zzz-masked.conf", "")
    assert sysctls.contradictions(WANTED, str(tmp_path)) == {"/etc/sysctl.d/zzz-last.conf": ["kernel.panic = 0"]}
