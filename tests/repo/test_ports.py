# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A component's port numbers are defined only in its record. Everything else reads them from there."""

from __future__ import annotations

import ast
import re
from pathlib import Path

import yaml
from ansible_collections.plainkube.cluster.plugins.module_utils._components.host_ports import all_ports
from ansible_collections.plainkube.cluster.plugins.module_utils._contract.ingress_instances import PING_PORT

ROOT = Path(__file__).resolve().parents[2]
SOURCES = ("playbooks", "plugins", "roles", "tools")
DOCUMENTATION = ("DOCUMENTATION", "EXAMPLES", "RETURN")
# Every DNS server uses this port, not only the node-local cache.
DNS = "53"
# Files that name a port for another reason.
EXCEPTIONS = {
    "plugins/module_utils/_components/firewall_rules.py": "the ports of pod networks that users install themselves",
    "playbooks/migrate_etcd.yml": "etcd's standard port, for a cluster that this collection did not install",
    "plugins/module_utils/_etcd/client.py": "etcd's standard port, as the modules document it",
    "plugins/module_utils/_etcd_restore/restore.py": "an example in a message",
}


def statements(path: Path) -> str:
    """Return the text of a file without comments and documentation."""
    text = path.read_text(encoding="utf-8")
    if path.suffix != ".py" and not re.match("#!.*python", text):
        return re.sub(r"(^|\s)#.*", "", text, flags=re.MULTILINE)
    tree = ast.parse(text)
    documentation = {
        id(node.value)
        for node in ast.walk(tree)
        if isinstance(node, ast.Expr)
        or (isinstance(node, ast.Assign) and getattr(node.targets[0], "id", "") in DOCUMENTATION)
    }
    constants = [node for node in ast.walk(tree) if isinstance(node, ast.Constant) and id(node) not in documentation]
    return "\n".join(str(node.value) for node in constants)


def files_that_name(ports: set[str]) -> dict[str, list[str]]:
    """Return the source files whose statements contain any of these numbers, with the numbers found."""
    number = re.compile(rf"(?<![\w.])(?:{'|'.join(sorted(ports))})(?!\w|\.\d)")
    found = {}
    # Markdown pages and role argument specs count as documentation.
    documents = (".md", ".pyc"), ("component.yml", "argument_specs.yml")
    for path in (path for folder in SOURCES for path in (ROOT / folder).rglob("*") if path.is_file()):
        if path.suffix in documents[0] or path.name in documents[1]:
            continue
        if number.search(path.read_text(encoding="utf-8")) and (named := number.findall(statements(path))):
            found[str(path.relative_to(ROOT))] = named
    return found


def test_the_number_of_a_port_is_only_in_the_record_of_its_component() -> None:
    # Of a range, both ends.
    ports = {end for opening in all_ports() for end in opening.port.split("-") if end.isdecimal()} - {DNS}
    assert len(ports) > 10
    found = files_that_name(ports)
    assert {path: named for path, named in found.items() if path not in EXCEPTIONS} == {}
    assert [path for path in EXCEPTIONS if path not in found] == [], "these need no exception"


def test_the_default_of_a_port_that_users_can_change_is_in_one_place() -> None:
    defaults = "roles/cluster/defaults/main.yml"
    api = str(yaml.safe_load((ROOT / defaults).read_text(encoding="utf-8"))["plainkube_api_port"])
    assert files_that_name({api, str(PING_PORT)}) == {
        defaults: [api],
        "plugins/module_utils/_contract/ingress_instances.py": [str(PING_PORT)],
    }


def test_a_program_is_given_the_port_on_which_it_is_checked() -> None:
    def used_in(pattern: str) -> set[str]:
        texts = (path.read_text(encoding="utf-8") for path in (ROOT / "roles").glob(pattern))
        return {name for text in texts for name in re.findall(r"cluster_ports[\w.\[\]'-]+", text)}

    checked = used_in("*/component.yml")
    assert len(checked) > 5
    assert checked - used_in("*/templates/**/*.j2") == set()
