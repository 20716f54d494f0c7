# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Keeps the programs of hosts away from the network of this machine."""

from __future__ import annotations

import os

import pytest


@pytest.fixture(scope="module", autouse=True)
def no_interfaces(tmp_path_factory):
    """Replace ip with a program that lists no addresses, and fails for any other command."""
    program = tmp_path_factory.mktemp("bin") / "ip"
    program.write_text('#!/bin/sh\ntest "$*" = "-j address show scope global" && echo "[]"\n')
    program.chmod(0o755)
    with pytest.MonkeyPatch.context() as patch:
        patch.setenv("PATH", str(program.parent), prepend=os.pathsep)
        yield
