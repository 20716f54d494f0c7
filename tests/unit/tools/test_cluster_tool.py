# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""tools/cluster: what make cluster waits for, what it does meanwhile, and the demo application that it ends with."""

from __future__ import annotations

import importlib.util
import json
import os
import sys
from datetime import UTC, datetime
from importlib.machinery import SourceFileLoader
from pathlib import Path
from typing import Any

import pytest
import yaml
from ansible_collections.plainkube.cluster.plugins.module_utils._artifacts.catalogue import entries, load
from ansible_collections.plainkube.cluster.plugins.module_utils._extras.audit.audits import evaluate
from ansible_collections.plainkube.cluster.plugins.module_utils._extras.audit.rules import rules_of
from ansible_collections.plainkube.cluster.plugins.module_utils._extras.audit.subjects import Cluster
from ansible_collections.plainkube.cluster.plugins.plugin_utils._extras.audit_data import shipped_rules

CHECKOUT = Path(__file__).resolve().parents[3]
SPEC = importlib.util.spec_from_loader("cluster", SourceFileLoader("cluster", str(CHECKOUT / "tools/cluster")))
assert SPEC and SPEC.loader
tool = importlib.util.module_from_spec(SPEC)
sys.modules[SPEC.name] = tool
SPEC.loader.exec_module(tool)


class Recorded(tool.Phases):
    """Phases that run nothing."""

    def __init__(self) -> None:
        super().__init__()
        self.commands: list[list[str]] = []

    def run(self, title: str, *commands: Any) -> None:
        self.commands += [[str(word) for word in command] for command in commands]


def python(text: str) -> Any:
    return tool.Job([sys.executable, "-c", text])


@pytest.mark.parametrize("built", [True, False])
def test_a_new_cluster_does_not_wait_for_its_ingress_controller(
    built: bool, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(tool, "PATIENCE_SECONDS", 30 if built else 0)
    done = tmp_path / "done"
    wait = f"import pathlib, time; [time.sleep(0.05) for _ in range(600) if not pathlib.Path({str(done)!r}).exists()]"
    later = python("print('there')" if built else wait)
    phases = Recorded()
    original = phases.run
    monkeypatch.setattr(phases, "run", lambda title, *commands: (done.touch(), original(title, *commands)))
    tool.install(phases, ["site"], later, new=True)
    assert phases.commands == ([] if built else [["site", "-e", "plainkube_ingress=none"]]) + [["site"]]


def test_an_existing_cluster_keeps_its_ingress_controller(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(tool, "PATIENCE_SECONDS", 0)
    phases = Recorded()
    tool.install(phases, ["site"], python("import time; time.sleep(1)"), new=False)
    assert phases.commands == [["site"]]


def test_downloads_and_builds_are_announced_before_anything_is_created(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(tool, "prepare", lambda *arguments, **options: None)
    monkeypatch.setattr(tool, "describe", lambda inventory: {"artifacts": ["runc=1.4.3", "traefik=3.7.10"]})
    monkeypatch.setattr(tool, "Job", lambda command: pytest.fail("the fill started first"))
    monkeypatch.setattr(
        tool.Phases, "run", lambda self, title, command: "check" in command or sys.exit(" ".join(map(str, command)))
    )
    with pytest.raises(SystemExit, match=r"--how auto --only runc=1\.4\.3 --only traefik=3\.7\.10 --dry-run$"):
        tool.up(CHECKOUT / "inventories/lab", "auto")


def test_a_lab_without_root_is_refused_before_anything_is_installed(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(os, "geteuid", lambda: 1000)
    monkeypatch.setattr(sys, "argv", ["cluster", "up"])
    monkeypatch.setattr(tool, "up", lambda *arguments: pytest.fail("it has started"))
    with pytest.raises(SystemExit, match="A lab needs root"):
        tool.main()


def test_a_job_shows_its_output_when_it_is_waited_for(capfdbinary: pytest.CaptureFixture[bytes]) -> None:
    job = python("print('built', flush=True); raise SystemExit('no Go')")
    with pytest.raises(SystemExit, match="'Artifacts' failed"):
        tool.Phases().finish("Artifacts", job)
    assert b"built\nno Go\n" in capfdbinary.readouterr().out


def test_a_job_ends_with_its_first_command_that_fails(capfdbinary: pytest.CaptureFixture[bytes]) -> None:
    commands = [[sys.executable, "-c", f"print({text!r}); raise SystemExit({status})"] for text, status in
                [("the 'first'", 0), ("second", 3), ("third", 0)]]  # fmt: skip
    with pytest.raises(SystemExit, match="exit status 3"):
        tool.Phases().finish("Environment", tool.Job(*commands))
    assert capfdbinary.readouterr().out.endswith(b"\nthe 'first'\nsecond\n")


def test_a_job_ends_with_the_program_and_takes_its_compilers_along(tmp_path: Path) -> None:
    pipe = tmp_path / "pipe"
    os.mkfifo(pipe)
    compiler = f"import time; pipe = open({str(pipe)!r}, 'w'); time.sleep(30); print('done', file=pipe, flush=True)"
    job = python(f"import subprocess, sys; subprocess.run([sys.executable, '-c', {compiler!r}])")
    # The pipe opens once the compiler runs, and closes when it ends.
    with pipe.open() as written:
        job.stop()
        assert written.read() == ""
    assert job.ends_within(30)


def test_only_what_the_ingress_controller_needs_comes_later() -> None:
    assert set(tool.OF_INGRESS) <= set(entries(load()))
    artifacts = ["etcd=3.7.3", "gateway-api=1.6.1", "kubelet=1.37.3", "traefik=3.7.10"]
    assert tool.in_two_steps(artifacts) == (["etcd=3.7.3", "kubelet=1.37.3"], ["gateway-api=1.6.1", "traefik=3.7.10"])


# The demo application


def demo() -> list[dict[str, Any]]:
    return list(yaml.safe_load_all((CHECKOUT / tool.DEMO).read_text(encoding="utf-8")))


def test_the_demo_runs_an_image_that_every_cluster_has() -> None:
    [entry] = [entry for entry in load()["artifacts"] if entry["names"] == ["agnhost"]]
    images = {entry["image"]["reference"].format(version=version) for version in entry["versions"]}
    [deployment] = [thing for thing in demo() if thing["kind"] == "Deployment"]
    assert {container["image"] for container in deployment["spec"]["template"]["spec"]["containers"]} <= images


def test_the_demo_has_none_of_the_faults_that_the_audit_finds() -> None:
    cluster = Cluster()
    for thing in demo():
        cluster.add(thing["kind"], thing)
    audit = evaluate(cluster.subjects(), rules_of(shipped_rules(), []), datetime(2026, 12, 1, tzinfo=UTC))
    found = {finding.rule for finding in audit.findings if finding.namespace == "demo"}
    # Quotas and limits are up to the administrator, and Services only have endpoints once pods run.
    assert found == {"namespace-without-quota", "namespace-without-limits", "service-without-endpoints"}


def test_nodes_cannot_write_escape_sequences_or_lines_of_their_own(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    """The summary of make cluster shows what nodes report about themselves."""
    python = tmp_path / "bin" / "python"
    python.parent.mkdir()
    answer = json.dumps(["alpha  Debian\x1b[2J\x9b31m\rbeta\nbeta  Ready"])
    python.write_text(f"#!/bin/sh\ncat <<'END'\n{answer}\nEND\n")
    python.chmod(0o755)
    monkeypatch.setattr(tool, "VENV", tmp_path)
    assert tool.nodes_table("admin.conf") == [r"alpha  Debian\x1b[2J\x9b31m\rbeta beta  Ready"]


def test_the_summary_has_only_the_versions_of_what_is_installed() -> None:
    installed = ["cni-plugins", "containerd", "coredns", "etcd", "kube-router", "traefik"]
    versions = dict.fromkeys([*installed, "flannel", "kubernetes"], "1.2.3")
    assert tool.version_lines(versions, [f"{name}=1.2.3" for name in (*installed, "kubelet")]) == [
        "Versions     kubernetes 1.2.3, cni-plugins 1.2.3, containerd 1.2.3, coredns 1.2.3, etcd 1.2.3,",
        "             kube-router 1.2.3, traefik 1.2.3",
    ]


def test_an_environment_of_another_python_is_replaced(tmp_path, monkeypatch):
    monkeypatch.setattr(tool, "VENV", tmp_path)
    for name in ("bin/python", "bin/pip", "lib/python3.11/site-packages/ansible"):
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).touch()
    assert tool.venv_commands()[0] == [sys.executable, "-m", "venv", "--clear", tmp_path]

    (tmp_path / "lib/python3.11").rename(tmp_path / "lib/python{}.{}".format(*sys.version_info))
    install, *copies = tool.venv_commands()
    assert install[:2] == [tmp_path / "bin/pip", "install"]
    tool.Phases().run("Copy", *copies)
    assert tool.venv_commands() == []
