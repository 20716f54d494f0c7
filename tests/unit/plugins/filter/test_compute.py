# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
from __future__ import annotations

import re
from pathlib import Path

from ansible_collections.plainkube.cluster.plugins.filter._compute import FUNCTIONS, compute, function_named

ROOT = Path(__file__).resolve().parents[4]


def test_roles_call_exactly_the_functions_that_exist():
    paths = [
        path for pattern in ("roles/**/*.yml", "roles/**/*.j2", "playbooks/**/*.yml") for path in ROOT.glob(pattern)
    ]
    called = {name for path in paths for name in re.findall(r"cluster\._compute(?:\(|', )'(\w+)'", path.read_text())}
    assert called == set(FUNCTIONS)
    assert [name for name in called if "return" not in function_named(name).__annotations__] == []


def test_the_input_is_the_first_argument():
    assert compute({"shutdownGracePeriod": "1m30s"}, "shutdown_seconds") == 90
