# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
from __future__ import annotations

from contextlib import closing

import pytest
from task_order.controller import Controller


@pytest.fixture(scope="session")
def play(tmp_path_factory):
    """Controller.play(). Each task costs a process on each host, so tests use few hosts and share runs."""
    with closing(Controller(tmp_path_factory.mktemp("controller"))) as controller:
        yield controller.play
