# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Sharing compiled templates between the workers of a run.

ansible-core 2.19 and newer compiles the template of a variable again whenever the variable is used:
https://github.com/ansible/ansible/issues/86881. That took a quarter of a run's processor time.
"""

from __future__ import annotations

import contextlib
import hashlib
import marshal
import os
from pathlib import Path
from types import CodeType
from typing import Any

from ansible_collections.plainkube.cluster.plugins.plugin_utils import shared_files
from jinja2 import Environment


class CompiledTemplates:
    """The templates that any worker has compiled, as files in a folder that belongs to this run alone."""

    def __init__(self, folder: Path) -> None:
        folder.mkdir(exist_ok=True)
        self._folder = folder
        self._known: dict[str, CodeType] = {}
        self._read_at = 0

    def code(self, environment: Environment, source: str, compile_anew: Any) -> CodeType:
        """Return the code of a template, which is compiled if no worker has done so."""
        name = hashlib.sha256(source.encode("utf-8", "surrogatepass")).hexdigest()
        if name not in self._known:
            # The workers of a task start together, and need the same templates at the same moment.
            code = shared_files.made_once(self._folder / name, lambda: marshal.dumps(compile_anew(environment, source)))
            self._known[name] = marshal.loads(code)
        return self._known[name]

    def read_new(self) -> None:
        """Read what workers have compiled since the last call, so that the next ones inherit it."""
        # At the end of the run, the folder is removed.
        with contextlib.suppress(FileNotFoundError):
            changed_at = self._folder.stat().st_mtime_ns
            if changed_at != self._read_at:
                self._read_at = changed_at
                for path in self._folder.iterdir():
                    if path.name not in self._known and not path.suffix:
                        self._known[path.name] = marshal.loads(path.read_bytes())


def share_compiled_templates(folder: str) -> None:
    """Keep what Ansible compiles in a folder that belongs to this run alone."""
    templates = CompiledTemplates(Path(folder, "templates"))
    os.register_at_fork(before=templates.read_new)
    # A second call replaces the first. Otherwise, the inner function would wait for the lock that the outer one holds.
    compile_anew = getattr(Environment.compile, "without_sharing", Environment.compile)

    def compiled(self: Environment, source: Any, *arguments: Any, **options: Any) -> Any:
        # An overlay has delimiters of its own. Expressions come as syntax trees, and backslashes in strings mean two
        # things: Ansible escapes them in variables, but not in files. Those at the end of a line continue it.
        is_plain = isinstance(source, str) and "\\" not in source.replace("\\\n", "") and not arguments and not options
        if not is_plain or self.overlayed or not type(self).__module__.startswith("ansible."):
            return compile_anew(self, source, *arguments, **options)
        return templates.code(self, source, compile_anew)

    compiled.without_sharing = compile_anew  # type: ignore[attr-defined]
    Environment.compile = compiled  # type: ignore[method-assign]
