# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The controller's part of the lock-out guard: it confirms a change over a new connection."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from functools import partial
from typing import Any

from ansible.errors import AnsibleError

from ...module_utils._base.errors import PlainkubeError
from ...module_utils._base.waiting import attempts
from ...module_utils._host import guard
from .._run.host_calls import HostError

PAUSE_SECONDS = 3
# The time that a host gets for its rollback.
ROLLBACK_SECONDS = 45
SHARED_CONNECTION = "Ansible used the old connection again, although it was told to open a new one"


class NotConfirmed(PlainkubeError):
    """The controller could not log in after a change. The message says in which state the host is."""


def confirm(connection: Any, call: Callable[..., list[Any]], component: str, run: str, seconds: int) -> None:
    """Log in anew and confirm a change, or wait until the host has rolled it back. Raises NotConfirmed.

    connection: the task's connection plugin. call: calls functions on the host with it.
    """
    cause, answer = "the host took longer than that to answer", ""
    for _last in attempts(seconds + ROLLBACK_SECONDS, PAUSE_SECONDS):
        try:
            with _anew(connection):
                [answer] = call(partial(guard.confirm, component, run))
        except (AnsibleError, HostError) as error:
            cause, answer = " ".join(str(error).split()), ""
        if answer == guard.CONFIRMED:
            return
        if answer == guard.OLD_CONNECTION:
            cause = SHARED_CONNECTION
        elif answer:
            break
    raise NotConfirmed(refusal(answer, component, cause, seconds))


def refusal(answer: str, component: str, cause: str, seconds: int) -> str:
    """Return the message for a change that was not confirmed. answer: the host's last one, empty if there was none."""
    if answer == guard.OTHER_RUN:
        return f"Another run has changed the {component} of this host in the meantime. Wait until it has ended."
    problem = f"After the change of the {component}, no new login worked within {seconds} s: {cause.rstrip('.')}."
    if answer == guard.ROLLED_BACK:
        outcome = "This host has rolled the change back, and answers again. Correct the settings, then run this again."
        return f"{problem}\n{outcome}"
    return (
        f"{problem}\nThis host should have rolled the change back by now, but has not confirmed that. On its console, "
        "see journalctl -u 'plainkube-lockout-guard-*'. A reboot also rolls the change back."
    )


@contextmanager
def _anew(connection: Any) -> Iterator[None]:
    """Make commands open a new connection inside this context. An established one passes any firewall or sshd."""
    if connection.transport != "ssh":
        connection.reset()
        yield
        return
    # This also overrides a shared connection that ~/.ssh/config sets up: ssh uses the first value of an option.
    given = connection.get_option("ssh_args")
    connection.set_option("ssh_args", f"-o ControlPath=none {given or ''}")
    try:
        yield
    finally:
        connection.set_option("ssh_args", given)
