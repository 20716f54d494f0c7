# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Callback answers: converts survey answers of AWX, and -e name=value, to the types of the collection's inputs."""

from __future__ import annotations

DOCUMENTATION = r"""
name: answers
type: aggregate
short_description: Convert survey answers and extra variables to the right types
version_added: 1.0.0
author: Plainkube contributors (@plainkube)
description:
  - Before the first play, converts extra variables that are inputs of plainkube.cluster to the type of the input. With
    C(-e name=value), values such as C(true), C(3) and C(a,b) are text.
  - Ignores empty answers, so that the value of the inventory or the default applies.
  - AWX marks answers as unsafe text, which ansible-core reads as YAML. This would change C(0644), C(1.30) and passwords
    that consist of digits. They keep the value that was typed.
  - Does not change other variables. In a playbook that cannot run tasks of the collection, it only changes those that
    start with C(plainkube_). The validation refuses values that cannot be converted.
requirements:
  - Enabled in the configuration with C(callbacks_enabled = plainkube.cluster.answers), as in the C(ansible.cfg) of the
    checkout.
"""

from collections.abc import Iterable
from pathlib import Path
from typing import Any

from ansible import context
from ansible.playbook import Playbook
from ansible.plugins.callback import CallbackBase

from ..module_utils._contract.faults import PREFIX
from ..plugin_utils._inputs import answers
from ..plugin_utils._inputs.role_inputs import option_of
from ..plugin_utils._inputs.selection import is_ours, tasks_of

# What these include is only known when they run.
INCLUDES = ("include_role", "include_tasks")


class CallbackModule(CallbackBase):
    """Converts extra variables before the first play. Plays cannot do it: nothing takes precedence over them."""

    CALLBACK_VERSION = 2.0
    CALLBACK_TYPE = "aggregate"
    CALLBACK_NAME = "plainkube.cluster.answers"
    CALLBACK_NEEDS_ENABLED = True

    def v2_playbook_on_start(self, playbook: Playbook) -> None:
        """Convert the extra variables."""
        plays = playbook.get_plays()
        if not plays:
            return
        given = plays[0].get_variable_manager().extra_vars
        changes = answers.changes(given, _typed(), option_of)
        # Other roles may have a variable such as etcd_version too.
        if changes and not any(_may_be_ours(play.compile()) for play in plays):
            changes = {name: value for name, value in changes.items() if name.startswith(PREFIX)}
        for name, value in changes.items():
            if value is None:
                del given[name]
            else:
                given[name] = value


def _may_be_ours(tasks: Iterable[Any]) -> bool:
    """Return whether these tasks and blocks may run a role or a module of the collection."""
    return any(task.action.endswith(INCLUDES) or is_ours(task) for task in tasks_of(tasks))


def _typed() -> dict[str, Any]:
    """Return the extra variables as they were typed, from the files in -e @file."""
    typed: dict[str, Any] = {}
    for option in context.CLIARGS.get("extra_vars") or ():
        path = Path(str(option)[1:]).expanduser()
        # A pipe can only be read once.
        if str(option).startswith("@") and path.is_file():
            typed.update(answers.typed_text(path.read_text(encoding="utf-8")))
    return typed
