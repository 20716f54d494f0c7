# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Rendering each variable once for a task, however many templates use it.

ansible-core 2.19 and newer copies all variables for each template, and renders those that the template uses again, with
everything that they refer to: https://github.com/ansible/ansible/issues/86881. That took a third of the time of
workers.
"""

from __future__ import annotations

import contextlib
import operator
from collections.abc import Iterator, Mapping
from typing import Any

COLLECTION = "plainkube.cluster"


def render_variables_once() -> None:
    """Let this process keep what it renders for tasks of this collection, until their variables change.

    Other roles may rely on a variable that is different each time, such as a random number.
    """
    # Without these names, which are Ansible's own, it is slower.
    with contextlib.suppress(ImportError, AttributeError):
        from ansible._internal._templating import _jinja_bits
        from ansible._internal._templating._utils import TemplateContext

        copies_of = _jinja_bits._flatten_and_lazify_vars
        known: dict[tuple[int, int], tuple[Any, dict[str, Any], Any]] = {}

        def kept(variables: Mapping[str, Any]) -> Iterator[Any]:
            # Not subclasses: those of Ansible would render all their values when they are compared.
            if variables.__class__ is not dict or variables.get("ansible_collection_name") != COLLECTION:
                yield from copies_of(variables)
                return
            templar = TemplateContext.current().templar
            key = (id(templar), id(variables))
            if key not in known or not _same(known[key][1], variables):
                # The templar is kept too: otherwise, another one could get its id.
                known[key] = (templar, dict(variables), list(copies_of(variables)))
            yield from known[key][2]

        _jinja_bits._flatten_and_lazify_vars = kept


def _same(before: dict[str, Any], now: dict[str, Any]) -> bool:
    """Return whether all variables are the same objects: equal texts may differ in whether they are trusted."""
    return before == now and all(map(operator.is_, before.values(), now.values()))
