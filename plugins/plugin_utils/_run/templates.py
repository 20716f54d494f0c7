# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Rendering templates of the calling role on the controller, as the module ansible.builtin.template does."""

from __future__ import annotations

from pathlib import Path
from typing import Any

from ansible.errors import AnsibleError
from ansible.module_utils.common.text.converters import to_text
from ansible.plugins.action import ActionBase
from ansible.template import trust_as_template

from ...module_utils._host.files import FilesError
from .own_templates import is_own_file
from .rendering import Renderer


def rendered(action: ActionBase, template: str, renderer: Renderer) -> str:
    """Return the rendered text of a template. Raises AnsibleError."""
    search_path = list(renderer.variables.get("ansible_search_path", []))
    source = action._loader.path_dwim_relative_stack(search_path, "templates", template)
    text = trust_as_template(action._loader.get_text_file_contents(source))
    directories = [*search_path, action._loader.get_basedir(), str(Path(source).parent)]
    searched = tuple(path for directory in directories for path in (f"{directory}/templates", directory))
    result = renderer.file(text, searched, is_own=is_own_file(source))
    return "" if result is None else str(to_text(result, nonstring="simplerepr", errors="surrogate_or_strict"))


def reason(error: Exception) -> str:
    """Return why a template fails, without the list of searched directories after the first line."""
    return str(error).partition("\n")[0]


def render(action: ActionBase, items: list[dict[str, Any]], renderer: Renderer) -> None:
    """Replace each item's template with its rendered content. Raises FilesError with all templates that fail."""
    faults = []
    for item in items:
        template = item.pop("template", None)
        if template is None:
            continue
        try:
            item["content"] = rendered(action, template, renderer)
        except AnsibleError as error:
            faults.append(f"Template {template} for {item['path']}: {reason(error)}")
    if faults:
        raise FilesError(faults)
