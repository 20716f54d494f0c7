# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The public surface of the collection, read without running Ansible.

    python tests/released/surface.py dump    prints the present surface, for tests/released/<release>/surface.txt
    python tests/released/surface.py check   prints the lines of all releases that no longer hold, and fails if any

It compares names, not behaviour. Names that begin with an underscore are private.
"""

from __future__ import annotations

import argparse
import ast
import re
import sys
from collections.abc import Iterator
from functools import cache
from pathlib import Path
from typing import Any

import yaml

RELEASED = Path(__file__).resolve().parent
ROOT = RELEASED.parents[1]
# The only exceptions, each with its reason.
WITHDRAWN = {
    "filter edge_certificates": "documented as internal",
    "module quota option confinement choice auto": "it left the tenants of an existing cluster unconfined",
    "variable quota_confinement choice auto": "it left the tenants of an existing cluster unconfined",
    "module artifacts option payload": "documented as not for playbooks",
    "module certificates option payload": "documented as not for playbooks",
    "module files option payload": "documented as not for playbooks",
    "module authorities option authorities.issuer": "it made a signer that could sign for anybody for ten years",
    "module etcd_restore returns finished": "ansible-core turns a result of this name into true or false",
    "module etcd_restore_info returns finished": "ansible-core turns a result of this name into true or false",
}
PREFIX = "plainkube.cluster."
PLUGINS = {"module": "modules", "filter": "filter", "lookup": "lookup", "test": "test", "callback": "callback"}
ENTRY = re.compile(r"name: plainkube\.cluster\.(\w+),\s+tasks_from: (\w+)")
TARGET = re.compile(r"^([a-z][\w -]*):(?!=).*\n((?:\t.*\n?)*)", re.MULTILINE)


def parse(text: str) -> Any:
    return yaml.load(text, Loader=getattr(yaml, "CSafeLoader", yaml.SafeLoader)) or {}


@cache
def load(path: Path) -> Any:
    return parse(path.read_text(encoding="utf-8")) if path.is_file() else {}


def works(root: Path, path: Path, callers: tuple[Path, ...] = ()) -> bool:
    """Tell whether a playbook or task file exists, and neither it nor what it imports always fails."""
    path = path.resolve()
    return path.is_file() and path not in callers and steps_work(root, load(path), (*callers, path))


def steps_work(root: Path, steps: Any, files: tuple[Path, ...]) -> bool:
    for written in steps or []:
        step = {key.removeprefix("ansible.builtin."): value for key, value in written.items()}
        if step.keys() & {"when", "failed_when", "ignore_errors", "rescue", "loop"}:
            continue
        if "fail" in step or not all(steps_work(root, step.get(key), files) for key in ("pre_tasks", "tasks", "block")):
            return False
        if not all("{{" in str(path) or works(root, path, files) for path in imports(root, step, files[-1].parent)):
            return False
    return True


def imports(root: Path, step: dict[str, Any], folder: Path) -> Iterator[Path]:
    """Yield the files of this collection that a play or task runs."""
    for key in step.keys() & {"import_playbook", "import_tasks", "include_tasks"}:
        name = step[key]["file"] if isinstance(step[key], dict) else step[key]
        yield root / f"playbooks/{name.removeprefix(PREFIX)}.yml" if name.startswith(PREFIX) else folder / name
    for role in [*step.get("roles", []), *(step[key] for key in step.keys() & {"import_role", "include_role"})]:
        call = {"name": role} if isinstance(role, str) else role
        name, entry = call.get("role") or call["name"], call.get("tasks_from", "main").removesuffix(".yml")
        if "." not in name.removeprefix(PREFIX):
            yield root / f"roles/{name.removeprefix(PREFIX)}/tasks/{entry}.yml"


def described(label: str, options: Any, parent: str = "") -> Iterator[str]:
    """Yield a line for each option or return value, with its aliases, choices and inner keys."""
    for name, option in (options or {}).items():
        for path in (f"{parent}{alias}" for alias in [name, *option.get("aliases", [])]):
            yield f"{label} {path}"
            yield from (f"{label} {path} choice {choice}".rstrip() for choice in option.get("choices", []))
            for key in ("options", "suboptions", "contains"):
                yield from described(label, option.get(key), f"{path}.")


def roles(root: Path, strict: bool) -> Iterator[str]:
    """Yield roles, entries and variables. If strict, only entries that are declared, or used by a playbook or page."""
    users = [*root.glob("playbooks/**/*.yml"), *root.glob("docs/**/*.md")]
    used = {pair for path in users for pair in ENTRY.findall(path.read_text(encoding="utf-8"))}
    for role in root.glob("roles/[!_]*"):
        if not works(root, role / "tasks/main.yml"):
            continue
        yield f"role {role.name}"
        specs = (load(role / "meta/argument_specs.yml") or load(role / "meta/main.yml")).get("argument_specs", {})
        for path in role.glob("tasks/[!_]*.yml"):
            public = path.stem in specs or (role.name, path.stem) in used
            if path.stem != "main" and (public or not strict) and works(root, path):
                yield f"role {role.name} entry {path.stem}"
        for spec in specs.values():
            yield from described("variable", spec.get("options"))
        yield from (f"variable {name}" for name in load(role / "defaults/main.yml") if not name.startswith("_"))


@cache
def source(path: Path) -> tuple[dict[str, Any], bool]:
    """Return a plugin's documentation blocks, and whether its functions do nothing but fail."""
    blocks, failing = {}, []
    for node in ast.walk(ast.parse(path.read_text(encoding="utf-8"))):
        if isinstance(node, ast.Assign) and isinstance(node.value, ast.Constant):
            if (name := ast.unparse(node.targets[0])) in ("DOCUMENTATION", "RETURN"):
                blocks[name] = parse(str(node.value.value))
        elif isinstance(node, ast.FunctionDef) and node.name not in ("filters", "tests"):
            last = node.body[-1]
            fails = isinstance(last, ast.Raise) or (isinstance(last, ast.Expr) and "fail_json(" in ast.unparse(last))
            failing.append(fails and all(isinstance(line, (ast.Expr, ast.Assign)) for line in node.body[:-1]))
    return blocks, bool(failing) and all(failing)


def plugins(root: Path, kind: str) -> Iterator[str]:
    """Yield the plugins of a kind, also under the names that meta/runtime.yml redirects to them."""
    folder = root / "plugins" / PLUGINS[kind]
    routes = load(root / "meta/runtime.yml").get("plugin_routing", {}).get(PLUGINS[kind], {})
    for name in {path.stem for path in folder.glob("*.py")} | set(routes):
        target, seen = name, set()
        while "redirect" in routes.get(target, {}) and target not in seen:
            seen.add(target)
            target = routes[target]["redirect"].removeprefix(PREFIX)
        if name.startswith("_") or target in seen or "tombstone" in routes.get(target, {}):
            continue
        if "." in target:  # In another collection, whose options cannot be read here.
            yield f"{kind} {name}"
        elif (path := folder / f"{target}.py").is_file() and not source(path)[1]:
            yield f"{kind} {name}"
            if kind == "module":
                yield from module(root, name, source(path)[0])


def module(root: Path, name: str, blocks: dict[str, Any]) -> Iterator[str]:
    pages = [blocks.get("DOCUMENTATION", {})]
    fragments = pages[0].get("extends_documentation_fragment", [])
    for fragment in [fragments] if isinstance(fragments, str) else fragments:
        if fragment.startswith(PREFIX):
            pages.append(source(root / f"plugins/doc_fragments/{fragment.removeprefix(PREFIX)}.py")[0]["DOCUMENTATION"])
    for page in pages:
        yield from described(f"module {name} option", page.get("options"))
    yield from described(f"module {name} returns", blocks.get("RETURN"))


def surface(root: Path, strict: bool) -> set[str]:
    lines = set(roles(root, strict)).union(*(plugins(root, kind) for kind in PLUGINS))
    for path in [root / "site.yml", *root.glob("playbooks/[!_]*.yml")]:
        if works(root, path):
            lines.add(f"playbook {path.relative_to(root)}")
    for names, recipe in TARGET.findall((root / "Makefile").read_text(encoding="utf-8")):
        if not re.search(r"(\$\(error|\bexit [1-9]|\bfalse)\b", recipe) or not re.search("renamed|removed", recipe):
            lines.update(f"make target {name}" for name in names.split())
    for old, new in load(root / "plugins/data/renamed.yml").get("variables", {}).items():
        # Only if the new name exists; its inner keys and choices come along.
        found = [re.fullmatch(rf"variable {re.escape(new)}([ .].*)?", line) for line in lines]
        lines.update(f"variable {old}{match[1] or ''}" for match in found if match)
    return lines


def promised(release: Path) -> set[str]:
    """Return the surface of a release. release: its folder."""
    lines = (release / "surface.txt").read_text(encoding="utf-8").splitlines()
    return {line for line in lines if line and not line.startswith("#")}


def releases() -> list[Path]:
    """Return the folders of the releases."""
    return sorted(path.parent for path in RELEASED.glob("*/surface.txt"))


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("verb", choices=["dump", "check"])
    if parser.parse_args().verb == "dump":
        sys.stdout.writelines(f"{line}\n" for line in sorted(surface(ROOT, strict=True)))
        return 0
    held = surface(ROOT, strict=False) | WITHDRAWN.keys()
    broken = [f"{release.name}: {line}\n" for release in releases() for line in sorted(promised(release) - held)]
    sys.stdout.writelines(broken)
    return 1 if broken else 0


if __name__ == "__main__":
    sys.exit(main())
