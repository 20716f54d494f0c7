# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The base class of all expected errors: raised deep in the code, reported once by the module or plugin."""

from __future__ import annotations


class PlainkubeError(Exception):
    """An error for the user. The message names the object, what is wrong with it, and what to do."""

    def __str__(self) -> str:
        return printable(super().__str__())


class EtcdError(PlainkubeError):
    """An error of etcd for the user."""


def printable(text: str) -> str:
    """Return a text with its control characters escaped, except for line breaks.

    Names and messages from nodes, pods and tenants could otherwise change what an administrator's terminal shows.
    """
    return "".join(
        character if character == "\n" or character.isprintable() else character.encode("unicode_escape").decode()
        for character in text
    )


def shortened(text: str, at_most: int = 300) -> str:
    """Return the output of a program or the answer of a server as one line, shortened for a message."""
    text = " ".join(text.split())
    return text if len(text) <= at_most else text[:at_most] + "..."


def accept(risk: str) -> str:
    """Return the option that overrules a refusal."""
    return f"""-e '{{"plainkube_accept_risks": ["{risk}"]}}'"""
