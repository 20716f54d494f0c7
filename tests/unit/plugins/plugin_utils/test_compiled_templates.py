# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Templates are compiled once per run, and caching does not change the results."""

from __future__ import annotations

import multiprocessing
import time
from collections.abc import Callable
from pathlib import Path
from types import CodeType
from typing import Any

import pytest
from ansible.errors import AnsibleError
from ansible.template import Templar, trust_as_template
from ansible_collections.plainkube.cluster.plugins.plugin_utils.compiled_templates import (
    CompiledTemplates,
    share_compiled_templates,
)
from jinja2 import Environment


@pytest.fixture
def new_worker(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Callable[[], list[Any]]:
    """Return a function that simulates a fresh worker and returns a list that records what it compiles."""
    compile_anew = Environment.compile

    def start() -> list[Any]:
        compiled: list[Any] = []

        def noted(self: Environment, source: Any, *arguments: Any, **options: Any) -> Any:
            compiled.append(source)
            return compile_anew(self, source, *arguments, **options)

        monkeypatch.setattr(Environment, "compile", noted)
        share_compiled_templates(str(tmp_path))
        return compiled

    return start


def rendered(text: str, **options: Any) -> Any:
    return Templar(variables={"names": ["a", "b"]}).template(trust_as_template(text), **options)


def test_a_template_is_compiled_once_for_all_workers(new_worker: Callable[[], list[Any]]) -> None:
    compiled = new_worker()
    assert [rendered("{{ names | length }}"), rendered("{{ names | length }}")] == [2, 2]
    assert compiled == ["{{ names | length }}"]

    compiled = new_worker()
    assert rendered("{{ names | length }}") == 2
    assert not compiled


def test_unit_files_with_continued_lines_are_compiled_once(new_worker: Callable[[], list[Any]]) -> None:
    text = "ExecStart=/bin/echo \\\n  {{ names[0] }}"
    new_worker()
    first = rendered(text, escape_backslashes=False)
    compiled = new_worker()
    assert rendered(text, escape_backslashes=False) == first == "ExecStart=/bin/echo \\\n  a"
    assert not compiled


def test_workers_inherit_what_others_have_compiled(tmp_path: Path) -> None:
    folder, compiled = tmp_path / "templates", []
    main, worker = CompiledTemplates(folder), CompiledTemplates(folder)

    def compile_anew(_environment: Environment, source: str) -> CodeType:
        compiled.append(source)
        return compile("2 + 3", "a template", "eval")

    worker.code(Environment(), "{{ names }}", compile_anew)
    main.read_new()
    for file in folder.iterdir():
        file.unlink()
    assert eval(main.code(Environment(), "{{ names }}", compile_anew)) == 5
    assert compiled == ["{{ names }}"]


def test_workers_that_start_together_compile_a_template_once(tmp_path: Path) -> None:
    templates, log = CompiledTemplates(tmp_path / "templates"), tmp_path / "log"

    def compile_anew(_environment: Environment, _source: str) -> CodeType:
        with log.open("a") as stream:
            stream.write("compiled\n")
        time.sleep(0.1)
        return compile("2 + 3", "a template", "eval")

    def work() -> None:
        assert eval(templates.code(Environment(), "{{ names }}", compile_anew)) == 5

    workers = [multiprocessing.get_context("fork").Process(target=work) for _number in range(3)]
    for worker in workers:
        worker.start()
    for worker in workers:
        worker.join()
    assert [worker.exitcode for worker in workers] == [0, 0, 0]
    assert log.read_text() == "compiled\n"


def test_sharing_twice_does_not_make_a_worker_wait_for_itself(
    new_worker: Callable[[], list[Any]], tmp_path: Path
) -> None:
    new_worker()
    share_compiled_templates(str(tmp_path))
    worker = multiprocessing.get_context("fork").Process(target=rendered, args=["{{ names | first }}"])
    worker.start()
    worker.join(timeout=30)
    ended_with = worker.exitcode
    worker.kill()
    assert ended_with == 0


def test_a_template_with_a_mistake_fails_in_every_worker(new_worker: Callable[[], list[Any]]) -> None:
    for _number in range(2):
        new_worker()
        with pytest.raises(AnsibleError, match="Syntax error in template"):
            rendered("{{ names | }}")


def test_the_same_text_can_have_other_delimiters_and_another_escape(new_worker: Callable[[], list[Any]]) -> None:
    new_worker()
    text = "{{ names[0] }} [[ names[1] ]]"
    assert rendered(text) == "a [[ names[1] ]]"
    assert rendered("#jinja2: variable_start_string:'[[', variable_end_string:']]'\n" + text) == "{{ names[0] }} b"
    escaped = r"{{ 'a\tb' }}"
    assert [rendered(escaped), rendered(escaped, escape_backslashes=False)] == [r"a\tb", "a\tb"]


def test_other_programs_have_settings_of_their_own(new_worker: Callable[[], list[Any]]) -> None:
    new_worker()
    assert rendered("{{ '<' }}") == "<"
    assert Environment(autoescape=True).from_string("{{ '<' }}").render() == "&lt;"
