# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The changelog of the next release, and make release in a copy of the checkout."""

from __future__ import annotations

import os
import re
import shutil
import subprocess
import sys
import tarfile
from pathlib import Path

import fault_passes
import pytest
import yaml

ROOT = Path(__file__).resolve().parents[2]
CHANGELOG = str(Path(sys.executable).with_name("antsibull-changelog"))
GALAXY = str(Path(sys.executable).with_name("ansible-galaxy"))
AUTHOR = {f"GIT_{who}_{what}": "a@example.org" for who in ("AUTHOR", "COMMITTER") for what in ("NAME", "EMAIL")}
# Ignore the user's git configuration, so that tags are not signed.
ENVIRONMENT = {**os.environ, **AUTHOR, "GIT_CONFIG_GLOBAL": os.devnull}


def ran(*command: str, folder: Path = ROOT) -> subprocess.CompletedProcess[str]:
    return subprocess.run(command, cwd=folder, env=ENVIRONMENT, capture_output=True, text=True, check=False)


def git(folder: Path, *arguments: str) -> str:
    answer = ran("git", *arguments, folder=folder)
    assert answer.returncode == 0, answer.stderr
    return answer.stdout.strip()


def missing_fragment(folder: Path) -> list[str]:
    """Return the user-facing files changed since the branch left main, unless a changelog fragment changed too."""
    found = [ran("git", "merge-base", "HEAD", main, folder=folder).stdout.strip() for main in ("origin/main", "main")]
    if not any(found):
        pytest.skip("there is no branch main to compare with")
    changed = git(folder, "diff", "--name-only", found[0] or found[1]).splitlines()
    changed += git(folder, "ls-files", "--others", "--exclude-standard").splitlines()
    if any(name.startswith("changelogs/fragments/") for name in changed):
        return []
    return [name for name in changed if re.match(r"(playbooks|plugins|roles)/.*(?<!\.md)$", name)]


def make(folder: Path, *arguments: str) -> subprocess.CompletedProcess[str]:
    """Run a make target. Skip the dev target: its packages are already installed."""
    return ran("make", "--old-file=dev", *arguments, folder=folder)


@pytest.fixture
def checkout(tmp_path: Path) -> Path:
    """Return a repository with the files of this checkout, and with one change to release."""
    folder = tmp_path / "checkout"
    for name in git(ROOT, "ls-files", "--cached", "--others", "--exclude-standard").splitlines():
        if os.path.lexists(ROOT / name):
            (folder / name).parent.mkdir(parents=True, exist_ok=True)
            shutil.copy(ROOT / name, folder / name, follow_symlinks=False)
    (folder / "changelogs/fragments").mkdir(exist_ok=True)
    (folder / "changelogs/fragments/test.yml").write_text("minor_changes: [Test - Something has changed.]\n")
    (folder / ".venv").symlink_to(sys.prefix)
    git(folder, "init", "--quiet", "--initial-branch=main")
    git(folder, "add", "--all")
    git(folder, "commit", "--quiet", "--message=Everything")
    return folder


def test_a_release_is_committed_tagged_and_built_but_not_published(checkout: Path) -> None:
    major, minor, _patch = yaml.safe_load((ROOT / "galaxy.yml").read_text(encoding="utf-8"))["version"].split(".")
    version = f"{int(major) + 1}.0.0"
    preview = make(checkout, "changelog")
    assert "- Test - Something has changed." in preview.stdout, preview.stderr
    wrong = make(checkout, "release", f"VERSION={major}.{minor}.99")
    assert f" {version}." in wrong.stderr
    unlisted = make(checkout, "release", f"VERSION={version}")
    assert f"add to INSTALLED: '{version}': " in unlisted.stderr
    releases = checkout / "tests/repo/test_catalogue.py"
    text = releases.read_text(encoding="utf-8")
    releases.write_text(text.replace("INSTALLED = {", f'INSTALLED = {{"{version}": {{}}, '), encoding="utf-8")
    # This tool has a test of its own, and needs servers.
    copy = "import shutil, sys\nshutil.copytree('tests/released/c5ab7aa2/stored', sys.argv[2])\n"
    (checkout / "tools/stored-samples").write_text(copy, encoding="utf-8")
    git(checkout, "add", "--all")
    git(checkout, "commit", "--quiet", "--message=List the release")
    first, *others = fault_passes.files(checkout)
    tested = git(checkout, "rev-parse", "HEAD")
    # The real passes may still count for this copy.
    (checkout / "tests/faults/passed.yml").write_text("{}\n", encoding="utf-8")
    for name in others:
        fault_passes.record(checkout, name, tested)
    git(checkout, "commit", "--quiet", "--all", "--message=Record passes")
    untested = make(checkout, "release", f"VERSION={version}")
    assert f"Run make proof and make faults, and commit what they record:\n  {first}\nmake" in untested.stderr
    fault_passes.record(checkout, first, tested)
    git(checkout, "commit", "--quiet", "--all", "--message=Record the last pass")
    before = git(checkout, "rev-parse", "HEAD")
    (checkout / "notes").touch()
    dirty = make(checkout, "release", f"VERSION={version}")
    assert "Commit or remove your changes first:\n?? notes" in dirty.stderr
    assert git(checkout, "rev-parse", "HEAD") == before
    (checkout / "notes").unlink()

    answer = make(checkout, "release", f"VERSION={version}")

    assert answer.returncode == 0, answer.stdout + answer.stderr
    assert f"git push --atomic origin main {version}\n" in answer.stdout
    assert f"ansible-galaxy collection publish plainkube-cluster-{version}.tar.gz\n" in answer.stdout
    assert git(checkout, "rev-parse", f"{version}^{{commit}}") == git(checkout, "rev-parse", "main")
    assert git(checkout, "rev-parse", "main^") == before
    frozen = f"{version}:tests/released/{before[:8]}"
    assert git(checkout, "ls-tree", "--name-only", frozen).split() == ["inventories", "stored"]
    assert len(list(checkout.glob("tests/released/*/inventories"))) == 1
    # The link is replaced by its file.
    differing = git(checkout, "diff", "--name-only", f"{before}:inventories", f"{frozen}/inventories")
    assert differing == "lab/group_vars/all/overrides.yml"
    assert git(checkout, "cat-file", "-t", version) == "tag"
    assert git(checkout, "status", "--porcelain") == ""
    assert git(checkout, "worktree", "list").count("\n") == 0
    assert list(checkout.glob("changelogs/fragments/*.yml")) == []
    with tarfile.open(checkout / f"plainkube-cluster-{version}.tar.gz") as tarball:
        changelog = tarball.extractfile("CHANGELOG.rst")
        assert changelog
        latest = changelog.read().decode().split(f"\nv{version}\n")[1].split("\nv")[0]
    assert "- Test - Something has changed." in latest


def test_a_tarball_with_the_wrong_files_is_refused(checkout: Path) -> None:
    manifest = checkout / "galaxy.yml"
    text = manifest.read_text(encoding="utf-8")
    manifest.write_text(text.partition("build_ignore:")[0] + "build_ignore: [roles, collections]\n", encoding="utf-8")
    (checkout / "playbooks/ca.key").touch()
    git(checkout, "add", "--all")
    git(checkout, "commit", "--quiet", "--message=Wrong manifest")
    answer = make(checkout, "collection")
    assert "roles/dns/tasks/main.yml is missing\n" in answer.stderr
    assert "playbooks/ca.key must not be in it\n" in answer.stderr
    assert list(checkout.glob("*.tar.gz")) == []


def packed_files(checkout: Path) -> set[str]:
    """Return the files that the collection must consist of."""
    folders = ["docs", "extensions", "meta", "playbooks", "plugins", "roles", "inventories", ":!inventories/lab"]
    files = [":(glob)*.md", "CHANGELOG.rst", "LICENSE", "requirements.txt", "changelogs/changelog.yaml"]
    return {"MANIFEST.json", "FILES.json", *git(checkout, "ls-files", *folders, *files).splitlines()}


USUAL_PRIVATE_FILES = """
    .cache/lab/id .vault-password awx.yml hosts inventory inventory.ini venv/bin/python state/pki/cluster.key
    collections/ansible_collections/my/own/README.md inventories/mine/hosts.yml inventories/production/hosts.yml
    inventories/ha/group_vars/all/passwords.yml inventories/ha/group_vars/etcd.yml inventories/ha/host_vars/a.yml
    inventories/ha/vault.yml playbooks/state/identity playbooks/prod/pki/ca playbooks/admin.conf roles/dns/.env
"""
OTHER_PRIVATE_FILES = """
    doc docs.old/notes.md README.md.orig metallb/values.yml play/site.yml production/ca requirements.yml notes d*
    changelogs/notes inventories/h/hosts.yml inventories/ha2/hosts.yml inventories/ha-external/hosts.yml
    inventories/hosts.yml
"""


def add_files(checkout: Path, names: str) -> None:
    for name in names.split():
        (checkout / name).parent.mkdir(parents=True, exist_ok=True)
        (checkout / name).write_text("private\n")


def in_tarball(checkout: Path) -> set[str]:
    with tarfile.open(next(checkout.glob("*.tar.gz"))) as tarball:
        return {member.name for member in tarball if not member.isdir()}


def test_make_collection_packs_nothing_private_even_if_it_is_committed(checkout: Path) -> None:
    wanted = packed_files(checkout)
    add_files(checkout, OTHER_PRIVATE_FILES)
    git(checkout, "add", "--all")
    git(checkout, "commit", "--quiet", "--message=My files")
    add_files(checkout, USUAL_PRIVATE_FILES)
    answer = make(checkout, "collection")
    assert answer.returncode == 0, answer.stderr
    assert in_tarball(checkout) == wanted
    assert git(checkout, "diff", "--name-only", "HEAD") == ""


def test_a_plain_build_leaves_out_the_usual_private_files(checkout: Path) -> None:
    add_files(checkout, USUAL_PRIVATE_FILES)
    answer = ran(GALAXY, "collection", "build", folder=checkout)
    assert answer.returncode == 0, answer.stderr
    assert in_tarball(checkout) == packed_files(checkout)


def test_the_patterns_in_galaxy_yml_are_those_of_the_tool(checkout: Path) -> None:
    assert ran(sys.executable, "tools/collection", "build-ignore", folder=checkout).returncode == 0
    assert git(checkout, "status", "--porcelain") == ""


def test_ansible_core_alone_installs_the_collection_from_git(checkout: Path, tmp_path: Path) -> None:
    project = tmp_path / "project"
    project.mkdir()
    # Hide what the virtual environment has besides ansible-core: distlib, and the collections of the ansible package.
    (project / "distlib.py").write_text("raise ImportError\n")
    (project / "ansible.cfg").write_text("[defaults]\ncollections_path = .\ncollections_scan_sys_path = false\n")
    install = [GALAXY, "collection", "install", "--offline", f"git+file://{checkout}"]
    answer = ran("env", f"PYTHONPATH={project}", *install, folder=project)
    assert answer.returncode == 0, answer.stderr
    installed = project / "ansible_collections/plainkube/cluster"
    files = {str(path.relative_to(installed)) for path in installed.rglob("*") if not path.is_dir()}
    assert files == packed_files(checkout)


def test_a_change_without_a_fragment_is_noticed(checkout: Path) -> None:
    git(checkout, "switch", "--quiet", "--create=fix")
    (checkout / "README.md").write_text("No user of a cluster notices this.\n")
    assert missing_fragment(checkout) == []
    (checkout / "roles/dns/tasks/new.yml").write_text("---\n")
    assert missing_fragment(checkout) == ["roles/dns/tasks/new.yml"]
    git(checkout, "add", "--all")
    git(checkout, "commit", "--quiet", "--message=Change")
    assert missing_fragment(checkout) == ["roles/dns/tasks/new.yml"]
    (checkout / "changelogs/fragments/dns.yml").write_text("trivial: [DNS - Moved tasks.]\n")
    assert missing_fragment(checkout) == []


def test_this_branch_has_a_fragment_for_its_changes() -> None:
    """CONTRIBUTING.md says how to write one."""
    assert missing_fragment(ROOT) == []


def test_fragments_are_valid() -> None:
    answer = ran(CHANGELOG, "lint")
    assert answer.returncode == 0, answer.stdout + answer.stderr


def test_nobody_edits_the_generated_changelog(checkout: Path) -> None:
    answer = ran(CHANGELOG, "generate", folder=checkout)
    assert answer.returncode == 0, answer.stdout + answer.stderr
    assert git(checkout, "status", "--porcelain") == ""


def test_links_of_fragments_lead_to_a_heading() -> None:
    text = "".join(path.read_text(encoding="utf-8") for path in (ROOT / "changelogs/fragments").glob("*.yml"))
    lost = []
    for link in re.findall(r"<([^<>\s]+)>`__", text):
        path, _separator, anchor = link.partition("#")
        page = (ROOT / path).read_text(encoding="utf-8") if (ROOT / path).is_file() else ""
        headings = {
            re.sub(r"[^\w -]", "", title).lower().replace(" ", "-") for title in re.findall(r"(?m)^#+ (.+)$", page)
        }
        if not link.startswith("https:") and anchor not in headings | ({""} if page else set()):
            lost.append(link)
    assert lost == []


@pytest.mark.parametrize("page", ["README.md", "docs/releases.md"])
def test_supported_versions_are_those_of_the_code(page: str) -> None:
    catalogue = yaml.safe_load((ROOT / "plugins/data/catalogue.yml").read_text(encoding="utf-8"))
    minor = sorted(catalogue["compatibility"])
    text = (ROOT / page).read_text(encoding="utf-8")
    assert f"{', '.join(minor[:-1])} and {minor[-1]}" in text
