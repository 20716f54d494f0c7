# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Which commands install packages. The lab's stock hosts run them for real."""

from __future__ import annotations

from collections.abc import Sequence
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._packages import installing, package_database
from ansible_collections.plainkube.cluster.plugins.module_utils._packages.installing import PackageError, install

LISTS = [{"Debian": ["socat", "haproxy"], "RedHat": ["socat"]}, {"Debian": ["socat"]}]


class Host:
    """A Debian host that has socat. The steps in `failing` fail."""

    def __init__(self) -> None:
        self.packages = ["socat"]
        self.steps: list[str] = []
        self.failing: set[str] = set()

    def output(self, argv: Sequence[str], *_more: Any) -> str:
        if argv[0] == "dpkg-query":
            return " ".join(self.packages)
        [step] = {"--configure", "update", "install", "disable", "mask", "unmask"} & set(argv)
        self.steps.append(step)
        if step in self.failing:
            raise PackageError(f"{' '.join(argv)}: E: {step} has failed")
        if step == "install":
            assert "--no-remove" in argv
            self.packages = sorted({*self.packages, *(name.partition("=")[0] for name in argv[argv.index("--") + 1 :])})
        return ""


@pytest.fixture
def host(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> Host:
    found = Host()
    monkeypatch.setattr(installing, "text_of", lambda path: "ID=ubuntu\nID_LIKE=debian\n")
    monkeypatch.setattr(installing, "DPKG_JOURNAL", str(tmp_path))
    monkeypatch.setattr(installing.commands, "output", found.output)
    monkeypatch.setattr(package_database, "installed", lambda family, names: found.packages)
    return found


def test_a_dry_run_only_names_what_is_missing(host: Host) -> None:
    assert (install(LISTS, check_mode=True), host.steps) == (["haproxy"], [])


def test_an_unknown_distribution_is_refused(host: Host, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(installing, "text_of", lambda path: "ID=suse\n")
    with pytest.raises(PackageError, match="is not supported: use Debian or RedHat"):
        install(LISTS, check_mode=True)


def test_lists_are_updated_first_and_only_if_something_is_missing(host: Host) -> None:
    assert install(LISTS, check_mode=False) == ["haproxy"]
    assert install(LISTS, check_mode=False) == []
    assert host.steps == ["mask", "update", "install", "unmask", "disable"]


@pytest.mark.parametrize(
    ("there", "steps"), [([], ["mask", "update", "install", "unmask", "disable"]), (["rsyslog"], ["update", "install"])]
)
def test_only_an_rsyslog_that_we_install_is_disabled(host: Host, there: list[str], steps: list[str]) -> None:
    host.packages = there
    install([{"Debian": ["rsyslog", "rsyslog-gnutls"]}], check_mode=False)
    assert host.steps == steps


def test_an_haproxy_that_was_there_keeps_running(host: Host) -> None:
    host.packages = ["haproxy"]
    assert (install(LISTS, check_mode=False), host.steps) == (["socat"], ["update", "install"])


def test_a_name_with_a_version_is_no_change_if_it_is_installed(host: Host) -> None:
    assert install([{"Debian": ["socat=1.7"]}], check_mode=False) == []


@pytest.mark.parametrize(
    ("system", "answer"), [("debian", "installed other, haproxy (= 3)"), ("rhel", "other\nhaproxy")]
)
def test_a_package_that_provides_the_name_is_accepted(
    host: Host, monkeypatch: pytest.MonkeyPatch, system: str, answer: str
) -> None:
    monkeypatch.setattr(installing, "text_of", lambda path: f"ID={system}\n")
    monkeypatch.setattr(installing.commands, "output", lambda *arguments: answer)
    assert install([{"Debian": ["haproxy", "kmod"], "RedHat": ["haproxy", "kmod"]}], check_mode=True) == ["kmod"]


def test_an_interrupted_installation_is_finished_first(host: Host, tmp_path: Path) -> None:
    (tmp_path / "0001").touch()
    install(LISTS, check_mode=False)
    assert host.steps[:3] == ["mask", "--configure", "update"]


def test_a_dead_source_only_matters_if_the_installation_fails(host: Host) -> None:
    host.failing = {"update", "install"}
    with pytest.raises(PackageError, match=r"(?s)^Cannot install haproxy\..*install has failed.*: apt-get update"):
        install(LISTS, check_mode=False)
    host.failing = {"update"}
    assert install(LISTS, check_mode=False) == ["haproxy"]
