# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The runner of the fault tests and its record, in a repository with small stand-ins for the tests."""

from __future__ import annotations

import os
import re
import shutil
import signal
import subprocess
import sys
from pathlib import Path

import fault_passes
import pytest
from fault_passes import PATHS, RECORD

ROOT = Path(__file__).resolve().parents[3]
ENVIRONMENT = {"PATH": os.environ["PATH"], "PYTEST_DISABLE_PLUGIN_AUTOLOAD": "1"}
A, B, C = "test_a.py", "test_b.py", "test_c.py"
# Its labs are folders. Creating one fails halfway.
LAB_TOOL = """
import os, sys
(os.mkdir if sys.argv[1] == "create" else os.rmdir)(sys.argv[3])
sys.exit(sys.argv[1] == "create")
"""
FAILED_SETUP = """
import pathlib, types, faults_lab, pytest

@pytest.fixture(scope="module")
def lab():
    faults_lab.CHECKOUT = pathlib.Path.cwd()
    found = object.__new__(faults_lab.Lab)
    found.inventory, found.description = "hosts", types.SimpleNamespace(name="stand-in")
    found.nodes, found.ssh = ["alpha"], lambda host, command, **more: f"{command} on {host}"
    found.lab("create")

def test_it(lab): ...
"""
# Its lab is a file with the stages that have run on it.
SAVED_STAGE = """
import pathlib, shutil
LAB, COPY, LABEL = (pathlib.Path(__file__).parents[1] / ".cache" / name for name in ("lab", "copy", "label"))
def label(): return LABEL.read_text() if LABEL.exists() else None
def save(text): shutil.copy(LAB, COPY), LABEL.write_text(text)
def restore(): shutil.copy(COPY, LAB)
def discard(): LABEL.unlink()
def destroy(): LAB.unlink(missing_ok=True)
"""
ONE, TWO, THREE = (f"test_life_{number}.py" for number in (1, 2, 3))


class Repository:
    def __init__(self, folder):
        self.folder = folder
        for name in ("tools/fault_tests.py", "tools/fault_passes.py", ".gitignore"):
            self.write(name, (ROOT / name).read_text())
        self.write(RECORD, "{}")
        self.write("tools/saved_stage.py", SAVED_STAGE)
        named = f"files: {{{A}: [roles/etcd], {B}: [roles/*dns]}}"
        self.write(PATHS, f"groups: {{product: [roles], life: []}}\nproof: [{C}]\n{named}")
        for name in ("etcd/tasks.yml", "node_dns/tasks.yml"):
            self.write(f"roles/{name}", name)
        self.write("galaxy.yml", "version: 1.0.0\n")
        self.git("init")
        self.commit()

    def write(self, name, text):
        (self.folder / name).parent.mkdir(parents=True, exist_ok=True)
        (self.folder / name).write_text(text)

    def git(self, *words):
        command = ["git", "-c", "user.name=a", "-c", "user.email=a@example.org", *words]
        return subprocess.check_output(command, cwd=self.folder, env=ENVIRONMENT, text=True).strip()

    def commit(self, **tests):
        for name, body in tests.items():
            self.write(f"tests/faults/test_{name}.py", f"import os, time, pytest\ndef test_it(request): {body}\n")
        self.git("add", "--all")
        self.git("commit", "--allow-empty", "--message=Change")
        return self.git("rev-parse", "HEAD")

    def run(self, *files, **variables):
        """Return the exit status and the files that ran."""
        done = subprocess.run(
            [sys.executable, self.folder / "tools/fault_tests.py", *files],
            env={**ENVIRONMENT, **variables},
            capture_output=True,
            text=True,
            check=False,
            # As in a terminal, even if these tests run in the background.
            start_new_session=True,
            preexec_fn=lambda: signal.signal(signal.SIGINT, signal.SIG_DFL),
        )
        self.output = done.stdout + done.stderr
        return done.returncode, re.findall(r"(?m)^--- (test_\w+\.py)", done.stdout)

    @property
    def passes(self):
        return {name: run.commit for name, run in fault_passes.read(self.folder).items() if run.content}


@pytest.fixture
def repository(tmp_path):
    return Repository(tmp_path)


def test_a_failed_file_stops_no_other_and_comes_first_after_its_fix(repository):
    first = repository.commit(a="assert os.environ['FAULTS'] == 'all'", b="assert False", c="pass")
    assert repository.run() == (1, [A, B, C])
    assert repository.passes == {A: first, C: first}
    repository.write("roles/etcd/tasks.yml", "fixed")
    fixed = repository.commit(b="pass")
    assert repository.run() == (0, [B, A, C])
    assert repository.passes == dict.fromkeys((A, B, C), fixed)
    repository.commit()
    assert repository.run() == (0, [])
    assert repository.run(C) == (0, [C])
    runs = fault_passes.read(repository.folder).values()
    assert [run.attempts for run in runs] == [1, 2, 1] and all(run.minutes >= 1 for run in runs)


def test_an_interrupted_run_cleans_up_and_the_next_one_goes_on(repository):
    clean_up = "request.addfinalizer(lambda: (time.sleep(0.5), os.mkdir('cleaned')))"
    repository.commit(a="pass", b=f"os.path.exists('cleaned') or ({clean_up}, os.killpg(0, 2), time.sleep(60))", c="1")
    assert repository.run() == (1, [A, B])
    assert f"Interrupted in {B}" in repository.output
    assert repository.run() == (0, [B, C])


@pytest.mark.parametrize(
    ("body", "variables", "reason"),
    [
        ("pytest.skip()", {}, "a test was skipped"),
        ("pytest.xfail()", {}, "a test was skipped or is expected to fail"),
        ("pass", {"PYTEST_ADDOPTS": "-k it"}, "PYTEST_ADDOPTS is set"),
        ("open('galaxy.yml', 'w').close()", {}, "galaxy.yml differs"),
    ],
)
def test_only_a_whole_pass_of_a_commit_is_recorded(repository, body, variables, reason):
    repository.commit(a=body)
    assert repository.run(**variables) == (0, [A])
    assert f"not recorded: {reason}" in repository.output
    assert repository.passes == {}


def test_uncommitted_code_at_the_start_is_announced(repository):
    repository.commit(a="os.remove('plugins/new.py')")
    repository.write("plugins/new.py", "")
    assert repository.run() == (0, [A])
    assert "will not be recorded: plugins/new.py" in repository.output
    assert repository.passes == {}


def test_bad_input_is_refused_before_any_test(repository):
    repository.commit(a="pass")
    assert repository.run(A, B) == (2, [])
    for text in ("<<<<<<< HEAD\na: [", f"{A}: HEAD"):
        repository.write(RECORD, text)
        assert repository.run(A) == (1, [])
        assert "Restore it with git" in repository.output


@pytest.mark.parametrize(
    ("change", "due"),
    [
        ("echo >README.md; echo >roles/etcd/README.md; echo 'version: 1.1.0' >galaxy.yml", []),
        ("git checkout --orphan rewritten", []),
        ("echo >>roles/etcd/tasks.yml", [A, C]),
        ("echo >roles/etcd/größe", [A, C]),
        ("rm -r roles/etcd", [A, C]),
        ("mv roles/etcd/tasks.yml roles/etcd/main.yml", [A, C]),
        ("chmod +x roles/node_dns/tasks.yml", [B, C]),
        ("echo >roles/etcd_backup", [C]),
        (f"echo >>tests/faults/{B}", [B]),
        (f"sed -i s,roles/etcd,product, {PATHS}", [A]),
        ("echo >tests/faults/test_d.py", ["test_d.py"]),
    ],
)
def test_a_pass_counts_until_the_content_of_its_paths_changes(repository, change, due):
    commit = repository.commit(a="pass", b="pass", c="pass")
    for name in (A, B, C):
        fault_passes.record(repository.folder, name, commit)
    subprocess.run(["sh", "-ec", change], cwd=repository.folder, env=ENVIRONMENT, check=True)
    repository.commit()
    assert fault_passes.not_passed_since_release(repository.folder) == due


def test_a_failure_voids_a_pass_unless_it_was_on_uncommitted_code(repository):
    fault_passes.record(repository.folder, A, repository.commit(a="assert False"))
    repository.write("roles/etcd/new.yml", "")
    assert repository.run() == (1, [A])
    assert fault_passes.not_passed_since_release(repository.folder) == []
    repository.git("clean", "--force", "roles")
    assert repository.run(A) == (1, [A])
    assert fault_passes.not_passed_since_release(repository.folder) == [A]


@pytest.mark.parametrize("keep", ["", "1"])
def test_a_failed_setup_leaves_its_lab_only_on_request(repository, keep):
    shutil.copy(ROOT / "tests/faults/conftest.py", repository.folder / "tests/faults")
    repository.write("extensions/lab/lab.py", LAB_TOOL)
    repository.write(f"tests/faults/{A}", FAILED_SETUP)
    assert repository.run(PYTHONPATH=os.pathsep.join(sys.path), KEEP=keep) == (1, [A])
    assert "ERROR at setup of test_it" in repository.output
    assert (repository.folder / "hosts").exists() == bool(keep)
    assert "E   AssertionError" in repository.output.partition("= ERRORS =")[0]
    folder = repository.output.partition("The journals of the hosts are in ")[2].partition(".\n")[0]
    assert Path(folder, "stand-in-alpha.log").read_text().startswith("journalctl")


def test_files_that_share_a_lab_follow_each_other_and_take_none_from_a_failed_file(repository):
    def expecting(words, shares=True):
        return f"assert os.environ['LAB_HANDOVER'] == {words!r}" + '\nINVENTORY = SHARED_LAB = "one"' * shares

    bodies = [expecting("leave"), expecting("", False), expecting("take leave"), expecting("fails"), expecting("")]
    repository.commit(**dict(zip("abcde", bodies, strict=True)))
    assert repository.run() == (1, [f"test_{name}.py" for name in "acdeb"])
    assert sorted(repository.passes) == [A, B, C, "test_e.py"]


def test_files_that_share_a_lab_keep_the_order_of_their_names(repository):
    shares = 'pass\nINVENTORY = SHARED_LAB = "one"'
    repository.commit(a=shares, b="pass", c=shares)
    assert repository.run(C, B, A) == (0, [A, C, B])


def test_a_copy_without_its_history_is_refused(repository):
    repository.commit(a="pass")
    shutil.rmtree(repository.folder / ".git")
    assert repository.run() == (1, [])
    assert "Run make faults in a Git clone" in repository.output


@pytest.fixture
def life(repository):
    """Each stage expects the lab as the stages before it have left it. The second one obeys the variable SECOND."""

    def stage(before, own, more="pass"):
        found = "os.path.exists('.cache/lab') and open('.cache/lab').read() or ''"
        return f"assert ({found}) == {before!r}; print({own}, end='', file=open('.cache/lab', 'a'), flush=True); {more}"

    repository.write(".cache/other", "")
    second = stage("1", 2, "exec(os.environ.get('SECOND', ''))")
    repository.commit(life_1=stage("", 1), life_2=second, life_3=stage("12", 3), a="pass", c="pass")
    return repository


@pytest.mark.parametrize(
    ("second", "ran", "left"),
    [("assert False", [ONE, TWO, C], [TWO, THREE]), ("os.killpg(0, 2), time.sleep(60)", [ONE, TWO], [TWO, THREE, C])],
    ids=["failed", "interrupted"],
)
def test_the_proof_goes_on_with_the_lab_of_the_last_stage_that_passed(life, second, ran, left):
    assert life.run("--proof", SECOND=second) == (1, ran)
    assert not (life.folder / ".cache/lab").exists()
    assert life.run("--proof") == (0, left)
    assert (life.run("--proof"), life.run()) == ((0, []), (0, [A]))
    assert not (life.folder / ".cache/label").exists()


@pytest.mark.parametrize(
    ("changed", "ran"),
    [
        ("roles/etcd/tasks.yml", [ONE, TWO, THREE, C]),
        (f"tests/faults/{ONE}", [ONE, TWO, THREE]),
        (f"tests/faults/{TWO}", [TWO, THREE]),
    ],
)
def test_a_saved_lab_only_counts_for_the_code_that_made_it(life, changed, ran):
    life.run("--proof", SECOND="assert False")
    life.write(changed, (life.folder / changed).read_text() + "\n")
    life.commit()
    assert life.run("--proof") == (0, ran)


def test_a_stage_follows_the_defaults_and_never_runs_without_the_stages_before_it(life):
    life.commit(defaults="assert not os.path.exists('.cache/lab')")
    assert life.run(TWO, "test_defaults.py") == (0, ["test_defaults.py", ONE, TWO])
    assert life.run(THREE) == (0, [THREE])
