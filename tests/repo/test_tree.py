# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Quick checks that only read the files: their length, their links, and what they must not contain."""

from __future__ import annotations

import ast
import re
import runpy
import subprocess
import sys
from pathlib import Path

import fault_passes
import pytest
import yaml
from playbook_files import playbooks

ROOT = Path(__file__).resolve().parents[2]
PLAYBOOKS = [path.name for path in playbooks(ROOT)]
# Nobody reads these from top to bottom.
LISTS = ("LICENSE", "argument_specs.yml", "changelog.yaml")


def listed(*options: str) -> list[Path]:
    names = subprocess.check_output(["git", "ls-files", "-z", *options], cwd=ROOT, text=True).split("\0")
    return sorted(ROOT / name for name in names if (ROOT / name).is_file())


def files(*suffixes: str) -> list[Path]:
    return [path for path in listed("--cached", "--others", "--exclude-standard") if path.suffix in suffixes]


def test_files_and_functions_are_short_enough_to_be_read() -> None:
    """Markdown pages are exempt: readers jump to a heading."""
    sources = [path for path in listed() if path.suffix != ".md" and path.name not in LISTS]
    texts = {path: path.read_text(encoding="utf-8", errors="replace") for path in sources}
    long = [path for path, text in texts.items() if text.count("\n") > 600]
    assert [path for path in long if not texts[path].startswith("$ANSIBLE_VAULT;")] == []
    functions = [
        (path, node.name, (node.end_lineno or 0) - node.lineno + 1)
        for path, text in texts.items()
        if path.suffix == ".py" or re.match("#!.*python", text)
        for node in ast.walk(ast.parse(text))
        if isinstance(node, (ast.FunctionDef, ast.AsyncFunctionDef))
    ]
    assert len(functions) > 1000
    assert [(path, name) for path, name, lines in functions if lines > 60] == []


@pytest.mark.parametrize("page", files(".md"), ids=lambda path: str(path.relative_to(ROOT)))
def test_links_lead_somewhere(page: Path) -> None:
    text = re.sub(r"```.*?```|`[^`\n]*`", "", page.read_text(encoding="utf-8"), flags=re.DOTALL)
    links = re.findall(r"\]\(([^)\s]+)\)", text)
    inside = [link.split("#")[0] for link in links if not re.match(r"[a-z]+:|#", link)]
    assert [link for link in inside if not (page.parent / link).exists()] == []


def test_rows_of_tables_are_single_lines() -> None:
    rows = [(page.name, line) for page in files(".md") for line in page.read_text().splitlines() if line[:2] == "| "]
    assert [row for row in rows if not row[1].rstrip().endswith("|")] == []


def test_fault_tests_name_paths_that_exist() -> None:
    """Otherwise a rename would leave a pass valid for ever."""
    paths = fault_passes.git(ROOT, "ls-files", "--cached", "--others", "--exclude-standard")
    named = fault_passes.named_paths(ROOT)
    assert set(yaml.safe_load((ROOT / fault_passes.PATHS).read_bytes())["files"]) <= set(named)
    patterns = {pattern for own in named.values() for pattern in own}
    assert [pattern for pattern in patterns if not fault_passes.matching([pattern], paths)] == []


def test_every_path_of_the_product_belongs_to_fault_tests() -> None:
    packed = runpy.run_path(str(ROOT / "tools/collection"))["PACKED"]
    texts = (":!docs", ":!changelogs", ":!*.md", ":!*.rst", ":!LICENSE")
    product = set(fault_passes.git(ROOT, "ls-files", "--", *packed, *texts))
    samples = {path for path in product if path.startswith("inventories/")}
    named = fault_passes.named_paths(ROOT)
    assert samples and set(fault_passes.matching(named["test_documentation.py"], samples)) == samples
    assert len(fault_passes.proof(ROOT)) > 2
    for name in fault_passes.proof(ROOT):
        assert product - set(fault_passes.matching(named[name], product)) == samples, name


def test_etcdctl_is_shown_without_the_flags_that_its_environment_sets() -> None:
    """etcdctl rejects a flag if /etc/etcd/etcdctl.env also sets the corresponding variable."""
    shown = re.compile(r"etcdctl [^`\n]*--(?:endpoints|cacert|cert|key)\b")
    assert [(page.name, command) for page in files(".md") for command in shown.findall(page.read_text())] == []


def test_no_file_names_a_path_of_the_machine_it_was_written_on() -> None:
    machine = {str(ROOT) + "/", str(Path.home()) + "/.", sys.prefix + "/"}
    found = []
    for path in files(".py", ".yml", ".yaml", ".j2", ".md", ".cfg", ".toml", ".txt", ".sh", ".service", ""):
        text = path.read_text(encoding="utf-8", errors="replace")
        found += [f"{path.relative_to(ROOT)}: {name}" for name in machine if name in text]
    assert found == []


@pytest.mark.parametrize("playbook", PLAYBOOKS)
def test_no_play_gathers_facts_by_itself(playbook: str) -> None:
    """Gathering all facts takes seconds per host, so roles gather only the few they need."""
    for play in yaml.load((ROOT / "playbooks" / playbook).read_text(encoding="utf-8"), yaml.CSafeLoader):
        assert play.get("name") or "ansible.builtin.import_playbook" in play
        assert "ansible.builtin.import_playbook" in play or play.get("gather_facts") is False, play["name"]


def test_an_execution_environment_has_the_packages_of_the_virtual_environment() -> None:
    def packages(path: str) -> set[str]:
        lines = (ROOT / path).read_text(encoding="utf-8").splitlines()
        return {re.split(r"[<>=]", line)[0] for line in lines if line and not line.startswith("#")}

    assert packages("meta/ee-requirements.txt") == packages("requirements.txt") - {"ansible-core"}
